//! Turns `--discovery-srv` into endpoints.

use super::{Behavior, runtime};
use crate::base::excerpt::Url;
use crate::client::{self, Tls};
use crate::cmd::Error;
use crate::cmd::ctl::globals::Globals;
use crate::cmd::output::write_stderr;

/// Returns the endpoints from the DNS SRV records.
pub(super) fn discover(
    globals: &Globals,
    tls: &mut Tls,
    behavior: Behavior,
) -> Result<Vec<String>, Error> {
    let domain = &globals.discovery_srv;
    let name = Some(&*globals.discovery_srv_name);
    let found = runtime()?.block_on(client::discover(domain, name)).map_err(Error::new)?;
    if !globals.insecure_discovery {
        // Verify the requested domain, because forged SRV records could name any host.
        tls.server_name.get_or_insert_with(|| domain.clone());
    }
    match usable(found, domain, globals.insecure_discovery) {
        Err(_) if !behavior.requires_srv_record => Ok(globals.endpoints.clone()),
        endpoints => endpoints,
    }
}

fn usable(found: Vec<String>, domain: &str, allows_plaintext: bool) -> Result<Vec<String>, Error> {
    let (usable, ignored): (Vec<_>, Vec<_>) =
        found.into_iter().partition(|endpoint| allows_plaintext || Url::new(endpoint).is_https());
    for endpoint in &ignored {
        write_stderr(&format!("ignoring discovered insecure endpoint {endpoint:?}\n"));
    }
    if usable.is_empty() {
        let hint = "publish _etcd-client-ssl records, or allow plaintext with --insecure-discovery";
        let error = Error::new(format!("{domain} has no usable SRV record"));
        return Err(error.hints((!ignored.is_empty()).then_some(hint)));
    }
    Ok(usable)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn discovery_fails_if_every_record_is_rejected() {
        let found = ["http://a:1", "https://b:1"].map(str::to_owned);
        assert_eq!(usable(found.to_vec(), "a.test", true).unwrap(), found);
        assert_eq!(usable(found.to_vec(), "a.test", false).unwrap(), found[1..]);
        let error = usable(found[..1].to_vec(), "a.test", false).unwrap_err();
        assert_eq!(error.diagnostic().text, "a.test has no usable SRV record");
    }
}
