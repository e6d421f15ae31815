//! Decides which settings the S3 client gets, and keeps credentials out of its errors.
//!
//! Without credentials, object_store asks the cloud's metadata service. [`settings`] fails instead,
//! unless the user has opted in.

use super::Environment;
use crate::backup::Error;

const METADATA_OPT_IN: &str = "ETCDKIT_S3_METADATA_CREDENTIALS";

const KEYS: &[&str] = &["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];
const WEB_IDENTITY: &[&str] = &[
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_ROLE_ARN",
    "AWS_ROLE_SESSION_NAME",
    "AWS_ENDPOINT_URL_STS",
];
const METADATA: &[&str] = &[
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
];
const ENDPOINTS: &[&str] = &["AWS_ENDPOINT", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"];
const ENCRYPTION: &str = "AWS_SERVER_SIDE_ENCRYPTION";
const KMS_KEY: &str = "AWS_SSE_KMS_KEY_ID";
const CUSTOMER_KEY: &str = "AWS_SSE_CUSTOMER_KEY_BASE64";
const OTHERS: &[&str] = &[
    "AWS_REGION",
    "AWS_DEFAULT_REGION",
    "AWS_VIRTUAL_HOSTED_STYLE_REQUEST",
    "AWS_CHECKSUM_ALGORITHM",
    "AWS_SSE_BUCKET_KEY_ENABLED",
    ENCRYPTION,
    KMS_KEY,
    CUSTOMER_KEY,
];

/// Returns the variables to configure the client with.
pub(super) fn settings(environment: &Environment) -> Result<Vec<(&str, &str)>, Error> {
    let get = |name: &&'static str| Some((*name, environment.get(*name)?.as_str()));
    for (name, url) in ENDPOINTS.iter().filter_map(get) {
        let is_http = |uri: http::Uri| matches!(uri.scheme_str(), Some("http" | "https"));
        if !url.parse().is_ok_and(is_http) || url.contains(['@', '?']) {
            return Err(Error::Invalid(format!("{name} must have the form https://HOST[:PORT]")));
        }
    }
    // The client would ignore the key and store the data without it.
    for (key, mode) in [(KMS_KEY, "aws:kms"), (CUSTOMER_KEY, "sse-c")] {
        if get(&key).is_some() && !get(&ENCRYPTION).is_some_and(|(_, set)| set.starts_with(mode)) {
            return Err(Error::Invalid(format!("{key} needs {ENCRYPTION}={mode}")));
        }
    }
    let names = [credential_source(environment)?, ENDPOINTS, OTHERS];
    let settings: Vec<_> = names.into_iter().flatten().filter_map(get).collect();
    match settings.iter().find(|(_, value)| value.contains(char::is_control)) {
        Some((name, _)) => {
            Err(Error::Invalid(format!("{name} contains a line break or a control character")))
        }
        None => Ok(settings),
    }
}

/// Returns the variables of the one credential source to use.
fn credential_source(environment: &Environment) -> Result<&'static [&'static str], Error> {
    for source in [KEYS, WEB_IDENTITY] {
        let (first, second) = (source[0], source[1]);
        match (environment.contains_key(first), environment.contains_key(second)) {
            (true, true) => return Ok(source),
            (false, false) => {}
            _ => return Err(Error::Invalid(format!("set both {first} and {second}"))),
        }
    }
    match environment.get(METADATA_OPT_IN).map(String::as_str) {
        Some("true" | "1") => Ok(METADATA),
        _ => Err(Error::Invalid(format!(
            "no S3 credentials are set\nhint: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or \
             set {METADATA_OPT_IN}=true to use the role of this instance or container"
        ))),
    }
}

/// Reduces the response body in an error to its code, because the body can repeat credentials.
pub(super) fn without_body(message: &str) -> String {
    let code = message.split_once("<Code>").and_then(|(_, rest)| rest.split_once("</Code>"));
    let summary = match message.split_once("status code: ") {
        Some((_, response)) => response.split(':').next(),
        None => message.split('<').next().and_then(|text| text.rsplit("HTTP error: ").next()),
    };
    let summary = summary.unwrap_or_default();
    code.map_or_else(|| summary.to_owned(), |(code, _)| format!("{summary} ({code})"))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These tests build no client, so they cannot reach the network.
    fn source(variables: &[(&str, &str)]) -> Option<&'static [&'static str]> {
        let owned = variables.iter().map(|(name, value)| (name.to_string(), value.to_string()));
        let environment = owned.collect();
        assert_eq!(settings(&environment).is_ok(), credential_source(&environment).is_ok());
        credential_source(&environment).ok()
    }

    #[test]
    fn metadata_credentials_need_the_opt_in() {
        let (id, secret, opt_in) = ((KEYS[0], "a"), (KEYS[1], "b"), (METADATA_OPT_IN, "true"));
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
        for name in [KEYS, WEB_IDENTITY, METADATA, ENDPOINTS, OTHERS].concat() {
            name.to_lowercase().parse::<object_store::aws::AmazonS3ConfigKey>().unwrap();
        }
    }

    #[test]
    fn errors_omit_the_response_body() {
        let message = "GET - Server returned non-2xx status code: 403 Forbidden: \
                       <Error><Code>InvalidToken</Code><Token-0>secret</Token-0></Error>";
        assert_eq!(without_body(message), "403 Forbidden (InvalidToken)");
    }
}
