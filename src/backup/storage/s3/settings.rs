//! Decides which settings the S3 client gets.
//!
//! Without credentials, object_store asks the cloud's metadata service. [`settings`] fails instead,
//! unless the user has opted in.

use std::collections::BTreeMap;
use std::net::IpAddr;

use http::Uri;

use crate::backup::{Error, StorageEnvironment};
use crate::base::diagnostic::Diagnostic;

const METADATA_OPT_IN: &str = "ETCDKIT_S3_METADATA_CREDENTIALS";

const KEYS: &[&str] = &["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];
const WEB_IDENTITY: &[&str] =
    &["AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN", "AWS_ROLE_SESSION_NAME", STS_ENDPOINT];
const METADATA: &[&str] = &[
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
];
/// A later variable overrides an earlier one. The last one does not apply to STS.
const ENDPOINTS: &[&str] = &["AWS_ENDPOINT", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"];
const STS_ENDPOINT: &str = "AWS_ENDPOINT_URL_STS";
const VIRTUAL_HOSTED: &str = "AWS_VIRTUAL_HOSTED_STYLE_REQUEST";
const ENCRYPTION: &str = "AWS_SERVER_SIDE_ENCRYPTION";
const KMS_KEY: &str = "AWS_SSE_KMS_KEY_ID";
const CUSTOMER_KEY: &str = "AWS_SSE_CUSTOMER_KEY_BASE64";
const REGIONS: &[&str] = &["AWS_REGION", "AWS_DEFAULT_REGION"];
const OTHERS: &[&str] = &[
    VIRTUAL_HOSTED,
    "AWS_CHECKSUM_ALGORITHM",
    "AWS_SSE_BUCKET_KEY_ENABLED",
    ENCRYPTION,
    KMS_KEY,
    CUSTOMER_KEY,
];

type Settings = BTreeMap<&'static str, String>;

/// Returns the variables to configure the client with.
pub(super) fn settings(bucket: &str, environment: &StorageEnvironment) -> Result<Settings, Error> {
    let get = |name: &&'static str| Some((*name, environment.get(*name)?.as_str()));
    for (name, url) in ENDPOINTS.iter().filter_map(get) {
        if !is_endpoint(url) {
            return Err(Error::invalid(format!("{name} must have the form https://HOST[:PORT]")));
        }
    }
    // Validate the region if there is no endpoint, because it is then part of the host name.
    if ENDPOINTS.iter().find_map(get).is_none() {
        for (name, region) in REGIONS.iter().filter_map(get) {
            if !region.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
                return Err(Error::invalid(format!(
                    "{name} must be a region such as us-east-1, found {region:?}"
                )));
            }
        }
    }
    // Reject an encryption key without its mode. The client would ignore the key and store the data
    // without it.
    for (key, mode) in [(KMS_KEY, "aws:kms"), (CUSTOMER_KEY, "sse-c")] {
        if get(&key).is_some() && !get(&ENCRYPTION).is_some_and(|(_, set)| set.starts_with(mode)) {
            return Err(Error::invalid(format!("{key} needs {ENCRYPTION}={mode}")));
        }
    }
    let source = credential_source(environment)?;
    let values = [source, REGIONS, OTHERS].into_iter().flatten().filter_map(get);
    let mut settings: Settings = values.map(|(name, value)| (name, value.to_owned())).collect();
    if let Some((name, url)) = ENDPOINTS.iter().rev().find_map(get) {
        let is_true =
            |value: &str| ["1", "true", "on", "yes", "y"].contains(&&*value.to_lowercase());
        let is_virtual = get(&VIRTUAL_HOSTED).is_some_and(|(_, value)| is_true(value));
        settings.insert(name, if is_virtual { with_bucket(url, bucket)? } else { url.to_owned() });
    }
    if source == WEB_IDENTITY {
        // The token of another service must not go to AWS's STS, which is the client's default.
        let other = ENDPOINTS[..2].iter().rev().find_map(get);
        if let Some((_, url)) = get(&STS_ENDPOINT).or(other.filter(|(_, url)| !is_aws(url))) {
            if !url.starts_with("https://") || !is_endpoint(url) {
                return Err(Error::invalid(
                    Diagnostic::new("a web identity needs an STS endpoint with TLS")
                        .hint(format!("set {STS_ENDPOINT}=https://HOST[:PORT]")),
                ));
            }
            settings.insert(STS_ENDPOINT, url.to_owned());
        }
    }
    match settings.iter().find(|(_, value)| value.contains(char::is_control)) {
        Some((name, _)) => {
            Err(Error::invalid(format!("{name} contains a line break or a control character")))
        }
        None => Ok(settings),
    }
}

pub(super) fn has_static_keys(environment: &StorageEnvironment) -> bool {
    environment.contains_key(KEYS[0])
}

/// Returns the SSE-C key in base64.
pub(super) fn customer_key(environment: &StorageEnvironment) -> Option<&str> {
    environment.get(CUSTOMER_KEY).map(String::as_str)
}

/// Returns whether both of the client's URL parsers accept `url`. The client panics otherwise.
fn is_endpoint(url: &str) -> bool {
    let is_http = |uri: Uri| matches!(uri.scheme_str(), Some("http" | "https"));
    url.parse().is_ok_and(is_http)
        && reqwest::Url::parse(url).is_ok()
        && !url.contains(['@', '?', '#'])
}

fn host(url: &str) -> String {
    url.parse::<Uri>().ok().and_then(|uri| uri.host().map(str::to_lowercase)).unwrap_or_default()
}

fn is_aws(url: &str) -> bool {
    let host = host(url);
    [".amazonaws.com", ".amazonaws.com.cn", ".api.aws"].iter().any(|end| host.ends_with(end))
}

/// Puts the bucket into the host name of `endpoint`, unless the endpoint already names it.
fn with_bucket(endpoint: &str, bucket: &str) -> Result<String, Error> {
    let endpoint = endpoint.trim_end_matches('/');
    let host = host(endpoint);
    if format!("{host}.").starts_with(&format!("{bucket}."))
        || endpoint.ends_with(&format!("/{bucket}"))
    {
        return Ok(endpoint.to_owned());
    }
    if host.starts_with('[') || host.parse::<IpAddr>().is_ok() {
        let text = format!(
            "{VIRTUAL_HOSTED} puts the bucket into the host name, but the endpoint is an IP address"
        );
        return Err(Error::invalid(Diagnostic::new(text).hint(format!("unset {VIRTUAL_HOSTED}"))));
    }
    Ok(endpoint.replacen("://", &format!("://{bucket}."), 1))
}

/// Returns the variables of the one credential source to use.
fn credential_source(environment: &StorageEnvironment) -> Result<&'static [&'static str], Error> {
    for source in [KEYS, WEB_IDENTITY] {
        let first = source[0];
        let second = source[1];
        match (environment.contains_key(first), environment.contains_key(second)) {
            (true, true) => return Ok(source),
            (false, false) => {}
            _ => return Err(Error::invalid(format!("set both {first} and {second}"))),
        }
    }
    match environment.get(METADATA_OPT_IN).map(String::as_str) {
        Some("true" | "1") => Ok(METADATA),
        _ => Err(Error::invalid(Diagnostic::new("no S3 credentials are set").hint(format!(
            "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or \
             set {METADATA_OPT_IN}=true to use the role of this instance or container"
        )))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn environment(variables: &[(&str, &str)]) -> StorageEnvironment {
        variables.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect()
    }

    /// These tests build no client, so they cannot reach the network.
    fn source(variables: &[(&str, &str)]) -> Option<&'static [&'static str]> {
        let environment = environment(variables);
        assert_eq!(settings("b", &environment).is_ok(), credential_source(&environment).is_ok());
        credential_source(&environment).ok()
    }

    #[test]
    fn metadata_credentials_need_the_opt_in() {
        let id = (KEYS[0], "a");
        let secret = (KEYS[1], "b");
        let opt_in = (METADATA_OPT_IN, "true");
        assert_eq!(source(&[]), None);
        for name in [KEYS, WEB_IDENTITY, METADATA, &[METADATA_OPT_IN]].concat() {
            assert_eq!(source(&[(name, "false")]), None, "{name}");
        }
        assert_eq!(source(&[opt_in]), Some(METADATA));
        assert_eq!(source(&[id, opt_in]), None);
        assert_eq!(source(&[id, secret, opt_in]), Some(KEYS));
        assert_eq!(source(&[(WEB_IDENTITY[0], "a"), (WEB_IDENTITY[1], "b")]), Some(WEB_IDENTITY));
    }

    #[test]
    fn the_client_knows_every_variable() {
        for name in [KEYS, WEB_IDENTITY, METADATA, ENDPOINTS, REGIONS, OTHERS].concat() {
            name.to_lowercase().parse::<object_store::aws::AmazonS3ConfigKey>().unwrap();
        }
    }

    #[test]
    fn a_region_must_fit_into_a_host_name() {
        let is_accepted = |region| {
            let variables = [(KEYS[0], "a"), (KEYS[1], "b"), ("AWS_REGION", region)];
            settings("b", &environment(&variables)).is_ok()
        };
        assert_eq!(
            ["eu-west-1", "eu-west-1 ", "example.com/"].map(is_accepted),
            [true, false, false]
        );
    }

    #[test]
    fn a_virtual_host_names_the_bucket_once() {
        for (endpoint, expected) in [
            ("https://s3.example.com:9000/", Some("https://etcd.s3.example.com:9000")),
            ("https://etcd.s3.example.com", Some("https://etcd.s3.example.com")),
            ("https://etcd-store.example.com", Some("https://etcd.etcd-store.example.com")),
            ("http://127.0.0.1/etcd", Some("http://127.0.0.1/etcd")),
            ("http://127.0.0.1:9000", None),
            ("http://[::1]", None),
        ] {
            assert_eq!(with_bucket(endpoint, "etcd").ok().as_deref(), expected);
        }
    }

    #[test]
    fn a_web_identity_token_goes_to_the_service_that_stores_the_backup() {
        let sts = |variables: &[(&str, &str)]| {
            let identity = [(WEB_IDENTITY[0], "a"), (WEB_IDENTITY[1], "b")];
            let settings = settings("b", &environment(&[&identity, variables].concat()));
            settings.map(|mut settings| settings.remove(STS_ENDPOINT)).ok()
        };
        let minio = ("AWS_ENDPOINT_URL", "https://minio.example.com");
        let own = (STS_ENDPOINT, "https://sts.example.com");
        assert_eq!(sts(&[]), Some(None));
        assert_eq!(sts(&[(minio.0, "https://s3.eu-west-1.amazonaws.com")]), Some(None));
        assert_eq!(sts(&[minio]), Some(Some(minio.1.to_owned())));
        assert_eq!(sts(&[minio, own]), Some(Some(own.1.to_owned())));
        assert_eq!(sts(&[(minio.0, "http://minio.example.com")]), None);
    }
}
