//! Parses a command's flags as Go's pflag does, with pflag's error messages.
//!
//! The flags come from a `clap::Command`. An argument's value name selects its pflag type: `bool`,
//! `int`, `uint`, `duration` or `strings`. Any other name is a string, and a switch is a bool.

use std::ffi::{OsStr, OsString};
use std::fmt::Display;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::str::FromStr;

use clap::builder::{PossibleValue, ValueParser};
use clap::{Arg, ArgAction, Command, ValueHint};

use super::lost_values::Losses;
use super::{FlagError, annotation};
use crate::base::go;
use crate::base::go::flags::{GoDuration, NumError, quoted};
use crate::cmd::formats::is_format;
use crate::cmd::period::{TTL_HINT, parse_seconds};
use crate::pb::redact::debug_only;

/// The help heading of the flags and commands that exist only in native mode.
pub const NATIVE_ONLY: &str = "Beyond etcd";

/// pflag's error for `-h` or `--help` if the command defines neither.
const HELP: &str = "pflag: help requested";

/// The flags whose value is stored text or a pattern for it, and so can look like a flag.
const USER_TEXT: [&str; 4] = ["if-value", "match", "regexp", "value"];

/// pflag's type of a flag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Bool,
    Int,
    Uint,
    Duration,
    Text,
    List,
}

impl Kind {
    fn of(arg: &Arg) -> Self {
        if matches!(arg.get_action(), ArgAction::SetTrue) {
            return Self::Bool;
        }
        match arg.get_value_names().and_then(<[_]>::first).map(|name| name.as_str()) {
            Some("bool") => Self::Bool,
            Some("int") => Self::Int,
            Some("uint") => Self::Uint,
            Some("duration") => Self::Duration,
            Some("strings") => Self::List,
            _ => Self::Text,
        }
    }

    /// Returns the type name that pflag prints after the flag's name.
    pub(super) fn word(self) -> &'static str {
        match self {
            Self::Bool => "",
            Self::Int => "int",
            Self::Uint => "uint",
            Self::Duration => "duration",
            Self::Text => "string",
            Self::List => "strings",
        }
    }
}

/// The source of a flag's description, which is formatted only when it is shown.
#[derive(Debug, Clone)]
enum Help<'c> {
    Of(&'c Arg),
    /// The `--help` flag of the command with this name.
    For(String),
    None,
}

#[derive(Debug, Clone)]
pub(super) struct Flag<'c> {
    pub(super) name: &'c str,
    pub(super) short: Option<char>,
    /// Another letter for the flag, unless the command has a flag of its own with that letter.
    short_alias: Option<char>,
    pub(super) kind: Kind,
    /// The default as Go prints it: `5s`, `true`, `[a,b]`.
    pub(super) default: String,
    help: Help<'c>,
    pub(super) hidden: bool,
    /// Whether a parent command declares it. Cobra calls this a persistent flag.
    pub(super) inherited: bool,
    /// Whether this is cobra's `--help`, which has no clap argument.
    pub(super) is_help: bool,
    pub(super) required: bool,
    /// Whether clap accepts no value for it, so that `false` must be passed by omitting the flag.
    pub(super) is_switch: bool,
    /// Whether the number may have a unit, as in `8MiB`.
    pub(super) is_size: bool,
    /// Whether the number of seconds may be a period, as in `5m`.
    is_ttl: bool,
    /// Whether the next argument is no value if it names a flag.
    rejects_flags: bool,
    rule: StringRule,
}

/// The restriction that clap puts on a string value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum StringRule {
    Anything,
    Utf8,
    /// Any bytes, but not empty.
    Path,
}

impl StringRule {
    fn of(arg: &Arg) -> Self {
        let rule = arg.get_value_parser().type_id();
        if rule == ValueParser::path_buf().type_id() {
            Self::Path
        } else if rule == ValueParser::os_string().type_id() {
            Self::Anything
        } else {
            Self::Utf8
        }
    }
}

impl<'c> Flag<'c> {
    /// Returns the `-h, --help` flag that cobra adds to every command.
    pub(super) fn help_for(command: &str, hidden: bool) -> Self {
        Self {
            name: "help",
            short: Some('h'),
            short_alias: None,
            kind: Kind::Bool,
            default: "false".to_owned(),
            help: Help::For(command.to_owned()),
            hidden,
            inherited: false,
            is_help: true,
            required: false,
            is_switch: true,
            is_size: false,
            is_ttl: false,
            rejects_flags: false,
            rule: StringRule::Anything,
        }
    }

