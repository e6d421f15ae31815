//! Redacts the text of another program.

use std::fmt;
use std::ops::Deref;
use std::sync::LazyLock;

use regex::{Captures, Regex};
use serde::Serialize;

/// Text from outside, without its secrets and control characters, and at a bounded length.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Excerpt(String);

/// Who wrote a text. That decides how much of it could be a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TextOrigin {
    /// The value of a setting.
    Setting,
    /// An error of etcd whose form is known.
    Known,
    /// A fixed message of etcd, which names flags without their values.
    Message,
    /// A container runtime or the kubelet, which quote names, and can repeat a command line.
    Runtime,
    /// Any other text, in which every value could be a secret.
    Unknown,
}

impl Excerpt {
    /// Redacts, escapes and cuts the first line of `text`.
    ///
    /// A runtime's error also keeps its last line, which has the output of a failed mount.
    pub(crate) fn new(text: &str, origin: TextOrigin) -> Self {
        let mut lines = text.trim_end().lines().map(|line| Self::of_line(line, origin));
        let first = lines.next().unwrap_or(Self(String::new()));
        if origin == TextOrigin::Runtime
            && let Some(last) = lines.next_back()
        {
            return first.with_cause(&last);
        }
        first
    }

    fn of_line(line: &str, origin: TextOrigin) -> Self {
        let (text, reason) = split_reason(line.trim());
        let text = without_logins(&hide(&*SECRETS, text.to_owned()));
        let (text, max_bytes) = match origin {
            TextOrigin::Setting => (text, 64 << 10),
            TextOrigin::Known => (text, MAX_TEXT_BYTES),
            TextOrigin::Message => (hide_values(text), MAX_TEXT_BYTES),
            TextOrigin::Runtime => (hide_commands(&text), 2 * MAX_TEXT_BYTES),
            TextOrigin::Unknown => {
                (hide_values(hide(&*LABELS, hide(&*COMMANDS, text))), MAX_TEXT_BYTES)
            }
        };
        Self(shorten(escape(text + reason), max_bytes))
    }

    /// Appends the error that led to this one, unless that is empty.
    pub(crate) fn with_cause(self, cause: &Self) -> Self {
        if cause.is_empty() { self } else { Self(format!("{self}: {cause}")) }
    }
}

