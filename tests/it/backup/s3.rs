//! Backups on MinIO. Every command gets keys and a loopback endpoint, so none looks elsewhere.

use super::harness::{Setup, put};
use crate::support::process::{Server, eventually, free_ports};
use crate::support::sandbox;

pub(super) struct Minio {
    pub(super) process: Option<Server>,
    port: u16,
    directory: tempfile::TempDir,
}

impl Minio {
    /// Starts a server with the bucket `bucket`.
    pub(super) fn new() -> Self {
        Self::in_directory(tempfile::tempdir().unwrap())
    }

    /// Starts a server with a self-signed certificate that is also a CA, as `openssl req` makes it.
    fn with_tls() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let key = rcgen::KeyPair::generate().unwrap();
        let mut certificate = rcgen::CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
        certificate.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        let certificate = certificate.self_signed(&key).unwrap();
        let certs = directory.path().join("certs");
        std::fs::create_dir(&certs).unwrap();
        std::fs::write(certs.join("public.crt"), certificate.pem()).unwrap();
        std::fs::write(certs.join("private.key"), key.serialize_pem()).unwrap();
        Self::in_directory(directory)
    }

    fn in_directory(directory: tempfile::TempDir) -> Self {
        let mut minio = Self { process: None, port: free_ports(1)[0], directory };
        std::fs::create_dir_all(minio.directory.path().join("data/bucket")).unwrap();
        minio.start();
        minio
    }

    pub(super) fn start(&mut self) {
        let binary =
            std::env::var_os("ETCDKIT_MINIO").expect("set ETCDKIT_MINIO to the minio binary");
        let address = format!("127.0.0.1:{}", self.port);
        let mut command = sandbox::command(self.directory.path(), binary);
        command
            .args(["server", "data", "--certs-dir", "certs", "--address", &address])
            .envs(
                ["MINIO_UPDATE", "MINIO_BROWSER", "MINIO_CALLHOME_ENABLE"]
                    .map(|name| (name, "off")),
            )
            .envs([("MINIO_ROOT_USER", "test-key-id"), ("MINIO_ROOT_PASSWORD", "test-key-secret")])
            .env("MINIO_KMS_SECRET_KEY", format!("test:{}=", "A".repeat(43)));
        let log = self.directory.path().join("minio.log");
        self.process = Some(Server::spawn(&mut command, address, log));
        let probe = format!("{}ekutl backup list s3://bucket/none 2>&1 || true", self.exports());
        eventually("MinIO serves the bucket", || {
            crate::support::shell::bash(self.directory.path(), &probe).contains("found no backup")
        });
    }

    pub(super) fn exports(&self) -> String {
        let certificate = self.directory.path().join("certs/public.crt");
        let (scheme, trust) = if certificate.exists() {
            ("https", format!("AWS_CA_BUNDLE={}", certificate.display()))
        } else {
            ("http", String::new())
        };
        format!(
            "export AWS_ACCESS_KEY_ID=test-key-id AWS_SECRET_ACCESS_KEY=test-key-secret \
             AWS_ENDPOINT_URL={scheme}://127.0.0.1:{} {trust}\n",
            self.port
        )
    }
}

#[test]
#[ignore = "needs MinIO"]
fn snapshots_and_backups_work_with_urls() {
    let (minio, mut setup) = (Minio::new(), Setup::new());
    setup.exports += &minio.exports();
    setup.run("ekctl put a plain-text; ekctl backup run 's3://bucket/a b/' --once; ekctl put a 3");
    setup.expect(0, "ekctl backup run 's3://bucket/a b' --once", "revision 3 in chain-00000001");
    setup.assert_equals_server("'s3://bucket/a b@2'", 2);
    setup.expect(0, "ekd run --from 's3://bucket/a b@latest' -- ekctl get a", "a 3");
    let start = "ekd start --port 0 --from 's3://bucket/a b'";
    let twice = format!("({start} && {start}; code=$?; ekd stop; exit $code)");
    setup.expect(1, &twice, "can have other data");
    setup.run("ekctl backup run 's3://bucket/a b' --once --full");
    setup.expect(0, "ekutl backup prune 's3://bucket/a b' --keep 1", "Removed 1 chain");
    setup.expect(0, "ekutl backup prune 's3://bucket/a b' --keep 1", "Removed 0 chains");
    setup.run("ekutl backup verify 's3://bucket/a b'; ekctl snapshot save s3://bucket/s@1.gz --compress gzip");
    setup.assert_equals_server("s3://bucket/s@1.gz", 3);

    // This snapshot needs a multipart upload.
    (0..9).for_each(|_| _ = setup.write(vec![put("large", &"x".repeat(1 << 20), 0)]));
    for (name, setting, grep_exit) in [("plain", "", 0), ("encrypted", "AES256", 1)] {
        setup.run(&format!(
            "AWS_SERVER_SIDE_ENCRYPTION={setting} ekctl snapshot save s3://bucket/{name}
             ekutl verify s3://bucket/{name}"
        ));
        let stored = minio.directory.path().join("data/bucket").join(name);
        setup.expect(grep_exit, &format!("grep -rq plain-text {}", stored.display()), "");
    }

    for (command, text) in [
        (
            "AWS_SECRET_ACCESS_KEY=test-key-wrong ekctl backup run s3://bucket/x",
            "SignatureDoesNotMatch",
        ),
        ("ekctl backup run s3://absent/x", "NoSuchBucket"),
        ("ekutl get a s3://test-key-id:test-key-secret@bucket/x", "s3://BUCKET/PATH"),
        ("ekutl get a s3://bucket/absent.db", "found no backup at s3://bucket/absent.db"),
    ] {
        assert!(!setup.expect(1, command, text).contains("test-key"), "{command}");
    }
}

#[test]
#[ignore = "needs MinIO"]
fn a_self_signed_certificate_and_customer_keys_work() {
    let minio = Minio::with_tls();
    let mut setup = Setup::new();
    setup.exports += &minio.exports();
    setup.expect(1, "AWS_CA_BUNDLE= ekctl backup run s3://bucket/b", "unknown authority");

    setup.exports += "export AWS_SERVER_SIDE_ENCRYPTION=sse-c
        export AWS_SSE_CUSTOMER_KEY_BASE64=$(printf %032d 1 | base64)\n";
    setup.run("ekctl put a plain-text; ekctl backup run s3://bucket/b --once");
    setup.run("ekctl put a 3; ekctl backup run s3://bucket/b --once --full");
    setup.assert_equals_server("s3://bucket/b@2", 2);
    setup.expect(0, "ekutl backup prune s3://bucket/b --keep 1", "Removed 1 chain");
    let other_key = "AWS_SSE_CUSTOMER_KEY_BASE64=$(printf %032d 2 | base64)";
    setup.expect(2, &format!("{other_key} ekutl backup list s3://bucket/b"), "etcdkit-latest");

    // This snapshot needs a multipart upload.
    (0..9).for_each(|_| _ = setup.write(vec![put("large", &"x".repeat(1 << 20), 0)]));
    for checksum in ["", "sha256"] {
        setup.run(&format!(
            "AWS_CHECKSUM_ALGORITHM={checksum} ekctl snapshot save s3://bucket/large{checksum}
             ekutl verify s3://bucket/large{checksum}"
        ));
    }
    let stored = minio.directory.path().join("data/bucket");
    setup.expect(1, &format!("grep -rq plain-text {}", stored.display()), "");
}
