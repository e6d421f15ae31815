//! Tells whether a container shares the network of its host.

use std::path::Path;

/// No runtime tells a container this, so the interfaces decide. A host has a network card, or the
/// bridge of its containers. A container's own network has only links such as veth, macvlan and tap.
pub(super) fn is_host_network() -> bool {
    has_card_or_bridge(Path::new("/sys/class/net"))
}

fn has_card_or_bridge(interfaces: &Path) -> bool {
    let mut interfaces = std::fs::read_dir(interfaces).into_iter().flatten().flatten();
    interfaces.any(|it| ["device", "bridge"].iter().any(|sign| it.path().join(sign).exists()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_host_has_a_card_or_a_bridge() {
        for (entry, is_host) in
            [("eth0/queues", false), ("ens3/device", true), ("br0/bridge", true)]
        {
            let interfaces = tempfile::tempdir().unwrap();
            std::fs::create_dir_all(interfaces.path().join(entry)).unwrap();
            assert_eq!(has_card_or_bridge(interfaces.path()), is_host, "{entry}");
        }
    }
}
