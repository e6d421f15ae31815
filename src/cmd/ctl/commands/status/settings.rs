//! `status --settings`: compares the members' quotas, feature gates and flags.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};

use futures_util::future::join_all;
use serde_json::{Map, Value, json};

use crate::base::excerpt::{Excerpt, TextOrigin};
use crate::client::Client;
use crate::cmd::output::{Color, fit, single_line};
use crate::deployment::EtcdCommandLine;
use crate::deployment::server_config::may_show_value;
use crate::ops::survey::{ClusterOverview, MemberView, fetch_arguments};

const LEGEND: &str =
    "* marks a setting that differs. ETCD_* variables and configuration files are not visible.";

#[derive(Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Quota,
    FeatureGate,
    Flag,
}

/// A member's settings of one kind, by name.
type Values<'o> = (&'o MemberView, BTreeMap<String, String>);

/// The values can hold secrets, so this type has no `Debug`. Print them through [`Setting::redact`].
struct Setting<'o> {
    kind: Kind,
    name: String,
    /// Each distinct value with its members. `None` means that they lack the setting.
    groups: Vec<(Option<String>, Vec<&'o MemberView>)>,
}

pub(super) struct Settings<'o> {
    list: Vec<Setting<'o>>,
    member_count: usize,
    notes: Vec<String>,
}

impl<'o> Settings<'o> {
    pub(super) async fn read(client: &Client, overview: &'o ClusterOverview) -> Self {
        let members: Vec<_> = overview.members.iter().filter(|it| it.answer.is_ok()).collect();
        let lines =
            join_all(members.iter().map(async |it| fetch_arguments(&it.probe(client)).await)).await;
        let [mut quotas, mut gates, mut flags] = <[Vec<Values<'o>>; 3]>::default();
        let mut notes = Vec::new();
        for (member, arguments) in members.into_iter().zip(lines) {
            if let Some(bytes) = member.quota() {
                quotas.push((member, [("quota".to_owned(), bytes.to_string())].into()));
            }
            let own = member.metrics().into_iter().flat_map(|metrics| metrics.feature_gates());
            let own: BTreeMap<_, _> =
                own.map(|(name, is_on)| (name.to_owned(), is_on.to_string())).collect();
            if !own.is_empty() {
                gates.push((member, own));
            }
            match arguments.map(|words| EtcdCommandLine::parse(&words)) {
                Ok(line) => {
                    if line.has("config-file") {
                        notes.push(format!(
                            "{} has --config-file, so it ignores its other flags.",
                            member.name
                        ));
                    }
                    flags.push((
                        member,
                        line.flags()
                            .map(|(name, value)| (name.to_owned(), value.to_owned()))
                            .collect(),
                    ));
                }
                Err(gap) => {
                    notes.push(format!("Cannot read the flags of {}: {}", member.name, gap.reason))
                }
            }
        }
        let kinds = [(Kind::Quota, quotas), (Kind::FeatureGate, gates), (Kind::Flag, flags)];
        let list = kinds.iter().flat_map(|(kind, members)| compare(*kind, members)).collect();
        Self { list, member_count: overview.members.len(), notes }
    }

    /// Writes a list, because a value such as `--initial-cluster` fits no table.
    pub(super) fn write_text(&self, width: usize, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out)?;
        for setting in &self.list {
            if let [(value, members)] = &setting.groups[..]
                && members.len() == self.member_count
            {
                writeln!(out, "{}: {}", setting.label(), setting.describe(value.as_deref()))?;
                continue;
            }
            writeln!(out, "{}", setting.label())?;
            for (value, members) in &setting.groups {
                let names: Vec<_> =
                    members.iter().map(|member| single_line(&member.name)).collect();
                writeln!(
                    out,
                    "      {}: {}",
                    names.join(", "),
                    setting.describe(value.as_deref())
                )?;
            }
        }
        writeln!(out)?;
        let mut notes = self.notes.iter().map(String::as_str).chain([LEGEND]);
        notes.try_for_each(|note| fit::paragraph(out, "", &single_line(note), width))
    }

    pub(super) fn add_to(&self, document: &mut Value) {
        document["settings"] = self.list.iter().map(Setting::to_json).collect();
        document["settings_notes"] = json!(self.notes);
    }
}

fn compare<'o>(kind: Kind, members: &[Values<'o>]) -> Vec<Setting<'o>> {
    let names: BTreeSet<_> = members.iter().flat_map(|(_, values)| values.keys()).collect();
    let mut settings = Vec::new();
    for name in names {
        let mut setting = Setting { kind, name: name.clone(), groups: Vec::new() };
        for (member, values) in members {
            let value = values.get(name);
            match setting.groups.iter_mut().find(|(known, _)| known.as_ref() == value) {
                Some((_, group)) => group.push(*member),
                None => setting.groups.push((value.cloned(), vec![*member])),
            }
        }
        settings.push(setting);
    }
    settings
}

impl Setting<'_> {
    /// Each member has its own name and URLs, so only the absence of such a flag counts.
    fn differs(&self) -> bool {
        let is_individual = self.name == "name" || self.name.ends_with("-urls");
        self.groups.len() > 1
            && (!is_individual || self.groups.iter().any(|(value, _)| value.is_none()))
    }

    fn label(&self) -> String {
        let name = match self.kind {
            Kind::Flag => format!("--{}", self.name),
            Kind::Quota | Kind::FeatureGate => single_line(&self.name),
        };
        if self.differs() {
            Color::Warning.paint(format!("* {name}")).to_string()
        } else {
            format!("  {name}")
        }
    }

    fn describe(&self, value: Option<&str>) -> String {
        match value {
            None => "(not given)".to_owned(),
            Some(bytes) if self.kind == Kind::Quota => format!("{bytes} bytes"),
            Some(value) => self.redact(value),
        }
    }

    fn redact(&self, value: &str) -> String {
        if self.kind != Kind::Flag || may_show_value(&self.name) {
            Excerpt::new(value, TextOrigin::Setting).to_string()
        } else {
            "(hidden)".to_owned()
        }
    }

    fn to_json(&self) -> Value {
        let mut values = Map::new();
        for (value, members) in &self.groups {
            let value = json!(value.as_deref().map(|value| self.redact(value)));
            values.extend(members.iter().map(|it| (format!("{:x}", it.id), value.clone())));
        }
        json!({ "kind": self.kind, "name": self.name, "differs": self.differs(), "values": values })
    }
}
