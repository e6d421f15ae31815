//! The rules of the flags for development and tests.

use super::listeners::ListenerSettings;
use crate::base::diagnostic::Diagnostic;
use crate::deployment::server_config::{Flag, FlagValues, own_variables};
use crate::server::{ListenAddress, ListenerKind};

/// Sets the flags that `--auto-mtls` implies.
pub(super) fn expand_auto_mtls(values: &mut FlagValues) -> Result<(), String> {
    if !values.boolean(Flag::AutoMtls) {
        return Ok(());
    }
    for flag in [Flag::CertFile, Flag::KeyFile, Flag::TrustedCaFile] {
        if values.path(flag).is_some() {
            return Err(format!("--auto-mtls generates its own certificates; remove --{flag}"));
        }
    }
    if !values.is_set(Flag::ClientCertAuth) {
        values.put(Flag::ClientCertAuth, "true");
    }
    // Listen through `--port`, because the default listen URL is plaintext.
    if !values.is_set(Flag::Port) && !values.is_set(Flag::ListenClientUrls) {
        values.put(Flag::Port, "2379");
    }
    Ok(())
}

pub(crate) fn check(values: &FlagValues, listeners: &[ListenerSettings]) -> Result<(), String> {
    let seed = values.path(Flag::Seed).is_some();
    let from = values.path(Flag::From).is_some();
    if values.is_set(Flag::Seed) && !seed {
        return Err("--seed is empty; give it a file or remove it".to_owned());
    }
    // Reject an empty `--from`. Without a backup, the server would open the default data directory
    // for writing.
    if values.is_set(Flag::From) && !from {
        return Err("--from is empty; give it a backup or remove it".to_owned());
    }
    if seed || values.boolean(Flag::AutoAuth) {
        let flag = if !seed {
            "--auto-auth"
        } else if values.is_seed_from_variable {
            own_variables::SEED
        } else {
            "--seed"
        };
        if from {
            let text = format!("{flag} applies only to a new store; remove it or --from");
            let hint = "if you lack the backup's password, start from the copy that \
                        `ekutl auth reset-root BACKUP --out FILE` writes";
            return Err(Diagnostic::new(text).hints((!seed).then_some(hint)).to_string());
        }
        if values.path(Flag::WalDir).is_some() {
            return Err(format!("{flag} needs the WAL in the data directory; remove --wal-dir"));
        }
    }
    if values.boolean(Flag::Detach) && values.boolean(Flag::ExitWithParent) {
        return Err("a background server outlives its parent; remove --exit-with-parent".to_owned());
    }
    let controls = values.boolean(Flag::TestControls);
    if controls && !from && !values.boolean(Flag::Ephemeral) {
        return Err(
            "--test-controls requires a temporary server; use --ephemeral or --from".to_owned()
        );
    }
    for ListenerSettings { address, plaintext, .. } in
        listeners.iter().filter(|listener| listener.kind != ListenerKind::Metrics)
    {
        if controls && matches!(address, ListenAddress::Tcp(address) if !address.ip().is_loopback())
        {
            return Err(format!("--test-controls requires loopback addresses, found {address}"));
        }
        if *plaintext && values.boolean(Flag::AutoMtls) {
            return Err(format!("--auto-mtls requires an https:// or unixs:// URL for {address}"));
        }
    }
    Ok(())
}
