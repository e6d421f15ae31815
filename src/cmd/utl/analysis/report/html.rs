//! Renders the report.
//!
//! Text from the database reaches the page in two ways only: through [`Escaped`], and as JSON that
//! the script assigns to `textContent`. A content security policy also blocks every request, and
//! every script but the page's own.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt::{self, Display, Formatter, Write};
use std::time::SystemTime;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use serde_json::{Value, json};

use crate::base::calendar::{Timestamp, utc_minute};
use crate::base::excerpt::Url;
use crate::base::sha256::Sha256;
use crate::cmd::analysis::escape;
use crate::cmd::analysis::tables::{self, AnalysisTable, Cell, shorten};
use crate::cmd::output::escape_controls;
use crate::cmd::utl::analysis::top::figures;
use crate::inspect::analysis::{DatabaseOverview, Top};
use crate::inspect::verify::Finding;
use crate::keys::analysis::TreeNode;

/// The first bytes of every report.
pub(super) const SIGNATURE: &str = "<!doctype html>\n<!-- etcdkit report -->\n";

const STYLE: &str = include_str!("report.css");
const SCRIPT: &str = include_str!("report.js");

const MAX_ROWS: usize = 100;
const MAX_MESSAGE_CHARS: usize = 600;
const MAX_SEGMENT_CHARS: usize = 80;

pub(super) struct Page<'a> {
    pub(super) name: &'a str,
    /// The modification time of the input, if it is a local file.
    pub(super) modified: Option<SystemTime>,
    pub(super) written: SystemTime,
    pub(super) verdict: &'static str,
    pub(super) findings: &'a [Finding],
    pub(super) overview: &'a DatabaseOverview,
    /// Replaces temporary paths in a message.
    pub(super) display: &'a dyn Fn(&str) -> String,
}

impl Display for Page<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let [style, script] =
            [STYLE, SCRIPT].map(|text| BASE64_STANDARD.encode(Sha256::digest(text)));
        let name = Escaped(self.name);
        let verdict = self.verdict;
        writeln!(
            f,
            r#"{SIGNATURE}<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'sha256-{style}'; script-src 'sha256-{script}'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>etcd report: {name}</title><style>{STYLE}</style></head><body>
<header><h1><small>etcd report</small> {name}</h1><span class="badge {verdict}">verify: {verdict}</span>"#
        )?;
        if let Some(alarm) = self.overview.alarms.first() {
            write!(
                f,
                r#"<span class="badge damaged">alarm: {}</span>"#,
                alarm.alarm().as_str_name()
            )?;
        }
        self.write_origin(f)?;
        writeln!(f, "</header><main>")?;
        for error in &self.overview.errors {
            let error = self.message(error);
            writeln!(
                f,
                r#"<p class="wide error">This report is incomplete: {}</p>"#,
                Escaped(&error)
            )?;
        }
        if !self.findings.is_empty() {
            write_table(f, &self.findings_table(), "wide")?;
        }
        if let Some(top) = &self.overview.top {
            self.write_space(f, top)?;
        }
        self.write_cluster(f)?;
        writeln!(
            f,
            "</main><footer>Written by ekutl {}. This page contains key names but no values.</footer>\n\
             <script>{SCRIPT}</script></body></html>",
            env!("CARGO_PKG_VERSION")
        )
    }
}

