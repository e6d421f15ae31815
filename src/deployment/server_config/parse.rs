//! Parses `ekd`'s command line, which has the syntax of Go's `flag` package.

use std::ffi::OsString;

use super::Flag;
use super::legacy::{self, Legacy};
use super::table::{FlagKind, closest};
use super::values::{FlagDialect, FlagValues};
use crate::base::diagnostic::Diagnostic;
use crate::base::go;
use crate::base::go::args::{GoArgs, invalid};

#[derive(Debug, PartialEq, Eq)]
#[expect(clippy::large_enum_variant, reason = "a process parses one command line")]
pub(crate) enum ParsedFlags {
    Values(FlagValues),
    ShortHelp,
    Help,
    Version,
    /// A syntax error: exit status 2.
    Usage(String),
    /// An argument that is not a flag: exit status 1.
    Stray(OsString),
}

/// Parses the arguments after the program name.
pub(crate) fn parse(args: &[OsString], dialect: FlagDialect) -> ParsedFlags {
    try_parse(args, dialect).unwrap_or_else(ParsedFlags::Usage)
}

fn try_parse(args: &[OsString], dialect: FlagDialect) -> Result<ParsedFlags, String> {
    let mut values = FlagValues::new(dialect);
    let mut version = false;
    let mut old_flags = Vec::new();
    let mut args = GoArgs(args);
    while let Some(given) = args.next_flag()? {
        let name = given.name.to_string();
        let current = Flag::from_name(&name);
        let old = legacy::find(&name);
        let kind = match name.as_str() {
            "h" => return Ok(ParsedFlags::ShortHelp),
            "help" => return Ok(ParsedFlags::Help),
            "version" | "V" => Some(FlagKind::Bool),
            _ => kind_of(&name),
        };
        let kind = kind.ok_or_else(|| undefined(&name))?;
        let raw = args.value(&given, kind == FlagKind::Bool)?;
        let fail = |error: String| invalid(&name, kind == FlagKind::Bool, raw, &error);
        let value = values.unquote(&format!("--{name}"), current, raw).map_err(fail)?;
        if let Some(flag) = current {
            let earlier = values.is_set(flag).then(|| values.text(flag).to_owned());
            // Go adds up repeated feature gates, and replaces every other flag.
            if let (Some(earlier), FlagKind::Gates) = (&earlier, kind) {
                values.set(flag, &format!("{earlier},{value}")).map_err(fail)?;
                continue;
            }
            values.set(flag, value).map_err(fail)?;
            if earlier.is_some_and(|earlier| earlier != values.text(flag)) {
                values.warn(format!("--{name} is repeated; only its last value applies"));
            }
        } else if let Some(old) = old {
            old_flags.push((old, name, value));
        } else {
            version = go::flags::boolean(raw).map_err(|_| fail("parse error".to_owned()))?;
        }
    }
    if let Some(arg) = args.0.first() {
        return Ok(ParsedFlags::Stray(arg.clone()));
    }
    // In reverse, because the first value applied wins.
    for (old, name, value) in old_flags.into_iter().rev() {
        old.apply(&mut values, &format!("--{name}"), value).map_err(|error| {
            invalid(&name, old.kind() == FlagKind::Bool, value.as_bytes(), &error)
        })?;
    }
    Ok(if version { ParsedFlags::Version } else { ParsedFlags::Values(values) })
}

/// Returns the syntax of a current or an old flag.
pub(crate) fn kind_of(name: &str) -> Option<FlagKind> {
    Flag::from_name(name).map(Flag::kind).or(legacy::find(name).map(Legacy::kind))
}

