//! `edit`: changes a value in the user's editor.

mod draft;
mod object;

use std::ffi::OsString;
use std::io::Write;
use std::os::unix::ffi::OsStrExt;

use bytes::Bytes;
use serde::de::IgnoredAny;
use serde_json::json;

use self::draft::{Draft, editor, extension};
use self::object::{StoredObject, check_defects};
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::base::text::shell::quote_path;
use crate::cmd::analysis::SummaryFormat;
use crate::cmd::analysis::k8s::{bypass_warning, warn_of_defects};
use crate::cmd::ctl::args::Stop;
use crate::cmd::ctl::session::{CtlContext, CtlSession};
use crate::cmd::output::{write_note, write_stderr_line};
use crate::cmd::{Error, Exit, formats};
use crate::keys::kubernetes::opaque_format;
use crate::ops::edit::{EditAction, EditWriter, KeyEdit};
use crate::pb::etcdserverpb::RangeRequest;
use crate::pb::mvccpb::KeyValue;

#[derive(Debug, clap::Args)]
#[command(
    override_usage = "edit [options] <key>",
    after_help = "The editor is $VISUAL, $EDITOR or vi. The key keeps its lease. If another client \
                  changes the key first, nothing is written and the exit code is 7. After any \
                  failure, your text stays in a temporary file.\n\n\
                  A Kubernetes object in protobuf is edited as YAML. An object must still match its \
                  key, but the write bypasses validation and admission.",
    after_long_help = "  ekctl edit /app/config\n  EDITOR='code --wait' ekctl edit /app/config",
    arg = formats::summary()
)]
pub(crate) struct EditArgs {
    /// Start with an empty value if the key does not exist
    #[arg(long)]
    create: bool,
    /// Keep a final newline that the old value did not have
    #[arg(long)]
    keep_newline: bool,
    /// Save text that is not valid JSON over a value that was
    #[arg(long)]
    force: bool,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

pub(crate) fn run(args: &EditArgs, context: &mut CtlContext) -> Result<(), Error> {
    let [key] = &args.args[..] else { return Err(Error::usage("edit takes one key")) };
    let key = Bytes::copy_from_slice(key.as_bytes());
    let session = context.connect()?;
    let format = SummaryFormat::of(session.output.format);
    let client = session.client_with_timeout();
    let range = RangeRequest { key: key.clone(), ..Default::default() };
    let current = session.run(client.range(range))?.kvs.pop();
    let object = current.as_ref().map(StoredObject::open).transpose()?.flatten();
    let (old, extension) = match (&object, &current) {
        (Some(object), _) => object.text(),
        (None, Some(pair)) => (text_of(pair)?, extension(&key, &pair.value)),
        (None, None) if args.create => (&[][..], extension(&key, &[])),
        (None, None) => {
            return Err(Error::new(format!("key {} does not exist", quoted(&key)))
                .hint("pass --create to create it"));
        }
    };
    let editor = editor()?;
    let draft = Draft::new(extension, old)?;
    let saved = draft.edit(&editor).and_then(|text| {
        let text = if args.keep_newline { &text } else { without_added_newline(old, &text) };
        if text == old {
            return Ok(false);
        }
        let new = match &object {
            Some(object) => object.encode(text),
            None => check_text(old, text, args.force).map(|()| Some(text.to_vec())),
        };
        let Some(new) = new.map_err(rejected)? else { return Ok(false) };
        let stored = current.as_ref().map_or(&[][..], |pair| &pair.value);
        warn_of_defects(&check_defects(&key, stored, &new).map_err(rejected)?);
        if object.is_some() {
            write_stderr_line(bypass_warning());
        }
        let lease = current.as_ref().map_or(0, |pair| pair.lease);
        let change = KeyEdit::put(key, new.into(), lease, current.as_ref());
        save(change, &session).map(|()| true)
    });
    if saved.is_err() && draft.has_work(old) {
        write_note(format_args!("your text is in {}", quote_path(&draft.keep())));
    }
    let changed = saved?;
    let text =
        |_: &_, out: &mut dyn Write| writeln!(out, "{}", if changed { "OK" } else { "No changes" });
    Ok(format.write(&json!({"changed": changed}), &mut context.out, text)?)
}

/// Returns a value if an editor can save it without damage.
fn text_of(KeyValue { key, value, .. }: &KeyValue) -> Result<&[u8], Error> {
    let (content, hint) = match opaque_format(value) {
        Some(format) => (format, "use `kubectl edit`, or read it with `ekctl get -w k8s-yaml`"),
        None if value.contains(&0) || str::from_utf8(value).is_err() => (
            "binary data",
            "save it with `get -w raw`, and write it back with `put --ignore-lease`",
        ),
        None => return Ok(value),
    };
    Err(Error::new(format!("cannot edit {}: it holds {content}", quoted(key))).hint(hint))
}

/// Most editors end the last line, which would change a value such as `8080`.
fn without_added_newline<'a>(old: &[u8], new: &'a [u8]) -> &'a [u8] {
    match new.strip_suffix(b"\n") {
        Some(line) if old.ends_with(b"\r") => line,
        Some(line) if !old.ends_with(b"\n") => line.strip_suffix(b"\r").unwrap_or(line),
        _ => new,
    }
}

fn check_text(old: &[u8], new: &[u8], force: bool) -> Result<(), Diagnostic> {
    let parse = serde_json::from_slice::<IgnoredAny>;
    // Count only an object or an array as JSON. A number or a quoted string is valid JSON too, but
    // is more likely plain text.
    let was_json = matches!(old.trim_ascii_start(), [b'{' | b'[', ..]) && parse(old).is_ok();
    let problem = if new.is_empty() {
        Diagnostic::new("the file is empty").hint("to store an empty value, pass '' to `ekctl put`")
    } else if was_json
        && !force
        && let Err(error) = parse(new)
    {
        Diagnostic::new(format!("the value is no longer valid JSON: {error}"))
            .hint("pass --force to allow that")
    } else {
        return Ok(());
    };
    Err(problem)
}

fn rejected(problem: Diagnostic) -> Error {
    Error::with(Exit::InvalidInput, problem).map_text(|text| format!("nothing was written: {text}"))
}

fn save(change: KeyEdit, session: &CtlSession) -> Result<(), Error> {
    let client = session.client_with_timeout();
    let key = quoted(&change.key);
    let mut action = change.action();
    session.block_on(async {
        let mut writer = EditWriter::new(&client);
        let mut done = |it: KeyEdit| action = it.action();
        let write = session.run_async(writer.write(vec![change], &mut done));
        Stop::listen()?.clean_up(write).await?
    })?;
    match action {
        EditAction::Modified | EditAction::Expired => Err(Error::with(
            Exit::Conflict,
            format!("key {key} was changed or deleted during the edit"),
        )
        .hint("see the change with `ekctl history --diff`, then edit the key again")),
        EditAction::TooLarge => Err(Error::new("the value exceeds the request size limit")),
        _ => Ok(()),
    }
}
