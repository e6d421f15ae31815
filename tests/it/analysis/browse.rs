//! Tests of `ekctl browse` and `ekutl browse` on a pseudo-terminal.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::Path;
use std::process::{Child, Command};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, WaitOptions, waitpid};
use rustix::termios::{LocalModes, Winsize, tcgetattr, tcsetwinsize};

use super::harness::KubernetesSandbox;
use crate::support::etcd::sampled_servers;
use crate::support::process::send_signal;
use crate::support::sandbox::{EKCTL, EKUTL};
use crate::support::terminal::terminal;

struct Browser {
    child: Child,
    keyboard: File,
    device: File,
    output: Arc<Mutex<Vec<u8>>>,
}

impl Browser {
    fn spawn(command: &mut Command) -> Self {
        let (keyboard, device) = terminal();
        resize(&device, 80);
        let [stdin, stdout, stderr] = [(); 3].map(|()| device.try_clone().unwrap());
        let child = command.stdin(stdin).stdout(stdout).stderr(stderr).spawn().unwrap();
        let output = Arc::new(Mutex::new(Vec::new()));
        let (mut reader, sink) = (keyboard.try_clone().unwrap(), output.clone());
        std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(length @ 1..) = reader.read(&mut buffer) {
                sink.lock().unwrap().extend(&buffer[..length]);
            }
        });
        let this = Self { child, keyboard, device, output };
        this.wait("the first screen", || this.screen().contains("rev "));
        this
    }

    /// Starts a browser that has the pseudo-terminal as its controlling terminal.
    fn start(sandbox: &KubernetesSandbox, program: &str, line: &str) -> Self {
        let mut command = sandbox.command(Path::new("setsid"), "--ctty");
        command.args([program, "browse"]).args(line.split_whitespace());
        Self::spawn(command.env("TMPDIR", sandbox.path("")))
    }

    fn connect(sandbox: &KubernetesSandbox, flags: &str) -> Self {
        let endpoint = sandbox.endpoint();
        Self::start(
            sandbox,
            EKCTL,
            &format!("--endpoints={endpoint} --dial-timeout=60s --command-timeout=60s {flags}"),
        )
    }

    fn output(&self) -> String {
        String::from_utf8_lossy(&self.output.lock().unwrap()).into_owned()
    }

    /// Interprets the cursor movements and clears in the output.
    fn screen(&self) -> String {
        let (mut lines, mut row, mut column) = (Vec::<Vec<char>>::new(), 0, 0);
        for part in format!("m{}", self.output()).split("\x1b[") {
            let Some(end) = part.find(char::is_alphabetic) else { continue };
            match (&part[end..=end], part[..end].split_once(';')) {
                ("H", Some((y, x))) => (row, column) = (y.parse().unwrap(), x.parse().unwrap()),
                ("J", _) => lines.clear(),
                _ => {}
            }
            lines.resize(lines.len().max(row + 1), Vec::new());
            for character in part[end + 1..].chars() {
                let line = &mut lines[row];
                line.resize(line.len().max(column + 1), ' ');
                line[column] = character;
                column += 1;
            }
        }
        lines.join(&'\n').into_iter().collect()
    }

    #[track_caller]
    fn wait(&self, what: &str, done: impl Fn() -> bool) {
        let deadline = Instant::now() + Duration::from_secs(60);
        while !done() {
            assert!(Instant::now() < deadline, "expected {what}:\n{}", self.screen());
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    /// Types keys. Waits until each text is on the screen, or is absent if it starts with `!`.
    #[track_caller]
    fn expect(&self, keys: &str, texts: &[&str]) {
        (&self.keyboard).write_all(keys.as_bytes()).unwrap();
        self.wait(&format!("{texts:?}"), || {
            let screen = self.screen();
            texts
                .iter()
                .all(|text| screen.contains(text.trim_start_matches('!')) != text.starts_with('!'))
        });
    }

    fn signal(&self, signal: Signal) {
        send_signal(&self.child, signal);
    }

    fn is_restored(&self) -> bool {
        let (output, modes) = (self.output(), tcgetattr(&self.device).unwrap().local_modes);
        modes.contains(LocalModes::ECHO | LocalModes::ICANON)
            && output.rfind("\x1b[?1049l") > output.rfind("\x1b[?1049h")
            && output.rfind("\x1b[?25h") > output.rfind("\x1b[?25l")
    }

    /// Returns the exit code as a shell reports it.
    #[track_caller]
    fn finish(mut self, keys: &str) -> i32 {
        self.expect(keys, &[]);
        self.wait("a restored terminal", || self.is_restored());
        let status = self.child.wait().unwrap();
        status.code().unwrap_or_else(|| 128 + status.signal().unwrap())
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
    }
}

fn resize(device: &File, ws_col: u16) {
    tcsetwinsize(device, Winsize { ws_row: 24, ws_col, ws_xpixel: 0, ws_ypixel: 0 }).unwrap();
}

#[test]
fn output_must_be_a_terminal() {
    assert_eq!(
        KubernetesSandbox::new().utl("browse k8s.db").exits(128).warns("needs a terminal").stdout,
        ""
    );
}

#[test]
fn signals_restore_the_terminal_and_remove_unpacked_files() {
    let sandbox = KubernetesSandbox::new();
    let files = || fs::read_dir(sandbox.path("")).unwrap().count();
    let before = files();
    for signal in [Signal::TERM, Signal::HUP, Signal::INT] {
        let browser = Browser::start(&sandbox, EKUTL, "fixtures/kubernetes/snapshot.db.gz");
        assert_eq!(files(), before + 1);
        browser.signal(signal);
        assert_eq!((browser.finish(""), files()), (128 + signal.as_raw(), before));
    }
}

#[test]
fn errors_name_the_input_instead_of_its_temporary_copy() {
    let sandbox = KubernetesSandbox::new();
    let mut bytes = fs::read(sandbox.path("k8s.db")).unwrap();
    let keys: Vec<_> = memchr::memmem::find_iter(&bytes, b"/registry/configmaps/").collect();
    for at in keys {
        bytes[at - 2..at].fill(0xff);
    }
    fs::write(sandbox.path("bad.zst"), zstd::encode_all(&bytes[..], 1).unwrap()).unwrap();
    Browser::start(&sandbox, EKUTL, "bad.zst --force").expect("", &["Error: bad.zst: page"]);
}

#[test]
fn truncating_the_file_restores_the_terminal() {
    let sandbox = KubernetesSandbox::new();
    let browser = Browser::start(&sandbox, EKUTL, "k8s.db");
    browser.expect("", &["configmaps/"]);
    fs::write(sandbox.path("k8s.db"), "").unwrap();
    assert_eq!(browser.finish("d"), 2);
}

#[test]
fn browser_holds_no_lock_and_ends_when_the_file_changes() {
    let sandbox = KubernetesSandbox::new();
    let browser = Browser::start(&sandbox, EKUTL, "k8s.db");
    browser.expect("", &["configmaps/"]);
    let mut database = File::options().write(true).open(sandbox.path("k8s.db")).unwrap();
    database.try_lock().unwrap();
    browser.expect("?", &["Help"]);
    database.write_all(b"changed").unwrap();
    browser.wait("the error", || browser.output().contains("k8s.db was opened for writing"));
    assert_eq!(browser.finish(""), 2);
}

#[test]
fn suspending_restores_the_terminal_until_the_job_continues() {
    let sandbox = KubernetesSandbox::new();
    // The leader of its own session could not be suspended.
    let browser =
        Browser::spawn(sandbox.command(Path::new(EKUTL), "browse k8s.db").process_group(0));
    browser.expect("\x1a", &[]);
    let (_, status) =
        waitpid(Some(Pid::from_child(&browser.child)), WaitOptions::UNTRACED).unwrap().unwrap();
    assert!(status.stopped());
    browser.wait("a restored terminal", || browser.is_restored());
    browser.signal(Signal::CONT);
    browser.wait("raw mode", || !browser.is_restored());
    browser.expect("?", &["Help"]);
    assert_eq!(browser.finish("\x03"), 0);
}

#[test]
fn secrets_are_masked_in_every_view_until_asked() {
    let sandbox = KubernetesSandbox::with_ekd("");
    for data in ["b2xk", "bmV3"] {
        let secret = format!(r#"{{"apiVersion":"v1","kind":"Secret","data":{{"pin":"{data}"}}}}"#);
        sandbox.script(&format!("put /registry/secrets/a/b {secret}"));
    }
    sandbox.script("snapshot save s.db");
    for browser in [Browser::connect(&sandbox, ""), Browser::start(&sandbox, EKUTL, "s.db")] {
        browser.expect("/^new$\r", &["/registry/secrets/a/b", "<masked>", "!bmV3"]);
        browser.expect(":/registry/secrets/a/b\r", &["!Search:", "<masked>", "!bmV3"]);
        browser.expect("2", &["<masked, changed>", "!bmV3", "!b2xk"]);
        browser.expect("3", &["[3 Versions]", "<masked>", "!bmV3", "!b2xk"]);
        browser.expect("x", &["bmV3", "b2xk"]);
        browser.expect("kj", &["<masked>", "!bmV3"]);
        assert_eq!(browser.finish("q"), 0);
    }
}

#[test]
fn damaged_secret_is_hidden_under_a_custom_root() {
    let sandbox = KubernetesSandbox::with_ekd("");
    for data in ["b2xk", "bmV3"] {
        sandbox.script(&format!(r#"put /own/secrets/a/b {{"kind":"Secret","data":"{data}"#));
    }
    sandbox.script("snapshot save s.db");
    let file = Browser::start(&sandbox, EKUTL, "--k8s-root=/own s.db");
    for browser in [Browser::connect(&sandbox, "--k8s-root=/own"), file] {
        browser.expect(":/own/secrets/a/b\r", &["Not decoded", "!bmV3"]);
        browser.expect("2", &["CRC-32", "!bmV3", "!b2xk"]);
        browser.expect("/bmV3\r", &["No keys found", "not searched"]);
    }
}

#[test]
fn kubernetes_snapshot_is_decoded_and_follows_a_resize() {
    let sandbox = KubernetesSandbox::new();
    let browser = Browser::start(&sandbox, EKUTL, "k8s.db");
    browser.expect("/^/registry/namespaces/default$\r", &["kind: Namespace", "not searched"]);
    resize(&browser.device, 50);
    browser.expect("", &["1 key at rev", "!kind: Namespace"]);
}

#[test]
fn file_name_given_to_ekctl_points_to_ekutl() {
    Browser::connect(&KubernetesSandbox::with_ekd(""), "k8s.db")
        .expect("", &["use `ekutl browse`"]);
}

#[test]
fn large_level_loads_in_pages() {
    let sandbox = KubernetesSandbox::with_ekd("");
    sandbox.fill((0..900).map(|n| (format!("/big/k{n:03}"), format!("value {n}"))));
    sandbox.script("snapshot save s.db");
    for browser in [Browser::connect(&sandbox, ""), Browser::start(&sandbox, EKUTL, "s.db")] {
        browser.expect("", &["k017", "listed so far"]);
        browser.expect(":/big/k890\r", &["value 890", "(earlier keys)", "k899"]);
        browser.expect("k\r", &["value 0", "k017"]);
    }
}

fn follows_the_prefix_of_a_restricted_user(sandbox: KubernetesSandbox) {
    sandbox.script(
        "put /app/a first; put /app/old/x gone; put /hidden/a 1; put /single 1; user add root:pw; \
         user grant-role root root; user add dev:pw; role add dev; user grant-role dev dev; \
         role grant-permission dev readwrite /app/ --prefix; \
         role grant-permission dev read /single; auth enable",
    );
    let browser = Browser::connect(&sandbox, "--user=dev:pw");
    browser.expect("", &["LIVE", "▸ old/", "   /single", "!hidden"]);
    browser.expect("j", &["first"]);
    sandbox.script("--user=dev:pw del /app/old/x; --user=dev:pw put /app/a second");
    browser.expect("", &["second", "!old/"]);
    browser.expect("2", &["-first", "+second"]);
    browser.expect("1d", &[">/app/old/x", "gone"]);
    browser.expect("/second\r", &[">/app/a", "1 key at rev 7"]);
    drop(sandbox);
    browser.expect("", &["STALE"]);
    assert_eq!(browser.finish("q"), 0);
}

#[test]
fn restricted_user_on_ekd() {
    follows_the_prefix_of_a_restricted_user(KubernetesSandbox::with_ekd(""));
}

#[test]
#[ignore = "needs real etcd in ETCDKIT_LIVE"]
fn restricted_user_on_etcd() {
    for (_, program) in sampled_servers() {
        follows_the_prefix_of_a_restricted_user(KubernetesSandbox::with_etcd(&program));
    }
}

#[test]
fn a_key_file_can_be_browsed_and_searched() {
    let sandbox = KubernetesSandbox::new();
    fs::write(sandbox.path("map.yaml"), "/app/a: first\n/app/b: needle\n").unwrap();
    let browser = Browser::start(&sandbox, EKUTL, "/app/ map.yaml");
    browser.expect(":/app/a\r", &["FILE", "first"]);
    browser.expect("/needle\r", &["1 key at", "match: needle"]);
    browser.expect("2", &["has no history"]);
    assert_eq!(browser.finish(":q\r"), 0);
}