fn undefined(name: &str) -> String {
    let similar = closest(name, Flag::all().map(Flag::name));
    let hint = similar.map(|similar| format!("did you mean --{similar}?"));
    Diagnostic::new(go::args::undefined(name)).hints(hint).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(line: &str) -> ParsedFlags {
        parse(&line.split_whitespace().map(OsString::from).collect::<Vec<_>>(), FlagDialect::Ekd)
    }

    #[test]
    fn go_flag_syntax_is_accepted() {
        let ParsedFlags::Values(values) = parsed(
            "--name a -data-dir=b --unsafe-no-fsync --strict-reconfig-check=false -max-wals 0x10",
        ) else {
            panic!("these are flags")
        };
        assert_eq!((values.text(Flag::Name), values.text(Flag::DataDir)), ("a", "b"));
        assert!(values.boolean(Flag::UnsafeNoFsync) && !values.boolean(Flag::StrictReconfigCheck));
        assert_eq!((values.uint(Flag::MaxWals), values.uint(Flag::MaxSnapshots)), (16, 5));
        assert_eq!(values.duration(Flag::GrpcKeepaliveInterval).as_secs(), 7200);
        assert!(values.is_set(Flag::Name) && !values.is_set(Flag::WalDir));
    }

    #[test]
    fn syntax_errors_have_the_go_messages() {
        let usage = |line: &str| match parsed(line) {
            ParsedFlags::Usage(text) => text,
            other => panic!("{line}: {other:?}"),
        };
        assert_eq!(usage("--nope=1"), "flag provided but not defined: -nope");
        assert_eq!(usage("--name"), "flag needs an argument: -name");
        assert_eq!(usage("---name"), "bad flag syntax: ---name");
        assert_eq!(usage("--=x"), "bad flag syntax: --=x");
        assert_eq!(usage("--max-wals x"), "invalid value \"x\" for flag -max-wals: parse error");
        assert_eq!(
            usage("--feature-gates=Foo=true"),
            "invalid value \"Foo=true\" for flag -feature-gates: unrecognized feature gate: Foo"
        );
        assert_eq!(
            usage("--listen-client-urls=http://127.0.0.1:1/x"),
            "invalid value \"http://127.0.0.1:1/x\" for flag -listen-client-urls: URL must not contain a path: http://127.0.0.1:1/x"
        );
        assert_eq!(
            usage("--listen-client-urls=unix://localhost:m1"),
            "invalid value \"unix://localhost:m1\" for flag -listen-client-urls: parse \"unix://localhost:m1\": invalid port \":m1\" after host"
        );
        assert_eq!(
            usage("--initial-cluster-state=foo"),
            "invalid value \"foo\" for flag -initial-cluster-state: invalid value"
        );
        assert_eq!(
            usage("--v2-deprecation=not-yet"),
            "invalid value \"not-yet\" for flag -v2-deprecation: invalid value \"not-yet\""
        );
        for (line, message) in [
            ("--listen-client-urls=,", "URL scheme must be http, https, unix, or unixs: "),
            (
                "--listen-client-urls=http://a:http",
                "parse \"http://a:http\": invalid port \":http\" after host",
            ),
            (
                "--advertise-client-urls=http://localhost:1/",
                "URL must not contain a path: http://localhost:1/",
            ),
            ("--cors=foo", "URL scheme must be http, https, unix, or unixs: foo"),
            ("--cors=", "URL scheme must be http, https, unix, or unixs: "),
            ("--cors=http://a:1,*", "URL scheme must be http, https, unix, or unixs: *"),
            (
                "--max-concurrent-streams=4294967296",
                "strconv.ParseUint: parsing \"4294967296\": value out of range",
            ),
            ("--max-concurrent-streams=x", "strconv.ParseUint: parsing \"x\": invalid syntax"),
            ("--discovery-fallback=foo", "invalid value"),
            (
                "--feature-gates=LeaseCheckpoint=maybe",
                "invalid value of LeaseCheckpoint=maybe, err: strconv.ParseBool: parsing \"maybe\": invalid syntax",
            ),
        ] {
            let (flag, value) = line.split_once('=').unwrap();
            let flag = flag.trim_start_matches('-');
            assert_eq!(
                usage(line),
                format!("invalid value \"{value}\" for flag -{flag}: {message}")
            );
        }
        assert_eq!(
            usage("--version=foo"),
            "invalid boolean value \"foo\" for -version: parse error"
        );
        assert_eq!(usage("--version --nope"), "flag provided but not defined: -nope");
        assert_eq!(parsed("--version x"), ParsedFlags::Stray("x".into()));
        assert_eq!(parsed("--version=0 --version"), ParsedFlags::Version);
        assert_eq!(parsed("--version=false"), ParsedFlags::Values(FlagValues::default()));
        assert_eq!(usage("--pre-vote=x"), "invalid boolean value \"x\" for -pre-vote: parse error");
        assert_eq!(parsed("serve"), ParsedFlags::Stray("serve".into()));
        assert_eq!(parsed("-h"), ParsedFlags::ShortHelp);
        assert_eq!(parsed("--help"), ParsedFlags::Help);
        assert!(usage("--data_dir=x").ends_with("hint: did you mean --data-dir?"));
        assert_eq!(parsed("--version"), ParsedFlags::Version);
        assert_eq!(parsed("-V"), ParsedFlags::Version);
    }

    #[test]
    fn urls_are_normalized() {
        for (line, wanted) in [
            ("--listen-client-urls=", "http://localhost:2379"),
            ("--listen-client-urls=HTTP://a:1,http://a:1", "http://a:1"),
            ("--listen-client-urls=unix:s,http://a:1", "unix:s,http://a:1"),
            ("--listen-client-urls=http://a:1 --listen-client-urls=", "http://a:1"),
        ] {
            let ParsedFlags::Values(values) = parsed(line) else {
                panic!("{line}: these are flags")
            };
            assert!(values.is_set(Flag::ListenClientUrls), "{line}");
            assert_eq!(values.text(Flag::ListenClientUrls), wanted, "{line}");
        }
        for stages in ["write-only-skip-check", "gone,write-only"] {
            assert!(matches!(
                parsed(&format!("--v2-deprecation={stages}")),
                ParsedFlags::Values(_)
            ));
        }
    }

    #[test]
    fn defaults_are_valid_and_names_unique() {
        for flag in Flag::all().filter(|flag| *flag != Flag::Cors) {
            assert_eq!(FlagValues::default().set(flag, flag.default_value()), Ok(()), "{flag}");
        }
        let mut names: Vec<_> = Flag::all().map(Flag::name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), Flag::all().count());
    }

    #[test]
    fn flags_without_effect_are_listed() {
        let ParsedFlags::Values(values) =
            parsed("--listen-peer-urls=http://a:1 --name=y --pre-vote")
        else {
            panic!("these are flags")
        };
        assert_eq!(
            values.without_effect().collect::<Vec<_>>(),
            [Flag::ListenPeerUrls, Flag::PreVote]
        );
    }
}
