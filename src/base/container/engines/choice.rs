//! Chooses the container that the value of `--container` means.

use super::compose::Project;
use crate::base::container::{Container, Error};

/// Everything that a name can refer to.
pub(in crate::base::container) struct ContainerCandidates<'a> {
    pub(in crate::base::container) name: &'a str,
    /// The container with that name, or whose ID starts with it.
    pub(in crate::base::container) inspected: Option<Container>,
    /// The containers of the Compose services with that name, in any project.
    pub(in crate::base::container) services: Vec<Container>,
    /// The project of the working directory.
    pub(in crate::base::container) project: Option<Project>,
}

impl ContainerCandidates<'_> {
    /// Returns whether the name alone decides the choice. The caller then skips the lookup of
    /// Compose services, which saves two runs of the engine's program.
    pub(in crate::base::container) fn is_decided_by_name(&self) -> bool {
        self.named()
            .is_some_and(|named| self.project.as_ref().is_none_or(|project| project.owns(named)))
    }

    /// Chooses by name, by Compose service or by ID, in that order.
    pub(in crate::base::container) fn choose(&self) -> Result<Option<Container>, Error> {
        let chosen = match self.named() {
            Some(named) => Some(named.clone()),
            // Try the service before the ID, because a service such as `db` can also be the start
            // of an ID.
            None => self.choose_service()?.or_else(|| self.inspected.clone()),
        };
        Ok(chosen.map(|chosen| Container { note: self.note(&chosen), ..chosen }))
    }

    fn named(&self) -> Option<&Container> {
        self.inspected.as_ref().filter(|container| container.name == self.name)
    }

    fn own_services(&self) -> Vec<Container> {
        self.project.as_ref().map(|project| project.select(&self.services)).unwrap_or_default()
    }

    /// A service of the working directory's project comes before that of another project.
    fn choose_service(&self) -> Result<Option<Container>, Error> {
        let own = self.own_services();
        let services = if own.is_empty() { &self.services } else { &own };
        let name = self.name.to_owned();
        let containers =
            services.iter().map(|container| &*container.name).collect::<Vec<_>>().join(", ");
        match (&services[..], &self.project) {
            ([], _) => Ok(None),
            // The user means this project, which is down. A write must not reach another one.
            (_, Some(project)) if own.is_empty() && project.may_define(&name) => {
                Err(Error::OtherProject {
                    name,
                    file: project.file.display().to_string(),
                    containers,
                })
            }
            ([only], _) => Ok(Some(only.clone())),
            _ => Err(Error::AmbiguousService { name, containers }),
        }
    }

    /// Explains the choice, unless it is obvious.
    fn note(&self, chosen: &Container) -> Option<String> {
        let choice = format!("--container {} selects container {}", self.name, chosen.name);
        match &self.rivals(chosen)[..] {
            [] if chosen.name == self.name => None,
            [] => Some(choice),
            rivals => Some(format!("{choice}, not {}", rivals.join(" or "))),
        }
    }

    /// Lists what else the user could have meant.
    fn rivals(&self, chosen: &Container) -> Vec<String> {
        let names =
            self.inspected.iter().chain(&self.services).map(|container| container.name.clone());
        let mut rivals: Vec<_> = names.filter(|name| *name != chosen.name).collect();
        // The project's service is also a rival while it has no container.
        if let Some(project) = &self.project
            && project.defines(self.name)
            && !project.owns(chosen)
            && self.own_services().is_empty()
        {
            rivals.push(format!("the service in {}", project.file.display()));
        }
        rivals
    }
}
