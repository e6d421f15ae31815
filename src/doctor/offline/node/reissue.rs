//! Plans the repair of a certificate, with the installer's own commands if it has any.

use std::path::Path;

use super::Installer;
use crate::doctor::certificate::Defect;
use crate::doctor::offline::Step;
use crate::doctor::offline::steps::{rename, unused};
use crate::tls::Chain;

pub(super) fn plan(
    installer: Option<Installer>,
    role: &str,
    defect: &Defect,
    file: &Path,
    chain: &Chain,
) -> Step {
    // With an external CA, kubeadm cannot sign.
    let is_kubeadms = installer == Some(Installer::Kubeadm)
        && file.ends_with(format!("etcd/{role}.crt"))
        && file.with_file_name("ca.key").symlink_metadata().is_ok();
    let supervisor = installer.and_then(|it| Some((it.name(), it.supervisor()?)));
    match (defect, supervisor) {
        (Defect::AuthorityExpiry(_), _) => Step::new(
            "Renew the CA certificate with its existing key, copy it to every member and client, \
             and restart the members.",
            [],
        ),
        (Defect::NotYetValid(_), _) => Step::new(
            "Correct this node's clock. If the clock is right, reissue the certificate.",
            [],
        ),
        (Defect::Expiry(_), _) if is_kubeadms => Step::new(
            format!(
                "Renew the {role} certificate. `kubeadm certs check-expiration` lists any others \
                 that are due."
            ),
            [format!("kubeadm certs renew etcd-{role}")],
        ),
        // A renewal would copy the names and usages of the old certificate.
        _ if is_kubeadms => {
            let old = [file.to_owned(), file.with_extension("key")]
                .map(|it| rename(&it, &unused(&it, ".old")));
            Step::new(
                format!(
                    "Check that ca.crt is the same as on the other nodes, and create a new {role} \
                         certificate. Add --config if you have a kubeadm configuration."
                ),
                old.into_iter().chain([format!("kubeadm init phase certs etcd-{role}")]),
            )
        }
        (_, Some((program, service))) => Step::new(
            "Rotate etcd's certificates.",
            [
                format!("systemctl stop {service}"),
                format!("{program} certificate rotate --service etcd"),
                format!("systemctl start {service}"),
            ],
        ),
        _ => {
            let mut names = chain.leaf.names();
            if let Defect::WrongName { wanted, .. } = defect {
                names.extend_from_slice(wanted);
            }
            let names =
                if names.is_empty() { String::new() } else { format!(" for {}", names.join(", ")) };
            let check = match defect {
                Defect::UnknownAuthority => {
                    "If the CA file differs from that of the other members, copy theirs. \
                     Otherwise, reissue"
                }
                _ => "Reissue",
            };
            // The JSON gateway presents the server certificate as a client.
            let text = format!(
                "{check} {} from the cluster's CA{names}, with the same subject, and the \
                 usages serverAuth and clientAuth. A running etcd loads it without a restart.",
                file.display()
            );
            Step::new(text, [])
        }
    }
}
