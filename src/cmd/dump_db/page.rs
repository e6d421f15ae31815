//! `pages`, `page`, `page-item` and `dump`: the commands that read individual pages.

use std::ffi::OsString;
use std::io::{self, Write};
use std::os::unix::ffi::OsStrExt;

use super::cli::{PageArgs, PageItemArgs};
use super::format::{Format, key, key_in};
use super::page_rows::PageDecoder;
use super::row::Undecoded;
use super::{DumpError, Form, Job, failure};
use crate::base::go;
use crate::base::go::flags::quoted;
use crate::base::text::count;
use crate::cmd::number::{decimal, hex};
use crate::cmd::output::json::{self, JsonObject};
use crate::cmd::output::stderr;
use crate::inspect::db::{
    Fault, Kind, Meta, MissingHeader, Page, PageError, PageHeader, Pgid, Reached, Reader, Tx,
    each_page, reachable, read_page,
};
use crate::inspect::{Database, OpenError, with_database, with_steady_database};

const RULE: &str = "===============================================";

/// Returns bbolt's name for the page type.
fn kind_name(header: &PageHeader) -> String {
    header.kind().map_or_else(|| format!("unknown<{:02x}>", header.flags), |kind| kind.to_string())
}

/// Lists every page below the high-water mark.
pub(super) fn list(job: &Job, out: &mut dyn Write) -> Result<(), DumpError> {
    with_steady_database(&job.path, &job.opening, |db| {
        if job.form == Form::Text {
            out.write_all(
                b"ID       TYPE       ITEMS  OVRFLW\n======== ========== ====== ======\n",
            )?;
        }
        let mut text = Vec::new();
        each_page::<DumpError>(&db.tx(), |row| {
            match job.form {
                Form::Text => {
                    column(&mut text, 8, |text| decimal(text, row.id.0));
                    let header = row.header;
                    let kind =
                        header.map_or_else(|| "free".to_owned(), |header| kind_name(&header));
                    column(&mut text, 10, |text| text.extend_from_slice(kind.as_bytes()));
                    column(&mut text, 6, |text| {
                        if let Some(header) = header {
                            decimal(text, header.count);
                        }
                    });
                    column(&mut text, 6, |text| {
                        if let Some(header) = header.filter(|header| header.overflow > 0) {
                            decimal(text, header.overflow);
                        }
                    });
                    text.pop();
                    text.push(b'\n');
                }
                Form::Json => json::line(job.encoding, &mut text, |object| {
                    object.value("id", row.id.0)?;
                    let kind = row.header.map_or_else(|| "free".to_owned(), |h| kind_name(&h));
                    object.value("type", kind)?;
                    object.optional("count", row.header.map(|header| header.count))?;
                    object.optional("overflow", row.header.map(|header| header.overflow))
                })?,
            }
            if text.len() >= 128 * 1024 {
                out.write_all(&text)?;
                text.clear();
            }
            Ok(())
        })?;
        out.write_all(&text)?;
        let listed = db.tx().pages_at_most();
        let expected = db.tx().meta().hwm.0;
        if job.is_native() && listed < expected {
            let file = job.path.display();
            let text = format!("{file}: the file ends after {listed} of its {expected} pages");
            return Err(DumpError::Found(text));
        }
        Ok(())
    })
}

/// Appends a column, padded to `width`, and a space.
fn column(text: &mut Vec<u8>, width: usize, write: impl FnOnce(&mut Vec<u8>)) {
    let start = text.len();
    write(text);
    let end = text.len().max(start + width);
    text.resize(end, b' ');
    text.push(b' ');
}

/// Parses a numeric argument. `what` names it in the error.
fn number(job: &Job, what: &str, text: &OsString) -> Result<u64, DumpError> {
    go::flags::uint(text.as_bytes(), 10).map_err(|compat| {
        job.fail(compat, || {
            format!("{what} {}: expected a non-negative number", quoted(text.as_bytes()))
        })
    })
}

/// Parses the page IDs after the file name. Like bbolt, it skips empty arguments.
fn page_ids(job: &Job, args: &[OsString]) -> Result<Vec<Pgid>, DumpError> {
    let ids = args.iter().skip(1).filter(|id| !id.is_empty());
    ids.map(|id| number(job, "page id", id).map(Pgid)).collect()
}

/// In native mode, adds the page's location to a page error.
fn with_location(job: &Job, reader: &Reader<'_>, id: Pgid, fail: DumpError) -> DumpError {
    match fail {
        DumpError::Page(error) if job.is_native() => error.placed(reader, id).into(),
        fail => fail,
    }
}