    pub(super) fn of(arg: &'c Arg, inherited: bool, hidden: bool) -> Option<Self> {
        let kind = Kind::of(arg);
        let defaults: Vec<_> =
            arg.get_default_values().iter().map(|value| value.to_string_lossy()).collect();
        let default = match kind {
            Kind::List => format!("[{}]", defaults.join(",")),
            Kind::Bool if defaults.is_empty() => "false".to_owned(),
            Kind::Int | Kind::Uint if defaults.is_empty() => "0".to_owned(),
            Kind::Duration => defaults
                .first()
                .and_then(|text| text.parse::<GoDuration>().ok())
                .unwrap_or_default()
                .to_string(),
            _ => defaults.first().map(ToString::to_string).unwrap_or_default(),
        };
        Some(Self {
            name: arg.get_long()?,
            short: arg.get_short(),
            short_alias: None,
            kind,
            default,
            help: Help::Of(arg),
            hidden: hidden || arg.is_hide_set(),
            inherited,
            is_help: false,
            required: arg.is_required_set(),
            is_switch: matches!(arg.get_action(), ArgAction::SetTrue),
            is_size: false,
            is_ttl: false,
            rejects_flags: false,
            rule: StringRule::of(arg),
        })
    }

    /// Creates a flag that has only a name and a type.
    pub(super) fn bare(name: &'c str, kind: Kind, is_switch: bool) -> Self {
        Self {
            name,
            short: None,
            short_alias: None,
            kind,
            default: String::new(),
            help: Help::None,
            hidden: false,
            inherited: true,
            is_help: false,
            required: false,
            is_switch,
            is_size: false,
            is_ttl: false,
            rejects_flags: false,
            rule: StringRule::Anything,
        }
    }

    fn has_alias(&self, name: &[u8]) -> bool {
        let Help::Of(arg) = &self.help else { return false };
        arg.get_all_aliases().into_iter().flatten().any(|alias| alias.as_bytes() == name)
    }

    /// Returns the flag's description.
    pub(super) fn help(&self) -> String {
        match &self.help {
            Help::Of(arg) => arg.get_help().map(ToString::to_string).unwrap_or_default(),
            Help::For(command) => format!("help for {command}"),
            Help::None => String::new(),
        }
    }

    /// Returns whether each use adds values instead of replacing them. Only a list splits at commas.
    pub(super) fn is_repeatable(&self) -> bool {
        let appends = |arg: &Arg| matches!(arg.get_action(), ArgAction::Append);
        self.kind == Kind::List || matches!(&self.help, Help::Of(arg) if appends(arg))
    }

    /// Returns whether the command cannot tell an empty value from an absent flag.
    pub(super) fn defaults_to_empty(&self) -> bool {
        matches!(&self.help, Help::Of(arg) if arg.get_default_values() == [""])
    }

    pub(super) fn possible_values(&self) -> Vec<PossibleValue> {
        match &self.help {
            Help::Of(arg) => arg.get_possible_values(),
            _ => Vec::new(),
        }
    }

    /// Returns kubectl's letter for the flag. clap rejects an alias that `grep` also uses.
    fn native_letter(&self) -> Option<char> {
        if self.name == annotation::WRITE_OUT { Some('o') } else { None }
    }

    /// Returns whether the flag is a number of bytes. Other `-size` flags count keys.
    fn counts_bytes(&self) -> bool {
        let names = ["size", "key-size", "val-size", "initial-memory-map-size"];
        matches!(self.kind, Kind::Int | Kind::Uint)
            && (self.name.ends_with("-bytes") || names.contains(&self.name))
    }

    /// Returns whether the value names a directory.
    pub(super) fn is_directory(&self) -> bool {
        matches!(&self.help, Help::Of(arg) if arg.get_value_hint() == ValueHint::DirPath)
    }

    pub(super) fn default_is_zero(&self) -> bool {
        match self.kind {
            Kind::Bool => self.default == "false",
            Kind::Int | Kind::Uint => self.default == "0",
            Kind::Duration => self.default == "0s",
            Kind::Text => self.default.is_empty(),
            Kind::List => self.default == "[]",
        }
    }

