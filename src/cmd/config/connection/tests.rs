//! Resolves every combination of flags, variables and contexts.
//!
//! Each value names its source: `flag`, `var` for a user's variable, `ekd` for one that `ekd` has
//! set, and `named` or `current` for a context. A `bare` context has only endpoints, and a `local`
//! one has those of `ekd`.

use std::collections::BTreeMap;
use std::ffi::OsString;

use super::*;
use crate::cmd::config::contexts::Contexts;
use crate::cmd::config::local_server::{LocalServer, MARKER, marker};
use crate::cmd::config::variable_of;
use crate::cmd::ctl::{Ctl, STYLE};
use crate::cmd::{Mode, parser};

const INPUTS: [&str; 6] = ["-", "var", "ekd", "flag", "flag+var", "flag+ekd"];
const TLS_FILES: [&str; 3] = ["cacert", "cert", "key"];
const EKD: &str = "http://127.0.0.1:3";

fn value(flag: &str, label: &str) -> String {
    match (flag, label) {
        ("endpoints", "ekd") => EKD.to_owned(),
        ("endpoints", _) => format!("http://{label}:1"),
        _ => label.to_owned(),
    }
}

fn context(label: &str, kind: &str) -> ClusterContext {
    let own = (kind != "bare").then(|| label.to_owned());
    ClusterContext {
        endpoints: vec![value("endpoints", if kind == "local" { "ekd" } else { label })],
        user: own.clone(),
        password: own.clone(),
        cacert: own.clone(),
        cert: own.clone(),
        key: own,
        ..ClusterContext::default()
    }
}

#[derive(Clone)]
struct Scene {
    line: Inherited,
    variables: BTreeMap<String, OsString>,
    contexts: Contexts,
}

impl Scene {
    fn new() -> Self {
        let words = ["get", "k"].map(OsString::from);
        let Ok((line, _)) = parser::parse_with_surplus::<Ctl>(&words, Mode::Native, &STYLE) else {
            panic!("the command line is valid")
        };
        let variables = [("EKD_ENDPOINT".to_owned(), EKD.into())].into();
        Self { line: line.inherited, variables, contexts: Contexts::default() }
    }

    fn with_contexts(mut self, current: &str, named: &str) -> Self {
        if current != "-" {
            self.contexts.current = Some("current".to_owned());
            self.contexts.contexts.insert("current".to_owned(), context("current", current));
        }
        let Some((how, kind)) = named.split_once(' ') else { return self };
        self.contexts.contexts.insert("named".to_owned(), context("named", kind));
        match how {
            "--context" => self.line.set("context", b"named").unwrap(),
            _ => drop(self.variables.insert(variable_of("context"), "named".into())),
        }
        self
    }

    /// Gives `flag` a value from each source in `input`.
    fn with(mut self, flag: &str, input: &str) -> Self {
        for label in input.split('+') {
            match label {
                "-" => {}
                "flag" => self.line.set(flag, value(flag, label).as_bytes()).unwrap(),
                _ => drop(self.variables.insert(variable_of(flag), value(flag, label).into())),
            }
        }
        self
    }

    fn resolve(&self) -> Result<ResolvedConnection, Error> {
        let mut variables = self.variables.clone();
        let own = marker(EKD, |_| Some("ekd".into())).unwrap();
        variables.insert(MARKER.to_owned(), own.into());
        let local = LocalServer::from_variables(|name| variables.get(name).cloned());
        let variables = Vec::from_iter(variables.into_iter().map(|(k, v)| (k.into(), v)));
        let saved = SavedContexts { file: "config.yaml".into(), contexts: self.contexts.clone() };
        resolve(&self.line, FlagVariables::parse(&self.line, &[], &variables, local), Ok(saved))
    }
}

/// Returns the recorded source of `flag`, after checking that the value is from there.
fn source(connection: &ResolvedConnection, flag: &str) -> String {
    let label = match connection.sources.0.get(&Flag::named(flag).unwrap()) {
        None => "-",
        Some(FlagSource::Flag) => "flag",
        Some(FlagSource::Variable) => "var",
        Some(FlagSource::LocalServer) => "ekd",
        Some(FlagSource::Context(name)) => name,
    };
    let found =
        Layer::new(&connection.flags.given, |_| FlagSource::Flag).texts(Flag::named(flag).unwrap());
    let is_local_context = found == [EKD] && connection.context.as_deref() == Some(label);
    let expected = if label == "-" { Vec::new() } else { vec![value(flag, label)] };
    assert!(found == expected || is_local_context, "--{flag} is {found:?}, from {label}");
    label.to_owned()
}

