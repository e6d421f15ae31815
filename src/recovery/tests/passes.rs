//! A command reads the whole WAL of a sound, stopped member once.

use std::path::Path;

use crate::inspect::{self, Opening};
use crate::recovery::overview::InputOverview;
use crate::recovery::source::{self, Checks, InputUsage};
use crate::recovery::{Depth, RecoveryInput, assess_and_scan};
use crate::store::ReplayEnd;

fn assert_one_pass(command: impl Fn(RecoveryInput<'_>)) {
    for version in ["3.4", "3.5", "3.6", "3.7"] {
        let path = format!("{}/tests/fixtures/data-{version}", env!("CARGO_MANIFEST_DIR"));
        cov_mark::check_count!(wal_read_to_end, 1);
        command(RecoveryInput {
            path: Path::new(&path),
            wal_dir: None,
            opening: &Opening::default(),
        });
    }
}

#[test]
fn checks_and_replay_share_a_pass() {
    for usage in [InputUsage::Read, InputUsage::Serve, InputUsage::Restore] {
        assert_one_pass(|input| {
            let source = source::open(input, Checks { replay: Some(true), ..Checks::new(usage) });
            assert!(source.unwrap().replayed().is_some());
        });
    }
}

#[test]
fn assessed_input_is_not_checked_again() {
    assert_one_pass(|input| {
        let (found, scanned) = assess_and_scan(input, None, Depth::Full, |_| {}).unwrap();
        source::open_assessed(input, &found.report, scanned).unwrap();
    });
}

#[test]
fn overview_takes_one_pass() {
    assert_one_pass(|input| {
        let overview = InputOverview::read(input, |scanned| {
            Ok(source::replay(input, scanned, ReplayEnd::Committed).unwrap())
        });
        assert!(overview.unwrap().member_name.is_some());
    });
}

#[test]
fn members_take_one_pass() {
    assert_one_pass(|input| {
        assert!(inspect::members(input.path, None, input.opening).unwrap().log.is_ok());
    });
}
