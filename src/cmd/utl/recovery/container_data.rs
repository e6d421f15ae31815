//! Copies a container's data for `ekutl doctor`, if this machine cannot read its volume.

use std::fs::{self, File};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use super::UtlContext;
use crate::base::container::Workload;
use crate::base::diagnostic::Diagnostic;
use crate::cmd::Progress;
use crate::deployment::MemberSettings;
use crate::doctor::node::{NodeEvidence, diagnose_node};
use crate::doctor::{Diagnosis, StartForecast};
use crate::format::data_dir::layout;
use crate::format::input::{self, UnpackedInput};

/// A temporary copy of a data directory. Its name is `CONTAINER:DIRECTORY`.
pub(super) struct DataCopy {
    input: UnpackedInput,
}

impl DataCopy {
    pub(super) fn diagnose(&self, node: &NodeEvidence<'_>) -> Diagnosis {
        let data_dir = Some(self.input.path());
        let archive = Some(Path::new(self.input.name()));
        let mut diagnosis = diagnose_node(&NodeEvidence { data_dir, archive, ..*node });
        if let Some(report) = &mut diagnosis.node {
            report.skipped.push(
                "owners and free space: the data is a copy; these checks need a volume, and root \
                 on the engine's machine"
                    .to_owned(),
            );
        }
        let is_running = diagnosis.node.as_ref().is_some_and(|node| node.running);
        if is_running && (diagnosis.damaged || diagnosis.start == StartForecast::Fails) {
            diagnosis = diagnose_node(node);
            diagnosis.is_inconclusive = true;
            diagnosis.warnings.push(
                "the copy of the data is inconsistent, which a write during the copy can cause; \
                 run the command again, or run it as root on the engine's machine"
                    .to_owned(),
            );
        }
        let Diagnosis { path, causes, warnings, .. } = &mut diagnosis;
        for text in causes.iter_mut().map(|cause| &mut cause.message).chain(warnings).chain([path])
        {
            *text = self.input.display(text);
        }
        diagnosis
    }
}

/// Returns `None` if the doctor needs no copy, or if the settings do not say what to copy.
pub(super) fn copy(
    settings: &MemberSettings,
    context: &UtlContext,
) -> Result<Option<DataCopy>, String> {
    let Some(Workload::Container(container)) = &settings.workload else { return Ok(None) };
    let Some(directory) = settings.own_data_dir() else { return Ok(None) };
    // Skip the copy only if the volume shows the member. An empty volume proves nothing, because
    // some drivers mount it only while it is in use.
    let volume = settings.data_dir().ok();
    if volume.as_ref().is_some_and(|path| fs::read_dir(path.join(layout::MEMBER)).is_ok()) {
        return Ok(None);
    }
    let name = PathBuf::from(format!("{}:{}", container.name, directory.display()));
    let _progress = Progress::start(context.mode, "copying the data");
    let mut exists = true;
    let mut fetch = |scratch: &Path| {
        let path = scratch.join("member.tar");
        let mut file = File::create(&path).map_err(Diagnostic::new)?;
        exists = container.archive(&directory.join(layout::MEMBER), &mut file)?;
        if exists { Ok((path, Vec::new())) } else { Err(Diagnostic::new("found no data there")) }
    };
    let options = &context.reader.options;
    match input::open_fetched(&name, options, &|_, _| ControlFlow::Continue(()), &mut fetch) {
        Ok(input) => Ok(Some(DataCopy { input })),
        Err(_) if !exists && volume.is_some() => Ok(None),
        Err(error) => Err(error.to_string()),
    }
}
