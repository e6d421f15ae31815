//! Keeps a usage error from looking like the result of a check, in native mode.

use std::ffi::OsString;

use super::{Grammar, ParserMessage};
use crate::cmd::Exit;

/// The flag that reserves exit code 1 for results.
const STRICT_EXIT: &str = "strict-exit";

impl Grammar<'_> {
    /// Changes the exit code of a usage error where 1 would mean a finding.
    pub(super) fn distinguish_from_verdict(
        &self,
        words: &[OsString],
        mut message: ParserMessage,
    ) -> ParserMessage {
        if !self.is_native() || message.exit != Exit::Error {
            return message;
        }
        let path = self.find(words).map_or_else(|_| vec![self.root], |found| found.path);
        let flags = self.all_flags(&path);
        let has_flag = flags.find(STRICT_EXIT.as_bytes()).is_some();
        // The line as a whole did not parse, so look at each word alone.
        let is_strict = words.iter().take_while(|word| *word != "--").any(|word| {
            let given = flags.parse(std::slice::from_ref(word)).unwrap_or_default().given;
            given.iter().any(|given| given.name == STRICT_EXIT && given.values == ["true"])
        });
        if is_strict {
            message.exit = Exit::BadArgs;
            return message;
        }
        match path[path.len() - 1].get_name() {
            "diff" | "grep" => message.exit = Exit::CannotTell,
            "verify" | "doctor" | "salvage" | "members" | "snap" if has_flag => {
                message.exit = Exit::BadArgs;
            }
            _ => {}
        }
        message
    }
}
