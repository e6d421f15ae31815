//! The findings during a downgrade.

use super::{ClusterSurvey, cluster, diagnose, lines, problem_lines};
use crate::base::release::EtcdVersion;
use crate::doctor::cluster::downgrade::DowngradeState;

fn downgrading(versions: [&str; 3]) -> ClusterSurvey {
    let mut survey = cluster("aaa");
    for (member, version) in survey.members.iter_mut().zip(versions) {
        member.state.as_mut().unwrap().status.version = version.to_owned();
    }
    survey.downgrade = DowngradeState::InProgress { target: Some(EtcdVersion::new(3, 5)) };
    survey
}

#[test]
fn mixed_versions_of_a_downgrade_are_not_an_unfinished_upgrade() {
    for versions in [["3.6.14"; 3], ["3.6.14", "3.5.33", "3.6.14"]] {
        let survey = downgrading(versions);
        assert_eq!(problem_lines(&survey), "warning versions: a downgrade to 3.5 is in progress");
        let repairs = diagnose(&survey).into_iter().filter(|it| it.check_name() == "versions");
        let advice: String = repairs.map(|it| it.repair.unwrap().text(" ")).collect();
        assert!(advice.contains("downgrade cancel") && !advice.contains("the upgrade"), "{advice}");
    }
}

#[test]
fn replacement_ends_the_downgrade_before_it_adds_a_member() {
    let plan = |survey: &ClusterSurvey| diagnose(survey).remove(0).repair.unwrap().text(" ");
    let mut survey = cluster("aa-");
    assert!(!plan(&survey).contains("downgrade cancel"));

    survey.downgrade = DowngradeState::InProgress { target: Some(EtcdVersion::new(3, 6)) };
    let plan = plan(&survey);
    let (before, _) = plan.split_once("Add m3 as a learner").expect(&plan);
    assert!(before.contains("downgrade cancel"), "{plan}");
}

#[test]
fn upgrade_is_not_allowed_during_a_downgrade() {
    let mut survey = downgrading(["3.6.14"; 3]);
    survey.upgrade = Some(EtcdVersion::new(3, 7));
    let report = lines(&survey);
    assert!(report.contains("error upgrade: cannot upgrade to 3.7 while a downgrade"), "{report}");
    assert!(!report.contains("allow 3.7"), "{report}");

    survey.upgrade = Some(EtcdVersion::new(3, 5));
    let report = lines(&survey);
    assert!(report.contains("error upgrade: cannot upgrade from 3.6.14 to 3.5"), "{report}");

    survey.downgrade = DowngradeState::Unknown("permission denied".to_owned());
    let report = lines(&survey);
    assert!(report.contains("ok versions: 3.6.14 (not checked: whether a downgrade"), "{report}");
    assert!(report.contains("skipped upgrade: cannot tell whether a downgrade"), "{report}");
}