    /// Validates a value and converts it for clap: decimal numbers, `true` or `false`, and one
    /// value per list item.
    fn check(&self, value: &[u8]) -> Result<Vec<OsString>, String> {
        // A hexadecimal number can also end in a letter.
        if self.is_size
            && value.last().is_some_and(u8::is_ascii_alphabetic)
            && go::flags::int(value, 0).is_err()
        {
            let bytes = str::from_utf8(value).ok().and_then(crate::base::text::size::parse);
            return self
                .check(bytes.ok_or(crate::base::text::size::EXPECTED)?.to_string().as_bytes());
        }
        if self.is_ttl && go::flags::int(value, 0).is_err() {
            return Ok(vec![parse_seconds(value).ok_or(TTL_HINT)?.to_string().into()]);
        }
        Ok(match self.kind {
            Kind::Bool => vec![go::flags::boolean(value)?.to_string().into()],
            Kind::Int => vec![go::flags::int(value, 0)?.to_string().into()],
            Kind::Uint => vec![go::flags::uint(value, 0)?.to_string().into()],
            Kind::Duration => vec![GoDuration(go::flags::duration(value)?).to_string().into()],
            Kind::Text if self.rule == StringRule::Utf8 && std::str::from_utf8(value).is_err() => {
                return Err("not UTF-8".to_owned());
            }
            Kind::Text if self.rule == StringRule::Path && value.is_empty() => {
                return Err("no path".to_owned());
            }
            Kind::Text => vec![OsString::from_vec(value.to_vec())],
            Kind::List => {
                go::flags::comma_list(value)?.into_iter().map(OsString::from_vec).collect()
            }
        })
    }
}

/// A command's own and inherited flags.
#[derive(Debug, Clone, Default)]
pub(super) struct Flags<'c>(pub(super) Vec<Flag<'c>>);

/// A flag given on a command line (or through a variable), with its checked values.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Given {
    pub name: String,
    /// One value, or the items of a list.
    pub values: Vec<OsString>,
    /// Whether a parent command declares the flag.
    pub inherited: bool,
    is_switch: bool,
    pub(super) losses: Losses,
}

// Limit `Debug` to these fields, because the value can be a password.
debug_only!(Given: name, inherited);

impl Given {
    /// Returns the items of a list.
    pub(crate) fn texts(&self) -> Result<Vec<String>, String> {
        let texts = self.values.iter().map(|value| value.to_str().map(str::to_owned));
        texts.collect::<Option<_>>().ok_or_else(|| "not UTF-8".to_owned())
    }

    /// Returns the value of a flag that is no list.
    pub(crate) fn parse<T: FromStr<Err: Display>>(&self) -> Result<T, String> {
        self.texts()?.concat().parse().map_err(|error: T::Err| error.to_string())
    }

    /// Returns the arguments for clap: one `--name=value` per value.
    pub(crate) fn canonical(&self) -> Vec<OsString> {
        let with = |value: &OsStr| {
            let mut text = OsString::from(format!("--{}=", self.name));
            text.push(value);
            text
        };
        if self.is_switch {
            let on = self.values.first().is_some_and(|value| value == "true");
            return if on { vec![format!("--{}", self.name).into()] } else { Vec::new() };
        }
        if self.values.is_empty() {
            return vec![with(OsStr::new(""))];
        }
        self.values.iter().map(|value| with(value)).collect()
    }
}

/// A parsed command line.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Parsed {
    /// The flags in order of first use. A repeated flag replaces its value, unless it is a list.
    pub given: Vec<Given>,
    pub args: Vec<OsString>,
    /// The number of `args` before `--`, if it occurs.
    pub dash: Option<usize>,
    pub help: bool,
}

// Limit `Debug` to these fields, because an argument can hold a password.
debug_only!(Parsed: given, dash, help);

impl Parsed {
    /// Returns the command line for clap, without a program name.
    pub(crate) fn canonical(&self) -> Vec<OsString> {
        let mut words: Vec<OsString> = self.given.iter().flat_map(Given::canonical).collect();
        words.push("--".into());
        words.extend(self.args.iter().cloned());
        words
    }
}

