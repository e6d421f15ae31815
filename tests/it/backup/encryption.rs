//! Snapshots and backups in the age format.

use std::fs;
use std::io::Read;

use age::secrecy::ExposeSecret;
use sha2::{Digest, Sha256};

use super::damage::{forge, rewrite};
use super::harness::{QUICK, Setup};
use super::mock_s3::MockS3;
use crate::support::assertions::assert_has;
use crate::support::etcd::binary;
use crate::support::process::Server;

/// Returns a setup with the identities `a.key`, `b.key` and `c.key`, and their recipients in
/// `a.pub` and so on. In its scripts, `$A` has the flags that record with the first key.
fn with_keys() -> Setup {
    let mut setup = Setup::new();
    for name in ["a", "b", "c"] {
        #[expect(deprecated, reason = "age-keygen creates such keys")]
        let identity = age::x25519::Identity::generate();
        let text = format!("# a comment\n{}\n", identity.to_string().expose_secret());
        fs::write(setup.path(&format!("{name}.key")), text).unwrap();
        fs::write(setup.path(&format!("{name}.pub")), format!("{}\n", identity.to_public()))
            .unwrap();
    }
    setup.exports += "A='--encrypt-to a.pub --identity a.key'\n";
    setup
}

/// Returns `content`, and whatever decompresses from any zstd frame in it.
fn with_decompressed(content: &[u8]) -> Vec<u8> {
    let mut all = content.to_vec();
    for start in memchr::memmem::find_iter(content, b"\x28\xb5\x2f\xfd") {
        let _ = zstd::Decoder::new(&content[start..]).unwrap().single_frame().read_to_end(&mut all);
    }
    all
}

#[test]
fn no_key_value_or_user_name_reaches_the_storage() {
    let mut setup = with_keys();
    let s3 = MockS3::start(&mut setup);
    let markers = ["first-key", "first-value", "user-name", "later-key", "later-value"];
    setup.run(
        "both() { once $A; ekctl backup run s3://bucket/plain --once; }
         ekctl put first-key first-value; ekctl user add user-name:pw; both
         ekctl put later-key later-value; ekctl del later-key; both
         ekctl snapshot save s3://bucket/etcd.db.zst.age --compress auto --encrypt-to a.pub",
    );
    let (mut plain, mut encrypted) = (Vec::new(), Vec::new());
    for (name, content) in s3.objects() {
        let all = if name.starts_with("plain/") { &mut plain } else { &mut encrypted };
        all.extend(with_decompressed(&content));
    }
    let has = |all: &[u8], text: &str| memchr::memmem::find(all, text.as_bytes()).is_some();
    for marker in markers {
        assert!(has(&plain, marker) && !has(&encrypted, marker), "{marker}");
    }
    assert!(!has(&encrypted, setup.run("cat a.pub").trim()));
    setup.assert_equals_server("--identity a.key $B@3", 3);
    setup.assert_equals_server("--identity a.key s3://bucket/etcd.db.zst.age", 4);
}

#[test]
fn every_reader_takes_an_identity() {
    let setup = with_keys();
    setup.run(
        "ekctl put a old; ekctl snapshot save s.age --encrypt-to $(cat a.pub) --encrypt-to b.pub
         ekctl snapshot save - --compress gzip --encrypt-to b.pub >piped; gzip -k s.age
         once --encrypt-to b.pub --identity b.key; ekctl put a new
         sed 's/$/\r/' b.key >windows.key",
    );
    for (code, command, text) in [
        (0, "ekutl get a s.age --identity a.key", "a old"),
        (0, "ekutl --identity c.key --identity b.key get a s.age.gz", "a old"),
        (0, "ekutl get a - --identity windows.key <piped", "a old"),
        (0, "ekutl get a s.age --identity <(echo AGE-PLUGIN-YUBIKEY-1Q; cat b.key)", "a old"),
        (0, "cat b.key | ekutl get a s.age --identity -", "a old"),
        (0, "ekutl diff s.age piped --identity <(cat b.key)", ""),
        (0, "ETCDKIT_IDENTITY_FILE=b.key ekutl get a b", "a old"),
        (0, "ekutl snapshot restore s.age --identity b.key --data-dir restored", "revision 2"),
        (0, "ek-dump-db list-bucket s.age --identity b.key", "lease"),
        (0, "tar -cf t restored; ek-dump-logs --identity absent t", "WAL"),
        (0, "ekd run --from s.age --identity b.key -- ekctl get a", "a old"),
        (0, "ETCDKIT_IDENTITY_FILE=b.key ekd run --from piped -- ekctl get a", "a old"),
        (1, "ekctl diff s.age --identity b.key", "~ a"),
        (0, "ekctl revert a --from piped --identity b.key --yes; ekctl get a", "a old"),
    ] {
        setup.expect(code, command, text);
    }
}

