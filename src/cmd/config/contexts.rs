//! Stores named connection settings in the user's configuration file.
//!
//! ```yaml
//! current: prod
//! contexts:
//!   prod:
//!     endpoints: ["https://10.0.0.1:2379"]
//!     user: root
//!     password-file: /run/secrets/etcd
//! ```
//!
//! Each key is the flag of the same name. `read-only`, `engine`, `api-server` and `deployment` have
//! no flag. [`super::connection`] decides when a context applies.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File, OpenOptions, TryLockError};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::flag::Flag;
use crate::base::diagnostic::Diagnostic;
use crate::base::excerpt::Url;
use crate::base::password;
use crate::base::text::yaml::{DocumentPurpose, YamlEntry};
use crate::client::remove_logins;
use crate::cmd::output::yaml;
use crate::maintain::AtomicFile;
use crate::pb::redact::debug_only;

const MAX_FILE_SIZE: u64 = 1 << 20;
const MASK: &str = "***";

#[derive(Debug, thiserror::Error)]
pub(crate) enum ContextError {
    #[error("cannot locate the configuration file")]
    NoConfigDir,
    #[error("{}: {source}", file.display())]
    File { file: PathBuf, source: io::Error },
    #[error("{}: {reason}", file.display())]
    Unreadable { file: PathBuf, reason: String },
    #[error(
        "{}: locked by another ekctl{}",
        file.display(), numbered(.holder)
    )]
    Locked { file: PathBuf, holder: String },
    #[error("there is no context {name:?} in {}", file.display())]
    NoSuch { name: String, file: PathBuf, names: Vec<String> },
    #[error("context {context:?}: invalid {}: {reason}", flag.name())]
    BadValue { context: String, flag: Flag, reason: String },
    #[error("--context {context} and {flag} name different clusters")]
    ClusterConflict { context: String, flag: Flag },
    #[error("context {context:?}: cannot read the password: {reason}")]
    Password { context: String, reason: String },
}

fn numbered(holder: &str) -> String {
    if holder.is_empty() { String::new() } else { format!(" (process {holder})") }
}

impl From<ContextError> for Diagnostic {
    fn from(error: ContextError) -> Self {
        let hint = match &error {
            ContextError::NoConfigDir => "set HOME or XDG_CONFIG_HOME",
            ContextError::Locked { .. } => "retry when it has finished",
            ContextError::NoSuch { names, .. } if names.is_empty() => {
                "create it with `ekctl context add`"
            }
            ContextError::NoSuch { names, .. } => {
                &format!("the saved contexts are {}", names.join(", "))
            }
            ContextError::ClusterConflict { .. } => {
                "remove one flag, or list only the context's endpoints in --endpoints"
            }
            _ => return Self::new(error),
        };
        Self::new(&error).hint(hint)
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Contexts {
    /// The name of the default context.
    #[serde(default)]
    pub(crate) current: Option<String>,
    #[serde(default)]
    pub(crate) contexts: BTreeMap<String, ClusterContext>,
}

/// The connection settings of one cluster.
#[derive(Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub(crate) struct ClusterContext {
    pub(crate) endpoints: Vec<String>,
    pub(crate) container: Option<String>,
    /// The address of the container's engine.
    pub(crate) engine: Option<String>,
    /// `NAMESPACE/NAME`.
    pub(crate) pod: Option<String>,
    pub(crate) kube_context: Option<String>,
    /// The URL that `kube_context` had when the context was saved.
    pub(crate) api_server: Option<String>,
    /// The Deployment whose only Pod was `pod`.
    pub(crate) deployment: Option<String>,
    pub(crate) tls_server_name: Option<String>,
    pub(crate) cacert: Option<String>,
    pub(crate) cert: Option<String>,
    pub(crate) key: Option<String>,
    pub(crate) insecure_transport: Option<bool>,
    pub(crate) insecure_skip_tls_verify: Option<bool>,
    pub(crate) discovery_srv: Option<String>,
    pub(crate) discovery_srv_name: Option<String>,
    pub(crate) insecure_discovery: Option<bool>,
    pub(crate) dial_timeout: Option<String>,
    pub(crate) command_timeout: Option<String>,
    pub(crate) keepalive_time: Option<String>,
    pub(crate) keepalive_timeout: Option<String>,
    pub(crate) max_request_bytes: Option<i64>,
    pub(crate) max_recv_bytes: Option<i64>,
    pub(crate) wait_for_ready: Option<bool>,
    /// Reject every request that can change the cluster.
    pub(crate) read_only: Option<bool>,
    pub(crate) auth_jwt_token: Option<String>,
    pub(crate) user: Option<String>,
    /// A file whose first line is the password.
    pub(crate) password_file: Option<String>,
    /// A shell command whose first line of output is the password.
    pub(crate) password_command: Option<String>,
    pub(crate) password: Option<String>,
}

// Limit `Debug` to these fields, because a context can store a password or a token.
debug_only!(ClusterContext: container, pod);

/// Returns `$XDG_CONFIG_HOME/ekctl/config.yaml`, or by default `~/.config/ekctl/config.yaml`.
pub(crate) fn config_path() -> Result<PathBuf, ContextError> {
    let directory = match (super::variable("XDG_CONFIG_HOME"), super::variable("HOME")) {
        (Some(directory), _) if Path::new(&directory).is_absolute() => PathBuf::from(directory),
        (_, Some(home)) => PathBuf::from(home).join(".config"),
        _ => return Err(ContextError::NoConfigDir),
    };
    Ok(directory.join("ekctl/config.yaml"))
}

/// The user's contexts, and the file that holds them.
#[derive(Debug)]
pub(crate) struct SavedContexts {
    pub(crate) file: PathBuf,
    pub(crate) contexts: Contexts,
}

impl SavedContexts {
    pub(crate) fn load() -> Result<Self, ContextError> {
        let file = config_path()?;
        Ok(Self { contexts: Contexts::read(&file)?, file })
    }
}

impl Contexts {
    /// Reads the file. A missing file has no contexts.
    pub(crate) fn read(file: &Path) -> Result<Self, ContextError> {
        let failed = |source| ContextError::File { file: file.to_owned(), source };
        let unreadable = |reason| ContextError::Unreadable { file: file.to_owned(), reason };
        match fs::metadata(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Self::default()),
            Err(error) => return Err(failed(error)),
            Ok(meta) if !meta.is_file() => return Err(unreadable("not a regular file".to_owned())),
            Ok(meta) if meta.len() > MAX_FILE_SIZE => {
                return Err(unreadable("the file exceeds the limit of 1 MiB".to_owned()));
            }
            Ok(_) => {}
        }
        let text = fs::read(file).and_then(|bytes| super::decode_text(&bytes)).map_err(failed)?;
        Self::parse(&text).map_err(unreadable)
    }

