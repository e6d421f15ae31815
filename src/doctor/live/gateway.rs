//! Checks which members serve the JSON gateway, which clients such as Patroni need.

use http::{Method, StatusCode};

use super::checks::note_unchecked;
use super::finding::{Finding, Severity};
use super::survey::{Member, Survey, names};
use crate::client::Client;

/// Returns whether the member chosen with [`Client::at`] serves the gateway, if its reply shows it.
pub(super) async fn probe(member: &Client) -> Option<bool> {
    let reply = member.http_request(Method::POST, "/v3/maintenance/status").await.ok()?;
    match reply.status() {
        // The request has no token, so the gateway may reject it.
        StatusCode::OK
        | StatusCode::BAD_REQUEST
        | StatusCode::UNAUTHORIZED
        | StatusCode::FORBIDDEN => Some(true),
        StatusCode::INTERNAL_SERVER_ERROR if reply.body().contains("auth: ") => Some(true),
        StatusCode::NOT_FOUND | StatusCode::UNSUPPORTED_MEDIA_TYPE => Some(false),
        _ => None,
    }
}

pub(super) fn check(survey: &Survey) -> Finding {
    let finding = |severity, message: String| Finding::new("gateway", severity, message);
    let [serving, lacking, unknown] = [Some(true), Some(false), None].map(|wanted| {
        let answer = |member: &Member| member.state.as_ref().ok()?.has_gateway;
        survey.members.iter().filter(|member| answer(member) == wanted).collect::<Vec<_>>()
    });
    let absence = format!("there is no JSON gateway at the client URL of {}", names(&lacking));
    let found = match (serving.is_empty(), lacking.is_empty()) {
        (true, true) => finding(Severity::Skipped, "no member answered a JSON request".to_owned()),
        (false, true) => finding(Severity::Ok, format!("the JSON gateway answers on {}", names(&serving))),
        (true, false) => finding(Severity::Ok, absence),
        (false, false) => finding(Severity::Warning, absence).hint(
            "JSON clients fail when they move there from another member; set enable-grpc-gateway to true",
        ),
    };
    note_unchecked(found, &unknown)
}
