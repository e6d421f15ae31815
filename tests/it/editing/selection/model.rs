//! Gives random selections to every selecting command, and compares each with a model.

use std::collections::BTreeSet;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use fastrand::Rng;
use serde_json::Value;

use crate::editing::harness::{Run, on_each_etcd, on_ekd};
use crate::support::sweep::seeds;

type Key = Vec<u8>;

#[derive(Clone, Copy)]
enum Token {
    Byte(u8),
    Star,
    Any,
    NotA,
}

fn matches(glob: &[Token], key: &[u8]) -> bool {
    match (glob, key) {
        ([], _) => key.is_empty(),
        ([Token::Star, rest @ ..], _) => (0..=key.len()).any(|at| matches(rest, &key[at..])),
        (_, []) => false,
        ([Token::Byte(byte), rest @ ..], [first, tail @ ..]) => {
            byte == first && matches(rest, tail)
        }
        ([Token::Any, rest @ ..], [_, tail @ ..]) => matches(rest, tail),
        ([Token::NotA, rest @ ..], [first, tail @ ..]) => *first != b'a' && matches(rest, tail),
    }
}

fn spell(glob: &[Token]) -> Key {
    let spell = |token: &Token| match *token {
        Token::Byte(byte @ (b'*' | b'[')) => vec![b'\\', byte],
        Token::Byte(byte) => vec![byte],
        Token::Star => b"*".to_vec(),
        Token::Any => b"?".to_vec(),
        Token::NotA => b"[!a]".to_vec(),
    };
    glob.iter().flat_map(spell).collect()
}

fn random_key(random: &mut Rng, longest: usize) -> Key {
    let tail = (0..random.usize(1..=longest)).map(|_| b"aab/*[\n\xff"[random.usize(..8)]);
    b"/s/".iter().copied().chain(tail).collect()
}

/// Returns a glob with one star.
fn random_glob(random: &mut Rng) -> Vec<Token> {
    let key = random_key(random, 2);
    let token = |byte: u8| match (byte, random.u8(..8)) {
        (0xff, _) | (_, 0) => Token::Any,
        (_, 1) => Token::NotA,
        _ => Token::Byte(byte),
    };
    let mut glob: Vec<_> = key.into_iter().map(token).collect();
    // This byte keeps the glob away from the destinations of `cp`.
    glob[1] = Token::Byte(b's');
    glob.insert(random.usize(3..=glob.len()), Token::Star);
    glob
}

fn flag(name: &str, value: &[u8]) -> String {
    format!(" --{name}=$'{}'", value.escape_ascii())
}

/// Returns random pattern flags, and the keys that pass them.
fn random_patterns(random: &mut Rng, keys: &[Key]) -> (String, Vec<Key>) {
    let globs: Vec<_> = (0..random.usize(..4)).map(|_| random_glob(random)).collect();
    let mut flags: String = globs.iter().map(|glob| flag("glob", &spell(glob))).collect();
    let mut passing = keys.to_vec();
    passing.retain(|key| globs.is_empty() || globs.iter().any(|glob| matches(glob, key)));
    for _ in 0..random.usize(..3) {
        let prefix = random_key(random, 2);
        flags += &flag("exclude", &spell(&Vec::from_iter(prefix.iter().copied().map(Token::Byte))));
        passing.retain(|key| !key.starts_with(&prefix));
    }
    if random.bool() {
        let glob = random_glob(random);
        flags += &flag("exclude", &spell(&glob));
        passing.retain(|key| !matches(&glob, key));
    }
    (flags, passing)
}

/// Returns the keys of all NDJSON records, in order.
#[track_caller]
fn listed(run: Run<'_>, script: &str) -> Vec<Key> {
    let key = |record: Value| {
        let pair = record.get("kv").unwrap_or(&record);
        let binary = pair["key_b64"].as_str().map(|text| BASE64_STANDARD.decode(text).unwrap());
        binary.or(pair["key"].as_str().map(Key::from))
    };
    let records = |line: &str| {
        let record: Value = serde_json::from_str(line).unwrap();
        record["changes"].as_array().cloned().unwrap_or_else(|| vec![record])
    };
    run(script).ok().lines().flat_map(records).filter_map(key).collect()
}

