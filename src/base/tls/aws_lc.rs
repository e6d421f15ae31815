//! A safe wrapper around AWS-LC's `X509_verify_cert`.
//!
//! This file holds all unsafe code of the TLS module. Every C object is created and freed within
//! one call of [`verify`], so none is shared between threads and no pointer escapes.
#![expect(unsafe_code, reason = "aws-lc-rs does not wrap the X.509 verifier")]

use std::ffi::{CStr, c_int, c_long, c_ulong};
use std::ptr;

use aws_lc_sys as sys;

/// The trust anchor need not be self-signed, and certificate policies are enforced, as in Go.
/// AWS-LC ignores unknown critical extensions here, because `policy::check` rejects them using Go's
/// list of known extensions.
const FLAGS: c_int = sys::X509_V_FLAG_PARTIAL_CHAIN
    | sys::X509_V_FLAG_TRUSTED_FIRST
    | sys::X509_V_FLAG_POLICY_CHECK
    | sys::X509_V_FLAG_IGNORE_CRITICAL;

/// Why AWS-LC rejected a chain.
#[derive(Debug)]
pub(super) enum Rejection<'a> {
    Malformed,
    /// No path with valid signatures leads to the root.
    NoPath,
    /// This certificate has expired.
    Expired(&'a [u8]),
    /// This certificate is not valid yet.
    NotYetValid(&'a [u8]),
    /// The chain violates a certificate policy constraint.
    Policy,
    /// A name violates a name constraint, as AWS-LC describes it.
    NameConstraint(String),
    /// Any other fault, as AWS-LC describes it.
    Other(String),
}

impl Rejection<'_> {
    /// Whether Go may accept a path that AWS-LC rejects for this reason. If so, webpki decides.
    ///
    /// AWS-LC finds no path if a leaf has the same subject as its CA. It also finds none if the
    /// leaf identifies its CA by serial number and the CA has since been renewed. Finally, AWS-LC
    /// applies name constraints to the subject, and Go does not.
    pub(super) fn may_be_overruled(&self) -> bool {
        matches!(self, Self::NoPath | Self::NameConstraint(_))
    }
}

/// Validates a path from `leaf` to `root` at `now` (Unix seconds), and returns it leaf first.
///
/// All certificates are DER. This function does not check host names or extended key usage, and it
/// ignores unknown critical extensions.
pub(super) fn verify<'a>(
    leaf: &'a [u8],
    intermediates: &[&'a [u8]],
    root: &'a [u8],
    now: i64,
) -> Result<Vec<&'a [u8]>, Rejection<'a>> {
    aws_lc_rs::init();
    let result = verify_path(&[&[leaf, root], intermediates].concat(), now);
    // SAFETY: takes no arguments. It empties this thread's error queue, which a failure fills.
    unsafe { sys::ERR_clear_error() };
    result
}

