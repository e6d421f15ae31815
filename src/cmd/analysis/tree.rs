//! The flags and the output of both `tree` commands.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use crate::base::diagnostic::Diagnostic;
use crate::cmd::output::{Color, OutputOptions, Show, json, printable_bytes};
use crate::cmd::selection::{Positional, SelectionCoverage, SelectorArgs};
use crate::cmd::{Mode, Progress};
use crate::keys::analysis::{
    AddedKey, Fetch, KeyNode, KeyScope, KeySelector, KeySource, KeyTree, SourceError,
};

#[derive(Debug, clap::Args)]
pub(crate) struct TreeFlags {
    /// Number of levels to show; 0 means all
    #[arg(long, value_name = "uint", default_value = "0")]
    depth: usize,
    /// Show the number of keys under each entry
    #[arg(long)]
    count: bool,
    /// Separator between the levels of a key
    #[arg(long, value_name = "string", default_value = "/")]
    delimiter: OsString,
    /// Read as of this revision
    #[arg(long, value_name = "int", default_value = "0", hide_default_value = true)]
    rev: i64,
    #[command(flatten)]
    keys: SelectorArgs,
    #[arg(hide = true)]
    args: Vec<OsString>,
}

#[derive(Debug)]
pub(crate) struct Tree {
    keys: KeyTree,
    count: bool,
}

impl TreeFlags {
    /// Checks the flags. Also returns up to `inputs` files from the arguments.
    pub(crate) fn selector(
        &self,
        inputs: usize,
    ) -> Result<(KeySelector, Vec<OsString>), Diagnostic> {
        if self.delimiter.is_empty() {
            return Err("--delimiter must not be empty".into());
        }
        Ok(self.keys.parse(&self.args, inputs, Positional::Prefix)?)
    }

    pub(crate) fn arguments(&self) -> &[OsString] {
        &self.args
    }

    pub(crate) fn revision(&self) -> i64 {
        self.rev.max(0)
    }

    pub(crate) fn read(
        &self,
        source: &dyn KeySource,
        selector: &KeySelector,
    ) -> Result<Tree, SourceError> {
        let name = match selector.without_patterns().scopes() {
            [KeyScope::Prefix(prefix)] => prefix.clone(),
            _ => Vec::new(),
        };
        let depth = if self.depth == 0 { usize::MAX } else { self.depth };
        let delimiter = self.delimiter.as_bytes();
        let mut keys = KeyTree::new(&name);
        let progress = Progress::start(Mode::Native, "reading keys");
        let coverage = SelectionCoverage::new(selector);
        for pair in
            source.scan(selector, Fetch::Keys, &|done, total| progress.update(done, total))?
        {
            let key = pair?.key;
            coverage.add(&key);
            add_key(&mut keys, &key, delimiter, depth);
        }
        drop(progress);
        coverage.warn();
        Ok(Tree { keys, count: self.count })
    }
}

/// Adds a key that starts with the name of the root.
pub(super) fn add_key<'t>(
    keys: &'t mut KeyTree,
    key: &[u8],
    delimiter: &[u8],
    mut depth: usize,
) -> AddedKey<'t> {
    let name = keys.root().name();
    let rest = key.get(name.len()..).unwrap_or_default();
    // The delimiter that completes the prefix is not a level: `/app` lists as deep as `/app/`.
    if rest.starts_with(delimiter) && !name.ends_with(delimiter) {
        depth = depth.saturating_add(1);
    }
    keys.add(rest, delimiter, depth)
}

impl Tree {
    /// `before` has the lines that lead to the levels above.
    fn draw(&self, node: KeyNode<'_>, before: &str, out: &mut dyn Write) -> io::Result<()> {
        let mut children = node.children().peekable();
        while let Some(child) = children.next() {
            let (branch, below) = if children.peek().is_none() {
                ("└── ", "    ")
            } else {
                ("├── ", "│   ")
            };
            writeln!(out, "{before}{branch}{}", self.label(child))?;
            self.draw(child, &format!("{before}{below}"), out)?;
        }
        Ok(())
    }

