//! The Compose project of the working directory.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::base::container::reply::{or_default, valid_items};
use crate::base::container::{Container, Runner};
use crate::base::text::shell::{ASSIGNMENT, split};

/// The names that Compose looks for, in its order.
const FILE_NAMES: [&str; 4] =
    ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const NAME_VARIABLE: &str = "COMPOSE_PROJECT_NAME";

/// The parts of a Compose file that etcdkit reads.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct ComposeFile {
    #[serde(deserialize_with = "or_default")]
    name: Option<String>,
    #[serde(deserialize_with = "or_default")]
    services: BTreeMap<String, Option<ComposeService>>,
    include: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct ComposeService {
    #[serde(default, deserialize_with = "valid_items")]
    profiles: Vec<String>,
}

impl ComposeFile {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        serde_json::from_value(serde_saphyr::from_str(text).ok()?).ok()
    }

    /// Returns a profile that enables `service`, if it needs one.
    pub(crate) fn profile_of(&self, service: &str) -> Option<&str> {
        self.services.get(service)?.as_ref()?.profiles.first().map(String::as_str)
    }
}

pub(in crate::base::container) struct Project {
    /// The main file.
    pub(in crate::base::container) file: PathBuf,
    /// The content of all files.
    pub(in crate::base::container) documents: Vec<ComposeFile>,
    /// The value of `COMPOSE_PROJECT_NAME`, which overrides the name in the files.
    pub(in crate::base::container) name: Option<String>,
}

impl Project {
    /// Like Compose, looks at `COMPOSE_FILE`, and then at this directory and its parents.
    pub(in crate::base::container) fn find(runner: Runner) -> Option<Self> {
        let variable = |name| {
            let exported = (runner.variable)(name).and_then(|it| it.into_string().ok());
            exported.or_else(|| value_in_env_file(Path::new(".env"), name))
        };
        let files: Vec<_> = match variable("COMPOSE_FILE") {
            Some(list) => std::env::split_paths(&list).flat_map(std::path::absolute).collect(),
            None => {
                let main = (std::path::absolute(".").ok()?.ancestors())
                    .flat_map(|directory| FILE_NAMES.map(|name| directory.join(name)))
                    .find(|file| file.is_file())?;
                let [long, short] =
                    ["override.yaml", "override.yml"].map(|it| main.with_extension(it));
                vec![main, long, short]
            }
        };
        let read = |file: &PathBuf| ComposeFile::parse(&fs::read_to_string(file).ok()?);
        let documents: Vec<_> = files.iter().filter_map(read).collect();
        let file = files.into_iter().next()?;
        let name = variable(NAME_VARIABLE)
            .or_else(|| value_in_env_file(&file.with_file_name(".env"), NAME_VARIABLE));
        Some(Self { file, documents, name: name.filter(|name| !name.is_empty()) })
    }

    /// Returns the containers of this project.
    ///
    /// The variable decides, or else the directory in which they were started, or else the name in the files.
    pub(in crate::base::container) fn select(&self, containers: &[Container]) -> Vec<Container> {
        // A name that refers to another variable is unknown, but still overrides the files.
        if let Some(name) = self.name.as_ref().filter(|name| !name.contains('$')) {
            return with_label(containers, "project", |project| project == name);
        }
        let resolve = |directory: &Path| directory.canonicalize().ok();
        let own = self.file.parent().and_then(resolve);
        let is_here = |directory: &str| own.is_some() && resolve(directory.as_ref()) == own;
        let here = with_label(containers, "project.working_dir", is_here);
        if !here.is_empty() || self.name.is_some() {
            return here;
        }
        let name = self.documents.iter().rev().find_map(|document| document.name.as_deref());
        with_label(containers, "project", |project| Some(project) == name)
    }

    pub(in crate::base::container) fn owns(&self, container: &Container) -> bool {
        !self.select(std::slice::from_ref(container)).is_empty()
    }

    pub(in crate::base::container) fn defines(&self, service: &str) -> bool {
        self.documents.iter().any(|it| it.services.contains_key(service))
    }

    /// An included file can define any service.
    pub(in crate::base::container) fn may_define(&self, service: &str) -> bool {
        self.defines(service) || self.documents.iter().any(|it| it.include.is_some())
    }
}

/// Returns the containers that have a wanted value in a label of Compose.
fn with_label(
    containers: &[Container],
    label: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Vec<Container> {
    let has_label =
        |container: &&Container| container.inspect.compose_label(label).is_some_and(&is_wanted);
    containers.iter().filter(has_label).cloned().collect()
}

fn value_in_env_file(file: &Path, variable: &str) -> Option<String> {
    // Unlike a shell, Compose keeps a backslash, even at the end of a line.
    let text = fs::read_to_string(file).ok()?.replace('\\', r"\\");
    let lines = ASSIGNMENT.captures_iter(text.trim_start_matches('\u{feff}'));
    let line = lines.filter(|line| &line[2] == variable).last()?;
    Some(split(&line[3]).join(" ")).filter(|value| !value.is_empty())
}