/// Returns the source of the endpoints, and those of the login and of TLS for each input.
fn outcomes(scene: &Scene) -> (String, [String; 6], [String; 6]) {
    let Ok(plain) = scene.resolve() else {
        return ("conflict".to_owned(), Default::default(), Default::default());
    };
    let endpoints = source(&plain, "endpoints");
    let alone =
        |flag| INPUTS.map(|it| source(&scene.clone().with(flag, it).resolve().unwrap(), flag));
    let logins = alone("user");
    let files = alone("cacert");
    // No setting may depend on how another one is given.
    for (login_input, login) in INPUTS.iter().zip(&logins) {
        for first in 0..INPUTS.len() {
            let columns = [0, 1, 2].map(|step| (first + step) % INPUTS.len());
            let mut scene = scene.clone().with("user", login_input);
            for (flag, column) in TLS_FILES.into_iter().zip(columns) {
                scene = scene.with(flag, INPUTS[column]);
            }
            let connection = scene.resolve().unwrap();
            assert_eq!(source(&connection, "endpoints"), endpoints);
            assert_eq!(source(&connection, "user"), *login);
            for (flag, column) in TLS_FILES.into_iter().zip(columns) {
                assert_eq!(source(&connection, flag), files[column]);
            }
            // A context's password goes only with its user.
            assert_eq!(connection.password.is_some(), connection.context.as_ref() == Some(login));
        }
    }
    (endpoints, logins, files)
}

fn row(head: [&str; 4], logins: &[impl AsRef<str>], files: &[impl AsRef<str>]) -> String {
    fn cells(cells: &[impl AsRef<str>]) -> String {
        Vec::from_iter(cells.iter().map(|cell| format!("{:8}", cell.as_ref()))).join(" ")
    }
    let [current, named, given, used] = head;
    let logins = cells(logins);
    let files = cells(files);
    let line = format!("{current:8} {named:16} {given:9} | {used:9} | {logins:53} | {files}");
    format!("{}\n", line.trim_end())
}

#[test]
fn precedence() {
    let empty = Scene::new();
    let mut table = row(["current", "named", "endpoints", "endpoints"], &["login"], &["TLS"]);
    table += &row(["context", "context", "given as", "used"], &INPUTS, &INPUTS);
    for current in ["-", "full", "bare", "local"] {
        for named in ["-", "--context full", "--context bare", "--context local", "variable full"] {
            for given in INPUTS {
                let scene = empty.clone().with_contexts(current, named).with("endpoints", given);
                let (used, logins, files) = outcomes(&scene);
                table += &row([current, named, given, &used], &logins, &files);
            }
        }
    }
    insta::assert_snapshot!(table);
}

#[test]
fn local_login_follows_a_context_only_to_its_own_server() {
    let at = |urls: &[&str]| ClusterContext {
        endpoints: urls.iter().map(|url| (*url).to_owned()).collect(),
        ..ClusterContext::default()
    };
    for (context, expected) in [
        (at(&["127.0.0.1:3"]), "ekd"),
        (at(&["http://localhost:3"]), "ekd"),
        (at(&["https://127.0.0.1:3"]), "-"),
        (ClusterContext { cacert: Some("ca".into()), ..at(&["127.0.0.1:3"]) }, "-"),
        (at(&[]), "ekd"),
        (at(&["localhost:4"]), "-"),
        (at(&["127.0.0.2:3"]), "-"),
        (at(&[EKD, "other:3"]), "-"),
        (ClusterContext { discovery_srv: Some("a.test".into()), ..at(&[EKD]) }, "-"),
        (ClusterContext { container: Some("etcd".into()), ..at(&[]) }, "-"),
        (ClusterContext { pod: Some("a/etcd".into()), ..at(&[]) }, "-"),
    ] {
        let scene = Scene::new().with_contexts("-", "--context bare");
        let mut scene = scene.with("endpoints", "ekd").with("user", "ekd");
        scene.contexts.contexts.insert("named".to_owned(), context.clone());
        assert_eq!(source(&scene.resolve().unwrap(), "user"), expected, "{:?}", context.settings());
    }
}