impl<'c> Flags<'c> {
    /// Collects the flags of the last command in `path`, and the global flags of its parents.
    ///
    /// `is_native` includes the native-only flags. `hide` omits the root's flags from the help.
    pub(super) fn of(path: &[&'c Command], is_native: bool, hide: bool) -> Self {
        let last = path.len() - 1;
        let mut flags: Vec<Flag<'c>> = Vec::new();
        for (depth, command) in path.iter().enumerate().rev() {
            flags.extend(
                command
                    .get_arguments()
                    .filter(|arg| annotation::target(arg).is_none())
                    .filter(|arg| depth == last || arg.is_global_set())
                    .filter(|arg| is_native || arg.get_help_heading() != Some(NATIVE_ONLY))
                    .filter_map(|arg| Flag::of(arg, depth < last, hide && depth == 0))
                    .map(|flag| Flag {
                        short_alias: if is_native { flag.native_letter() } else { None },
                        is_size: is_native && flag.counts_bytes(),
                        is_ttl: is_native && flag.kind == Kind::Int && flag.name == "ttl",
                        rejects_flags: is_native && !USER_TEXT.contains(&flag.name),
                        ..flag
                    }),
            );
        }
        Self(flags)
    }

    pub(super) fn find(&self, name: &[u8]) -> Option<&Flag<'c>> {
        self.0.iter().find(|flag| flag.name.as_bytes() == name || flag.has_alias(name))
    }

    /// Returns the flag of an argument such as `--name` or `--name=value`.
    fn named_by(&self, word: &[u8]) -> Option<&Flag<'c>> {
        self.find(word.strip_prefix(b"--")?.split(|byte| *byte == b'=').next()?)
    }

    pub(super) fn find_short(&self, byte: u8) -> Option<&Flag<'c>> {
        let letter = Some(char::from(byte));
        let own = self.0.iter().find(|flag| flag.short == letter);
        // In `export -o yaml`, the letter could also mean `--format`.
        if own.is_some() || self.find(b"format").is_some() {
            return own;
        }
        self.0.iter().find(|flag| flag.short_alias == letter)
    }

    /// Parses a command line. The error is pflag's message for the first problem.
    pub(super) fn parse(&self, words: &[OsString]) -> Result<Parsed, FlagError> {
        let mut parsed = Parsed::default();
        let mut words = words.iter();
        let mut recorder = None;
        while let Some(word) = words.next() {
            let text = word.as_bytes();
            match text {
                b"--" => {
                    parsed.dash = Some(parsed.args.len());
                    parsed.args.extend(words.by_ref().cloned());
                }
                [b'-', b'-', rest @ ..] => {
                    self.long(rest, &mut words, &mut parsed)?;
                    recorder = self.follower_recorder(rest);
                }
                [b'-', _, ..] => {
                    self.shorts(&text[1..], &mut words, &mut parsed)?;
                    recorder = None;
                }
                _ => {
                    if let Some(recorder) = recorder {
                        set(recorder, text, &mut parsed)?;
                    }
                    parsed.args.push(word.clone());
                }
            }
        }
        Ok(parsed)
    }

    fn long(
        &self,
        text: &[u8],
        words: &mut std::slice::Iter<'_, OsString>,
        parsed: &mut Parsed,
    ) -> Result<(), FlagError> {
        if matches!(text.first(), None | Some(b'-' | b'=')) {
            return Err(FlagError::Syntax(String::from_utf8_lossy(text).into_owned()));
        }
        let (name, value) = match text.iter().position(|byte| *byte == b'=') {
            Some(at) => (&text[..at], Some(&text[at + 1..])),
            None => (text, None),
        };
        let shown = String::from_utf8_lossy(name);
        let flag = self.find(name).ok_or_else(|| match name {
            b"help" => HELP.to_owned().into(),
            _ => FlagError::UnknownLong(shown.to_string()),
        })?;
        match self.set_long(flag, &shown, value, words, parsed) {
            Err(FlagError::Other(text)) if flag.name == "wait" => Err(FlagError::Wait(text)),
            result => result,
        }
    }

    /// Sets a flag that was typed as `--shown`. Without a `value`, it may take the next word.
    fn set_long(
        &self,
        flag: &Flag<'c>,
        shown: &str,
        value: Option<&[u8]>,
        words: &mut std::slice::Iter<'_, OsString>,
        parsed: &mut Parsed,
    ) -> Result<(), FlagError> {
        let receivers = match value {
            Some(value) => self.receivers(flag, value, parsed),
            None => vec![flag],
        };
        let value = match value {
            Some(value) => value,
            None if flag.kind == Kind::Bool => b"true",
            None if self.is_bare_prefix(flag, words.as_slice()) => super::BARE_PREFIX,
            None => {
                let next =
                    words.next().ok_or_else(|| format!("flag needs an argument: --{shown}"))?;
                // Refuse to take another flag as the value. After an empty variable, `--exclude $X
                // --dry-run` would make a real change.
                if flag.rejects_flags
                    && let Some(taken) = self.named_by(next.as_bytes())
                {
                    let taken = taken.name;
                    return Err(format!(
                        "flag needs an argument: --{shown} is followed by --{taken}; if that is \
                         the value, write --{shown}=VALUE"
                    )
                    .into());
                }
                next.as_bytes()
            }
        };
        for flag in receivers {
            set(flag, value, parsed).map_err(|error| match (flag.name, flag.kind) {
                ("prefix", Kind::Bool) => FlagError::PrefixSwitch(error.to_string()),
                _ => error,
            })?;
        }
        Ok(())
    }

    fn shorts(
        &self,
        mut text: &[u8],
        words: &mut std::slice::Iter<'_, OsString>,
        parsed: &mut Parsed,
    ) -> Result<(), FlagError> {
        while let Some((&letter, rest)) = text.split_first() {
            let Some(flag) = self.find_short(letter) else {
                if letter == b'h' {
                    return Err(HELP.to_owned().into());
                }
                let name = text.split(|byte| *byte == b'=').next().unwrap_or_default();
                let name = String::from_utf8_lossy(name).into_owned();
                return Err(FlagError::UnknownShort { name, place: describe_short(letter, text) });
            };
            let value = match rest {
                [b'=', value @ ..] if !value.is_empty() => {
                    text = b"";
                    value
                }
                _ if flag.kind == Kind::Bool => {
                    text = rest;
                    b"true"
                }
                [] => {
                    let value = words.next().ok_or_else(|| {
                        format!("flag needs an argument: {}", describe_short(letter, text))
                    })?;
                    text = b"";
                    value.as_bytes()
                }
                value => {
                    text = b"";
                    value
                }
            };
            if flag.short != Some(char::from(letter)) && !is_format(value) {
                return Err(FlagError::NoFormat(String::from_utf8_lossy(value).into_owned()));
            }
            set(flag, value, parsed)?;
        }
        Ok(())
    }
}

