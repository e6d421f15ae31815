//! TLS for the client and the server.
//!
//! Clusters use whatever certificates Go accepts, including many that the web PKI forbids: X.509
//! v1, a leaf with `CA:TRUE`, a leaf as the trust anchor, or `*.etcd`. rustls runs the protocol,
//! and this module supplies verifiers that follow Go's rules.
//!
//! | step | library | file |
//! |---|---|---|
//! | read PEM, names and CRLs | x509-parser | `pem`, `certificate`, `revocation` |
//! | build and validate the chain | AWS-LC, then webpki | `roots`, `path`, `aws_lc` |
//! | reject what only Go rejects | | `policy`, `name_constraints` |
//! | verify the handshake signature | webpki | `signature` |
//!
//! webpki may overrule AWS-LC only for a missing path or a name constraint. A connection has a peer
//! certificate only if it was verified. For diagnosis, `observer` reads an unverified `chain` and
//! closes the connection.

mod authority;
mod aws_lc;
mod certificate;
mod chain;
mod client;
mod error;
mod name_constraints;
mod observer;
mod path;
mod pem;
mod policy;
mod protocol;
mod reload;
mod revocation;
mod roots;
mod self_signed;
mod server;
mod signature;

pub(crate) use authority::MutualTlsFiles;
pub(crate) use certificate::{CertificateInfo, common_name};
pub(crate) use chain::{CertificateChain, ChainDistrust};
pub(crate) use client::ServerVerifier;
pub(crate) use error::{Error, describe, handshake_error, io_text};
pub(crate) use observer::{Greeting, Handshake, observe_handshake};
pub(crate) use pem::{PemFile, read_certificates};
pub(crate) use policy::CertificateUsage;
pub(crate) use protocol::{CipherSuite, Protocol, provider};
pub(crate) use revocation::RevokedSerials;
pub(crate) use roots::Roots;
pub(crate) use self_signed::self_signed;
pub(crate) use server::{ClientAuth, KeyPairFiles, server_config};