#[test]
fn password_file_goes_with_the_user_of_the_context() {
    let scene = Scene::new().with_contexts("-", "--context full").with("user", "ekd");
    let connection = scene.with("password-file", "flag").resolve().unwrap();
    assert!(matches!(connection.password, Some(PendingPassword::File(_))));
    let note = connection.sources.describe(ConnectionSetting::Login).unwrap();
    assert_eq!(note, "the login comes from context named and --password-file");
}

/// Builds a scene from `--flag=value` and `NAME=value` words, with `saved` as the current context.
/// `ekd` has set each variable whose value is `ekd`.
fn scene(words: &str, saved: &str) -> Scene {
    let mut scene = Scene::new();
    if !saved.is_empty() {
        let context = crate::cmd::config::yaml(&format!("{{{saved}}}")).unwrap();
        scene.contexts.current = Some("c".to_owned());
        scene.contexts.contexts.insert("c".to_owned(), context);
    }
    for (name, text) in words.split_whitespace().map(|word| word.split_once('=').unwrap()) {
        match name.strip_prefix("--") {
            Some(flag) => scene.line.set(flag, text.as_bytes()).unwrap(),
            None => {
                let text = if (name, text) == ("ENDPOINTS", "ekd") { EKD } else { text };
                scene.variables.insert(format!("ETCDCTL_{name}"), text.into());
            }
        }
    }
    scene
}

/// Returns the flags that the command uses, then its notes, or else its error.
fn describe(scene: &Scene) -> String {
    let connection = match scene.resolve() {
        Ok(connection) => connection,
        Err(error) => return format!("error: {}", error.without_hints().diagnostic()),
    };
    let mut words = Vec::from_iter(connection.flags.given.iter().flat_map(|it| it.canonical()));
    words.sort();
    let words = words.iter().map(|word| word.to_str().unwrap().replace(EKD, "ekd"));
    let mut text = Vec::from_iter(words).join(" ").replace("--", "");
    text += match connection.password {
        Some(PendingPassword::File(_)) => ", password from the file",
        Some(PendingPassword::Context { .. }) => ", password from the context",
        None => "",
    };
    let notes = connection.overrides.iter().chain(&connection.notes);
    notes.fold(text, |text, note| format!("{text}\n       note: {note}"))
}

fn table(saved: &str, lines: impl IntoIterator<Item = String>) -> String {
    let row =
        |words: String| format!("  {}\n    => {}\n", words.trim(), describe(&scene(&words, saved)));
    format!("context {{{saved}}}\n{}", String::from_iter(lines.into_iter().map(row)))
}

const SELECTORS: [&str; 5] = [
    "--endpoints=x:1",
    "--discovery-srv=x",
    "--container=x",
    "--pod=x",
    "--pod=x --kube-context=x",
];

fn as_variables(flags: &str) -> String {
    let variable = |word: &str| {
        let (flag, text) = word.split_once('=').unwrap();
        format!("{}={text}", flag[2..].to_uppercase().replace('-', "_"))
    };
    Vec::from_iter(flags.split(' ').map(variable)).join(" ")
}

#[test]
fn selectors() {
    let mut lines = Vec::new();
    for selector in SELECTORS.into_iter().flat_map(|it| [it.to_owned(), as_variables(it)]) {
        for other in ["", "ENDPOINTS=ekd", "CONTEXT=c", "--context=c"] {
            if !(selector.starts_with("ENDPOINTS") && other.starts_with("ENDPOINTS")) {
                lines.push(format!("{other} {selector}"));
            }
        }
    }
    insta::assert_snapshot!(table("endpoints: [saved:1], user: saved", lines));
}

#[test]
fn local_credentials_follow_only_endpoints() {
    // The third context has only settings, so the selector applies along with it.
    let contexts = [("", ""), ("", "endpoints: [saved:1]"), ("--context=c", "dial-timeout: 9s")];
    for selector in SELECTORS.into_iter().flat_map(|it| [it.to_owned(), as_variables(it)]) {
        for (named, saved) in contexts {
            for (flag, label) in
                ["user", "cacert", "cert", "key"].map(|it| [(it, "ekd"), (it, "var")]).concat()
            {
                let scene = scene(&format!("{named} {selector}"), saved).with(flag, label);
                let stays = label == "var" || selector.to_lowercase().contains("endpoints");
                let expected = if stays { label } else { "-" };
                assert_eq!(source(&scene.resolve().unwrap(), flag), expected, "{selector} {saved}");
            }
        }
    }
}