/// Names the short flag `letter`, which starts `text`, as pflag's errors do.
fn describe_short(letter: u8, text: &[u8]) -> String {
    // Go quotes the byte as a rune.
    let letter = char::from(letter).to_string();
    let quoted = quoted(letter.as_bytes()).replace("\\\"", "\"");
    let rune = quoted[1..quoted.len() - 1].replace('\'', "\\'");
    format!("'{rune}' in -{}", String::from_utf8_lossy(text))
}

fn set(flag: &Flag<'_>, value: &[u8], parsed: &mut Parsed) -> Result<(), FlagError> {
    let mut given = given(flag, value).map_err(|cause| {
        let name = match flag.short {
            Some(short) => format!("-{short}, --{}", flag.name),
            None => format!("--{}", flag.name),
        };
        format!("invalid argument {} for \"{name}\" flag: {cause}", quoted(value))
    })?;
    if flag.is_help {
        parsed.help = given.values.first().is_some_and(|value| value == "true");
        return Ok(());
    }
    match parsed.given.iter_mut().find(|before| before.name == given.name) {
        Some(before) => {
            before.losses.record(flag, value, before.values != given.values);
            if !flag.is_repeatable() {
                before.values.clear();
            }
            before.values.extend(given.values);
        }
        None => {
            given.losses.record(flag, value, false);
            parsed.given.push(given);
        }
    }
    Ok(())
}

/// Returns the value that pflag stores after a parse error: zero for a syntax error, and the
/// nearest limit for a range error.
pub(super) fn left_by_error(kind: Kind, value: &[u8]) -> Option<&'static [u8]> {
    match kind {
        Kind::Bool => Some(b"false"),
        Kind::Duration => Some(b"0"),
        Kind::Int if go::flags::signed(value, 0) != Err(NumError::Range) => Some(b"0"),
        Kind::Uint if go::flags::magnitude(value, 0) != Err(NumError::Range) => Some(b"0"),
        Kind::Int if value.first() == Some(&b'-') => Some(b"-9223372036854775808"),
        Kind::Int => Some(b"9223372036854775807"),
        Kind::Uint => Some(b"18446744073709551615"),
        Kind::Text | Kind::List => None,
    }
}

/// Validates `value` for `flag`. The error does not name the flag.
pub(super) fn given(flag: &Flag<'_>, value: &[u8]) -> Result<Given, String> {
    Ok(Given {
        name: flag.name.to_owned(),
        values: flag.check(value)?,
        inherited: flag.inherited,
        is_switch: flag.is_switch,
        losses: Losses::default(),
    })
}
