//! Parses etcdctl's line-based transaction syntax.
//!
//! A transaction has three sections, each ended by a blank line: comparisons, success requests
//! and failure requests. etcdctl ignores any input it does not expect. Native mode reports it.

use std::ffi::OsString;
use std::io::{self, BufRead, BufReader, Read};

use super::{compare, split, txn_file};
use crate::base::diagnostic::Diagnostic;
use crate::base::go::flags::quoted;
use crate::base::text::bounded::Bounded;
use crate::cmd::config::{REQUEST_INPUT_BYTES, strip_bom};
use crate::cmd::ctl::commands::{del, get, put};
use crate::cmd::output::write_stderr;
use crate::cmd::parser::{self, FlagError, Style, UsageError};
use crate::cmd::selection::sort_before_limit;
use crate::cmd::{Error, Exit, Mode};
use crate::pb::etcdserverpb::request_op::Request;
use crate::pb::etcdserverpb::{PutRequest, RequestOp, TxnRequest};

const LAYOUT_HINT: &str = "write the comparisons, the success requests and the failure \
                           requests, with exactly one blank line after each section";

/// etcdctl's buffer size. There, a `put` without a value reads the input beyond the buffer.
const BUFFER_SIZE: usize = 4096;

/// A parsed line takes about this much memory, so it counts as this much of the input's limit.
const LINE_BYTES: u64 = 256;

/// Native mode reads a longer section to its end before it parses the rest. Parsing is slow, so
/// endless input would otherwise take many seconds to reach the limit.
const EAGER_LINES: usize = 1000;

/// One request of a transaction. It takes the flags of `get`, `put` or `del`.
#[derive(Debug, clap::Parser)]
#[command(name = "")]
struct Line {
    #[command(subcommand)]
    request: LineRequest,
}

impl parser::CommandTree for Line {}

#[derive(Debug, clap::Subcommand)]
enum LineRequest {
    #[command(override_usage = "put [options] <key> <value>")]
    Put(put::PutArgs),
    #[command(override_usage = "get [options] <key> [range_end]")]
    Get(get::GetArgs),
    #[command(override_usage = "del [options] <key> [range_end]")]
    Del(del::DelArgs),
}

/// etcdctl parses each line with an unnamed root command.
const STYLE: Style = Style {
    name: "",
    our_name: "",
    groups: &[],
    help_footer: "",
    help_has_description: true,
    hides_globals: false,
    root_has_help: false,
    keeps_errors: true,
    says_errors_twice: false,
    whole_names: false,
    bare_usage: &[],
    exact_args: &[],
    values: &[],
};

pub(crate) struct TxnReader<R> {
    input: BufReader<Bounded<R>>,
    max_lines: u64,
    mode: Mode,
    /// On a terminal, end of input (Ctrl-D) cancels the transaction instead of completing it.
    terminal: bool,
    line_number: usize,
    at_end: bool,
    warnings: Vec<String>,
    has_unconfirmed_range: bool,
}

impl<R: Read> TxnReader<R> {
    /// `limit` is the maximum size of the input in bytes.
    pub(crate) fn new(input: R, limit: u64, mode: Mode, terminal: bool) -> Self {
        let input = BufReader::with_capacity(BUFFER_SIZE, Bounded::new(input, limit));
        Self {
            input,
            max_lines: limit / LINE_BYTES,
            mode,
            terminal,
            line_number: 0,
            at_end: false,
            warnings: Vec::new(),
            has_unconfirmed_range: false,
        }
    }

    pub(crate) fn input_mut(&mut self) -> &mut R {
        self.input.get_mut().get_mut()
    }

    /// Returns whether one of the warnings is about a `del` of two keys without `--range`.
    pub(crate) fn has_unconfirmed_range(&self) -> bool {
        self.has_unconfirmed_range
    }

    pub(crate) fn warnings(&self) -> &[String] {
        &self.warnings
    }

    /// Reads the three sections, and calls `prompt` before each.
    pub(crate) fn read(
        &mut self,
        mut prompt: impl FnMut(&str) -> io::Result<()>,
    ) -> Result<TxnRequest, Error> {
        prompt("compares:")?;
        let compare = self.section(|reader, _, line| compare::parse_in(line, reader.mode))?;
        prompt("success requests (get, put, del):")?;
        let success = self.section(Self::request)?;
        prompt("failure requests (get, put, del):")?;
        let failure = self.section(Self::request)?;
        if self.mode == Mode::Native && success.is_empty() {
            // Only the last blank line may be missing from a transaction without requests.
            if failure.is_empty() && self.line_number < compare.len() + 2 {
                return Err(invalid("the input ended before any request").hint(LAYOUT_HINT));
            }
            if !failure.is_empty() && !self.terminal {
                self.warnings.push(
                    "the success section is empty, so the requests run only if a comparison fails"
                        .to_owned(),
                );
            }
        }
        Ok(TxnRequest { compare, success, failure })
    }