/// Like [`with_location`], for a page that the user named. It may have no header and be sound.
fn explain_page(job: &Job, tx: &Tx<'_>, id: Pgid, fail: DumpError) -> DumpError {
    let lacks_header = job.is_native() && matches!(fail, DumpError::Page(PageError::Id { .. }));
    let explanation = if lacks_header { MissingHeader::explain(tx, id) } else { None };
    let what = match explanation {
        Some(MissingHeader::Overflow(owner)) => format!("is an overflow page of page {owner}"),
        Some(MissingHeader::Free) => "is free".to_owned(),
        None => return with_location(job, tx.reader(), id, fail),
    };
    failure(format!("{}: page {id} {what}, and has no header", job.path.display()))
}

pub(super) fn show(job: &Job, args: &PageArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let ids = page_ids(job, &args.args)?;
    check_page_args(job, args, &ids)?;
    let undecoded = Undecoded::default();
    let failed = with_steady_database(&job.path, &job.opening, |db| {
        let decoder = args.decode.then(|| PageDecoder::new(db.tx(), &undecoded));
        let mut printer =
            PagePrinter { job, args, db, decoder, reached: None, failed: 0, text: Vec::new() };
        if args.all {
            printer.print_all(out)?;
        } else {
            printer.print_each(&ids, out)?;
        }
        Ok::<_, DumpError>(printer.failed)
    })?;
    let mut problems = Vec::new();
    if failed > 0 {
        problems.push(format!("{} could not be shown", count(failed, "page")));
    }
    problems.extend(undecoded.end());
    if problems.is_empty() {
        return Ok(());
    }
    Err(DumpError::Found(format!("{}: {}", job.path.display(), problems.join(", and "))))
}

fn check_page_args(job: &Job, args: &PageArgs, ids: &[Pgid]) -> Result<(), DumpError> {
    if ids.is_empty() && !args.all {
        return Err(job.fail("page id required", || "expected page ids, or --all".to_owned()));
    }
    if !ids.is_empty() && args.all {
        let compat = "invalid args: either use '--all' or 'pageid...'";
        return Err(job.fail(compat, || "expected page ids or --all, found both".to_owned()));
    }
    if job.is_native() {
        job.format("format-value", &args.format_value)?;
    }
    if args.decode && args.format_value != "auto" {
        return Err(failure("--decode cannot be used with --format-value"));
    }
    Ok(())
}

/// Prints the pages of one `page` command, and goes on after one that cannot be read.
struct PagePrinter<'a, 'i> {
    job: &'a Job,
    args: &'a PageArgs,
    db: &'a Database<'i>,
    decoder: Option<PageDecoder<'a, 'i>>,
    /// The pages of the tree. They are found when the first page without a header needs them.
    reached: Option<Reached>,
    /// The number of pages that could not be shown.
    failed: u64,
    /// The output that is not written yet.
    text: Vec<u8>,
}

impl PagePrinter<'_, '_> {
    fn print_all(&mut self, out: &mut dyn Write) -> Result<(), DumpError> {
        // A damaged high-water mark can be huge. Stop one page past the end of the file, so
        // that truncation is still reported.
        let hwm = self.db.tx().meta().hwm.0.min(self.db.reader().file_pages().saturating_add(1));
        let mut id = 0;
        while id < hwm {
            if id > 0 {
                self.append_rule()?;
            }
            let overflow = self.print(Pgid(id), out)?;
            id += overflow + 1;
        }
        Ok(())
    }

    fn print_each(&mut self, ids: &[Pgid], out: &mut dyn Write) -> Result<(), DumpError> {
        for (index, id) in ids.iter().enumerate() {
            if index > 0 {
                self.append_rule()?;
            }
            self.print(*id, out)?;
        }
        Ok(())
    }

    fn append_rule(&mut self) -> io::Result<()> {
        if self.job.form == Form::Text {
            writeln!(self.text, "{RULE}")?;
        }
        Ok(())
    }

    /// Prints a page or its error, and returns the number of overflow pages to skip.
    fn print(&mut self, id: Pgid, out: &mut dyn Write) -> Result<u64, DumpError> {
        let start = self.text.len();
        let overflow = match self.append_page(id) {
            Ok(overflow) => overflow,
            // bbolt prints the error to stdout and continues.
            Err(fail) if !self.job.is_native() => {
                writeln!(self.text, "Prining page {id} failed: {fail}. Continuing...")?;
                0
            }
            Err(fail) => {
                self.report_failure(id, fail, start, out)?;
                0
            }
        };
        out.write_all(&self.text)?;
        self.text.clear();
        Ok(overflow)
    }

