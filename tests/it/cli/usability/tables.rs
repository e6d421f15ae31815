//! Tables and reports fit a terminal, and keep their bytes elsewhere.

use super::harness::Home;
use crate::support::cluster::Cluster;
use crate::support::etcd;

#[test]
fn output_fits_the_terminal_without_splitting_words() {
    let home = Home::with_server(&[]);
    home.ok(&format!("ekctl put /app/text '{}'", "several words ".repeat(4)));
    for columns in [50, 80, 120] {
        for (line, whole) in [
            ("ekctl endpoint status --cluster -w table", home.endpoint()),
            ("ekctl member list -w table", home.endpoint()),
            // The doctor leaves out the endpoints to keep one line per member.
            (
                "ekctl doctor --sample 0",
                if columns == 50 { "m0      leader" } else { home.endpoint() },
            ),
            ("ekctl get /app/ --prefix -w table", "/app/text"),
        ] {
            let screen = home.on_terminal(columns, line, "");
            assert!(screen.lines().all(|line| line.chars().count() <= columns.into()), "{screen}");
            assert!(screen.contains(whole), "{screen}");
            assert_eq!(screen.matches("several").count(), if whole == "/app/text" { 4 } else { 0 });
        }
    }
    let piped = home.ok("ekctl member list -w table");
    assert_eq!(home.on_terminal(50, "exec -a etcdctl ekctl member list -w table", ""), piped);
    assert_eq!(home.on_terminal(50, "ekctl member list -w table | cat", ""), piped);
    let wide = home.on_terminal(200, "ekctl member list -w table", "");
    assert!(wide.lines().count() == 2 && wide.is_ascii(), "{wide}");
    for (columns, has_empty_column) in [(400, true), (80, false)] {
        let screen = home.on_terminal(columns, "ekctl endpoint status -w table", "");
        assert_eq!(screen.contains("ERRORS"), has_empty_column, "{screen}");
    }
}

#[test]
#[ignore = "needs etcd in ETCDKIT_LIVE"]
fn three_healthy_members_fit_one_screen() {
    let cluster = Cluster::launch(&etcd::newest(), 3, &["--unsafe-no-fsync"]);
    let status =
        format!("ETCDCTL_ENDPOINTS={} ekctl endpoint status --cluster -w table", cluster.url(0));
    let screen = Home::new().on_terminal(80, &status, "");
    assert!(screen.lines().count() <= 24 && screen.contains("RAFT APPLIED INDEX"), "{screen}");
    let doctor = format!("ETCDCTL_ENDPOINTS={} ekctl doctor --sample 0", cluster.url(0));
    for (columns, has_endpoints) in [(80, true), (60, false)] {
        let screen = Home::new().on_terminal(columns, &doctor, "");
        let table = screen.lines().skip_while(|line| !line.starts_with("MEMBER"));
        let rows: Vec<_> = table.skip(1).take(3).collect();
        assert_eq!(rows.iter().map(|row| &row[..2]).collect::<Vec<_>>(), ["m0", "m1", "m2"]);
        assert!(rows.iter().all(|row| row.len() <= columns.into()), "{screen}");
        assert_eq!(rows[0].contains(&cluster.url(0)), has_endpoints, "{screen}");
        // An old release gets a paragraph or a warning, and a busy machine gets a warning.
        let paragraphs = screen.split("\n\n").filter(|it| !it.contains("later patch releases"));
        let report = Vec::from_iter(paragraphs).join("\n\n");
        assert!(report.lines().count() <= 8 || screen.contains("\nwarning "), "{screen}");
    }
}

#[test]
fn long_values_take_one_line() {
    let home = Home::with_server(&[]);
    // The longer key leaves no room for the revisions, which get a second table.
    for (key, height) in [("/short".to_owned(), 3), ("/long".repeat(7), 5)] {
        home.ok(&format!("ekctl put {key} {}", "x".repeat(300)));
        let get = format!("ekctl get {key} -w table");
        let screen = home.on_terminal(80, &get, "");
        assert_eq!(screen.lines().count(), height, "{screen}");
        assert!(screen.contains("x… (300 bytes)") && screen.contains("VERSION"), "{screen}");
        assert!(home.ok(&get).contains(&"x".repeat(64)));
    }
}

#[test]
fn split_table_repeats_the_names() {
    let home = Home::new();
    let url = format!("https://{}.test:2379", "h".repeat(50));
    home.ok(&format!(
        "for n in one two; do ekctl context add $n --endpoints {url} --user operator; done"
    ));
    home.ok("ekctl context use one");
    let screen = home.on_terminal(80, "unset ETCDCTL_ENDPOINTS; ekctl context list -w table", "");
    let tables: Vec<_> = screen.split("\n\n").collect();
    assert!(tables.len() > 1 && tables.iter().all(|it| it.starts_with("NAME")), "{screen}");
}

#[test]
fn status_keeps_a_long_name_on_one_line() {
    let name = "ip-10-20-30-40.eu-west-1.compute.internal";
    let line = format!("unset ETCDCTL_ENDPOINTS; ekd run --name {name} -- ekctl status");
    let screen = Home::new().on_terminal(80, &line, "");
    assert!(screen.contains(&format!("{name}  leader")), "{screen}");
}

#[test]
fn value_of_a_change_goes_below_a_long_key() {
    let (home, key) = (Home::with_server(&[]), "/long".repeat(11));
    home.ok(&format!("ekctl put {key} {}", "x".repeat(300)));
    let screen = home.on_terminal(80, "NO_COLOR=1 ekctl history --last 1 -w table", "");
    assert!(screen.ends_with(&format!("{key}\n{:23}{}…\n", "", "x".repeat(56))), "{screen}");
    assert_eq!(home.ok("ekctl history --last 1 -w table").lines().count(), 2);
}

#[test]
fn auth_show_separates_its_tables_only_on_a_terminal() {
    let home = Home::with_server(&[]);
    home.ok("ekctl user add web --no-password; ekctl role add app; ekctl snapshot save a.db");
    let screen = home.on_terminal(80, "NO_COLOR=1 ekutl auth show a.db", "");
    let starts: Vec<_> = screen.split("\n\n").map(|section| &section[..4]).collect();
    assert_eq!(starts, ["Auth", "USER", "ROLE"], "{screen}");
    assert!(!home.ok("ekutl auth show a.db").contains("\n\n"));
}

#[test]
fn doctor_shows_a_single_problem_once() {
    let home = Home::with_server(&["--unsafe-no-fsync"]);
    let doctor = "NO_COLOR=1 ekctl doctor --sample 0 --min-revision 1000 || true";
    let screen = home.on_terminal(80, doctor, "");
    let starts: Vec<_> = screen.split("\n\n").filter_map(|it| it.split(' ').next()).collect();
    assert_eq!(starts, ["One", "MEMBER", "error", "Other"], "{screen}");
}

#[test]
fn verify_counts_one_key_in_the_singular() {
    let line = "unset ETCDCTL_ENDPOINTS; ekd run --data-dir d -- ekctl put a b; ekutl verify d";
    let report = Home::new().ok(line);
    assert!(report.contains("revision 2, 1 key in 1 row, "), "{report}");
}
