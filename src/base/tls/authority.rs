//! Generates a CA with a server and a client certificate, for `--auto-mtls`.

use std::path::{Path, PathBuf};

use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::{BasicConstraints, DnType, IsCa, Issuer, KeyPair, KeyUsagePurpose};

use super::error::Error;
use super::self_signed::{keep_or_remove, parameters, write_private};
use super::server::KeyPairFiles;

/// The paths of the generated files.
#[derive(Debug)]
pub(crate) struct MutualTlsFiles {
    pub(crate) ca: PathBuf,
    pub(crate) server: KeyPairFiles,
    /// The client certificate and its key. The certificate's common name is `root`.
    pub(crate) client: KeyPairFiles,
}

impl MutualTlsFiles {
    pub(crate) fn directory(data_dir: &Path) -> PathBuf {
        data_dir.join("fixtures/mtls")
    }

    pub(crate) fn below(data_dir: &Path) -> Self {
        let directory = Self::directory(data_dir);
        let pair = |name| KeyPairFiles {
            cert: directory.join(format!("{name}.pem")),
            key: directory.join(format!("{name}-key.pem")),
        };
        Self { ca: directory.join("ca.pem"), server: pair("server"), client: pair("client") }
    }

    /// Replaces all files if one is missing or the CA has expired.
    ///
    /// The CA's key is discarded, so the CA can never sign anything but these two certificates.
    pub(crate) fn generate(&self, hosts: &[String], years: u64) -> Result<(), Error> {
        let Self { ca, server, client } = self;
        if keep_or_remove(ca, &[&server.cert, &server.key, &client.cert, &client.key])? {
            return Ok(());
        }
        let mut params = parameters(&[], years)?;
        params.distinguished_name.push(DnType::CommonName, "ekd development CA");
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let key = KeyPair::generate()?;
        let authority = params.self_signed(&key)?;
        let issuer = Issuer::new(params, key);
        for (files, name, hosts, usage) in
            [(server, "ekd", hosts, ServerAuth), (client, "root", &[], ClientAuth)]
        {
            let mut params = parameters(hosts, years)?;
            params.distinguished_name.push(DnType::CommonName, name);
            params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
            params.extended_key_usages = vec![usage];
            // OpenSSL's strict mode requires this extension.
            params.use_authority_key_identifier_extension = true;
            let key = KeyPair::generate()?;
            write_private(&files.key, &key.serialize_pem())?;
            write_private(&files.cert, &params.signed_by(&key, &issuer)?.pem())?;
        }
        write_private(ca, &authority.pem())?;
        tracing::info!(path = %ca.display(), "generated a CA with server and client certificates");
        Ok(())
    }
}
