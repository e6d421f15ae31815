//! Generates the self-signed server certificate for `--auto-tls`.

use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::Path;
use std::time::Duration;

use rcgen::{CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair};
use tokio_rustls::rustls::pki_types::UnixTime;

use super::certificate::CertificateInfo;
use super::error::Error;
use super::pem::read_certificates;
use super::server::KeyPairFiles;
use crate::base::disk::{AtomicFile, parent_of};

const YEAR_SECONDS: u64 = 365 * 86_400;
/// Caps the validity period, because X.509 dates cannot exceed the year 9999.
const MAX_YEARS: u64 = 1000;
/// The certificate is backdated by this much, for clients whose clocks are behind.
const CLOCK_SKEW: Duration = Duration::from_secs(3600);

/// Returns `cert.pem` and `key.pem` in `directory`, and creates them if missing or expired.
pub(crate) fn self_signed(
    directory: &Path,
    hosts: &[String],
    years: u64,
) -> Result<KeyPairFiles, Error> {
    let files = KeyPairFiles { cert: directory.join("cert.pem"), key: directory.join("key.pem") };
    if keep_or_remove(&files.cert, &[&files.key])? {
        return Ok(files);
    }
    let mut params = parameters(hosts, years)?;
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    let key = KeyPair::generate()?;
    write_private(&files.key, &key.serialize_pem())?;
    write_private(&files.cert, &params.self_signed(&key)?.pem())?;
    tracing::info!(path = %files.cert.display(), "generated a self-signed certificate");
    Ok(files)
}

/// Returns true if `certificate` has not expired and `others` exist. Otherwise removes
/// `certificate` and returns false.
///
/// The caller must write the new certificate last, so that a crash leaves no mismatched set.
pub(super) fn keep_or_remove(certificate: &Path, others: &[&Path]) -> Result<bool, Error> {
    if !certificate.exists() {
        return Ok(false);
    }
    let info = CertificateInfo::parse(&read_certificates(certificate)?[0]);
    let now = UnixTime::now().as_secs().cast_signed();
    if others.iter().all(|path| path.exists()) && info.is_none_or(|info| info.not_after > now) {
        return Ok(true);
    }
    std::fs::remove_file(certificate).map_err(Error::io(certificate))?;
    Ok(false)
}

/// Returns the parameters of a leaf certificate that is valid from now.
pub(super) fn parameters(hosts: &[String], years: u64) -> Result<CertificateParams, Error> {
    let mut params = CertificateParams::new(hosts)?;
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::OrganizationName, "etcd");
    params.is_ca = IsCa::ExplicitNoCa;
    let now = rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(UnixTime::now().as_secs());
    params.not_before = now - CLOCK_SKEW;
    params.not_after = now + Duration::from_secs(years.min(MAX_YEARS) * YEAR_SECONDS);
    Ok(params)
}

/// Writes a file that only its owner can read, and creates its directory.
pub(super) fn write_private(path: &Path, text: &str) -> Result<(), Error> {
    let parent = parent_of(path);
    DirBuilder::new().recursive(true).mode(0o700).create(parent).map_err(Error::io(parent))?;
    AtomicFile::write(path, text.as_bytes()).map_err(Error::io(path))
}
