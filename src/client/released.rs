//! Names that earlier releases exported. New code does not use them.

use super::{Client, Error};
use crate::pb::etcdserverpb::{RangeRequest, RangeResponse};

pub use super::{KeepAliveError as Gone, RetryCallback as Told, run_on_thread as aside};

impl Client {
    #[doc(hidden)]
    pub async fn range_and_there(
        &self,
        request: &RangeRequest,
    ) -> Result<(RangeResponse, Self), Error> {
        self.range_with_member(request).await
    }
}
