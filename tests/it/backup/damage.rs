//! Damaged backups never restore to wrong data.

use std::collections::BTreeMap;
use std::fs;

use etcdkit::inspect::{self, Opening};
use etcdkit::pb::etcdserverpb::HashKvRequest;
use sha2::{Digest, Sha256};

use super::harness::{Setup, delete, now, put};
use crate::support::sandbox;
use crate::support::sweep::seeds;

#[test]
fn random_damage_never_restores_wrong_data() {
    let setup = Setup::new();
    let (mut targets, mut hashes, mut last) = (Vec::new(), BTreeMap::new(), 0);
    for round in 0..7 {
        for step in 0..3 {
            let (key, other) = (format!("{step}"), format!("{}", (step + 1) % 3));
            last = setup.write(vec![put(&key, &round.to_string(), 0), delete(&other, "")]);
            let hash = setup
                .runtime
                .block_on(setup.server.client().hash_kv(HashKvRequest { revision: 0 }));
            hashes.insert(last, hash.unwrap().hash);
            targets.extend((round > 0).then(|| (format!("--to-rev={last}"), last)));
        }
        setup.run(if round % 3 == 2 { "once --full" } else { "once" });
        targets.extend((round < 6).then(|| (format!("--to-time={}", now()), last)));
    }
    let paths: Vec<_> =
        setup.run("find b -type f | sort").lines().map(|name| setup.path(name)).collect();
    let contents: Vec<_> = paths.iter().map(|path| fs::read(path).unwrap()).collect();
    let ekutl = |arguments: &str| {
        sandbox::tool(&setup.path(""), "ekutl").args(arguments.split_whitespace()).output().unwrap()
    };
    let restore = |seed: u64, flags: &str, revision: i64| {
        let (output, out) =
            (ekutl(&format!("backup restore b --out out.db {flags}")), setup.path("out.db"));
        let error = String::from_utf8(output.stderr).unwrap();
        if !output.status.success() {
            assert!(output.status.code() == Some(1) && !out.exists(), "seed {seed}: {error}");
            return Err(error);
        }
        let found =
            inspect::with_database(&out, &Opening::default(), |db| inspect::hashkv(db.tx(), 0))
                .unwrap();
        assert_eq!(
            (found.revision, found.hash),
            (revision, hashes[&revision]),
            "seed {seed}: {flags}"
        );
        fs::remove_file(out).unwrap();
        Ok(())
    };
    let (mut restored, mut refused) = (0, 0);
    let seeds = seeds(40);
    for seed in 0..seeds {
        let (mut random, mut changed) = (fastrand::Rng::with_seed(seed), Vec::new());
        for _ in 0..random.u8(1..=3) {
            let index = random.usize(..paths.len());
            let (mut path, mut content) = (paths[index].clone(), contents[index].clone());
            let (offset, kind) = (random.usize(..content.len()), random.u8(..6));
            match kind {
                0 => content.truncate(offset),
                1 => content[offset] ^= 1 << random.u8(..8),
                2 => content.extend_from_within(..),
                3 => path.clone_from(random.choice(&paths).unwrap()),
                4 => path.set_file_name(format!("{:010}.changes", random.u8(..7))),
                _ => {}
            }
            fs::write(&path, content).unwrap();
            if kind == 5 {
                fs::remove_file(&path).unwrap();
            }
            changed.push(path);
        }
        for (flags, revision) in [&(String::new(), last), random.choice(&targets).unwrap()] {
            let Err(error) = restore(seed, flags, *revision) else {
                restored += 1;
                continue;
            };
            refused += 1;
            assert!(error.contains("restorable revision"), "seed {seed}: {error}");
            assert_eq!(ekutl("backup verify b").status.code(), Some(1), "seed {seed}");
            if let Some((_, advice)) = error.trim().split_once("restore` with ") {
                restore(seed, advice, advice.rsplit(' ').next().unwrap().parse().unwrap()).unwrap();
            }
        }
        changed.iter().for_each(|path| drop(fs::remove_file(path)));
        paths.iter().zip(&contents).for_each(|(path, content)| fs::write(path, content).unwrap());
    }
    assert!(
        restored >= seeds / 4 && refused >= seeds / 4,
        "{restored} restored, {refused} refused"
    );
}

#[test]
fn a_missing_end_is_noticed_and_recording_goes_on() {
    let setup = Setup::new();
    setup.run("ekctl put a 2; once; ekctl put a 3; once; rm b/*/0000000002.changes");
    let restore = "ekutl backup restore b --out x";
    setup.expect(1, restore, "0000000002.changes is missing; the last restorable revision is 2");
    setup.expect(1, "ekutl backup list b", "revisions 2 to 2");
    setup.expect(0, "once", "reason: damaged");
    setup.assert_equals_server("b", 3);
    setup.run("rm -r b/chain-00000002-*");
    setup.expect(1, restore, "head is missing; the last restorable revision is 2");
}

