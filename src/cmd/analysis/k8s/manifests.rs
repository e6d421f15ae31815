//! `k8s manifests`: prints a selection for `kubectl apply`, and reports what it left out.

use std::collections::BTreeMap;
use std::io::{self, Write};

use super::task::no_objects;
use super::{KubernetesTask, Selected, TaskError};
use crate::base::os::parallel;
use crate::cmd::analysis::{KubernetesArgs, KubernetesPrinter, count, escape, note};
use crate::cmd::output::OutputFormat;
use crate::cmd::output::{warn, write_hint};
use crate::cmd::selection::{CandidateKeys, find_mistakes};
use crate::cmd::{Error, Exit, Mode, Progress};
use crate::keys::analysis::manifests::{CollectedManifest, ManifestCollector, Manifests};
use crate::keys::analysis::{KeySelector, KeySource};
use crate::keys::kubernetes::manifest::Omission;

/// Client-side apply copies the object into an annotation, which has this limit.
const MAX_ANNOTATION_BYTES: usize = 256 << 10;

/// The number of objects that a message names without `--verbose`.
const MAX_NAMES: usize = 5;

#[derive(Debug, clap::Args)]
pub(crate) struct ManifestFlags {
    #[command(flatten)]
    selected: Selected,
    #[command(flatten)]
    kubernetes: KubernetesArgs,
    /// Leave out Secrets
    #[arg(long)]
    skip_secrets: bool,
    /// Leave out objects that are damaged or stay encrypted, instead of failing
    #[arg(long)]
    skip_unreadable: bool,
    /// Do not add the cluster-scoped objects that the selection needs
    #[arg(long)]
    no_dependencies: bool,
    /// Print only the cluster-scoped objects that the selection needs, such as CRDs
    #[arg(long)]
    only_dependencies: bool,
    /// Name every object that is left out or has a warning
    #[arg(long)]
    verbose: bool,
}

impl KubernetesTask for ManifestFlags {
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
        if self.no_dependencies && self.only_dependencies {
            return Err(Error::usage("choose --no-dependencies or --only-dependencies").into());
        }
        if self.skip_secrets && self.kubernetes.show_secrets {
            return Err(Error::usage("choose --show-secrets or --skip-secrets").into());
        }
        let printer = self.kubernetes.printer(format)?;
        let progress = Progress::start(Mode::Native, "decoding");
        let mut found = ManifestCollector {
            source,
            selector,
            decoder: printer.decoder(),
            skip_secrets: self.skip_secrets || self.only_dependencies,
            progress: &|done, total| progress.update(done, total),
        }
        .collect()?;
        drop(progress);
        if self.only_dependencies {
            found.manifests.retain(|manifest| manifest.is_dependency);
        } else if self.no_dependencies {
            found.manifests.retain(|manifest| manifest.is_selected);
            found.unreadable.retain(|(key, _)| selector.contains(key));
        }
        // Check the exclusions against all keys, because one can name a dependency outside the
        // selection.
        find_mistakes(selector, &KeySelector::all(), &[], &[CandidateKeys::Live(source)])?
            .reject()?;
        // Check before printing, because a pipe to kubectl must get all manifests or none.
        self.check(&found, selector)?;
        write_manifests(&mut found.manifests, &printer, out)?;
        out.flush()?;
        note(format_args!(
            "Printed {} from revision {}",
            count(found.manifests.len() as u64, "object"),
            source.revision()
        ));
        if !self.only_dependencies {
            self.report_omitted(&found);
        }
        self.report_warnings(&found.manifests);
        // Leak the manifests. The process is about to exit, and freeing every field would keep one
        // core busy.
        std::mem::forget(found);
        Ok(Exit::Success)
    }
}

impl ManifestFlags {
    pub(crate) const HELP: &str = "Server-assigned fields, owner references and the objects that \
        controllers recreate are left out. The Namespaces, CRDs, volumes and classes that the \
        selection needs are added. A summary goes to stderr. Secrets are never masked, so a \
        selection that has any needs --show-secrets or --skip-secrets.";