fn check_reads(run: Run<'_>, flags: &str, selected: &[Key]) {
    let count = selected.len();
    for (tool, input) in [("ekctl", ""), ("ekutl", "all.db")] {
        for command in
            ["get", "export", "grep v", "diff empty.db", "history", "history --since-rev 1"]
        {
            let script = format!("{tool} {command} {flags} -w ndjson {input} || test $? = 1");
            let mut found = listed(run, &script);
            if command.starts_with("history") {
                found.sort();
                found.dedup();
            }
            assert_eq!(found, selected, "{script}");
        }
        let first = listed(run, &format!("{tool} get {flags} --limit 2 -w ndjson {input}"));
        assert_eq!(first, selected[..count.min(2)], "{flags}");
        assert_eq!(run(&format!("{tool} get {flags} --count-only {input}")).json(), count);
        let top = run(&format!("{tool} top {flags} -w json {input}")).json();
        assert_eq!(top["total"]["keys"], count, "{top}");
        let tree = run(&format!("{tool} tree {flags} --count {input}")).ok();
        assert!(
            count == 0 || tree.lines().next().unwrap().ends_with(&format!("({count})")),
            "{tree}"
        );
    }
    for start in ["--initial", "--rev 2"].into_iter().filter(|_| count > 0) {
        let script = format!("timeout 60 ekctl watch {flags} {start} --count {count} -w ndjson");
        assert_eq!(listed(run, &script), selected, "{script}");
    }
}

/// Runs `script`, checks which keys then exist, and restores all keys.
fn check_write(run: Run<'_>, script: &str, expected: &[Key]) {
    let all = format!(
        "{{ {script}; }} >&2; ekctl get '' --prefix -w ndjson
         ekctl import --prune --prefix '' --force all.yaml >&2"
    );
    assert_eq!(listed(run, &all), expected, "{script}");
}

#[expect(clippy::print_stdout, reason = "a failure shows its selection")]
fn compare_with_model(run: Run<'_>, rounds: u64) {
    let mut random = Rng::with_seed(1);
    let named = Vec::from_iter((0..100).map(|_| random_key(&mut random, 4)));
    let keys = BTreeSet::from_iter(named.iter().cloned().chain([b"/s/a\0".to_vec()]));
    let keys = Vec::from_iter(keys);
    let map = Vec::from_iter(
        keys.iter().map(|key| format!("!!binary {}: v", BASE64_STANDARD.encode(key))),
    );
    run(&format!(
        "echo '{}' > all.yaml; ekctl snapshot save empty.db
         ekctl import all.yaml; ekctl snapshot save all.db",
        map.join("\n")
    ))
    .ok();
    let without =
        |gone: &[Key]| Vec::from_iter(keys.iter().filter(|key| !gone.contains(key)).cloned());
    let mut partial = 0;
    for _ in 0..rounds {
        let (patterns, passing) = random_patterns(&mut random, &keys);
        let (mut flags, mut selected) = (patterns.clone(), passing.clone());
        if !patterns.contains("--glob") || random.bool() {
            let prefixes = [1, 1, 2].map(|longest| random_key(&mut random, longest));
            let exact = random.choose_multiple(named.iter(), 3);
            flags.extend(prefixes.iter().map(|prefix| flag("prefix", prefix)));
            flags.extend(exact.iter().map(|key| flag("exact-key", key)));
            selected.retain(|key| {
                exact.contains(&key) || prefixes.iter().any(|it| key.starts_with(it))
            });
        }
        println!("{flags}: {} keys", selected.len());
        partial += u64::from(!selected.is_empty() && selected != keys);
        check_reads(run, &flags, &selected);
        for command in
            ["ekctl del", "ekctl revert --rev 1 --force", "echo {} | ekctl import --prune --force"]
        {
            check_write(run, &format!("{command} {flags}"), &without(&selected));
        }
        for command in ["import all.yaml", "revert --rev 2 --force"] {
            check_write(
                run,
                &format!("ekctl del /s/ --prefix; ekctl {command} {flags}"),
                &selected,
            );
        }
        // The copies sort last, and no glob matches them.
        let copies = Vec::from_iter(passing.iter().map(|key| [b"aaa/", &key[3..]].concat()));
        for (command, sources) in [("cp", keys.clone()), ("mv", without(&passing))] {
            let script = format!(
                "ekctl {command} /s/ aaa/ --prefix {patterns} || test {} = 0",
                copies.len()
            );
            check_write(run, &script, &[sources, copies.clone()].concat());
        }
    }
    assert!(partial * 2 >= rounds, "too few selections were useful");
}