impl Deref for Excerpt {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Excerpt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

const MAX_TEXT_BYTES: usize = 320;
/// The most bytes of an unknown text that are kept until it is redacted.
const MAX_RAW_BYTES: usize = 2048;

/// A private key in place of its path, as PEM or in base64.
const KEY_DATA: &str = r"()(?:-----BEGIN [A-Z ]*PRIVATE KEY.*|(?:MI[GI]|MHc|MC4CAQ|LS0tLS1CRUdJT)[A-Za-z0-9+/=]{40,})()";

/// Returns whether a setting holds the content of a key file. A certificate in base64 also counts.
pub(crate) fn is_key_data(value: &str) -> bool {
    static PATTERN: LazyLock<Regex> = LazyLock::new(|| compile(KEY_DATA));
    // Require base64 to be at the start, because a long path can have such letters further on.
    PATTERN.find(value).is_some_and(|found| found.start() <= 1 || found.as_str().starts_with('-'))
}

/// Before a host and a port, a password can have any character. It ends at the next URL.
const LOGIN_BEFORE_PORT: &str = r#"[A-Za-z0-9_.-]+:/?[^/\s"](?:[^\s":]|:[^/\s"])*"#;
const HOST: &str = r"(?:[A-Za-z0-9.-]+|\[[0-9a-f:]+\])";

/// Each pattern keeps its first and second group, and hides what is between them.
static SECRETS: LazyLock<[Regex; 14]> = LazyLock::new(|| {
    [
        // The user and password of a URL, and its query
        &format!("(://){LOGIN_BEFORE_PORT}(@{HOST}:[0-9])"),
        r"(://)[^/ ]*(@)",
        r#"(://[^ ?]*\?)[^ "]+()"#,
        // A password in base64 can contain a slash.
        r#"(://)[^/ :\[]+:[0-9]*[^0-9/ ,"][^ ,"]*(@)"#,
        // Go cuts a URL at a `#` or `?` in its password, and takes the rest for the port.
        r#"(parse ").*(": invalid port)"#,
        r#"(invalid port ")[^"]*(")"#,
        // The path of a discovery URL is its token.
        r#"(://[^ ,]*discovery[^ /,]*/)[^ "]+()"#,
        r#"((?i-u:password|passwd|token|secret)[A-Za-z_-]*"?(?:=|: ?)|[ ,]pass=)(?:"[^"]*"|[^ ]+)()"#,
        r#"((?i-u:authorization"?: ?["\[]?(?:bearer|basic)) )[^ "]+()"#,
        // A mistyped command line can put a password into any argument.
        r#"(invalid (?:boolean )?value )".*"( for )"#,
        r#"()["'].*["']( is not a valid flag)"#,
        KEY_DATA,
        // A JWT secret in place of its path
        r"(^open )[^/.][^.]*()$",
        // A request in protobuf's text format
        r#"((?:^|[ <{])value:)".*()"#,
    ]
    .map(compile)
});

/// A command line or a variable. Any later word can be a secret, so only the first group stays.
static COMMANDS: LazyLock<[Regex; 3]> = LazyLock::new(|| {
    [
        r#"((?:^|[ "'`(\[])(?:--[A-Za-z0-9-]+[ =]|-[A-Za-z] ?)).+"#,
        r#"((?-u:\b)(?:etcdctl|etcdutl|ekctl|curl|wget|sudo) ).+"#,
        r"([A-Z0-9_]{2}=).+",
    ]
    .map(compile)
});

/// A sentence about a secret or a login. Users sometimes type their password as the name.
static LABELS: LazyLock<[Regex; 2]> = LazyLock::new(|| {
    [
        r"((?:^|[ (])(?i-u:pass(?:word|wd|phrase)?|pwd|token|secret|credentials?|bearer|authorization)[:=]? ).+",
        r"( (?:to|for) user )[^ ]+",
    ]
    .map(compile)
});

/// The words of the reasons with which the errors of Go, the kernel and JWT libraries end.
const REASON_WORDS: &str = "$path a argument before claims connection contains crypto/ecdsa \
    crypto/rsa denied directory error exec executable expired file format found has i/o in invalid \
    is issued long malformed name no not number of operation or permission permitted refused \
    segments signature such timeout token too unknown used valid verification yet";

/// The values in an unknown text, with the groups of [`SECRETS`].
static VALUES: LazyLock<[Regex; 4]> = LazyLock::new(|| {
    [
        // A request
        r#"(^|[ "<{])(?:header:[<{]|(?:key|name):\\*").*"#,
        r"(_(?:PASSWORD|PASS|PWD?|TOKEN|SECRET|KEY):? (?:is )?)[^ ]+",
        // `user:password`, but not `host:port` or a URL
        r"((?:^|[ (=])[A-Za-z][A-Za-z0-9_-]*:)(?:[0-9.+~?-]*[A-Za-z!#$%&*@^_]|[0-9]{6})[^ ]*",
        // The tokens of etcd, kubeadm and k3s, and other long random words
        r"(^|[^A-Za-z0-9])(?:eyJ|[A-Za-z]{16}\.[0-9]|[a-z0-9]{6}\.[a-z0-9]{16}|[A-Za-z0-9+]{24})[^ ]*",
    ]
    .map(compile)
});

/// A quoted or assigned value. A cut line can lack the closing quote.
static QUOTED: LazyLock<Regex> = LazyLock::new(|| {
    compile(r#""(?:\\.|[^"\\])*"?|(?-u:\B)['`][^'`]*['`]?|(?-u:\b)[A-Za-z0-9_-]+=[^ "'\[]+"#)
});
/// Those of them that may be shown: an empty text, a path, an address, or systemd's exit status.
static PLAIN: LazyLock<Regex> = LazyLock::new(|| {
    compile(r#"^(["'`]((/|https?://)[^ ]*|[^ :]*\.[^ :]*:[0-9]+)?["'`]|(code|status)=.*)$"#)
});

fn compile(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the pattern is valid")
}

fn hide(patterns: &[Regex], mut text: String) -> String {
    for pattern in patterns {
        if pattern.is_match(&text) {
            text = pattern.replace_all(&text, "${1}[hidden]${2}").into_owned();
        }
    }
    text
}

/// Hides the commands in a runtime's error, but keeps a plain sentence at its end.
fn hide_commands(text: &str) -> String {
    let is_sentence = |end: &str| {
        end.split(' ').count() > 2 && !end.contains(['"', '\'', '`', '=']) && !end.contains(" -")
    };
    let (start, end) = match text.rsplit_once(": ").filter(|(_, end)| is_sentence(end)) {
        Some((start, end)) => (start, format!(": {end}")),
        None => (text, String::new()),
    };
    hide_arguments(start) + &hide_arguments(&end)
}

/// Keeps the name of a flag that the runtime took for the program. etcd's flags can have one dash,
/// and [`COMMANDS`] would take `-name` for `-n` with a value.
fn hide_arguments(text: &str) -> String {
    static PROGRAM: LazyLock<Regex> =
        LazyLock::new(|| compile(r#"(?:exec: "|executable file `)-[a-z][a-z-]+["`= ]"#));
    let is_in_command = |at: usize| COMMANDS.iter().any(|command| command.is_match(&text[..=at]));
    let Some(program) = PROGRAM.find(text).filter(|program| !is_in_command(program.start())) else {
        return hide(&*COMMANDS, text.to_owned());
    };
    let (kept, rest) = text.split_at(program.end());
    if kept.ends_with(['=', ' ']) {
        format!("{kept}[hidden]")
    } else {
        kept.to_owned() + &hide(&*COMMANDS, rest.to_owned())
    }
}

fn hide_values(text: String) -> String {
    let text = hide(&*VALUES, text);
    let replace = |captures: &Captures<'_>| {
        let quoted = &captures[0];
        if PLAIN.is_match(quoted) { quoted.to_owned() } else { "[hidden]".to_owned() }
    };
    QUOTED.replace_all(&text, replace).into_owned()
}

/// Splits off the last clauses if they have only [`REASON_WORDS`]. Those hold no secret, so they
/// stay even if everything before them is hidden.
fn split_reason(text: &str) -> (&str, &str) {
    let is_reason_word =
        |word: &str| REASON_WORDS.split(' ').any(|known| known.eq_ignore_ascii_case(word));
    let mut start = text.len();
    for clause in text.rsplit(": ").take_while(|clause| clause.split(' ').all(is_reason_word)) {
        start = start.saturating_sub(clause.len() + ": ".len());
    }
    // Require at least two words, because a single word could be the value after a label.
    if text[start..].trim_start_matches(": ").contains(' ') {
        text.split_at(start)
    } else {
        (text, "")
    }
}

pub(super) fn escape(text: String) -> String {
    if !text.contains(char::is_control) {
        return text;
    }
    let escaped = |c: char| if c.is_control() { c.escape_default().to_string() } else { c.into() };
    text.chars().map(escaped).collect()
}

/// Removes the `user:password@` before an address that has no scheme.
fn without_logins(text: &str) -> String {
    static LOGIN: LazyLock<Regex> = LazyLock::new(|| {
        let before_port = format!("{LOGIN_BEFORE_PORT}@({HOST}:[0-9])");
        compile(&format!(r#"(^|[\s=,('"])(?:{before_port}|[A-Za-z0-9_.-]+:[^/\s,"]+@(sha256:)?)"#))
    });
    let keep_address = |captures: &Captures<'_>| {
        let end = captures.get(2).or(captures.get(3)).map_or("", |end| end.as_str());
        // Keep the name of an image, whose tag and digest look like a login and a host.
        if end.starts_with("sha256:") {
            captures[0].to_owned()
        } else {
            [&captures[1], end].concat()
        }
    };
    if text.contains('@') { LOGIN.replace_all(text, keep_address).into() } else { text.into() }
}

/// Bounds a text that is redacted later. It cuts between words, so that each pattern still matches.
pub(crate) fn clip(text: &str) -> &str {
    match truncate(text, MAX_RAW_BYTES) {
        start if start.len() < text.len() => start.rsplit_once(' ').map_or("[too long]", |it| it.0),
        all => all,
    }
}

pub(super) fn shorten(text: String, max_bytes: usize) -> String {
    if text.len() <= max_bytes {
        return text;
    }
    // Go puts the cause at the end of an error.
    let end = truncate(&text, text.len() - max_bytes / 2).len();
    format!("{} ... {}", truncate(&text, max_bytes / 2), &text[end..])
}

pub(crate) fn truncate(text: &str, max_bytes: usize) -> &str {
    (0..=max_bytes.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reason_outlives_the_secret_before_it() {
        for (origin, text, expected) in [
            (TextOrigin::Unknown, "Token is expired", "Token is expired"),
            (
                TextOrigin::Unknown,
                "failed to parse jwt token: crypto/rsa: verification error",
                "failed to parse jwt token: crypto/rsa: verification error",
            ),
            (TextOrigin::Unknown, "password: expired", "password: [hidden]"),
            (TextOrigin::Unknown, "token canary is invalid", "token [hidden]"),
            (
                TextOrigin::Runtime,
                r#"exec: "etcd --discovery-password a b": executable file not found in $PATH: unknown"#,
                r#"exec: "etcd --discovery-password [hidden]: executable file not found in $PATH: unknown"#,
            ),
            (TextOrigin::Runtime, r#"secret "certs" not found"#, r#"secret "certs" not found"#),
            (
                TextOrigin::Runtime,
                "iptables --wait -t nat: iptables: No chain/target/match by that name",
                "iptables --wait [hidden]: No chain/target/match by that name",
            ),
            (
                TextOrigin::Runtime,
                "Authorization: Bearer canary: denied",
                "Authorization: Bearer [hidden] denied",
            ),
            (
                TextOrigin::Runtime,
                "data: user=a,pass=b: denied",
                "data: user=a,pass=[hidden] denied",
            ),
            (
                TextOrigin::Known,
                r#"parse "http://root:canary": invalid port ":canary" after host"#,
                r#"parse "[hidden]": invalid port "[hidden]" after host"#,
            ),
            (TextOrigin::Known, "dial http://u:p@a/b@c:1", "dial http://[hidden]@c:1"),
            (TextOrigin::Known, "open canary: no such file", "open [hidden]: no such file"),
            (TextOrigin::Known, "open can/ary+: no such file", "open [hidden]: no such file"),
            (TextOrigin::Known, "open tls/a.key: no such file", "open tls/a.key: no such file"),
            (
                TextOrigin::Runtime,
                "mount failed\nMounting arguments: -o canary\nOutput: access denied by server\n",
                "mount failed: Output: access denied by server",
            ),
            (TextOrigin::Known, "a\u{1b}[2J\nb", r"a\u{1b}[2J"),
        ] {
            assert_eq!(&*Excerpt::new(text, origin), expected);
        }
    }

    #[test]
    fn flag_in_place_of_the_program_keeps_its_name() {
        let redact = |program: &str| {
            let text = format!("exec: {program}: executable file not found in $PATH: unknown");
            let excerpt = Excerpt::new(&text, TextOrigin::Runtime);
            excerpt["exec: ".len()..].split(": executable").next().unwrap().to_owned()
        };
        for (program, expected) in [
            (r#""-name""#, r#""-name""#),
            (r#""-data-dir""#, r#""-data-dir""#),
            (r#""-name=canary""#, r#""-name=[hidden]"#),
            (r#""-name canary""#, r#""-name [hidden]"#),
            (r#""-name" -pcanary"#, r#""-name" -p[hidden]"#),
            (r#""tool -pcanary""#, r#""tool -p[hidden]"#),
            (r#""sudo exec: "-canary"""#, r#""sudo [hidden]"#),
        ] {
            assert_eq!(redact(program), expected);
        }
    }

    #[test]
    fn long_path_is_not_a_key() {
        assert!(!is_key_data("/srv/MIGRATION/clusters/production/etcd/certs/server/s.crt"));
        assert!(is_key_data(&format!("MIG{}", "A/b".repeat(20))));
    }

    #[test]
    fn addresses_lose_only_their_logins() {
        let redact = |text| Excerpt::new(text, TextOrigin::Known).to_string();
        for (text, expected) in [
            ("http://a:1,https://u:p@b:2/x", "http://a:1,https://[hidden]@b:2/x"),
            ("m=http://u:p/q@a:1", "m=http://[hidden]@a:1"),
            ("http://u:7/q+=@a:1,http://u:/q@b:2", "http://[hidden]@a:1,http://[hidden]@b:2"),
            ("u:p/q@[::1]:1 and http://u:p@x/y,z@b:2", "[::1]:1 and http://[hidden]@b:2"),
            ("lookup u:p@a: no such host", "lookup a: no such host"),
            ("address u:p@a:1: too many colons", "address a:1: too many colons"),
        ] {
            assert_eq!(redact(text), expected);
        }
        for text in [
            "etcd:3.6@sha256:ab",
            "r:5000/etcd@sha256:12",
            "etcd@m1.service",
            "http://a:1/x@y",
            "backup@100",
            "a=http://discovery:2380,b=http://b:2380",
        ] {
            assert_eq!(redact(text), text);
        }
    }
}