    fn check(&self, found: &Manifests, selector: &KeySelector) -> Result<(), TaskError> {
        let unreadable = found.unreadable.iter().map(|(key, error)| (error.as_str(), escape(key)));
        self.warn_grouped(unreadable.collect());
        if !found.unreadable.is_empty() && !self.skip_unreadable {
            return Err(Error::new(format!(
                "cannot decode {}, so nothing was printed",
                count(found.unreadable.len() as u64, "object")
            ))
            .hint("--skip-unreadable prints the rest")
            .into());
        }
        if has_kind(&found.manifests, "Secret") && !self.kubernetes.show_secrets {
            return Err(Error::new("the selection contains Secrets, so nothing was printed")
                .hint("pass --show-secrets to print their data, or --skip-secrets")
                .into());
        }
        if !found.manifests.is_empty() {
            return Ok(());
        }
        if self.only_dependencies {
            return Err(Error::new(format!("found no dependencies for {selector}")).into());
        }
        if found.unreadable.is_empty()
            && found.omitted.keys().all(|reason| *reason == Omission::Foreign)
        {
            return Err(no_objects(selector).into());
        }
        self.report_omitted(found);
        Err(Error::new("every selected object was left out")
            .hint("`get -w k8s-yaml` prints any object")
            .into())
    }

    fn report_omitted(&self, found: &Manifests) {
        for (omission, resources) in &found.omitted {
            let counts: Vec<_> =
                resources.iter().map(|(name, keys)| format!("{name} ({})", keys.len())).collect();
            note(format_args!("Left out, {}: {}", omission.reason(), counts.join(", ")));
            if self.verbose {
                resources
                    .values()
                    .flatten()
                    .for_each(|key| note(format_args!("  {}", escape(key))));
            }
        }
        if !found.unreadable.is_empty() {
            note(format_args!(
                "Left out, unreadable: {}",
                count(found.unreadable.len() as u64, "object")
            ));
        }
    }

    fn report_warnings(&self, manifests: &[CollectedManifest]) {
        let mut added = Vec::new();
        let mut warnings = Vec::new();
        for CollectedManifest { object, warnings: own, is_selected, .. } in manifests {
            if !is_selected {
                added.push(object.to_string());
            }
            warnings.extend(own.iter().map(|warning| (warning.as_str(), object.to_string())));
        }
        if !added.is_empty() {
            note(format_args!("Added as dependencies: {}", self.list(&added)));
        }
        self.warn_grouped(warnings);
        if has_kind(manifests, "CustomResourceDefinition") && has_kind(manifests, "") {
            write_hint(
                "if the cluster lacks the CRDs, apply --only-dependencies first; if it has newer ones, use --no-dependencies",
            );
        }
        if has_kind(manifests, "PersistentVolumeClaim") {
            write_hint(concat!(
                "if a claim stays Pending and its volume is Released, run: ",
                r#"kubectl patch pv NAME -p '{"spec":{"claimRef":{"uid":null}}}'"#
            ));
        }
    }

    /// Prints each distinct message once, with the names of its objects.
    fn warn_grouped(&self, messages: Vec<(&str, String)>) {
        let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (message, name) in messages {
            groups.entry(message).or_default().push(name);
        }
        for (message, mut names) in groups {
            names.dedup();
            warn(format_args!("{}: {message}", self.list(&names)));
        }
    }

    fn list(&self, names: &[String]) -> String {
        if self.verbose || names.len() <= MAX_NAMES {
            return names.join(", ");
        }
        format!("{} and {} more", names[..MAX_NAMES].join(", "), names.len() - MAX_NAMES)
    }
}

/// Prints the manifests, and adds a warning to each one that is too large.
fn write_manifests(
    manifests: &mut [CollectedManifest],
    printer: &KubernetesPrinter,
    out: &mut dyn Write,
) -> io::Result<()> {
    let render = |manifest: &mut CollectedManifest, text: &mut Vec<u8>| {
        if manifest.object.0.to_string().len() > MAX_ANNOTATION_BYTES {
            manifest.warnings.push("too large for client-side apply; use --server-side".into());
        }
        printer.write(&manifest.object.0, text)
    };
    let manifests = manifests.iter_mut().map(io::Result::Ok);
    for rendered in parallel::map_stream(manifests, |manifest| manifest.stored_bytes, render) {
        let (result, text) = rendered?;
        result?;
        out.write_all(&text)?;
    }
    Ok(())
}

fn has_kind(manifests: &[CollectedManifest], kind: &str) -> bool {
    manifests.iter().any(|manifest| manifest.object.built_in_kind() == kind)
}
