//! `k8s audit`: lists undecodable objects and encryption keys.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::PathBuf;

use super::task::no_objects;
use super::{KubernetesTask, Selected, TaskError};
use crate::cmd::analysis::{SummaryFormat, count, escape, load_decoder};
use crate::cmd::output::{OutputFormat, escape_controls};
use crate::cmd::{Error, Exit, Mode, Progress};
use crate::keys::analysis::audit::{AuditState, ObjectAudit};
use crate::keys::analysis::{KeySelector, KeySource};

#[derive(Debug, clap::Args)]
pub(crate) struct AuditFlags {
    #[command(flatten)]
    selected: Selected,
    /// Also check encrypted objects, with the keys in this EncryptionConfiguration
    #[arg(long, value_name = "file")]
    encryption_config: Option<PathBuf>,
}

impl AuditFlags {
    pub(crate) const HELP: &str = "No values are printed. The exit code is 3 if an \
        object is damaged or --encryption-config cannot decrypt it. Objects \
        that a KMS provider encrypted are listed but cannot be checked.";
}

impl KubernetesTask for AuditFlags {
    fn selected(&self) -> &Selected {
        &self.selected
    }

    fn run(
        &self,
        source: &dyn KeySource,
        selector: &KeySelector,
        format: OutputFormat,
        out: &mut dyn Write,
    ) -> Result<Exit, TaskError> {
        let format = SummaryFormat::of(format);
        let decoder = load_decoder(self.encryption_config.as_deref()).map_err(Error::usage)?;
        let progress = Progress::start(Mode::Native, "decoding");
        let expects_keys = self.encryption_config.is_some();
        let audit = ObjectAudit::run(source, selector, &decoder, expects_keys, &|done, total| {
            progress.update(done, total)
        })?;
        drop(progress);
        if audit.checked == 0 {
            return Err(no_objects(selector).into());
        }
        format.write(&audit, out, write_text)?;
        let failed = audit.count(AuditState::Damaged) + audit.count(AuditState::Undecryptable);
        // Usage and read errors exit 1, so the verdict needs another code.
        Ok(if failed == 0 { Exit::Success } else { Exit::InvalidInput })
    }
}

fn write_text(audit: &ObjectAudit, out: &mut dyn Write) -> io::Result<()> {
    let keys = audit.keys();
    let width = keys.keys().map(|key| key.to_string().len()).fold("ENCRYPTION".len(), usize::max);
    if !audit.objects.is_empty() {
        writeln!(out, "{:13}  {:width$}  KEY", "STATE", "ENCRYPTION")?;
        let mut explained = BTreeSet::new();
        for entry in &audit.objects {
            let state = format!("{:?}", entry.state).to_lowercase();
            let encryption = entry.encryption.as_ref().map_or("none".into(), ToString::to_string);
            writeln!(out, "{state:13}  {encryption:width$}  {}", escape(&entry.key))?;
            if let Some(problem) = &entry.problem
                && entry.state != AuditState::Encrypted
                && (entry.state == AuditState::Damaged || explained.insert(problem))
            {
                writeln!(out, "  {}", escape_controls(problem))?;
            }
        }
        writeln!(out)?;
    }
    for (key, objects) in keys {
        writeln!(out, "{key} encrypts {}", count(objects, "object"))?;
    }
    writeln!(out, "{} without encryption", count(audit.unencrypted_secrets, "Secret"))?;
    let [damaged, undecryptable, partial, encrypted] = [
        AuditState::Damaged,
        AuditState::Undecryptable,
        AuditState::Partial,
        AuditState::Encrypted,
    ]
    .map(|state| audit.count(state));
    writeln!(
        out,
        "{}: {damaged} damaged, {undecryptable} undecryptable, {partial} partly decoded, \
         {encrypted} encrypted and not checked",
        count(audit.checked, "object")
    )
}
