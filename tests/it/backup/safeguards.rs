//! Each safeguard, with every command and every form of input that it concerns.

use std::fs;

use age::secrecy::ExposeSecret;
use http::Method;

use super::harness::Setup;
use super::mock_s3::MockS3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Form {
    Plain,
    Compressed,
    Encrypted,
    S3,
    Stdin,
}
use Form::{Compressed, Encrypted, Plain, S3, Stdin};

const ALL: &[Form] = &[Plain, Compressed, Encrypted, S3, Stdin];
const STORED: &[Form] = &[Plain, Compressed, Encrypted, S3];
const IN_DIRECTORY: &[Form] = &[Plain, Compressed, Encrypted];
const IMPORTED: &[Form] = &[Plain, Compressed, Stdin];
/// The command reads only the cluster.
const LIVE: &[Form] = &[Plain];

struct Rule {
    /// Creates the file `input`.
    prepare: &'static str,
    /// Each command with its forms. `@` stands for the input.
    commands: &'static [(&'static str, &'static [Form])],
    /// Gets the command with the input in one form.
    check: fn(&Scene, &str, Form),
}

const SAVE: Rule = Rule {
    prepare: "head -c 300000 /dev/urandom | ekctl put precious; ekctl snapshot save input",
    commands: &[("ekctl snapshot save @", STORED)],
    check: |scene, command, form| {
        let flags = match form {
            Compressed => "--compress zstd",
            Encrypted => "--encrypt-to public",
            _ => "",
        };
        // Each server is new, as after a loss of its data.
        let nights = format!("ekd run -- sh -ec '{command} {flags}; {command} {flags} --json'");
        let said = scene.setup.expect(0, &nights, "the old file stays as ");
        assert_eq!(said.matches("stays as").count(), 1, "{said}");
        let kept = said.split_once("stays as ").unwrap().1.lines().next().unwrap();
        let keys = scene.setup.run(&format!("ekutl get precious --keys-only {kept}"));
        assert_eq!(keys.trim(), "precious");
    },
};

const EXCLUDE: Rule = Rule {
    prepare: "ekctl put /app/secrets/db 1; ekctl put /app/port 1; ekctl export --out input",
    commands: &[
        ("ekctl del /app/ --prefix --dry-run", LIVE),
        ("ekctl cp --prefix /app/ /new/ --dry-run", LIVE),
        ("ekctl mv --prefix /app/ /new/ --dry-run", LIVE),
        ("ekctl revert --prefix /app/ --rev 2 --dry-run", LIVE),
        ("ekctl export /app/", LIVE),
        ("ekctl import --prune --prefix=/app/ --dry-run @", IMPORTED),
        ("ekctl revert --prefix=/app/ --dry-run --from @", ALL),
        ("ekutl export --prefix=/app/ @", ALL),
    ],
    check: |scene, command, _| {
        let refused = format!("{command} --exclude /app/secret/");
        let said = scene.setup.expect(128, &refused, "does not leave out /app/secrets/db");
        let hints = Vec::from_iter(said.lines().filter_map(|line| line.split_once(", write ")));
        let [(_, corrected), (_, if_empty)] = hints[..] else { panic!("{said}") };
        assert_eq!([corrected, if_empty], ["--exclude /app/secrets/", "--exclude '/app/secret/*'"]);
        scene.setup.expect(0, &format!("{command} {if_empty}"), "matches no selected key");
    },
};

const LIST: Rule = Rule {
    prepare: "ekctl snapshot save sound; echo '<?xml version=\"1.0\"?><Error/>' >input",
    commands: &[("cp @ dir/$name; ekutl snapshot list dir", IN_DIRECTORY)],
    check: |scene, command, _| {
        for (name, code) in [("tuesday.db", 1), ("node1-1800", 1), ("index", 0)] {
            let line =
                format!("rm -rf dir; mkdir dir; cp sound dir/node1-999; name={name}; {command}");
            let said = scene.setup.expect(code, &line, "node1-999");
            assert_eq!(said.contains(&format!("damaged: dir/{name}")), code == 1, "{said}");
        }
    },
};

const DIFF: Rule = Rule {
    prepare: "ekctl put /app/port 1; ekctl put /app/tmp/a 1; ekctl put /shop/color 1
              ekctl export /app/ --exclude '*/tmp/*' --out input
              ekctl put /app/host 1; ekctl snapshot save now.db",
    commands: &[("ekctl diff @", ALL), ("ekutl diff @ now.db", ALL), ("ekutl diff now.db @", ALL)],
    check: |scene, command, _| {
        let note = r#"only what was exported: prefix "/app/" except "*/tmp/*""#;
        let said = scene.setup.expect(1, command, note);
        let keys = said.lines().filter_map(|line| line.strip_prefix(['+', '-', '~']));
        assert_eq!(Vec::from_iter(keys), [" /app/host"]);
    },
};

const RESTORE: Rule = Rule {
    prepare: r#"ekctl snapshot save input; mkdir -p node/manifests
        cat >pod <<END
{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {containers: [{name: etcd, command:
  [etcd, --name=a, --data-dir=$PWD/a, "--initial-advertise-peer-urls=http://a:1"]}]}}
END"#,
    commands: &[(
        "ekutl snapshot restore @ --config node/manifests/etcd.yaml --dry-run \
         --initial-cluster a=http://a:1,b=http://b:1",
        ALL,
    )],
    check: |scene, command, _| {
        let setup = &scene.setup;
        let manifest = "rm -rf a node/etcd.yaml; cat >node/manifests/etcd.yaml";
        setup.run(&format!("sed 's/--name=a/&, --force-new-cluster/' pod | ({manifest})"));
        setup.expect(1, command, "force-new-cluster is set in");
        let plan = setup.run(&format!("({manifest}) <pod; {command}"));
        let lines = Vec::from_iter(plan.lines().filter_map(|line| line.strip_prefix("  ")));
        let [stop, restore] = lines[..] else { panic!("{plan}") };
        assert_eq!(setup.run(&format!("{restore} --dry-run <input")), plan);
        setup.run(&format!("{stop}; test ! -e node/manifests/etcd.yaml; {restore} <input"));
        setup.run("ekutl verify a");
    },
};

