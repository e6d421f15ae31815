//! The ways in which a change can act on a running system.

/// The most serious risks come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration)]
pub(crate) enum EditRisk {
    /// A bound claim or volume is deleted or gets another UID.
    BoundVolume = 0,
    /// An object with finalizers is deleted or gets another UID.
    Finalizers = 1,
    /// The same happens to a direct or indirect owner of such an object.
    Dependents = 2,
    /// A volume gets a claim that does not exist, or loses its claim.
    Release = 3,
    /// An object that needs protection gets a `deletionTimestamp` or a missing owner.
    Collection = 4,
    /// The last Pod that delays the deletion of a bound claim is deleted or gets another UID.
    TerminatingClaim = 5,
    /// A StatefulSet that deletes the claims of removed replicas loses a replica with a bound claim.
    ScaleDown = 6,
    /// The CRD of an object that needs protection is deleted or gets another UID.
    Definition = 7,
    /// An object that may need protection cannot be decoded.
    Undecodable = 8,
    /// The key is part of a lock or an election.
    Lock = 9,
    /// The API server may lack the key of the value, or may require encryption.
    EncryptionKey = 10,
    /// The value has a `deletionTimestamp`.
    Terminating = 11,
    /// A volume is written, and its claim or its reclaim policy cannot be compared.
    UncheckedVolume = 12,
    /// A claim is written, and it or its owner cannot be read.
    UncheckedOwner = 13,
    /// An object that rarely needs protection cannot be decoded, or its dependents cannot be read.
    Unchecked = 14,
    /// The old or the new value is attached to a lease that exists.
    LiveLease = 15,
    /// A copy gets the lease of its source.
    SharedLease = 16,
    /// A key is created without a lease, and has the name of a lock's key.
    PermanentLock = 17,
}

impl EditRisk {
    /// Returns whether the change is normally skipped. Any other risk is only a warning.
    pub(crate) fn is_blocking(self) -> bool {
        self <= Self::Lock
    }
}
