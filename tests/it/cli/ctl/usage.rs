//! Compares help and usage errors with recordings of etcdctl 3.7.1.

use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;

use crate::cli::ctl::harness::command_as;
use crate::support::fixtures;

/// One recorded command and its output, from tests/fixtures/ctl.
struct Step {
    args: Vec<Vec<u8>>,
    stdout: Vec<u8>,
    stderr: Vec<u8>,
    code: i32,
}

/// Parses a recording: `$ args`, then `| ` stdout lines, `! ` stderr lines and `rc N`. A line
/// marked `x` has escapes, and a line marked `-` has no newline.
fn steps(text: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for line in text.lines() {
        if let Some(args) = line.strip_prefix('$') {
            let (stdout, stderr) = (Vec::new(), Vec::new());
            steps.push(Step { args: split(args), stdout, stderr, code: 0 });
            continue;
        }
        let step = steps.last_mut().expect("a call comes first");
        let line = line.strip_prefix("  ").expect("an answer is indented");
        if let Some(code) = line.strip_prefix("rc ") {
            step.code = code.parse().unwrap();
            continue;
        }
        let stream = if line.starts_with('|') { &mut step.stdout } else { &mut step.stderr };
        let (marks, text) = line[1..].split_once(' ').unwrap_or((&line[1..], ""));
        if marks.starts_with('x') {
            stream.extend(unescape(text));
        } else {
            stream.extend(text.bytes());
        }
        if !marks.ends_with('-') {
            stream.push(b'\n');
        }
    }
    steps
}

fn unescape(text: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('\\') {
        bytes.extend(before.bytes());
        let (escape, tail) = after.split_at(1);
        rest = tail;
        match escape {
            "t" => bytes.push(b'\t'),
            "n" => bytes.push(b'\n'),
            "r" => bytes.push(b'\r'),
            "x" => {
                bytes.push(u8::from_str_radix(&rest[..2], 16).unwrap());
                rest = &rest[2..];
            }
            "u" => {
                let (hex, tail) = rest[1..].split_once('}').unwrap();
                let character = char::from_u32(u32::from_str_radix(hex, 16).unwrap()).unwrap();
                bytes.extend(character.to_string().bytes());
                rest = tail;
            }
            other => bytes.extend(other.bytes()),
        }
    }
    bytes.extend(rest.bytes());
    bytes
}

/// Splits a command line. Single quotes are literal, and double quotes allow escapes.
fn split(text: &str) -> Vec<Vec<u8>> {
    let mut words = Vec::new();
    let mut rest = text.trim_start();
    while !rest.is_empty() {
        let (word, tail) = match rest.as_bytes()[0] {
            b'\'' => {
                let (word, tail) = rest[1..].split_once('\'').unwrap();
                (word.as_bytes().to_vec(), tail)
            }
            b'"' => {
                let end = 1 + rest[1..].find('"').unwrap();
                (unescape(&rest[1..end]), &rest[end + 1..])
            }
            _ => {
                let (word, tail) = rest.split_once(' ').unwrap_or((rest, ""));
                (word.as_bytes().to_vec(), tail)
            }
        };
        words.push(word);
        rest = tail.trim_start();
    }
    words
}

/// Reduces a help page to its errors, commands and flags, as `tests/corpus/ctl/outline.py` does.
fn outline(text: &str) -> String {
    let is_flag = |line: &str| line.starts_with("  ") && line.trim_start().starts_with('-');
    if text.lines().last().is_some_and(|line| line.starts_with(':')) {
        return text.lines().flat_map(|line| [line.split('\t').next().unwrap(), "\n"]).collect();
    }
    let usage = text.lines().position(|line| line == "Usage:");
    if usage.is_none() && !text.lines().any(is_flag) {
        return text.to_owned();
    }
    let reduce = |(index, line): (usize, &str)| {
        let before = |separator: &str| line.trim_start().split(separator).next().unwrap();
        match line {
            "Usage:" => Some("<usage>\n".to_owned()),
            _ if line.starts_with("Error") => Some(format!("{line}\n")),
            _ if Some(index) < usage || !line.starts_with("  ") || before(" ") == "etcdctl" => None,
            _ if is_flag(line) => Some(format!("<flag {}>\n", before("  "))),
            _ => Some(format!("<command {}>\n", before(" "))),
        }
    };
    text.lines().enumerate().filter_map(reduce).collect()
}

fn play(file: &str) {
    let path = fixtures::fixture("ctl").join(file);
    let steps = steps(&std::fs::read_to_string(path).unwrap());
    assert!(steps.len() > 10, "{file} was read");
    for step in steps {
        let words: Vec<_> = step.args.iter().map(|word| OsStr::from_bytes(word)).collect();
        let output = command_as("etcdctl").args(&words).output().unwrap();
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        assert_eq!(outline(&text(&output.stdout)), text(&step.stdout), "stdout of {words:?}");
        assert_eq!(outline(&text(&output.stderr)), text(&step.stderr), "stderr of {words:?}");
        assert_eq!(output.status.code(), Some(step.code), "exit code of {words:?}");
    }
}

#[test]
fn help_matches_etcdctl() {
    play("help.txt");
}

#[test]
fn usage_errors_match_etcdctl() {
    play("usage.txt");
}