    fn parse(text: &str) -> Result<Self, String> {
        if text.lines().all(|line| line.trim().is_empty() || line.trim_start().starts_with('#')) {
            return Ok(Self::default());
        }
        let empty_settings = super::check_yaml(text, DocumentPurpose::Contexts, 2)?;
        let contexts = super::private_yaml(text)?;
        match empty_settings.iter().find(|setting| needs_value(setting)) {
            Some(setting) => Err(setting.empty_error().with_line()),
            None => Ok(contexts),
        }
    }

    /// Reads, modifies and rewrites the file while holding its lock.
    pub(crate) fn change<E: From<ContextError>>(
        file: &Path,
        change: impl FnOnce(&mut Self) -> Result<(), E>,
    ) -> Result<Self, E> {
        let _lock = locked(file)?;
        let mut all = Self::read(file)?;
        change(&mut all)?;
        all.write(file)?;
        Ok(all)
    }

    /// Replaces the file atomically. Its mode is 0600, because it may hold a password.
    fn write(&self, file: &Path) -> Result<(), ContextError> {
        // Replace the target of a symlink, so that the link survives.
        let file = &resolve_symlinks(file);
        let write = || AtomicFile::write(file, self.to_yaml()?.as_bytes());
        write().map_err(|source| ContextError::File { file: file.to_owned(), source })
    }

    fn to_yaml(&self) -> io::Result<String> {
        let mut document = Map::new();
        if let Some(current) = &self.current {
            document.insert("current".to_owned(), current.as_str().into());
        }
        let contexts =
            self.contexts.iter().map(|(name, context)| (name.clone(), context.settings()));
        document.insert("contexts".to_owned(), contexts.collect());
        yaml::to_compact_string(&document)
    }

    /// Returns the named context, or else the current one.
    pub(crate) fn chosen<'a>(
        &'a self,
        name: Option<&'a str>,
        file: &Path,
    ) -> Result<Option<(&'a str, &'a ClusterContext)>, ContextError> {
        let Some(name) = name.or(self.current.as_deref()) else { return Ok(None) };
        match self.contexts.get(name) {
            Some(context) => Ok(Some((name, context))),
            None => Err(ContextError::NoSuch {
                name: name.to_owned(),
                file: file.to_owned(),
                names: self.contexts.keys().cloned().collect(),
            }),
        }
    }
}

