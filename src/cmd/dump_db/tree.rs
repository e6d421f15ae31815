//! `tree`: draws the B+tree of a bucket.

use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use super::cli::TreeArgs;
use super::errors::expect_no_problems;
use super::row::open_rows;
use super::{DumpError, Form, Job, format};
use crate::base::go::flags::quoted;
use crate::base::text::count;
use crate::cmd::output::{Color, Encoding, fit, json, table};
use crate::inspect::db::{BucketLayout, PageUsage, RowKey, TreePage};
use crate::inspect::with_database;

/// A tree with more pages is cut short.
const MAX_PAGES: usize = 24;
/// In such a tree, a branch shows this many children, and its last one.
const FIRST_CHILDREN: usize = 2;

pub(super) fn run(job: &Job, args: &TreeArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let name = args.args.get(1).map_or(&b"key"[..], |name| name.as_bytes());
    let tree = with_database(&job.path, &job.opening, |db| {
        open_rows(job, &db.tx(), name).map(|rows| BucketLayout::of(&rows))
    })?;
    let view = View { tree: &tree, name, is_short: !args.all && tree.pages.len() > MAX_PAGES };
    match job.form {
        Form::Text => view.text(out)?,
        Form::Json => view.json(job.encoding, out)?,
    }
    expect_no_problems(&tree.problems)
}

struct View<'a> {
    tree: &'a BucketLayout,
    name: &'a [u8],
    is_short: bool,
}

impl View<'_> {
    fn text(&self, out: &mut dyn Write) -> io::Result<()> {
        let BucketLayout { pages, levels, total, .. } = self.tree;
        let shape = if self.tree.is_inline {
            format!("stored inline in page {}", pages[0].id)
        } else {
            let PageUsage { branch_pages, leaf_pages, overflow_pages, .. } = total;
            let levels = count(levels.len() as u64, "level");
            format!(
                "{levels}; pages: {branch_pages} branch, {leaf_pages} leaf, {overflow_pages} overflow"
            )
        };
        let title =
            format!("bucket {}: {}, {shape}", quoted(self.name), count(self.tree.rows, "row"));
        fit::hanging(out, "", &title, fit::terminal_width())?;
        writeln!(out)?;
        if pages.len() > MAX_PAGES {
            let row = |(at, usage): (usize, &PageUsage)| {
                let pages = usage.branch_pages + usage.leaf_pages;
                [vec![(at + 1).to_string(), pages.to_string()], usage_cells(usage)].concat()
            };
            let rows: Vec<_> = levels.iter().enumerate().map(row).collect();
            table::borderless(out, &["level", "pages", "items", "fill", "overflow"], &rows)?;
            writeln!(out)?;
        }
        let mut rows = Vec::new();
        self.add_rows(&pages[0], "", "", &mut rows);
        table::borderless(out, &["page", "type", "items", "fill", "overflow", "first key"], &rows)?;
        if rows.len() < pages.len() {
            writeln!(out, "\nPass --all to draw every page.")?;
        }
        Ok(())
    }

    /// Adds the rows of a subtree. `lead` precedes its root, and `indent` precedes the other rows.
    fn add_rows(&self, page: &TreePage, lead: &str, indent: &str, rows: &mut Vec<Vec<String>>) {
        let color = if page.kind.is_some() { Color::Plain } else { Color::Failure };
        let mut row = vec![format!("{lead}{}", page.id), color.paint(self.kind(page)).to_string()];
        if page.kind.is_some() {
            row.extend(usage_cells(&page.usage));
            let mut text = Vec::new();
            page.first_key.iter().for_each(|key| format::key_in(&mut text, self.name, key));
            row.push(String::from_utf8_lossy(&text).into_owned());
        }
        rows.push(row);
        let Some((last, others)) = page.children.split_last() else { return };
        let is_cut = self.is_short && others.len() > FIRST_CHILDREN + 1;
        let (lead, below) = (format!("{indent}├─ "), format!("{indent}│  "));
        let (first, middle) = others.split_at(if is_cut { FIRST_CHILDREN } else { others.len() });
        for child in first {
            self.add_rows(&self.tree.pages[*child], &lead, &below, rows);
        }
        if let Some(at) = middle.iter().position(|child| self.leads_to_damage(*child)) {
            rows.extend(omission(&lead, at));
            self.add_rows(&self.tree.pages[middle[at]], &lead, &below, rows);
            rows.extend(omission(&lead, middle.len() - at - 1));
        } else {
            rows.extend(omission(&lead, middle.len()));
        }
        let (lead, below) = (format!("{indent}└─ "), format!("{indent}   "));
        self.add_rows(&self.tree.pages[*last], &lead, &below, rows);
    }

    fn leads_to_damage(&self, position: usize) -> bool {
        let page = &self.tree.pages[position];
        page.kind.is_none() || page.children.iter().any(|child| self.leads_to_damage(*child))
    }

    fn kind(&self, page: &TreePage) -> String {
        match page.kind {
            None => "damaged".to_owned(),
            Some(_) if self.tree.is_inline => "inline".to_owned(),
            Some(kind) => kind.to_string(),
        }
    }

    fn json(&self, encoding: Encoding, out: &mut dyn Write) -> io::Result<()> {
        let tree = self.tree;
        let summary = serde_json::json!({
            "type": "summary", "bucket": String::from_utf8_lossy(self.name), "rows": tree.rows,
            "levels": tree.levels.len(), "branch_pages": tree.total.branch_pages,
            "leaf_pages": tree.total.leaf_pages, "overflow_pages": tree.total.overflow_pages,
            "inline": tree.is_inline, "complete": tree.problems.is_empty(),
        });
        writeln!(out, "{summary}")?;
        tree.pages.iter().try_for_each(|page| {
            json::line(encoding, out, |object| {
                object.value("type", self.kind(page))?;
                object.value("page", page.id.0)?;
                object.value("level", page.level)?;
                object.optional("parent", page.parent.map(|parent| parent.0))?;
                if page.kind.is_some() {
                    object.value("items", page.usage.items)?;
                    object.value("used_bytes", page.usage.used_bytes)?;
                    object.value("size_bytes", page.usage.size_bytes)?;
                    object.value("overflow_pages", page.usage.overflow_pages)?;
                }
                match page.first_key.as_deref().map(|key| (key, RowKey::decode(key))) {
                    Some((_, Ok(row))) if self.name == b"key" => {
                        object.value("first_revision", format::revision(row))
                    }
                    Some((key, _)) => object.always_bytes("first_key", key),
                    None => Ok(()),
                }
            })
        })
    }
}

/// Returns the row that stands for children that are not drawn.
fn omission(lead: &str, children: usize) -> Option<Vec<String>> {
    if children == 0 {
        return None;
    }
    Some(vec![Color::Faint.paint(format!("{lead}({children} more)")).to_string()])
}

fn usage_cells(usage: &PageUsage) -> Vec<String> {
    let fill = usage.used_bytes * 100 / usage.size_bytes.max(1);
    let has_pages = usage.branch_pages + usage.leaf_pages > 0;
    let fill = if has_pages { format!("{fill}%") } else { "-".to_owned() };
    vec![usage.items.to_string(), fill, usage.overflow_pages.to_string()]
}
