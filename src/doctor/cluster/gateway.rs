//! Checks which members serve the JSON gateway, which clients such as Patroni need.

use http::{Method, StatusCode};

use super::checks::{ClusterCheck, note_unchecked};
use super::finding::ClusterFinding;
use super::survey::{ClusterSurvey, SurveyedMember, names};
use crate::client::Client;
use crate::doctor::DoctorSeverity;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Gateway {
    Serving,
    Absent,
    /// The gateway calls its own member with the server certificate, and that handshake fails.
    Rejected,
}

/// Returns whether the member chosen with [`Client::at`] serves the gateway, if its reply shows it.
pub(super) async fn probe(member: &Client) -> Option<Gateway> {
    let reply = member.http_request(Method::POST, "/v3/maintenance/status").await.ok()?;
    match reply.status() {
        // A rejection also shows that the gateway serves, because the request has no token.
        StatusCode::OK
        | StatusCode::BAD_REQUEST
        | StatusCode::UNAUTHORIZED
        | StatusCode::FORBIDDEN => Some(Gateway::Serving),
        StatusCode::INTERNAL_SERVER_ERROR if reply.body().contains("auth: ") => {
            Some(Gateway::Serving)
        }
        StatusCode::NOT_FOUND | StatusCode::UNSUPPORTED_MEDIA_TYPE => Some(Gateway::Absent),
        StatusCode::SERVICE_UNAVAILABLE if reply.body().contains("tls: ") => {
            Some(Gateway::Rejected)
        }
        _ => None,
    }
}

pub(super) fn check(survey: &ClusterSurvey) -> ClusterFinding {
    let finding =
        |severity, message: String| ClusterFinding::new(ClusterCheck::Gateway, severity, message);
    let serving = members_with(survey, Some(Gateway::Serving));
    let lacking = members_with(survey, Some(Gateway::Absent));
    let broken = members_with(survey, Some(Gateway::Rejected));
    let mut faults = Vec::new();
    let mut remedies = Vec::new();
    if !lacking.is_empty() {
        faults.push(format!("there is no JSON gateway at the client URL of {}", names(&lacking)));
        remedies.push("set enable-grpc-gateway to true");
    }
    if !broken.is_empty() {
        faults.push(format!("the JSON gateway fails its own TLS handshake on {}", names(&broken)));
        remedies.push("add clientAuth to the server certificate");
    }
    let found = if faults.is_empty() && serving.is_empty() {
        finding(DoctorSeverity::Skipped, "no member answered a JSON request".to_owned())
    } else if faults.is_empty() {
        finding(DoctorSeverity::Ok, format!("the JSON gateway answers on {}", names(&serving)))
    } else if serving.is_empty() {
        // Do not warn, because no client can depend on a gateway that works nowhere.
        finding(DoctorSeverity::Ok, faults.join("; "))
    } else {
        finding(DoctorSeverity::Warning, faults.join("; "))
            .hint(format!("JSON clients fail when they move there; {}", remedies.join("; ")))
    };
    note_unchecked(found, &members_with(survey, None))
}

/// `None` selects the members whose gateway is unknown.
fn members_with(survey: &ClusterSurvey, wanted: Option<Gateway>) -> Vec<&SurveyedMember> {
    let gateway = |member: &SurveyedMember| member.state.as_ref().ok()?.gateway;
    survey.members.iter().filter(|member| gateway(member) == wanted).collect()
}