/// `encoded` holds the leaf, the root and then the intermediates.
fn verify_path<'a>(encoded: &[&'a [u8]], now: i64) -> Result<Vec<&'a [u8]>, Rejection<'a>> {
    let out_of_memory = || Rejection::Other("out of memory".to_owned());
    // Locals drop in reverse order, so the context is freed before everything that it borrows.
    let parsed: Vec<_> =
        encoded.iter().map(|der| parse(der)).collect::<Option<_>>().ok_or(Rejection::Malformed)?;
    let trusted = stack(&parsed[1..2]).ok_or_else(out_of_memory)?;
    let untrusted = stack(&parsed[2..]).ok_or_else(out_of_memory)?;
    // SAFETY: each constructor returns null or a new object, and is paired with its destructor.
    let (store, context) = unsafe {
        (
            Owned::new(sys::X509_STORE_new(), sys::X509_STORE_free),
            Owned::new(sys::X509_STORE_CTX_new(), sys::X509_STORE_CTX_free),
        )
    };
    let store = store.ok_or_else(out_of_memory)?;
    let context = context.ok_or_else(out_of_memory)?;

    // SAFETY: all pointers are live, and outlive the context. Both stacks hold only `X509`
    // pointers, which is what the casts to `STACK_OF(X509)` claim. Neither call takes ownership.
    // The policy OID is a static object, which AWS-LC never frees.
    let verified = unsafe {
        let leaf = parsed[0].raw;
        let untrusted = untrusted.raw.cast();
        if sys::X509_STORE_CTX_init(context.raw, store.raw, leaf, untrusted) != 1 {
            return Err(out_of_memory());
        }
        // Allow any policy. Without an initial policy set, AWS-LC fails every chain that requires
        // an explicit policy.
        let parameters = sys::X509_STORE_CTX_get0_param(context.raw);
        let any_policy = sys::OBJ_nid2obj(sys::NID_any_policy);
        if sys::X509_VERIFY_PARAM_add0_policy(parameters, any_policy) != 1 {
            return Err(out_of_memory());
        }
        // A common name is a user name, so DNS name constraints do not apply to it.
        let host_flags = sys::X509_CHECK_FLAG_NEVER_CHECK_SUBJECT.cast_unsigned();
        sys::X509_VERIFY_PARAM_set_hostflags(parameters, host_flags);
        sys::X509_STORE_CTX_set0_trusted_stack(context.raw, trusted.raw.cast());
        sys::X509_STORE_CTX_set_flags(context.raw, c_ulong::from(FLAGS.cast_unsigned()));
        sys::X509_STORE_CTX_set_time_posix(context.raw, 0, now);
        sys::X509_verify_cert(context.raw) == 1
    };

    // AWS-LC returns the pointers that it was given. They are only compared, never dereferenced.
    let der_of = |raw: *mut sys::X509| {
        let index = parsed.iter().position(|certificate| certificate.raw == raw);
        index.map(|index| encoded[index]).ok_or(Rejection::Malformed)
    };
    if verified {
        // SAFETY: the live context owns the chain, and every index is below its length.
        return unsafe {
            let chain = sys::X509_STORE_CTX_get0_chain(context.raw).cast::<sys::OPENSSL_STACK>();
            (0..sys::OPENSSL_sk_num(chain))
                .map(|index| der_of(sys::OPENSSL_sk_value(chain, index).cast()))
                .collect()
        };
    }
    // SAFETY: both calls read a field of the live context.
    let (code, culprit) = unsafe {
        (
            sys::X509_STORE_CTX_get_error(context.raw),
            sys::X509_STORE_CTX_get_current_cert(context.raw),
        )
    };
    // SAFETY: the function returns a static C string for every code.
    let text = unsafe { CStr::from_ptr(sys::X509_verify_cert_error_string(code.into())) };
    let text = text.to_string_lossy().into_owned();
    Err(match code {
        sys::X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT
        | sys::X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY
        | sys::X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE
        | sys::X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT
        | sys::X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN
        | sys::X509_V_ERR_CERT_SIGNATURE_FAILURE => Rejection::NoPath,
        sys::X509_V_ERR_CERT_HAS_EXPIRED => Rejection::Expired(der_of(culprit)?),
        sys::X509_V_ERR_CERT_NOT_YET_VALID => Rejection::NotYetValid(der_of(culprit)?),
        sys::X509_V_ERR_NO_EXPLICIT_POLICY | sys::X509_V_ERR_INVALID_POLICY_EXTENSION => {
            Rejection::Policy
        }
        sys::X509_V_ERR_PERMITTED_VIOLATION | sys::X509_V_ERR_EXCLUDED_VIOLATION => {
            Rejection::NameConstraint(text)
        }
        _ => Rejection::Other(text),
    })
}

fn parse(der: &[u8]) -> Option<Owned<sys::X509>> {
    let mut cursor = der.as_ptr();
    let length = c_long::try_from(der.len()).ok()?;
    // SAFETY: `d2i_X509` reads at most `length` bytes, copies what it keeps, and returns null or a
    // new object.
    unsafe { Owned::new(sys::d2i_X509(ptr::null_mut(), &raw mut cursor, length), sys::X509_free) }
}

/// Builds a stack that points to `certificates`. Freeing it does not free them.
fn stack(certificates: &[Owned<sys::X509>]) -> Option<Owned<sys::OPENSSL_STACK>> {
    // SAFETY: the constructor is paired with its destructor, and a push only stores the pointer.
    unsafe {
        let stack = Owned::new(sys::OPENSSL_sk_new_null(), sys::OPENSSL_sk_free)?;
        let push = |each: &Owned<sys::X509>| sys::OPENSSL_sk_push(stack.raw, each.raw.cast()) != 0;
        certificates.iter().all(push).then_some(stack)
    }
}

/// A non-null C object that is freed on drop.
struct Owned<T> {
    raw: *mut T,
    free: unsafe extern "C" fn(*mut T),
}

impl<T> Owned<T> {
    /// # Safety
    /// `raw` must be null, or an object that the caller owns and that `free` releases.
    unsafe fn new(raw: *mut T, free: unsafe extern "C" fn(*mut T)) -> Option<Self> {
        (!raw.is_null()).then(|| Self { raw, free })
    }
}

impl<T> Drop for Owned<T> {
    fn drop(&mut self) {
        // SAFETY: guaranteed by the caller of `new`.
        unsafe { (self.free)(self.raw) }
    }
}