#[test]
fn mistakes_with_keys_get_their_own_errors() {
    let setup = with_keys();
    setup.run("once $A; ekctl snapshot save s.age --encrypt-to a.pub; : >empty");
    let before = setup.run("cksum b/*/* b/etcdkit-*");
    for (code, command, text) in [
        (1, "ekutl get a s.age", "s.age is encrypted, and no identity was given"),
        (1, "ekutl get a s.age --identity b.key", "no identity in b.key can decrypt it"),
        (1, "ekutl get a s.age --identity a.pub", "line 1 of a.pub is not an age identity"),
        (1, "ekutl get a s.age --identity $(tail -1 a.key)", "not the key itself"),
        (1, "ekutl get a b --identity absent", "the identity file absent cannot be read"),
        (1, "ekutl backup restore b --out x", "is encrypted, and no identity was given"),
        (2, "ekutl backup verify b --identity b.key", "no identity in b.key can decrypt it"),
        (1, "once", "the backup is encrypted, so the recorder needs --encrypt-to"),
        (1, "ETCDKIT_IDENTITY_FILE=a.key once --full --keep 1", "needs --encrypt-to"),
        (1, "once --encrypt-to a.pub", "no identity was given"),
        (1, "once --encrypt-to a.pub --identity b.key", "matches a recipient"),
        (1, "once --encrypt-to b.pub --identity b.key --keep 1", "the old and the new identity"),
        (
            128,
            "ekctl snapshot save x --encrypt-to a.key",
            "line 2 of a.key is not an age recipient",
        ),
        (128, "ekctl snapshot save x --encrypt-to $(tail -1 a.key)", "found a secret key"),
        (128, "ekctl snapshot save x --encrypt-to empty", "has no age recipient"),
        (128, "ekctl snapshot save x --encrypt-to age1typo", "neither an age recipient nor"),
        (128, "ekctl snapshot save x --encrypt-to <(cat a.pub; echo age1typo)", "line 2 of"),
        (0, "ETCDKIT_IDENTITY_FILE=a.key ekctl backup run new --once", "is not encrypted"),
        (128, "ekctl backup run other --once --identity a.key", "does not encrypt"),
        (128, "ekctl backup run other.age/ --once", "would not be encrypted"),
        (128, "ekutl backup restore b --identity a.key --out r.age", "would not be encrypted"),
        (128, "ekctl export --prefix a --out e.age", "would not be encrypted"),
        (128, "ekctl snapshot save plain.age", "would not be encrypted"),
        (128, "ekutl salvage s.age --identity a.key --out e.age", "would not be encrypted"),
        (128, "ekutl auth reset-root s.age --out e.age", "would not be encrypted"),
    ] {
        let output = setup.expect(code, command, text);
        assert!(
            !["AGE-SECRET", "damaged", "corrupt"].iter().any(|it| output.contains(it)),
            "{output}"
        );
    }
    // An unset variable must not turn the encryption off.
    setup.run("if ekctl snapshot save x --encrypt-to ''; then false; fi; test ! -e x");
    assert_eq!(setup.run("cksum b/*/* b/etcdkit-*"), before);
}

