//! Draws slow requests, slow syncs and leader changes on one time axis.

use super::clock::Clock;
use crate::deployment::server_log::{
    LeaderChange, LoggedMember, ServerLogReport, SlowActivity, Time,
};

const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
const QUIET: char = '·';

pub(super) const LEGEND: &str =
    "▁▄█ slow requests  S slow sync  E election  H handover  L other new leader";

/// Returns a label and a strip for each row, or nothing if there is nothing to compare.
pub(super) fn rows(report: &ServerLogReport, clock: &Clock, columns: usize) -> Vec<Vec<String>> {
    let Some((first, last)) = clock.period.filter(|(a, b)| b.since(*a).as_secs() > 0) else {
        return Vec::new();
    };
    let column = |time: Time| {
        let fraction = time.since(first).div_duration_f64(last.since(first));
        ((fraction * columns as f64) as usize).min(columns - 1)
    };
    let sums = |member: &LoggedMember, count: fn(&SlowActivity) -> u64| {
        let mut sums = vec![0; columns];
        for activity in member.activity.iter().filter(|it| it.time.utc().is_some()) {
            sums[column(activity.time)] += count(activity);
        }
        sums
    };
    let mut changes = vec![QUIET; columns];
    for leader in &report.leaders {
        let cell = &mut changes[column(leader.time)];
        if *cell == 'E' {
            continue;
        }
        *cell = match leader.change {
            LeaderChange::Election => 'E',
            LeaderChange::Handover => 'H',
            LeaderChange::Unknown | LeaderChange::Startup => 'L',
        };
    }
    if report.authors().all(|member| member.activity.is_empty()) && !changes.contains(&'E') {
        return Vec::new();
    }
    let slow_requests = |member| sums(member, |activity| activity.slow_requests);
    let requests: Vec<_> = report.authors().map(slow_requests).collect();
    let peak = requests.iter().flatten().copied().fold(BARS.len() as u64, u64::max);
    let mut rows = Vec::new();
    for (member, requests) in report.authors().zip(requests) {
        let logged = column(member.first)..=column(member.last);
        let bars = requests.iter().enumerate().map(|(at, count)| match count {
            0 if logged.contains(&at) => QUIET,
            0 => ' ',
            _ => BARS[(count * BARS.len() as u64).div_ceil(peak) as usize - 1],
        });
        rows.push(vec![member.name.clone(), bars.collect()]);
        let syncs = sums(member, |activity| activity.slow_syncs);
        if syncs.iter().any(|count| *count > 0) {
            let marks = syncs.iter().map(|count| if *count > 0 { 'S' } else { ' ' });
            rows.push(vec![String::new(), marks.collect()]);
        }
    }
    rows.push(vec!["leader".to_owned(), changes.into_iter().collect()]);
    let (left, right) = (clock.time(first), clock.time(last));
    let rest = columns.saturating_sub(left.len() + 1);
    rows.push(vec![String::new(), format!("{left} {right:>rest$}")]);
    rows
}
