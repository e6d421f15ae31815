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
use crate::disk::AtomicFile;

const YEAR_SECONDS: u64 = 365 * 86_400;
/// X.509 dates end with the year 9999.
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
    let now = UnixTime::now().as_secs();
    if files.cert.exists() {
        let info = CertificateInfo::parse(&read_certificates(&files.cert)?[0]);
        if files.key.exists() && info.is_none_or(|info| info.not_after > now.cast_signed()) {
            return Ok(files);
        }
        // The certificate goes first and comes back last, so a crash leaves no mismatched pair.
        std::fs::remove_file(&files.cert).map_err(Error::io(&files.cert))?;
    }

    let mut params = CertificateParams::new(hosts)?;
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::OrganizationName, "etcd");
    params.is_ca = IsCa::ExplicitNoCa;
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    let now = rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(now);
    params.not_before = now - CLOCK_SKEW;
    params.not_after = now + Duration::from_secs(years.min(MAX_YEARS) * YEAR_SECONDS);
    let key = KeyPair::generate()?;
    let certificate = params.self_signed(&key)?;

    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(directory)
        .map_err(Error::io(directory))?;
    for (path, text) in [(&files.key, key.serialize_pem()), (&files.cert, certificate.pem())] {
        AtomicFile::write(path, text.as_bytes()).map_err(Error::io(path))?;
    }
    tracing::info!(path = %files.cert.display(), "generated a self-signed certificate");
    Ok(files)
}