    fn label(&self, node: KeyNode<'_>) -> String {
        // Only the root can have an empty name.
        let name = printable_bytes(if node.name().is_empty() { b"." } else { node.name() });
        if node.is_key() && node.keys() <= 1 {
            return name;
        }
        let name = Color::Name.paint(name);
        if self.count { format!("{name} ({})", node.keys()) } else { name.to_string() }
    }
}

fn write_json(node: KeyNode<'_>, out: &mut dyn Write) -> io::Result<()> {
    json::object(out, |object| {
        match std::str::from_utf8(node.name()) {
            Ok(name) => object.always_text("name", name)?,
            Err(_) => object.bytes("name_b64", node.name())?,
        }
        object.value("keys", node.keys())?;
        object.flag("key", node.is_key())?;
        let children: Vec<_> = node.children().collect();
        object.list("children", &children, |out, child| write_json(*child, out))
    })
}

impl Show for Tree {
    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        writeln!(out, "{}", self.label(self.keys.root()))?;
        self.draw(self.keys.root(), "", out)
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        write_json(self.keys.root(), out)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cmd::output::OutputFormat;

    fn drawn(keys: &[&str], depth: usize, count: bool) -> String {
        let mut root = KeyTree::new(b"/r/");
        for key in keys {
            root.add(key.as_bytes(), b"/", depth);
        }
        let tree = Tree { keys: root, count };
        let mut out = Vec::new();
        tree.simple(&OutputOptions::of(OutputFormat::Simple), &mut out).unwrap();
        String::from_utf8(out).unwrap()
    }

    const KEYS: [&str; 5] = ["a", "a-b", "a/c", "a/d/e", "z"];

    #[test]
    fn names_are_drawn_below_each_other() {
        assert_eq!(
            drawn(&KEYS, usize::MAX, false),
            "/r/\n├── a\n├── a-b\n├── a/\n│   ├── c\n│   └── d/\n│       └── e\n└── z\n"
        );
    }

    #[test]
    fn what_is_deeper_is_counted() {
        assert_eq!(drawn(&KEYS, 1, true), "/r/ (5)\n├── a\n├── a-b\n├── a/ (2)\n└── z\n");
        assert_eq!(drawn(&[], 3, true), "/r/ (0)\n");
    }

    #[test]
    fn different_names_are_shown_as_such() {
        let keys: [&[u8]; 4] = [b"\n", b"\\n", b"\\xff", b"\xff"];
        let mut root = KeyTree::new(b"/");
        for key in keys {
            root.add(key, b"/", usize::MAX);
        }
        let tree = Tree { keys: root, count: false };
        let mut drawn = Vec::new();
        let mut json = Vec::new();
        tree.simple(&OutputOptions::of(OutputFormat::Simple), &mut drawn).unwrap();
        let drawn = String::from_utf8(drawn).unwrap();
        assert_eq!(drawn, "/\n├── \\n\n├── \\\\n\n├── \\\\xff\n└── \\xff\n");
        tree.json(&OutputOptions::of(OutputFormat::Json), &mut json).unwrap();
        let json: serde_json::Value = serde_json::from_slice(&json).unwrap();
        let names: Vec<_> = (0..4)
            .map(|at| &json["children"][at])
            .map(|child| child.get("name").or(child.get("name_b64")).unwrap().as_str().unwrap())
            .collect();
        assert_eq!(names, ["\n", "\\n", "\\xff", "/w=="]);
    }

    #[test]
    fn a_deep_key_is_no_deep_recursion() {
        let mut root = KeyTree::new(b"/r/");
        root.add("a/".repeat(100_000).as_bytes(), b"/", usize::MAX);
        assert_eq!(root.root().keys(), 1);
        let tree = Tree { keys: root, count: false };
        let output = OutputOptions::of(OutputFormat::Json);
        tree.simple(&output, &mut io::sink()).unwrap();
        tree.json(&output, &mut io::sink()).unwrap();
    }
}
