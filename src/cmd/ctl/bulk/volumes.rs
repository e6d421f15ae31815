//! The findings about the volumes that a write puts at risk.

use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote;
use crate::cmd::analysis::{count, escape};
use crate::cmd::ctl::findings::Findings;
use crate::keys::kubernetes::Binding;
use crate::ops::edit::VolumesAtRisk;

const RETAIN: &str = r#"-p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'"#;

/// Names every volume, because the suggested command must cover them all.
pub(crate) fn add_volumes(volumes: &VolumesAtRisk, findings: &mut Findings) {
    let VolumesAtRisk { live, planned, has_unread } = volumes;
    let line = |(name, Binding { namespace, claim }): (&String, &Binding)| {
        let [name, namespace, claim] = [name, namespace, claim].map(|it| escape(it.as_bytes()));
        let cause = if live.contains_key(&name) { "" } else { ", gets that policy from this plan" };
        format!("\n  {name} (claim {namespace}/{claim}{cause})")
    };
    let total = live.len() + planned.len();
    if total > 0 {
        let volumes = count(total as u64, "volume");
        let lines: String = live.iter().chain(planned).map(line).collect();
        let names: Vec<_> = live.keys().map(|name| quote(&escape(name.as_bytes()))).collect();
        let patch =
            format!("to keep the data, first run: kubectl patch pv {} {RETAIN}", names.join(" "));
        let mut finding = Diagnostic::new(format_args!(
            "controllers can react to this change by deleting claims, and the reclaim policy \
             would then erase {volumes}:{lines}"
        ));
        if !live.is_empty() {
            finding = finding.hint(patch);
        }
        if !planned.is_empty() {
            finding = finding
                .hint("to keep the current policies, leave PersistentVolumes out of the selection");
        }
        findings.risk(finding);
    }
    if *has_unread {
        findings.ask_if(true);
        findings.warn(
            Diagnostic::new(
                "controllers can react to this change by deleting claims, and the reclaim policy \
                 of some volumes cannot be read",
            )
            .hint(format_args!(
                "check them with `kubectl get pv`; to keep the data of one, run: \
                 kubectl patch pv NAME {RETAIN}"
            )),
        );
    }
}
