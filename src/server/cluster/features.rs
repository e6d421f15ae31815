//! The feature gates of etcd 3.7.

/// A feature gate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Feature {
    pub name: &'static str,
    /// `ALPHA` or `BETA`.
    pub stage: &'static str,
    default: bool,
}

const fn alpha(name: &'static str) -> Feature {
    Feature { name, stage: "ALPHA", default: false }
}

const fn beta(name: &'static str, default: bool) -> Feature {
    Feature { name, stage: "BETA", default }
}

/// All feature gates.
pub(crate) const FEATURES: [Feature; 11] = [
    alpha("AllAlpha"),
    beta("AllBeta", false),
    alpha("CompactHashCheck"),
    beta("FastLeaseKeepAlive", true),
    alpha("InitialCorruptCheck"),
    alpha("LeaseCheckpoint"),
    alpha("LeaseCheckpointPersist"),
    alpha("PriorityRequest"),
    alpha("SetMemberLocalAddr"),
    alpha("StopGRPCServiceOnDefrag"),
    beta("TxnModeWriteWithSharedBuffer", true),
];

impl Feature {
    /// Returns whether `settings` enables this gate.
    ///
    /// As in etcd, the gate's own name overrides `AllAlpha` and `AllBeta`, and the last setting
    /// wins.
    pub(crate) fn is_open(&self, settings: &[(&str, bool)]) -> bool {
        let setting =
            |name| settings.iter().rfind(|(gate, _)| *gate == name).map(|(_, open)| *open);
        let stage = if self.stage == "ALPHA" { "AllAlpha" } else { "AllBeta" };
        setting(self.name).or_else(|| setting(stage)).unwrap_or(self.default)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gate_setting_overrides_its_stage() {
        let open = |settings: &[(&str, bool)]| {
            let open = FEATURES.iter().filter(|feature| feature.is_open(settings));
            open.map(|feature| feature.name).collect::<Vec<_>>()
        };
        let default = ["FastLeaseKeepAlive", "TxnModeWriteWithSharedBuffer"];
        assert_eq!(open(&[]), default);
        assert_eq!(open(&[("AllBeta", false)]), [""; 0]);
        let settings = [("PriorityRequest", false), ("AllAlpha", true)];
        let all = open(&settings);
        assert_eq!(all.len(), 9);
        assert!(all.contains(&"LeaseCheckpoint") && !all.contains(&"PriorityRequest"));
        let twice = [("LeaseCheckpoint", true), ("LeaseCheckpoint", false)];
        assert_eq!(open(&twice), default);
    }
}
