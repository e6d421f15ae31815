//! The kinds of listener.

/// The protocols that a listener serves.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListenerKind {
    /// gRPC and HTTP.
    Client,
    /// gRPC only.
    Grpc,
    /// HTTP only.
    Http,
    /// Metrics and health only.
    Metrics,
}

impl ListenerKind {
    pub(super) const ALL: [Self; 4] = [Self::Client, Self::Grpc, Self::Http, Self::Metrics];
}