/// Returns whether the default of an empty setting would remove a guard or select another cluster.
/// For any other setting, such as `user`, an empty value means that there is none.
fn needs_value(YamlEntry { name, value }: &YamlEntry) -> bool {
    match &name[..] {
        b"read-only" | b"insecure-transport" => true,
        // A generated file has `null` for each target that it does not use.
        b"container" | b"pod" | b"kube-context" | b"discovery-srv" | b"discovery-srv-name" => {
            value.is_blank()
        }
        _ => false,
    }
}

/// How long to wait for another process to finish its change.
const LOCK_TIMEOUT: Duration = Duration::from_secs(3);

/// Takes the lock. It is on a separate file, because each change replaces the main file.
fn locked(file: &Path) -> Result<File, ContextError> {
    const PAUSE: Duration = Duration::from_millis(20);
    let path = file.with_extension("yaml.lock");
    let failed = |source| ContextError::File { file: path.clone(), source };
    if let Some(directory) = file.parent() {
        DirBuilder::new().recursive(true).mode(0o700).create(directory).map_err(failed)?;
    }
    let mut options = OpenOptions::new();
    options.read(true).write(true).create(true).truncate(false).mode(0o600);
    let mut lock = options.open(&path).map_err(failed)?;
    let end = Instant::now() + LOCK_TIMEOUT;
    loop {
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) if Instant::now() < end => std::thread::sleep(PAUSE),
            Err(TryLockError::WouldBlock) => {
                let holder = fs::read_to_string(&path).unwrap_or_default();
                return Err(ContextError::Locked { file: path, holder: holder.trim().to_owned() });
            }
            // On a file system without locks, the last concurrent change wins.
            Ok(()) | Err(TryLockError::Error(_)) => break,
        }
    }
    // The PID only improves the error of a waiting process, so ignore failures.
    let _ = lock.set_len(0).and_then(|()| writeln!(lock, "{}", std::process::id()));
    Ok(lock)
}

/// Follows symlinks to their target, which need not exist.
fn resolve_symlinks(file: &Path) -> PathBuf {
    /// The same limit as Linux.
    const MAX_LINKS: usize = 40;
    let mut at = file.to_owned();
    for _ in 0..MAX_LINKS {
        match fs::read_link(&at) {
            Ok(target) => at = at.parent().unwrap_or(Path::new("")).join(target),
            Err(_) => break,
        }
    }
    at
}

impl ClusterContext {
    pub(crate) fn selects_cluster(&self) -> bool {
        !self.endpoints.is_empty() || self.discovery_srv.is_some() || self.workload().is_some()
    }

    pub(super) fn is_read_only(&self) -> bool {
        self.read_only == Some(true)
    }

    /// Returns whether an endpoint without a scheme uses TLS.
    pub(super) fn has_tls(&self) -> bool {
        self.cacert.is_some()
            || self.cert.is_some()
            || self.tls_server_name.is_some()
            || self.insecure_skip_tls_verify == Some(true)
            || self.insecure_transport == Some(false)
    }

    /// Returns whether the context has a setting that `flag` would replace.
    pub(super) fn saves(&self, flag: Flag) -> bool {
        match flag {
            Flag::User | Flag::AuthJwtToken => self.user.is_some() || self.auth_jwt_token.is_some(),
            Flag::Password | Flag::PasswordFile => {
                self.password.is_some()
                    || self.password_file.is_some()
                    || self.password_command.is_some()
            }
            _ => self.settings().contains_key(flag.name()),
        }
    }

    /// Describes the saved container or Pod.
    pub(crate) fn workload(&self) -> Option<String> {
        let container = self.container.as_ref().map(|name| format!("container {name}"));
        container.or_else(|| self.pod.as_ref().map(|name| format!("pod {name}")))
    }

    /// Returns whether `value` of one of the [`Flag::SELECTORS`] repeats a saved one.
    pub(super) fn has_target(&self, flag: Flag, value: &String) -> bool {
        match flag {
            Flag::Endpoints => {
                Url::new(value).is_among(&Vec::from_iter(self.endpoints.iter().map(Url::new)))
            }
            Flag::Container => self.container.as_ref() == Some(value),
            Flag::Pod => self.pod.as_ref() == Some(value),
            Flag::KubeContext => self.kube_context.as_ref() == Some(value),
            _ => false,
        }
    }

