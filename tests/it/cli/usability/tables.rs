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
        // An old release or a busy machine causes a warning.
        assert!(screen.lines().count() <= 8 || screen.contains("\nwarning "), "{screen}");
    }
}