#[test]
fn hardware_recipients_work_but_post_quantum_ones_cannot_be_mixed() {
    let setup = with_keys();
    let save = "ekctl snapshot save s.age --encrypt-to a.pub --encrypt-to";
    let hardware = "age1tag1qt8lw0ual6avlwmwatk888yqnmdamm7xfd0wak53ut6elz5c4swx2yqdj4e";
    setup.run(&format!("{save} {hardware}; grep -qa p256tag s.age"));
    let post_quantum = age::pq::Identity::generate().to_public();
    setup.expect(128, &format!("{save} {post_quantum}"), "cannot be mixed");
}

#[test]
fn a_change_of_recipients_starts_a_chain_without_a_gap() {
    let setup = with_keys();
    setup.run(
        "once; ekctl put a 2; ekctl put a 3; once $A; ekctl put a 4; once $A --encrypt-to a.pub
         ekctl put a 5; ekctl put a 6; once --encrypt-to b.pub --identity b.key --identity a.key",
    );
    assert_eq!(setup.reasons(), ["first", "encryption-changed", "encryption-changed"]);
    let listing = setup.json("ETCDKIT_IDENTITY_FILE=absent ekutl backup list b --strict");
    let chains = listing["chains"].as_array().unwrap();
    assert_eq!(Vec::from_iter(chains.iter().map(|it| &it["encrypted"])), [false, true, true]);
    let digest = hex::encode(Sha256::digest(setup.run("cat b.pub")));
    assert_eq!(chains[2]["recipients_digest"], digest);
    setup.expect(0, "ekutl backup list b", &format!("recipients {digest:.16}"));
    setup.expect(0, "ekutl backup list b", "not encrypted");
    setup.expect(0, "ekutl backup list b --max-age 1h", "No file is missing");
    setup.expect(0, "ekutl backup verify b", "2 chains could not be decrypted");
    setup.expect(0, "ekutl backup verify b --identity b.key", "1 chain could not be decrypted");
    setup.expect(0, "ekutl backup verify b --identity <(cat ?.key)", "No problems found");
    for (revision, key) in [(2, "a"), (4, "a"), (5, "b")] {
        setup.assert_equals_server(&format!("--identity {key}.key b@{revision}"), revision);
    }
    // Releases without encryption stop at this version, before they write anything.
    assert!(fs::read(setup.path("b/etcdkit-latest")).unwrap().starts_with(b"EKBACKUP\0\0\0\x02"));
    setup.expect(0, "ekutl backup prune b --keep 2", "Removed 1 chain");
    setup.expect(0, "ekutl backup prune b --keep 1", "Removed 1 chain");
    setup.expect(1, "test $(ls b | wc -l) = 2 && rm b/etcdkit-latest; once", "needs --encrypt-to");
}

#[test]
fn a_lost_key_or_file_leads_to_a_later_snapshot() {
    let setup = with_keys();
    setup.run(
        "once $A; ekctl put a 2; ekctl put a 3; ekctl put a 4; once $A; ekctl compact 3 --physical
         once --encrypt-to b.pub --identity a.key --identity b.key",
    );
    let restore = |key: &str, revision: i64| {
        let command =
            format!("ekutl backup restore b --out x --identity {key} --to-rev {revision}");
        setup.expect(1, &command, "chain-00000001")
    };
    let chain = setup.run("basename b/chain-00000002-*");
    let advice = format!("--chain {} --to-rev 3", chain.trim());
    assert_has(&restore("b.key", 3), &advice);
    setup.run("truncate -s -1 b/chain-00000001-*/snapshot.db.zst.age");
    assert_has(&restore("a.key", 3), &advice);
    assert!(!restore("a.key", 2).contains("later snapshot"));
    setup.run(&format!("ekutl backup restore b --out x --identity b.key {advice}"));
    setup.assert_equals_server("x", 3);
}

