//! Stops a start in which a setting for data or protection would have no effect.
//!
//! Under the name `etcd`, such a setting causes only a warning. The exceptions are Bitnami's
//! password and snapshot variables, whose image obeys them.

use super::background::paths::is_stream;
use super::data_dir::{self, has_store};
use super::invocation::Form;
use super::load::own_image;
use super::settings::ServeSettings;
use super::volumes::Volumes;
use crate::base::diagnostic::Diagnostic;
use crate::base::text::shell::quote_path;
use crate::cmd::{Mode, config};
use crate::deployment::server_config::FlagValues;
use crate::deployment::server_config::ignored::{IgnoredHarm, IgnoredSetting};
use crate::deployment::server_config::image::bitnami::{self, ROOT_PASSWORD};
use crate::server;
use crate::store::auth::ROOT;

/// Fails with all findings that would do harm, and adds the others to the warnings.
///
/// `root_password` is the one that the drop-in image applies.
pub(super) fn check(
    values: &mut FlagValues,
    settings: &ServeSettings,
    root_password: Option<&str>,
    form: Form<'_>,
    mode: Mode,
) -> Result<(), String> {
    let options = &settings.options;
    let is_new_store =
        settings.backup.is_none() && (settings.ephemeral || !has_store(&options.data_dir));
    // The variables and the volumes of `ekd run` belong to its command.
    let owns_environment = form.command().is_none();
    if !settings.is_temporary() && owns_environment {
        let may_be_another_store = form == Form::Start || options.data_dir.exists();
        Volumes::read(own_image().is_drop_in).unused(options, may_be_another_store, values);
    }
    let mut findings = std::mem::take(&mut values.ignored);
    if owns_environment {
        findings.append(&mut values.misspelled_variables);
    }
    if !settings.is_temporary() {
        let mistake = data_dir::likely_mistake(&options.data_dir);
        findings.extend(mistake.map(|text| IgnoredSetting { text, harm: IgnoredHarm::NewStore }));
    }

    let mut refusals = Vec::new();
    for IgnoredSetting { text, harm } in findings {
        let is_harmful = match &harm {
            IgnoredHarm::Always => true,
            IgnoredHarm::NewStore => is_new_store,
            IgnoredHarm::OtherDirectory(path) => is_new_store || has_store(path),
        };
        if is_harmful && mode == Mode::Native {
            refusals.push(text);
        } else {
            values.warn(text);
        }
    }
    if is_new_store && owns_environment {
        refusals.extend(ignored_password(settings, root_password));
        refusals.extend(ignored_snapshot(settings));
    }
    let refusal = refusals.into_iter().map(Diagnostic::new).reduce(Diagnostic::join);
    refusal.map_or(Ok(()), |refusal| Err(refusal.to_string()))
}

fn ignored_password(settings: &ServeSettings, applied: Option<&str>) -> Option<String> {
    let file_variable = format!("{ROOT_PASSWORD}_FILE");
    let name = [&file_variable, ROOT_PASSWORD].into_iter().find(|name| is_given(name))?;
    // Do not read a pipe, which only the server may consume. The server also reports an invalid
    // seed.
    let file = settings.seed.path.as_deref().filter(|path| !is_stream(path));
    let seed = server::read_seed(file, settings.auto_auth, Some(config::variable)).ok()?;
    let Some(seed) = seed.filter(|seed| seed.auth) else {
        if applied.is_some() {
            return None;
        }
        return Some(format!(
            "{name} is ignored, so the new store would need no login; use the drop-in image, \
             or replace the variable with --auto-auth or with a --seed that defines root"
        ));
    };
    let variable = config::variable(ROOT_PASSWORD);
    let wanted = applied.or(variable.as_ref().and_then(|text| text.to_str()));
    let root = seed.users.iter().find(|user| user.name == ROOT);
    let seeded = root.and_then(|root| root.password.text());
    // A seed can name the same file in `password-file`.
    let is_in_effect = seeded.is_some() && (seeded == wanted || wanted.is_none());
    if is_in_effect {
        return None;
    }
    Some(format!(
        "{name} is ignored, because --auto-auth or the seed gives root another login; remove one \
         of them"
    ))
}

fn ignored_snapshot(settings: &ServeSettings) -> Option<String> {
    let is_on = |name: &str| config::variable(name).is_some_and(|text| !bitnami::is_no(&text));
    let name = match bitnami::SNAPSHOT_SWITCHES.into_iter().find(|name| is_on(name)) {
        Some(name) => name,
        None if is_given(bitnami::SNAPSHOT_FILE) && !is_given(bitnami::START_FROM_SNAPSHOT) => {
            bitnami::SNAPSHOT_FILE
        }
        None => return None,
    };
    let advice = if settings.ephemeral {
        "replace --ephemeral with --from FILE".to_owned()
    } else {
        let directory = quote_path(&settings.options.data_dir);
        format!("first run `ekutl snapshot restore FILE --data-dir {directory}`")
    };
    Some(format!(
        "{name} is not supported, so the new store would be empty; {advice}, or remove the variable"
    ))
}

fn is_given(variable: &str) -> bool {
    config::variable(variable).is_some()
}