    /// Fails if anything but blank lines follows the transaction.
    pub(crate) fn expect_end(&mut self) -> Result<(), Error> {
        while !self.at_end {
            if let Some(line) = self.next_line()? {
                return Err(invalid(format!(
                    "line {}: {} follows the end of the transaction; nothing was run",
                    self.line_number,
                    quoted(&line)
                ))
                .hint(LAYOUT_HINT));
            }
        }
        Ok(())
    }

    fn section<T>(
        &mut self,
        parse: impl Fn(&mut Self, usize, &[u8]) -> Result<T, Error>,
    ) -> Result<Vec<T>, Error> {
        let mut items = Vec::new();
        let mut unparsed = Vec::new();
        loop {
            let line = self.next_line()?;
            let is_end = line.is_none();
            unparsed.extend(line.map(|line| (self.line_number, line)));
            if !is_end && self.mode == Mode::Native && items.len() >= EAGER_LINES {
                continue;
            }
            for (number, line) in unparsed.drain(..) {
                items.push(parse(self, number, &line).map_err(|failure| match self.mode {
                    Mode::Compat => failure,
                    Mode::Native => failure.map_text(|text| format!("line {number}: {text}")),
                })?);
            }
            if is_end {
                return Ok(items);
            }
        }
    }

    /// Returns the next line, trimmed, or `None` at the end of a section.
    fn next_line(&mut self) -> Result<Option<Vec<u8>>, Error> {
        let mut line = Vec::new();
        self.input.read_until(b'\n', &mut line).map_err(|error| invalid(error.to_string()))?;
        if !line.is_empty() {
            self.line_number += 1;
        }
        if self.line_number as u64 > self.max_lines {
            let hint = "each 64 bytes of --max-request-bytes allow one line, so raise that flag";
            return Err(invalid(format!("the input exceeds {} lines", self.max_lines)).hint(hint));
        }
        self.at_end = !line.ends_with(b"\n");
        let text = match self.mode {
            Mode::Compat if self.at_end => return Err(invalid("EOF")),
            Mode::Native if self.at_end && self.terminal => {
                return Err(invalid("the transaction was canceled").hint(LAYOUT_HINT));
            }
            Mode::Native if matches!(line[..], [0xff, 0xfe, ..] | [0xfe, 0xff, ..]) => {
                return Err(invalid("the input is UTF-16").hint("save it as UTF-8"));
            }
            Mode::Native => split::trim(strip_bom(&line)),
            Mode::Compat => split::trim(&line),
        };
        Ok((!text.is_empty()).then(|| text.to_vec()))
    }

    fn request(&mut self, number: usize, line: &[u8]) -> Result<RequestOp, Error> {
        let request = match self.mode {
            Mode::Compat => self.compatible_request(line)?,
            Mode::Native => self.native_request(number, line)?,
        };
        Ok(RequestOp { request: Some(request) })
    }

    fn compatible_request(&mut self, line: &[u8]) -> Result<Request, Error> {
        let words = split::words(line).map_err(invalid)?;
        if let Some(put) = plain_put(&words) {
            return Ok(put);
        }
        let text = String::from_utf8_lossy(line);
        if words.len() < 2 {
            return Err(invalid(format!("invalid txn compare request: {text}")));
        }
        // `--help` is an error too. etcdctl prints the help and hangs.
        let parsed = parser::parse::<Line>(&words, Mode::Compat, &STYLE).map_err(|usage| {
            write_stderr(&usage.message.stderr);
            invalid(format!("invalid txn request: {text}"))
        })?;
        Ok(match parsed.args.request {
            LineRequest::Put(args) => Request::RequestPut(args.request(self.input.get_mut())?),
            LineRequest::Get(args) => Request::RequestRange(args.request()?),
            LineRequest::Del(args) => Request::RequestDeleteRange(args.request()?),
        })
    }

