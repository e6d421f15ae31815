//! The Lock and Election services.

use crate::server::grpc::Table;
use crate::server::net::context::Local;

pub(crate) fn methods(table: Table<Local>) -> Table<Local> {
    table
}
