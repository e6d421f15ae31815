//! Names the user in the error of a denied request.

use super::CtlSession;
use crate::client::WatchError;
use crate::cmd::Error;
use crate::pb::errors;

impl CtlSession {
    /// Adds a note, because some callers replace the hints with their own.
    pub(crate) fn name_user(&self, denied: Error) -> Error {
        let Some(user) = self.client.user_name() else { return denied };
        let note = format!("`ekctl auth whoami` lists the permissions of user {user:?}");
        denied.map_diagnostic(|it| it.note(note))
    }

    /// Like [`CtlSession::advise`], for a watch.
    pub(crate) fn advise_watch(&self, error: &WatchError) -> Error {
        let failure = Error::from(error);
        if failure.is(errors::PERMISSION_DENIED) { self.name_user(failure) } else { failure }
    }
}
