//! Tables and reports fit a terminal, and keep their bytes elsewhere.

use super::harness::Home;

#[test]
fn output_fits_the_terminal_without_splitting_words() {
    let home = Home::with_server(&[]);
    home.ok(&format!("ekctl put /app/text '{}'", "several words ".repeat(4)));
    for columns in [50, 80, 120] {
        for (line, whole) in [
            ("ekctl endpoint status --cluster -w table", home.endpoint()),
            ("ekctl member list -w table", home.endpoint()),
            ("ekctl doctor --sample 0", home.endpoint()),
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
    assert_eq!(home.on_terminal(200, "ekctl member list -w table", ""), piped);
}