struct Scene {
    setup: Setup,
    s3: MockS3,
    #[expect(deprecated, reason = "age-keygen creates such keys")]
    recipient: age::x25519::Recipient,
}

impl Scene {
    fn new() -> Self {
        let mut setup = Setup::new();
        let s3 = MockS3::start(&mut setup);
        #[expect(deprecated, reason = "age-keygen creates such keys")]
        let identity = age::x25519::Identity::generate();
        let recipient = identity.to_public();
        fs::write(setup.path("key"), identity.to_string().expose_secret()).unwrap();
        fs::write(setup.path("public"), recipient.to_string()).unwrap();
        setup.exports += "export ETCDKIT_IDENTITY_FILE=key\n";
        Self { setup, s3, recipient }
    }

    /// Stores the file `input` in a form, and returns the words that name it.
    fn store(&self, form: Form) -> &'static str {
        let content = fs::read(self.setup.path("input")).unwrap();
        let (name, content) = match form {
            Plain => ("plain", content),
            Compressed => ("packed", zstd::encode_all(&content[..], 1).unwrap()),
            Encrypted => ("secret", age::encrypt(&self.recipient, &content).unwrap()),
            S3 => {
                self.s3.add_object("é~/é~", content);
                return "s3://bucket/é~/é~";
            }
            Stdin => return "- <input",
        };
        fs::write(self.setup.path(name), content).unwrap();
        name
    }

    fn kept_objects(&self) -> Vec<String> {
        self.s3.objects().into_keys().filter(|name| name.contains(".before-")).collect()
    }
}

#[expect(clippy::print_stdout, reason = "a failure shows its cell")]
fn try_all(rule: &Rule) {
    let scene = Scene::new();
    scene.setup.run(rule.prepare);
    for (command, forms) in rule.commands {
        for form in *forms {
            println!("{form:?}: {command}");
            (rule.check)(&scene, &command.replace('@', scene.store(*form)), *form);
        }
    }
}

#[test]
fn save_keeps_the_last_good_backup() {
    try_all(&SAVE);
}

#[test]
fn exclusion_with_a_wrong_letter_is_refused() {
    try_all(&EXCLUDE);
}

#[test]
fn list_finds_a_failed_backup() {
    try_all(&LIST);
}

#[test]
fn diff_compares_what_an_export_covers() {
    try_all(&DIFF);
}

#[test]
fn printed_restore_of_a_static_pod_works() {
    try_all(&RESTORE);
}

#[test]
fn kept_object_replaces_only_smaller_ones() {
    let scene = Scene::new();
    let night = |size: usize| {
        scene.s3.add_object("é.db", vec![0; size]);
        scene.setup.run("ekctl snapshot save s3://bucket/é.db");
        scene.kept_objects().join(" ").replace("é.db.before-", "")
    };
    assert_eq!(night(0), "");
    let size = scene.s3.objects()["é.db"].len();
    assert_eq!(night(2 * size), "");
    assert_eq!(night(2 * size + 1), format!("{}-bytes", 2 * size + 1));
    assert_eq!(night(500_000), "500000-bytes");
    assert_eq!(night(400_000), "400000-bytes 500000-bytes");
    // Of equal files, the first and the newest stay.
    assert_eq!(night(500_000), "500000-bytes 500000-bytes.2");
    assert_eq!(night(500_000), "500000-bytes 500000-bytes.3");
}

#[test]
fn limited_credentials_save_unless_that_loses_a_larger_object() {
    let scene = Scene::new();
    let save = "ekctl snapshot save s3://bucket/n.db";
    let denied = (403, "AccessDenied");
    scene.s3.add_object("n.db", vec![0; 500_000]);
    scene.s3.set_rule(move |request| (request.uri.path() != "/bucket/n.db").then_some(denied));
    scene.setup.expect(5, save, "the file cannot be kept");
    assert_eq!(scene.s3.objects()["n.db"].len(), 500_000);

    scene.s3.set_rule(move |request| (request.method != Method::PUT).then_some(denied));
    assert!(!scene.setup.expect(0, save, "Snapshot saved").contains("warning"));
    scene.s3.add_object("n.db", vec![0; 500_000]);
    scene.s3.set_rule(move |request| (request.method == Method::POST).then_some(denied));
    scene.setup.expect(0, save, "stays as s3://bucket/n.db.before-500000-bytes");
}

#[test]
fn location_on_another_host_creates_nothing_here() {
    let setup = Setup::new();
    let before = setup.run("ls");
    for location in ["user@host:/dir", "host:~/dir", "user@host:dir", "s3:/bucket/x", "s3:bucket"] {
        for command in ["backup run --once", "backup run", "snapshot save"] {
            setup.expect(1, &format!("ekctl {command} {location}"), "is not supported");
        }
    }
    assert_eq!(setup.run("ls"), before);
    setup.run(
        "ekctl snapshot save etcd@2026-01-01T10:30:00.db; ekctl backup run 10:30/b --once
         ekctl backup run ./s3:/bucket --once; ekctl backup run s3:/bucket --once",
    );
}