    /// Appends a page as text or JSON, and returns its number of overflow pages.
    fn append_page(&mut self, id: Pgid) -> Result<u64, DumpError> {
        let job = self.job;
        let reader = self.db.reader();
        let decoder = self.decoder.as_ref();
        let text = &mut self.text;
        match job.form {
            Form::Text => {
                page_text(reader, id, &self.args.format_value, job.is_terminal, decoder, text)
            }
            Form::Json => {
                let page = read_page(reader, id)?;
                json::line(job.encoding, text, |object| page_json(reader, &page, decoder, object))?;
                Ok(page.header().overflow.into())
            }
        }
    }

    /// Reports a page that could not be shown. Its partial output begins at `start` in `self.text`.
    fn report_failure(
        &mut self,
        id: Pgid,
        fail: DumpError,
        start: usize,
        out: &mut dyn Write,
    ) -> Result<(), DumpError> {
        let job = self.job;
        // A former overflow page of a freed page has no header, which is not damage.
        let lacks_header = matches!(fail, DumpError::Page(PageError::Id { .. }));
        let is_free = self.args.all && lacks_header && !self.is_in_tree(id)?;
        let fail = if self.args.all {
            with_location(job, self.db.reader(), id, fail)
        } else {
            explain_page(job, &self.db.tx(), id, fail)
        };
        let message = job.display(fail);
        match job.form {
            Form::Text if is_free => {
                writeln!(self.text, "Page ID:    {id}\nFree page without a header\n")?;
            }
            Form::Text => {
                out.write_all(&self.text)?;
                self.text.clear();
                out.flush()?;
                // If stderr is unwritable, the exit code still reports the failure.
                let _ = writeln!(stderr(), "ek-dump-db: {message}");
            }
            Form::Json => {
                self.text.truncate(start);
                let line = serde_json::json!({ "id": id.0, "free": is_free, "error": message });
                writeln!(self.text, "{line}")?;
            }
        }
        if !is_free {
            self.failed += 1;
        }
        Ok(())
    }

    fn is_in_tree(&mut self, id: Pgid) -> Result<bool, OpenError> {
        if self.reached.is_none() {
            self.reached = Some(reachable(&self.db.tx())?);
        }
        Ok(self.reached.as_ref().is_some_and(|tree| tree.contains(id)))
    }
}

fn fault(reader: &Reader<'_>, page: &Page<'_>) -> impl Fn(Fault) -> DumpError {
    let reader = *reader;
    let offset = page.offset();
    let id = page.id();
    let file = reader.image().path().to_owned();
    move |fault| {
        let (byte, expected, found) = fault.describe();
        failure(format!(
            "{}: byte {}: expected {expected}, found {found} (page {id})",
            file.display(),
            offset + byte
        ))
    }
}

/// Appends a page as text, and returns its number of overflow pages.
fn page_text(
    reader: &Reader<'_>,
    id: Pgid,
    format: &str,
    terminal: bool,
    decoder: Option<&PageDecoder<'_, '_>>,
    text: &mut Vec<u8>,
) -> Result<u64, DumpError> {
    let page = read_page(reader, id)?;
    let header = *page.header();
    let wrong = fault(reader, &page);
    write!(
        text,
        "Page ID:    {}\nPage Type:  {}\nTotal Size: {} bytes\nOverflow pages: {}\n",
        header.id,
        kind_name(&header),
        page.bytes().len(),
        header.overflow
    )?;
    let bucket = decoder.and_then(|decoder| decoder.bucket_of(&page));
    if let Some((decoder, name)) = decoder.zip(bucket) {
        let note = if decoder.is_reachable(&page) { "" } else { " (freed or unreachable page)" };
        writeln!(text, "Bucket:     {name}{note}")?;
    }
    match header.kind() {
        Some(Kind::Meta) => {
            let meta = page.meta().ok_or_else(|| failure("EOF"))?;
            write!(
                text,
                "Version:    {}\nPage Size:  {} bytes\nFlags:      {:08x}\nRoot:       <pgid={}>\n\
                 Freelist:   <pgid={}>\nHWM:        <pgid={}>\nTxn ID:     {}\nChecksum:   {:016x}\n\n",
                meta.version,
                meta.page_size,
                meta.flags,
                meta.root,
                meta.freelist,
                meta.hwm,
                meta.txid,
                meta.checksum
            )?;
        }
        Some(Kind::Leaf) => {
            write!(text, "Item Count: {}\n\n", header.count)?;
            leaf_rows(reader, &page, format, terminal, decoder, bucket.is_some(), text)?;
            text.push(b'\n');
        }
        Some(Kind::Branch) => {
            write!(text, "Item Count: {}\n\n", header.count)?;
            for index in 0..page.count() {
                let element = page.branch(index).map_err(&wrong)?;
                key_in(text, bucket.unwrap_or_default().as_bytes(), element.key);
                writeln!(text, ": <pgid={}>", element.child)?;
            }
            text.push(b'\n');
        }
        Some(Kind::Freelist) => {
            let (count, _) = page.freelist().map_err(&wrong)?;
            write!(text, "Item Count: {count}\nOverflow: {}\n\n", header.overflow)?;
            for id in page.free_ids().map_err(&wrong)? {
                decimal(text, id.0);
                text.push(b'\n');
            }
            text.push(b'\n');
        }
        None => {}
    }
    Ok(header.overflow.into())
}