#[test]
fn a_crash_between_writes_is_not_damage() {
    let setup = Setup::new();
    setup.run("once; cp b/*/head b/etcdkit-latest .; ekctl put a 2; once; cp head b/chain-*/");
    setup.assert_equals_server("b", 2);
    setup.run("once --full; cp etcdkit-latest b; rm b/chain-*2-*/{head,*1.changes}");
    assert_eq!(setup.reasons(), ["first"]);
    setup.run("ekctl put a 3; once --full");
    assert_eq!(setup.reasons(), ["first", "scheduled"]);
    setup.assert_equals_server("b", 3);
}

#[test]
fn change_files_that_arrive_after_a_prune_are_not_damage() {
    let setup = Setup::new();
    setup.run("once; ekctl put a 2; once; mkdir late; cp -a b/chain-* late; once --full");
    setup.run("ekutl backup prune b --keep 1; rm late/*/{head,snapshot.db.zst}; cp -a late/* b");
    setup.run("ekutl backup list b --strict; ekutl backup verify b");
    assert_eq!(setup.reasons(), ["scheduled"]);
    setup.expect(0, "ekutl backup prune b --keep 1", "chain-00000001");
    assert_eq!(setup.run("ls b | grep -c chain-").trim(), "1");
}

#[test]
fn a_chain_without_its_snapshot_and_head_is_missing() {
    let setup = Setup::new();
    setup.run("once; once --full; once --full; rm b/chain-00000002-*/{head,snapshot.db.zst}");
    setup.expect(1, "ekutl backup list b", "chain-00000002 is missing");
    setup.run("rm b/chain-00000003-*/{head,snapshot.db.zst}");
    setup.expect(1, "ekutl backup list b --max-age 1h", "snapshot.db.zst is missing");
}

/// Changes a file's content and gives it a correct digest.
pub(super) fn rewrite(setup: &Setup, pattern: &str, change: impl FnOnce(&mut Vec<u8>)) {
    let path = setup.path(setup.run(&format!("ls {pattern}")).trim());
    let mut content = fs::read(&path).unwrap();
    content.truncate(content.len() - 32);
    change(&mut content);
    fs::write(path, [&content[..], &Sha256::digest(&content)].concat()).unwrap();
}

/// Appends protobuf fields to the header of a file that has no rows.
pub(super) fn extend_header(setup: &Setup, pattern: &str, fields: &[u8]) {
    rewrite(setup, pattern, |content| {
        content.extend(fields);
        let length = content.len() as u32 - 16;
        content[12..16].copy_from_slice(&length.to_be_bytes());
    });
}

pub(super) fn forge(setup: &Setup, pattern: &str, from: &[u8], to: &[u8]) {
    rewrite(setup, pattern, |content| {
        let offset = content.windows(from.len()).position(|window| window == from).unwrap();
        content[offset..][..to.len()].copy_from_slice(to);
    });
}

#[test]
fn verify_finds_wrong_data_behind_a_correct_checksum() {
    let setup = Setup::new();
    setup.run("once; cp b/*/head .; ekctl put a green; once; cp head b/chain-*/");
    forge(&setup, "b/*/*2.changes", b"green", b"brown");
    setup.expect(1, "ekutl backup verify b", "differs from the server at revision 2");
    forge(&setup, "b/*/*2.changes", b"UP\0\0\0\x01", b"UP\0\0\0\x02");
    setup.expect(2, "ekutl backup verify b", "has format version 2");
}

#[test]
fn declared_rows_are_not_unpacked_into_memory() {
    let setup = Setup::new();
    setup.run("once; cp -a b intact");
    // Each block of this zstd frame expands to 128 KiB of zeros, and the frame to 8 GiB.
    let blocks = [&b"\x02\x00\x10\x00".repeat(65535)[..], b"\x03\x00\x10\x00"].concat();
    let frame = [&b"\x28\xb5\x2f\xfd\x00\x38"[..], &blocks].concat();
    for file in ["b/etcdkit-latest", "b/*/head", "b/*/0000000000.changes"] {
        setup.run("rm -r b; cp -a intact b");
        if file.ends_with(".changes") {
            // Nothing else records the digest of the file then.
            setup.run("rm b/*/head; find b -name '*.changes' ! -name '*0.changes' -delete");
        }
        extend_header(&setup, file, b"\x58\x80\x80\x80\x80\x20");
        rewrite(&setup, file, |content| content.extend(&frame));
        let verify = "(ulimit -d 2000000; ekutl backup verify b)";
        setup.expect(1, verify, "is truncated or corrupt");
    }
}

#[test]
fn verify_says_if_it_compared_no_hash() {
    let setup = Setup::new();
    // The hash of a compacted database without keys cannot be reproduced.
    setup.run("ekctl put a 2; ekctl del a; ekctl compaction 3 --physical; once");
    let output = setup.expect(0, "ekutl backup verify b", "1 chain could not be compared");
    assert!(!output.contains("No problems"), "{output}");
}