    /// Returns a copy for display, without passwords, tokens and the arguments of a command.
    pub(crate) fn masked(&self) -> Self {
        let mut masked = self.clone();
        remove_logins(&mut masked.endpoints);
        for url in [&mut masked.engine, &mut masked.api_server].into_iter().flatten() {
            *url = Url::new(&url).to_string();
        }
        for secret in [&mut masked.password, &mut masked.auth_jwt_token].into_iter().flatten() {
            MASK.clone_into(secret);
        }
        if let Some((name, _password)) = self.user.as_ref().and_then(|user| user.split_once(':')) {
            masked.user = Some(format!("{name}:{MASK}"));
        }
        masked.password_command = self.password_command.as_deref().map(mask_command);
        masked
    }

    /// Returns the settings that have a value, by flag name.
    pub(crate) fn settings(&self) -> Map<String, Value> {
        let Ok(Value::Object(mut settings)) = serde_json::to_value(self) else {
            unreachable!("a struct serializes to an object")
        };
        settings
            .retain(|_, value| !value.is_null() && !value.as_array().is_some_and(Vec::is_empty));
        settings
    }

    /// Returns the text of each flag that the context sets, apart from the password.
    pub(super) fn flag_values(&self) -> Vec<(Flag, String)> {
        let settings = self.settings().into_iter();
        let flags =
            settings.filter_map(|(key, value)| Some((Flag::named(&key)?, flag_text(value))));
        flags.filter(|(flag, _)| !matches!(flag, Flag::Password | Flag::PasswordFile)).collect()
    }

    /// Returns the password from the context's configured source, or `None` if there is no source.
    pub(super) fn password(&self, name: &str) -> Result<Option<String>, ContextError> {
        let failed = |reason: String| ContextError::Password { context: name.to_owned(), reason };
        let password = match (&self.password_command, &self.password_file) {
            (Some(command), _) => run_password_command(command)
                .map_err(|error| format!("password-command {:?}: {error}", mask_command(command))),
            (None, Some(file)) => {
                password::read_file(file.as_ref()).map_err(|error| format!("{file}: {error}"))
            }
            (None, None) => return Ok(self.password.clone()),
        };
        password.map(Some).map_err(failed)
    }
}

/// Formats a setting as the value of its flag.
fn flag_text(value: Value) -> String {
    match value {
        Value::String(text) => text,
        Value::Array(items) => {
            items.iter().filter_map(Value::as_str).map(csv).collect::<Vec<_>>().join(",")
        }
        other => other.to_string(),
    }
}

fn run_password_command(command: &str) -> io::Result<String> {
    let (reader, writer) = io::pipe()?;
    let child =
        Command::new("sh").args(["-c", command]).stdin(Stdio::null()).stdout(writer).spawn();
    let mut child = child.map_err(|error| io::Error::other(format!("sh: {error}")))?;
    let output = password::read_input(reader);
    if output.is_err() {
        let _ = child.kill();
    }
    match (child.wait()?, output?) {
        (status, output) if status.success() => password::first_line(&output),
        (status, _) => Err(io::Error::other(status.to_string())),
    }
}

/// Keeps only the program. A first word with `=` or other shell syntax can be a secret too.
fn mask_command(command: &str) -> String {
    let is_path = |word: &&str| word.chars().all(|c| c.is_alphanumeric() || "/._-~".contains(c));
    let mut words = command.split_whitespace();
    match (words.next().filter(is_path), words.next()) {
        (Some(program), None) => program.to_owned(),
        (Some(program), Some(_)) => format!("{program} {MASK}"),
        (None, _) => MASK.to_owned(),
    }
}