#[test]
fn logins() {
    let lines = [
        "--user=u",
        "USER=u:p",
        "USER=",
        "USER=ekd",
        "--auth-jwt-token=t",
        "AUTH_JWT_TOKEN=t",
        "AUTH_JWT_TOKEN=t USER=ekd",
        "PASSWORD=p",
        "PASSWORD_FILE=f",
        "PASSWORD=p PASSWORD_FILE=f",
        "USER=u:p --password-file=f",
        "PASSWORD=p --password-file=f",
        "--user=u:p --password-file=f",
        "--endpoints=x:1",
        "ENDPOINTS=ekd USER=ekd",
        "ENDPOINTS=",
    ];
    let contexts = [
        "endpoints: [s:1], user: saved, password: saved",
        "endpoints: [s:1], auth-jwt-token: saved",
    ];
    insta::assert_snapshot!(contexts.map(|it| table(it, lines.map(str::to_owned))).join("\n"));
}

#[test]
fn read_only_context_guards_its_own_target() {
    const REMOTE: &str = "endpoints: ['https://prod:1']";
    const TUNNEL: &str = "endpoints: ['https://127.0.0.1:3']";
    const PLAIN_TUNNEL: &str = "endpoints: ['127.0.0.1:3']";
    const POD: &str = "pod: n/etcd-5f-x1, kube-context: k, deployment: etcd";
    for (saved, words, is_guarded) in [
        (REMOTE, "", true),
        (REMOTE, "--context=c ENDPOINTS=ekd", true),
        (REMOTE, "--endpoints=other:1,https://prod:1", true),
        (REMOTE, "ENDPOINTS=http://prod:1", true),
        (REMOTE, "--endpoints=https://prod:2", false),
        (REMOTE, "ENDPOINTS=ekd", false),
        (REMOTE, "--discovery-srv=prod", false),
        (TUNNEL, "ENDPOINTS=ekd", false),
        (TUNNEL, "--endpoints=http://127.0.0.1:3 CACERT=ca", false),
        (TUNNEL, "--endpoints=https://127.0.0.1:3", true),
        (TUNNEL, "--endpoints=127.0.0.1:3 CACERT=ca", true),
        (TUNNEL, "--endpoints=127.0.0.1:3 --insecure-transport=false", true),
        (TUNNEL, "--endpoints=127.0.0.1:3 INSECURE_SKIP_TLS_VERIFY=1", true),
        (TUNNEL, "--endpoints=https://other:1,http://127.0.0.1:3", true),
        (PLAIN_TUNNEL, "ENDPOINTS=ekd", true),
        // Variables can give this context its certificates.
        (PLAIN_TUNNEL, "--endpoints=127.0.0.1:3 CACERT=ca", true),
        (PLAIN_TUNNEL, "--endpoints=https://127.0.0.1:3 CACERT=ca", true),
        (PLAIN_TUNNEL, "--endpoints=127.0.0.1:3 --tls-server-name=", true),
        ("endpoints: ['http://127.0.0.1:3']", "ENDPOINTS=https://127.0.0.1:3", false),
        ("endpoints: ['127.0.0.1:3'], cacert: ca", "ENDPOINTS=ekd", false),
        (
            "endpoints: ['127.0.0.1:3'], tls-server-name: prod",
            "ENDPOINTS=https://127.0.0.1:3",
            true,
        ),
        (POD, "--pod=etcd-5f-x1", true),
        (POD, "POD=n/etcd-7c-y2 KUBE_CONTEXT=k", true),
        (POD, "--pod=other/etcd-5f-x1", false),
        (POD, "--pod=n/etcd-5f-x1 --kube-context=other", false),
    ] {
        let guard = |saved: &str| scene(words, saved).resolve().unwrap().guard.read_only;
        let expected = is_guarded.then(|| "c".to_owned());
        assert_eq!(guard(&format!("{saved}, read-only: true")), expected, "{saved}: {words}");
        assert_eq!(guard(saved), None);
    }
}