#[test]
fn a_changed_or_truncated_file_is_never_restored() {
    let setup = with_keys();
    setup.run(
        "head -c 100000 /dev/urandom | ekctl put large; ekctl snapshot save intact.age --encrypt-to a.pub
         once $A; cp b/*/head .; ekctl put a 3; once $A; cp head b/chain-*/; cp -a b intact",
    );
    let intact = fs::read(setup.path("intact.age")).unwrap();
    let mut flipped = intact.clone();
    flipped[intact.len() / 2] ^= 1;
    // The header ends with a MAC line and a nonce. Each chunk has 64 KiB and a tag.
    let payload = memchr::memmem::find(&intact, b"\n--- ").unwrap() + 49 + 16;
    let longer = [&intact[..], b"x"].concat();
    for content in [&flipped, &intact[..payload + 65_552], &intact[..intact.len() - 1], &longer] {
        fs::write(setup.path("s.age"), content).unwrap();
        let restore =
            "ekutl snapshot restore s.age --identity a.key --data-dir x --skip-hash-check";
        assert_has(&setup.expect(1, restore, "s.age is"), "`age -d`");
    }
    let restore = "ekutl backup restore b --identity a.key --out x";
    for file in ["b/*/snapshot.db.zst.age", "b/*/*1.changes"] {
        setup.run(&format!("rm -r b; cp -a intact b; printf 12345678 | dd of=$(echo {file}) bs=1 seek=600 conv=notrunc"));
        setup.expect(1, "ekutl backup verify b", "is truncated or corrupt");
        setup.expect(1, restore, "is truncated or corrupt");
    }
    // These files get a correct checksum. Only the key reveals the change.
    setup.run("rm -r b; cp -a intact b");
    forge(&setup, "b/*/*2.changes", b"first", b"worst");
    setup.expect(1, restore, "is truncated or corrupt");
    setup.run("rm -r b; cp -a intact b");
    rewrite(&setup, "b/*/*2.changes", |content| {
        let offset = content.len() - 40;
        content[offset] ^= 1;
    });
    setup.expect(1, restore, "is truncated or corrupt");
    setup.expect(1, "ekutl backup verify b --identity a.key", "is truncated or corrupt");
    setup.run("test ! -e x");
}

#[test]
#[ignore = "needs the age program, and real etcd in ETCDKIT_LIVE"]
fn the_age_program_and_etcd_read_our_snapshots_and_we_read_those_of_age() {
    let setup = Setup::on(binary("3.5.1", "etcd"));
    setup.run(
        "age-keygen -o key; age-keygen -y key >pub; ekctl put a green; ekctl snapshot save plain.db
         ekctl snapshot save s.age --encrypt-to pub; age -d -i key -o saved.db s.age
         once --encrypt-to pub --identity key; age -d -i key -o chain.zst b/*/snapshot.db.zst.age
         age -R pub -o binary.age plain.db; gzip -c plain.db | age -a -R pub -o armored.age",
    );
    let chain = zstd::decode_all(fs::File::open(setup.path("chain.zst")).unwrap()).unwrap();
    fs::write(setup.path("chain.db"), chain).unwrap();
    for name in ["saved", "chain"] {
        let etcdutl = binary("3.5.1", "etcdutl");
        setup.run(&format!("{} snapshot restore {name}.db --data-dir {name}", etcdutl.display()));
        let server = Server::start(&binary("3.5.1", "etcd"), &setup.path(name), &QUICK);
        setup.runtime.block_on(server.get("ready"));
        assert_has(
            &setup.run(&format!("ETCDCTL_ENDPOINTS={} ekctl get a", server.endpoint)),
            "green",
        );
    }
    for file in ["binary.age", "armored.age"] {
        setup.assert_equals_server(&format!("--identity key {file}"), 2);
    }
}

#[test]
fn salvage_continues_an_encrypted_backup_after_its_last_change() {
    let setup = with_keys();
    setup.run(
        "ekctl put first 1; once $A
         lease=$(ekctl lease grant 9000 | cut -d' ' -f2)
         for n in 1 2 3; do ekctl put key $n; ekctl put beat alive; done; ekctl del first; once $A
         ekctl put beat alive; ekctl put leased 1 --lease $lease
         mkdir -p lost/member/snap; cp -r data/member/wal lost/member
         ekutl backup restore b --identity a.key --out restored.db",
    );
    for base in ["b --identity a.key", "restored.db"] {
        setup.run(&format!("rm -f out.db; ekutl salvage lost --base {base} --out out.db"));
        setup.assert_equals_server("out.db", 0);
    }
}