/// Appends the rows of a leaf as text. `decoder` can decode a row only if it knows the page's bucket.
fn leaf_rows(
    reader: &Reader<'_>,
    page: &Page<'_>,
    format: &str,
    terminal: bool,
    decoder: Option<&PageDecoder<'_, '_>>,
    has_known_bucket: bool,
    text: &mut Vec<u8>,
) -> Result<(), DumpError> {
    let wrong = fault(reader, page);
    for index in 0..page.count() {
        let element = page.leaf(index).map_err(&wrong)?;
        if let Some(decoder) = decoder
            && has_known_bucket
            && !element.is_bucket()
        {
            decoder.text(page, index, text)?;
            continue;
        }
        key(text, element.key);
        text.extend_from_slice(b": ");
        if element.is_bucket() {
            let (root, sequence) = page.bucket_header(index).map_err(&wrong)?;
            write!(text, "<pgid={root},seq={sequence}>")?;
        } else {
            let format = Format::named(format).map_err(failure)?;
            format.write(text, element.value, terminal);
        }
        text.push(b'\n');
        if let Some(decoder) = decoder
            && element.is_bucket()
        {
            decoder.text(page, index, text)?;
        }
    }
    Ok(())
}

fn page_json(
    reader: &Reader<'_>,
    page: &Page<'_>,
    decoder: Option<&PageDecoder<'_, '_>>,
    object: &mut JsonObject<'_>,
) -> Result<(), DumpError> {
    let header = *page.header();
    let wrong = fault(reader, page);
    object.value("id", header.id.0)?;
    object.value("type", kind_name(&header))?;
    object.value("bytes", page.bytes().len())?;
    object.value("overflow", header.overflow)?;
    object.value("count", header.count)?;
    if let Some(decoder) = decoder
        && let Some(name) = decoder.bucket_of(page)
    {
        object.value("bucket", name)?;
        object.value("reachable", decoder.is_reachable(page))?;
    }
    match header.kind() {
        Some(Kind::Meta) => Ok(meta_json(object, &page.meta().ok_or_else(|| failure("EOF"))?)?),
        Some(Kind::Leaf) => object.objects("items", 0..page.count(), |item, index| {
            let element = page.leaf(index).map_err(&wrong)?;
            item.always_bytes("key", element.key)?;
            if element.is_bucket() {
                let (root, sequence) = page.bucket_header(index).map_err(&wrong)?;
                item.value("root", root.0)?;
                item.value("sequence", sequence)?;
            } else {
                item.always_bytes("value", element.value)?;
            }
            decoder.map_or(Ok(()), |decoder| decoder.json(page, index, item))
        }),
        Some(Kind::Branch) => object.objects("items", 0..page.count(), |item, index| {
            let element = page.branch(index).map_err(&wrong)?;
            item.always_bytes("key", element.key)?;
            Ok(item.value("page", element.child.0)?)
        }),
        Some(Kind::Freelist) => {
            let ids = page.free_ids().map_err(&wrong)?.map(|id| id.0);
            Ok(object.value("free", Vec::from_iter(ids))?)
        }
        None => Ok(()),
    }
}