fn csv(item: &str) -> String {
    if item.contains([',', '"', '\n', '\r']) {
        format!("\"{}\"", item.replace('"', "\"\""))
    } else {
        item.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample() -> Contexts {
        let prod = ClusterContext {
            endpoints: vec!["https://10.0.0.1:2379".into(), "https://[::1]:2379".into()],
            cacert: Some("/etc/a \"b\"/ca.crt".into()),
            insecure_skip_tls_verify: Some(true),
            user: Some("root".into()),
            password_command: Some("pass show etcd".into()),
            ..ClusterContext::default()
        };
        let contexts =
            [("prod: #1".to_owned(), prod), ("dev".to_owned(), ClusterContext::default())];
        Contexts { current: Some("prod: #1".into()), contexts: contexts.into() }
    }

    #[test]
    fn contexts_round_trip() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("deep/er/config.yaml");
        assert_eq!(Contexts::read(&file).unwrap(), Contexts::default());
        let put = |contexts: Contexts| {
            Contexts::change::<ContextError>(&file, |all| {
                *all = contexts;
                Ok(())
            })
        };
        put(sample()).unwrap();
        assert_eq!(Contexts::read(&file).unwrap(), sample());
        use std::os::unix::fs::PermissionsExt;
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o600);
        put(Contexts::default()).unwrap();
        assert_eq!(Contexts::read(&file).unwrap(), Contexts::default());
        // Writing through a symlink keeps the link, even if its target does not exist yet.
        let kept = directory.path().join("kept.yaml");
        for nth in 0..2 {
            if nth == 0 {
                fs::remove_file(&file).unwrap();
                std::os::unix::fs::symlink("../../kept.yaml", &file).unwrap();
            }
            put(sample()).unwrap();
            assert_eq!(fs::read_link(&file).unwrap(), Path::new("../../kept.yaml"));
            assert_eq!(Contexts::read(&kept).unwrap(), sample());
        }
        let names = |directory: &Path| fs::read_dir(directory).unwrap().count();
        // One directory has the link and the lock. The other has the target and a subdirectory.
        assert_eq!((names(file.parent().unwrap()), names(directory.path())), (2, 2));
    }

    #[test]
    fn lock_error_names_the_holder() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("config.yaml");
        let held = locked(&file).unwrap();
        let error = Contexts::change::<ContextError>(&file, |_| Ok(())).unwrap_err().to_string();
        assert!(error.contains(&format!("(process {})", std::process::id())), "{error}");
        drop(held);
        assert!(Contexts::change::<ContextError>(&file, |_| Ok(())).is_ok());
    }

    #[test]
    fn handwritten_file_parses() {
        let text =
            "# mine\ncurrent: a\ncontexts:\n  a:\n    endpoints: [http://h:1]\n    user: u\n";
        let read = Contexts::parse(text).unwrap();
        assert_eq!(read.contexts["a"].endpoints, ["http://h:1"]);
        assert_eq!(Contexts::parse("# nothing\n\n").unwrap(), Contexts::default());
        for (text, part) in [
            ("contexts:\n  a:\n    endpoint: x\n", "endpoint"),
            ("contexts: [", ""),
            ("current: [1]\n", ""),
            ("\u{0}", ""),
        ] {
            let error = Contexts::parse(text).unwrap_err();
            assert!(error.contains(part), "{error}");
        }
    }

    #[test]
    fn named_context_overrides_the_current_one() {
        let all = sample();
        let file = Path::new("/c");
        assert_eq!(all.chosen(Some("dev"), file).unwrap().unwrap().0, "dev");
        assert_eq!(all.chosen(None, file).unwrap().unwrap().0, "prod: #1");
        assert_eq!(
            Diagnostic::from(all.chosen(Some("prd"), file).unwrap_err()).to_string(),
            "there is no context \"prd\" in /c\nhint: the saved contexts are dev, prod: #1"
        );
        assert!(Contexts::default().chosen(None, file).unwrap().is_none());
    }

    #[test]
    fn password_comes_from_the_configured_source() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("pw");
        fs::write(&file, "s3cret\nmore\n").unwrap();
        let from = |context: ClusterContext| context.password("c").map_err(|e| e.to_string());
        let of_file = |file: &Path| ClusterContext {
            password_file: Some(file.display().to_string()),
            ..ClusterContext::default()
        };
        assert_eq!(from(of_file(&file)), Ok(Some("s3cret".to_owned())));
        assert!(from(of_file(Path::new("/nonexistent"))).unwrap_err().contains("/nonexistent"));
        let of_command = |command: &str| ClusterContext {
            password_command: Some(command.to_owned()),
            ..ClusterContext::default()
        };
        assert_eq!(from(of_command("echo pw")), Ok(Some("pw".to_owned())));
        assert!(from(of_command("exit 3")).unwrap_err().ends_with(r#""exit ***": exit status: 3"#));
        assert!(from(of_command("true")).unwrap_err().contains("empty"));
        assert_eq!(from(ClusterContext::default()), Ok(None));
    }

    #[test]
    fn list_items_are_quoted_if_necessary() {
        assert_eq!(csv("http://h:1"), "http://h:1");
        assert_eq!(csv("a,\"b\""), "\"a,\"\"b\"\"\"");
    }
}
