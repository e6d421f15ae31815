//! The global flags of `ekctl` that make up a connection.

use std::fmt;

use crate::cmd::parser::Inherited;

macro_rules! flags {
    ($($variant:ident $name:literal $variable:literal,)*) => {
        /// A connection flag. It displays as `--name`.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Flag {
            $($variant,)*
        }

        impl Flag {
            const ALL: &[Self] = &[$(Self::$variant,)*];

            /// Returns the name without dashes, which is also the key in a saved context.
            pub(crate) const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                }
            }

            pub(crate) const fn variable(self) -> &'static str {
                match self {
                    $(Self::$variant => $variable,)*
                }
            }
        }
    };
}

flags! {
    AuthJwtToken "auth-jwt-token" "ETCDCTL_AUTH_JWT_TOKEN",
    Cacert "cacert" "ETCDCTL_CACERT",
    Cert "cert" "ETCDCTL_CERT",
    CommandTimeout "command-timeout" "ETCDCTL_COMMAND_TIMEOUT",
    Container "container" "ETCDCTL_CONTAINER",
    Context "context" "ETCDCTL_CONTEXT",
    DialTimeout "dial-timeout" "ETCDCTL_DIAL_TIMEOUT",
    DiscoverySrv "discovery-srv" "ETCDCTL_DISCOVERY_SRV",
    DiscoverySrvName "discovery-srv-name" "ETCDCTL_DISCOVERY_SRV_NAME",
    Endpoints "endpoints" "ETCDCTL_ENDPOINTS",
    InsecureDiscovery "insecure-discovery" "ETCDCTL_INSECURE_DISCOVERY",
    InsecureSkipTlsVerify "insecure-skip-tls-verify" "ETCDCTL_INSECURE_SKIP_TLS_VERIFY",
    InsecureTransport "insecure-transport" "ETCDCTL_INSECURE_TRANSPORT",
    KeepaliveTime "keepalive-time" "ETCDCTL_KEEPALIVE_TIME",
    KeepaliveTimeout "keepalive-timeout" "ETCDCTL_KEEPALIVE_TIMEOUT",
    Key "key" "ETCDCTL_KEY",
    KubeContext "kube-context" "ETCDCTL_KUBE_CONTEXT",
    MaxRecvBytes "max-recv-bytes" "ETCDCTL_MAX_RECV_BYTES",
    MaxRequestBytes "max-request-bytes" "ETCDCTL_MAX_REQUEST_BYTES",
    Member "member" "ETCDCTL_MEMBER",
    Password "password" "ETCDCTL_PASSWORD",
    PasswordFile "password-file" "ETCDCTL_PASSWORD_FILE",
    Pod "pod" "ETCDCTL_POD",
    TlsServerName "tls-server-name" "ETCDCTL_TLS_SERVER_NAME",
    User "user" "ETCDCTL_USER",
    WaitForReady "wait-for-ready" "ETCDCTL_WAIT_FOR_READY",
}

impl Flag {
    /// The flags that decide which cluster a command reaches.
    pub(crate) const SELECTORS: [Self; 5] =
        [Self::Endpoints, Self::DiscoverySrv, Self::Container, Self::Pod, Self::KubeContext];

    pub(crate) const LOGIN: [Self; 4] =
        [Self::User, Self::Password, Self::PasswordFile, Self::AuthJwtToken];

    pub(crate) const TLS: [Self; 6] = [
        Self::Cacert,
        Self::Cert,
        Self::Key,
        Self::TlsServerName,
        Self::InsecureSkipTlsVerify,
        Self::InsecureTransport,
    ];

    /// Returns `None` for any other flag, such as `write-out`.
    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|flag| flag.name() == name)
    }
}

impl fmt::Display for Flag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "--{}", self.name())
    }
}

impl Inherited {
    pub(crate) fn has(&self, flag: Flag) -> bool {
        self.is_given(flag.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::config::variable_of;
    use crate::cmd::ctl::{Ctl, STYLE};
    use crate::cmd::{Mode, parser};

    #[test]
    fn every_global_flag_is_for_the_connection_or_the_output() {
        let words = ["get", "k"].map(Into::into);
        let Ok((line, _)) = parser::parse_with_surplus::<Ctl>(&words, Mode::Native, &STYLE) else {
            panic!("the command line is valid")
        };
        let names = Vec::from_iter(line.inherited.names());
        for flag in Flag::ALL {
            assert!(names.contains(&flag.name()), "ekctl has no {flag}");
            assert_eq!(flag.variable(), variable_of(flag.name()));
        }
        let others = Vec::from_iter(names.into_iter().filter(|name| Flag::named(name).is_none()));
        assert_eq!(others, ["color", "debug", "hex", "write-out"]);
    }
}