fn meta_json(object: &mut JsonObject<'_>, meta: &Meta) -> io::Result<()> {
    object.value("version", meta.version)?;
    object.value("page_size", meta.page_size)?;
    object.value("root", meta.root.0)?;
    object.value("freelist", meta.freelist.0)?;
    object.value("hwm", meta.hwm.0)?;
    object.value("txid", meta.txid)?;
    object.id("checksum", meta.checksum)
}

pub(super) fn item(job: &Job, args: &PageItemArgs, out: &mut dyn Write) -> Result<(), DumpError> {
    let [_, page, item] = args.args.as_slice() else { return Ok(()) };
    let id = Pgid(number(job, "page id", page)?);
    let item = number(job, "item", item)?;
    if args.key_only && args.value_only {
        return Err(failure("the --key-only or --value-only flag may be set, but not both"));
    }
    let format = job.format("format", &args.format)?;
    let terminal = job.is_terminal;
    // bbolt truncates the index to 16 bits.
    let item = if job.is_native() { item } else { item & 0xffff };
    let index = usize::try_from(item).unwrap_or(usize::MAX);
    let text = with_database(&job.path, &job.opening, |db| {
        let page = read_page(db.reader(), id)
            .map_err(|error| explain_page(job, &db.tx(), id, error.into()))?;
        let kind = kind_name(page.header());
        if page.is_leaf() && index >= page.count() || index >= page.count() && !job.is_native() {
            let count = page.count();
            let compat =
                format!("leafPageElement: expected item index less than {count}, but got {index}");
            return Err(job.fail_of_file(compat, || {
                let byte = page.offset() + 10;
                format!(
                    "byte {byte}: expected page {id} to have an item {index}, found {count} items"
                )
            }));
        }
        if !page.is_leaf() {
            let compat = format!("leafPageElement: expected page type of 'leaf', but got '{kind}'");
            return Err(job.fail_of_file(compat, || {
                format!("byte {}: expected page {id} to be a leaf, found {kind}", page.offset() + 8)
            }));
        }
        let element = page.leaf(index).map_err(fault(db.reader(), &page))?;
        let mut text = Vec::new();
        if job.form == Form::Json {
            json::line(job.encoding, &mut text, |object| {
                object.always_bytes("key", element.key)?;
                object.always_bytes("value", element.value)
            })?;
            return Ok(text);
        }
        if !args.value_only {
            format.write(&mut text, element.key, terminal);
            text.push(b'\n');
        }
        if !args.key_only {
            format.write(&mut text, element.value, terminal);
            text.push(b'\n');
        }
        Ok(text)
    })?;
    Ok(out.write_all(&text)?)
}

pub(super) fn dump(job: &Job, args: &[OsString], out: &mut dyn Write) -> Result<(), DumpError> {
    let ids = page_ids(job, args)?;
    if ids.is_empty() {
        return Err(job.fail("page id required", || "expected page ids".to_owned()));
    }
    let mut text = Vec::new();
    with_steady_database(&job.path, &job.opening, |db| {
        for (index, id) in ids.iter().enumerate() {
            if index > 0 && job.form == Form::Text {
                writeln!(text, "{RULE}")?;
            }
            let page = db.physical_page(*id)?;
            let (offset, bytes) = page
                .ok_or_else(|| with_location(job, db.reader(), *id, PageError::PastEnd.into()))?;
            match job.form {
                Form::Text => hex_lines(&mut text, offset, &bytes),
                Form::Json => json::line(job.encoding, &mut text, |object| {
                    object.value("id", id.0)?;
                    object.value("byte", offset)?;
                    object.value("hex", hex::encode(&bytes))
                })?,
            }
            out.write_all(&text)?;
            text.clear();
        }
        Ok(())
    })
}

/// Appends a hex dump with 16 bytes per line. Repeated lines become `*`, except for the last line
/// of the page.
fn hex_lines(text: &mut Vec<u8>, offset: u64, bytes: &[u8]) {
    let (lines, _) = bytes.as_chunks::<16>();
    let mut before = None;
    let mut skipped = false;
    for (index, line) in lines.iter().enumerate() {
        let at = offset + 16 * index as u64;
        if before == Some(line) && index + 1 < lines.len() {
            if !skipped {
                text.extend_from_slice(format!("{at:07x} *\n").as_bytes());
                skipped = true;
            }
        } else {
            text.extend_from_slice(format!("{at:07x}").as_bytes());
            for pair in line.as_chunks::<2>().0 {
                text.push(b' ');
                hex(text, pair);
            }
            text.push(b'\n');
            skipped = false;
        }
        before = Some(line);
    }
    text.push(b'\n');
}