impl Page<'_> {
    fn write_origin(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let date = |time| utc_minute(Timestamp::from(time).unix_seconds());
        match &self.overview.cluster_version {
            Some(version) => write!(f, "<p>etcd {}.{}", version.major, version.minor)?,
            None => write!(f, "<p>etcd version not recorded")?,
        }
        if let Some(modified) = self.modified {
            write!(f, " · file modified {}", date(modified))?;
        }
        write!(f, " · report written {}</p>", date(self.written))
    }

    /// Returns the index of the deepest prefix in the treemap that contains `key`.
    fn node_of(&self, mut key: &[u8], prefixes: &BTreeSet<usize>) -> usize {
        let mut deepest = 0;
        // Parents come before their children, so one pass follows the path.
        for &index in prefixes {
            let TreeNode { parent, segment, .. } = &self.overview.tree[index];
            if *parent == deepest
                && let Some(rest) = key.strip_prefix(&segment[..])
            {
                (deepest, key) = (index, rest);
            }
        }
        deepest
    }

    /// Removes the quoted part of a message, which can hold bytes of a damaged value.
    fn message(&self, message: &dyn Display) -> String {
        let mut text = (self.display)(&message.to_string());
        if let (Some(first), Some(last)) = (text.find('"'), text.rfind('"')) {
            text.replace_range(first..=last, "[bytes omitted]");
        }
        shorten(escape_controls(&text).into_owned(), MAX_MESSAGE_CHARS)
    }

    fn findings_table(&self) -> AnalysisTable {
        let mut findings: Vec<_> = self.findings.iter().collect();
        findings.sort_by_key(|finding| Reverse(finding.severity));
        let rows = findings.iter().take(MAX_ROWS).map(|found| [Cell::Text(self.message(found))]);
        AnalysisTable::new("Verify", ["finding"], rows).out_of(findings.len())
    }

    fn write_space(&self, f: &mut Formatter<'_>, top: &Top) -> fmt::Result {
        write!(f, r#"<dl class="wide">"#)?;
        for (label, value, detail) in figures(top) {
            write!(f, "<div><dt>{label}</dt><dd><b>{value}</b>{detail}</dd></div>")?;
        }
        let nodes = self.overview.tree.iter().map(|TreeNode { parent, segment, usage }| {
            let name = shorten(escape(segment), MAX_SEGMENT_CHARS);
            json!([parent, name, usage.keys, usage.live_bytes, usage.history_bytes])
        });
        // Without `<`, nothing in the JSON can end the script element.
        let nodes = nodes.collect::<Value>().to_string().replace('<', "\\u003c");
        writeln!(
            f,
            r#"</dl><section class="wide"><h2>Space by prefix</h2><nav id="path" aria-label="Zoom path"></nav>
<div id="treemap"><noscript>The treemap needs JavaScript.</noscript></div>
<p class="legend">Area is the size of keys and values. The hatched part is history. Select a prefix to zoom in.</p>
<script id="tree" type="application/json">{nodes}</script></section>
<input id="search" class="wide" type="search" aria-label="Search the tables" placeholder="Search the keys, resources and namespaces in the tables">"#
        )?;
        let prefixes = self.overview.tree.iter().map(|node| node.parent).collect();
        let largest = &top.usage.largest;
        let rewritten = &top.most_rewritten;
        let nodes: Vec<_> = largest.iter().map(|row| self.node_of(&row.key, &prefixes)).collect();
        let table = tables::live_keys("Largest keys", largest);
        write_table_with_nodes(f, &table, "searchable", &nodes)?;
        let nodes: Vec<_> = rewritten.iter().map(|row| self.node_of(&row.key, &prefixes)).collect();
        write_table_with_nodes(f, &tables::rewritten(rewritten), "searchable", &nodes)?;
        if !self.overview.resources.is_empty() {
            write_table(f, &tables::usage("resource", &self.overview.resources), "searchable")?;
            write_table(f, &tables::usage("namespace", &self.overview.namespaces), "searchable")?;
        }
        Ok(())
    }

    fn write_cluster(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let DatabaseOverview { members, alarms, leases, lease_count, .. } = self.overview;
        let text = |text: &str| Cell::Text(shorten(escape(text.as_bytes()), MAX_MESSAGE_CHARS));
        let rows = members.iter().take(MAX_ROWS).map(|member| {
            let role = if member.is_learner { "learner" } else { "voter" };
            let [peer, client] = [&member.peer_urls, &member.client_urls]
                .map(|urls| Url::join(&Vec::from_iter(urls.iter().map(Url::new)), ", "));
            [format!("{:x}", member.id).as_str(), &member.name, role, &peer, &client].map(text)
        });
        let headings = ["ID", "name", "role", "peer URLs", "client URLs"];
        write_table(
            f,
            &AnalysisTable::new("Members", headings, rows).out_of(members.len()),
            "wide",
        )?;

        let rows = leases.iter().map(|lease| {
            let id = text(&format!("{:016x}", lease.id));
            [id, Cell::Count(lease.ttl.unsigned_abs()), Cell::Count(lease.keys)]
        });
        let table = AnalysisTable::new("Leases", ["ID", "granted TTL (seconds)", "keys"], rows);
        write_table(f, &table.out_of(*lease_count), "")?;

        let rows = alarms.iter().take(MAX_ROWS).map(|alarm| {
            [text(&format!("{:x}", alarm.member_id)), text(alarm.alarm().as_str_name())]
        });
        write_table(
            f,
            &AnalysisTable::new("Alarms", ["member", "alarm"], rows).out_of(alarms.len()),
            "",
        )
    }
}

fn write_table(f: &mut Formatter<'_>, table: &AnalysisTable, class: &str) -> fmt::Result {
    write_table_with_nodes(f, table, class, &[])
}

/// `nodes` has the treemap node of each row. The script uses it to follow the zoom.
fn write_table_with_nodes(
    f: &mut Formatter<'_>,
    table: &AnalysisTable,
    class: &str,
    nodes: &[usize],
) -> fmt::Result {
    write!(f, r#"<section class="{class}"><h2>{}</h2>"#, Escaped(&table.title))?;
    let Some(first) = table.rows.first() else {
        return writeln!(f, r#"<p class="legend">None found</p></section>"#);
    };
    write!(f, r#"<div class="scroll"><table><thead><tr>"#)?;
    for (heading, cell) in table.headings.iter().zip(first) {
        let class = if matches!(cell, Cell::Text(_)) { "" } else { "number" };
        write!(f, r#"<th class="{class}"><button>{heading}</button></th>"#)?;
    }
    writeln!(f, "</tr></thead><tbody>")?;
    for (index, row) in table.rows.iter().enumerate() {
        match nodes.get(index) {
            Some(node) => write!(f, r#"<tr data-node="{node}">"#)?,
            None => write!(f, "<tr>")?,
        }
        for cell in row {
            match cell {
                Cell::Text(text) => write!(f, "<td>{}</td>", Escaped(text))?,
                Cell::Count(number) | Cell::Bytes(number) => {
                    write!(f, r#"<td class="number" data-sort="{number}">{}</td>"#, cell.text())?;
                }
            }
        }
        writeln!(f, "</tr>")?;
    }
    writeln!(f, "</tbody></table></div></section>")
}

/// Text as the content of an HTML element.
struct Escaped<'a>(&'a str);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0.chars().try_for_each(|character| match character {
            '&' => f.write_str("&amp;"),
            '<' => f.write_str("&lt;"),
            '>' => f.write_str("&gt;"),
            other => f.write_char(other),
        })
    }
}
