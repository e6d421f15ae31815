//! A terminal gets short values and tables, and a pipe keeps its bytes.

use super::harness::Home;

const NOTE: &str = "note: pass --decode to see the shortened values whole\n";

#[test]
fn history_shortens_long_and_binary_values_only_on_a_terminal() {
    let home = Home::with_server(&[]);
    home.ok(r"seq 20 | ekctl put k; seq 21 | ekctl put k; printf %05000d 0 | ekctl put k
              printf '\xff\x01' | ekctl put k; head -c 5000 /dev/zero | ekctl put k
              ekctl snapshot save a.db");
    let lines: String = (1..=20).map(|number| format!("{number}\n")).collect();
    let zeros = "0".repeat(1600);
    let expected = format!(
        "revision 3: PUT, version 1\n{lines}\n\
         revision 4: PUT, version 2\n{lines}… (54 B in all)\n\n\
         revision 5: PUT, version 3\n{zeros}… (5.0 kB in all)\n\n\
         revision 6: PUT, version 4\n\\xff\\x01\n\n\
         revision 7: PUT, version 5\n(binary, 5.0 kB, CRC-32 d8e50ea8)\n{NOTE}"
    );
    let whole = "0".repeat(5000);
    for command in ["ekctl history k", "ekutl history k a.db"] {
        let screen = |flag| home.on_terminal(80, &format!("NO_COLOR=1 {command} {flag}"), "");
        assert_eq!(screen(""), expected);
        assert!(screen("--diff").contains("\n-\\xff\\x01\n+(binary, 5.0 kB, CRC-32 d8e50ea8)\n"));
        for output in [screen("--decode"), home.ok(&format!("{command} 2>&1 | tr -d '\\377'"))] {
            assert!(output.contains(&whole) && output.contains("\n21\n"), "{output}");
            assert!(!output.contains(NOTE) && !output.contains("(binary"), "{output}");
        }
    }
    assert!(!home.on_terminal(80, "ekctl history /app/port", "").contains("note"));
}

#[test]
fn context_list_is_a_table_only_on_a_terminal() {
    let home = Home::new();
    home.ok("ekctl context add lab --endpoints a:1,b:1 --user me");
    let list = "unset ETCDCTL_ENDPOINTS; NO_COLOR=1 ekctl context list";
    let table = "CURRENT  NAME  ENDPOINTS  USER\n*        lab   a:1,b:1    me\n";
    assert_eq!(home.on_terminal(80, list, ""), table);
    assert_eq!(home.ok(list), "* lab, a:1,b:1, me\n");
}