/// A way to leave out the subtree `/s/NAME/` that works in another tool.
struct Slip {
    /// The words after `--glob '/s/*'`.
    flags: String,
    /// The glob that these words really exclude. A prefix ends in a star.
    excluded: Option<String>,
    /// Only this key is selected, because it is a plain argument.
    argument: Option<String>,
}

fn random_slip(random: &mut Rng, kind: u64) -> Slip {
    let mut names = ["a", "b", "c"];
    random.shuffle(&mut names);
    let [name, other, _] = names;
    let exclude = |pattern: String, tail: &str| Slip {
        flags: format!("--exclude '{pattern}'"),
        excluded: Some(pattern + tail),
        argument: None,
    };
    match kind {
        0 => Slip { flags: format!("--glob '!/s/{name}/*'"), excluded: None, argument: None },
        1 => exclude(format!("{name}/"), "*"),
        // `**/` also matches nothing, but every key starts with a slash.
        2 => exclude(format!("**/{name}"), ""),
        3 => exclude(format!("/s/{name}/,/s/{other}/"), "*"),
        _ => Slip {
            flags: format!("--exclude /s/{{{name}/,{other}/x}}"),
            excluded: Some(format!("/s/{name}/*")),
            argument: Some(format!("/s/{other}/x")),
        },
    }
}

/// A slip is refused unless it has excluded a key.
fn compare_slips_with_model(run: Run<'_>, seed: u64) {
    let mut random = Rng::with_seed(seed);
    let mut keys = BTreeSet::from(["/s/a/x", "/s/b/x", "/s/c/x"].map(Key::from));
    let names = ["a", "b", "c", "x"];
    keys.extend((0..3).map(|_| {
        let [first, second] = [(); 2].map(|()| names[random.usize(..4)]);
        Key::from(format!("/s/{first}/{second}"))
    }));
    let keys = Vec::from_iter(keys);
    let map = String::from_iter(keys.iter().map(|key| format!("{}: v\n", key.escape_ascii())));
    run(&format!("echo '{map}' > all.yaml; ekctl import --prune --prefix '' --force all.yaml"))
        .ok();
    for kind in 0..5 {
        let Slip { flags, excluded, argument } = random_slip(&mut random, kind);
        let token = |byte| if byte == b'*' { Token::Star } else { Token::Byte(byte) };
        let excluded = excluded.map(|glob| Vec::from_iter(glob.bytes().map(token)));
        let is_excluded = |key: &Key| excluded.as_ref().is_some_and(|glob| matches(glob, key));
        let mut selected = keys.clone();
        selected.retain(|key| argument.as_ref().is_none_or(|it| it.as_bytes() == key));
        let is_refused = argument.is_some() || !selected.iter().any(is_excluded);
        selected.retain(|key| !is_excluded(key));
        let flags = format!("--glob '/s/*' {flags}");
        for command in ["ekctl export", "ekutl export"] {
            let input = if command.starts_with("ekutl") { "all.yaml" } else { "" };
            let script = format!("{command} {flags} {input}");
            if is_refused {
                assert_eq!(run(&script).exits(128).stdout, "", "{script}");
            } else {
                assert_eq!(listed(run, &script), selected, "{script}");
            }
        }
        let mut left = keys.clone();
        left.retain(|key| is_refused || !selected.contains(key));
        for command in ["ekctl del", "ekctl revert --rev 1 --force"] {
            let script = format!("{command} {flags}");
            let outcome = run(&script).exits(if is_refused { 128 } else { 0 });
            assert_eq!(outcome.stderr.contains("does not leave out"), is_refused, "{script}");
            check_write(run, "true", &left);
        }
    }
}

#[test]
fn slips_are_never_silent() {
    on_ekd(|run| (0..seeds(3)).for_each(|seed| compare_slips_with_model(run, seed)));
}

#[test]
fn every_command_selects_what_the_model_does() {
    on_ekd(|run| compare_with_model(run, seeds(4)));
}

#[test]
#[ignore = "needs etcd"]
fn manual_every_command_selects_what_the_model_does_on_etcd() {
    on_each_etcd(|run| compare_with_model(run, seeds(2)));
}