    fn native_request(&mut self, number: usize, line: &[u8]) -> Result<Request, Error> {
        const EXPECTED: &str = "expected get, put or del, followed by a key";
        let reject =
            |reason: &str| invalid(format!("invalid txn request {}: {reason}", quoted(line)));
        let words = split::strict_words(line).map_err(reject)?;
        if let Some(put) = plain_put(&words) {
            return Ok(put);
        }
        if words.len() < 2 {
            return Err(reject(EXPECTED));
        }
        // Our extra flags, such as `--dry-run`, have no effect in a transaction and must not parse.

        let (parsed, surplus) = parser::parse_with_surplus::<Line>(&words, Mode::Compat, &STYLE)
            .map_err(|usage| match usage.error {
                Some(UsageError::Flag(error @ FlagError::UnknownShort { .. })) => {
                    reject(&error.to_string()).hint(parser::DASH_HINT)
                }
                Some(UsageError::UnknownCommand(_)) | None => reject(EXPECTED),
                Some(error) => reject(&error.to_string()),
            })?;
        if let Some(word) = surplus.first() {
            let reason = format!("unexpected argument {}", quoted(word.as_encoded_bytes()));
            return Err(reject(&reason).hint("quote an argument that contains spaces"));
        }
        Ok(match parsed.args.request {
            LineRequest::Put(args) if args.args.len() < 2 && !args.ignore_value => {
                return Err(reject("put needs a key and a value").with_exit(Exit::BadArgs));
            }
            LineRequest::Put(args) => Request::RequestPut(args.request(&mut io::empty())?),
            // The hints of `get` and `del` name flags that a transaction does not have.
            LineRequest::Get(args) => Request::RequestRange(sort_before_limit(
                args.request().map_err(Error::without_hints)?,
            )),
            LineRequest::Del(args) => {
                if args.args.len() == 2 && !args.range {
                    self.has_unconfirmed_range = true;
                    let hint = "interrupt within 2 seconds to cancel; add --range to confirm this";
                    let text =
                        format!("line {number}: del with two keys deletes the range between them");
                    self.warnings.push(Diagnostic::new(text).hint(hint).to_string());
                }
                Request::RequestDeleteRange(
                    args.request_without_delay().map_err(Error::without_hints)?,
                )
            }
        })
    }
}

/// Recognizes `put KEY VALUE` without the flag parser, which takes most of a large load's CPU time.
fn plain_put(words: &[OsString]) -> Option<Request> {
    let [command, key, value] = words else { return None };
    let operand = |word: &OsString| {
        let bytes = word.as_encoded_bytes();
        (!bytes.starts_with(b"-")).then(|| bytes.to_vec().into())
    };
    if command != "put" {
        return None;
    }
    let (key, value) = (operand(key)?, operand(value)?);
    Some(Request::RequestPut(PutRequest { key, value, ..PutRequest::default() }))
}

fn invalid(text: impl Into<Diagnostic>) -> Error {
    Error::with(Exit::InvalidInput, text)
}

/// Fuzz entry point. Parses `data` in both transaction syntaxes, without I/O.
pub(crate) fn fuzz_txn(data: &[u8]) {
    let mut reader = TxnReader::new(data, REQUEST_INPUT_BYTES, Mode::Native, false);
    if let Ok(txn) = reader.read(|_| Ok(()))
        && reader.expect_end().is_ok()
    {
        let lines = data.split(|byte| *byte == b'\n');
        let lines = lines.filter(|line| !split::trim(strip_bom(line)).is_empty()).count();
        let parsed = txn.compare.len() + txn.success.len() + txn.failure.len();
        assert_eq!(parsed, lines, "an input line was dropped");
    }
    if let Ok(text) = str::from_utf8(data) {
        let _ = txn_file::parse(text);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn plain_put_equals_the_parsed_one(key in "[a=/ ]{0,3}", value in "(|help|put|[a=$ ]-?)") {
            for mode in [Mode::Native, Mode::Compat] {
                let read = |start: &str| {
                    let input = format!("\n{start} {key:?} {value:?}\n\n\n");
                    let mut reader = TxnReader::new(input.as_bytes(), REQUEST_INPUT_BYTES, mode, false);
                    reader.read(|_| Ok(())).unwrap()
                };
                prop_assert_eq!(read("put"), read("put --prev-kv=false"));
            }
        }

        #[test]
        fn no_line_is_dropped(input in "(ver\\(\"k\"\\) = \"1\"\n)?\n(\n|\r\n|put k v\n|get k\n|del k| ){0,8}") {
            fuzz_txn(input.as_bytes());
        }
    }
}
