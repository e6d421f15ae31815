//! Pins the text of typical plans, so that a diff shows what a change does to them.

use super::doctors::{LISTENER, of_node, plans, settings, subject};
use super::situation::Doctor::{Cluster, Config, Files, Node};
use super::situation::Fault::{Damaged, Diverged, Expired, Full, LostFile, Moved, Outage};
use super::situation::{ROOMS, Situation, Supervisor, Upgraded};
use crate::deployment::server_config::Flag;
use crate::doctor::cluster::tests::situation::{findings, survey};
use crate::doctor::repair::{CommandRoute, Procedure, StepKind};

pub(super) fn render(plan: &Procedure) -> String {
    let mut text = String::new();
    for part in plan.steps() {
        let mark = if matches!(part.kind, StepKind::Note | StepKind::Option) { ' ' } else { '-' };
        text += &format!("{mark} {}\n", part.description);
        text.extend(part.commands.iter().map(|command| format!("    $ {command}\n")));
    }
    // The restore of a rescued file has an absolute path, which may need quotes.
    let directory = regex::escape(&std::env::current_dir().unwrap().to_string_lossy());
    let path = regex::Regex::new(&format!(" '?{directory}/([a-z0-9.-]+)'?")).unwrap();
    path.replace_all(&text, " $$PWD/$1").into_owned()
}

/// Renders one option of each situation.
fn page(options: impl IntoIterator<Item = (Situation, usize)>) -> String {
    let section = |(it, option)| format!("# {it}\n{}", render(&plans(&it).swap_remove(option)));
    Vec::from_iter(options.into_iter().map(section)).join("\n")
}

#[test]
fn replacements() {
    let new = Situation::new;
    let each =
        Supervisor::ALL.map(|supervisor| Situation { supervisor, ..new(Node, Damaged, "daa") });
    let others = [
        new(Cluster, Outage, "daa"),
        Situation { upgraded: Upgraded::AllButM1, ..new(Cluster, Outage, "daa") },
        new(Cluster, Outage, "daal"),
        Situation { hides_metrics: true, ..new(Cluster, Outage, "daa") },
        new(Cluster, Diverged, "aaa"),
        Situation { supervisor: Supervisor::StatefulSet, ..new(Cluster, Diverged, "aaa") },
        new(Config, Damaged, "aad"),
        new(Node, Damaged, "aad"),
        new(Node, Damaged, "aa"),
        new(Node, Moved, "aaa"),
        new(Node, Moved, "laa"),
    ];
    let text = page(each.into_iter().chain(others).map(|it| (it, 0)));
    insta::assert_snapshot!(text);
}

#[test]
fn restores() {
    let new = Situation::new;
    let text = page([
        (new(Files, Damaged, "d"), 0),
        (Situation { supervisor: Supervisor::Kubeadm, ..new(Node, Damaged, "a") }, 0),
        (Situation { supervisor: Supervisor::K3s, room: ROOMS[2], ..new(Node, Damaged, "d") }, 0),
        (new(Node, LostFile, "a"), 0),
        (new(Config, LostFile, "a"), 1),
        (Situation { has_password: true, ..new(Files, Outage, "add") }, 0),
        (Situation { has_password: true, ..new(Cluster, Outage, "adl") }, 1),
    ]);
    insta::assert_snapshot!(text);
}

#[test]
fn full_databases() {
    let new = Situation::new;
    let text = page([
        (new(Cluster, Full, "aaa"), 0),
        (Situation { room: ROOMS[1], ..new(Cluster, Full, "a") }, 0),
        (Situation { room: ROOMS[2], ..new(Node, Full, "a") }, 0),
        (new(Node, Full, "aad"), 0),
        (new(Config, Full, "daa"), 1),
        (Situation { supervisor: Supervisor::Kubeadm, ..new(Node, Full, "aaa") }, 1),
        (Situation { supervisor: Supervisor::Compose, ..new(Node, Full, "a") }, 1),
        (new(Config, Full, "aaa"), 2),
        (new(Files, Full, "d"), 2),
    ]);
    insta::assert_snapshot!(text);
}

#[test]
fn rebuilds_on_several_nodes() {
    let rebuild = Situation::new(Config, Outage, "ddd");
    let each = [Supervisor::Kubeadm, Supervisor::K3s];
    let text = page(each.map(|supervisor| (Situation { supervisor, ..rebuild.clone() }, 0)));
    insta::assert_snapshot!(text);
}

#[test]
fn certificate_rotations() {
    let text = page(["aaa", "a", "aad"].map(|members| (Situation::new(Node, Expired, members), 0)));
    insta::assert_snapshot!(text);
}

fn commands(plan: &Procedure) -> Vec<&String> {
    plan.steps().flat_map(|part| &part.commands).collect()
}

#[test]
fn restarted_member_is_identified_before_its_alarm_is_cleared() {
    let plans = plans(&Situation::new(Config, Full, "d"));
    let commands = commands(&plans[1]);
    let disarm = commands.iter().position(|it| it.starts_with("ekctl alarm disarm")).unwrap();
    let expected = format!("ekctl endpoint status --member=1 --endpoints {LISTENER}");
    assert_eq!(*commands[disarm - 1], expected);
}

#[test]
fn member_with_a_shared_name_is_stopped_by_its_url() {
    let mut survey = survey(&Situation::new(Cluster, Outage, "daa"));
    survey.members[0].name = "m2".to_owned();
    let plan = findings(&survey, Outage).remove(0).repair.unwrap();
    let text = render(&plan.finish(&|_, _| CommandRoute::default()));
    assert!(text.contains("- Stop m2 at http://m1:2380, and"), "{text}");
}

#[test]
fn single_member_is_not_reached_at_an_outdated_address() {
    let situation = Situation::new(Config, Full, "a");
    let mut settings = settings(&situation);
    settings.set(Flag::ListenClientUrls, "http://10.0.1.1:2379");
    settings.set(Flag::AdvertiseClientUrls, "http://10.0.1.1:2379");
    let plans = of_node(&situation, &subject(&situation, &settings));
    let addresses = commands(&plans[2]).into_iter().map(|it| it.rsplit(' ').next().unwrap());
    assert_eq!(Vec::from_iter(addresses), ["http://10.0.1.1:2379"; 4]);
}

#[test]
fn member_is_saved_through_its_own_listener() {
    let plans = plans(&Situation::new(Config, Damaged, "aaa"));
    let expected = format!("ekctl snapshot save backup-m1-1.db --force --endpoints {LISTENER}");
    assert_eq!(*commands(&plans[0])[0], expected);
}
