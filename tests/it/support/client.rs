//! Builds a client for a list of endpoints.

use std::time::Duration;

use etcdkit::client::{Client, Config};

/// The client holds no vote, so a test can choose and count the requests that each endpoint gets.
pub(crate) fn client_of(endpoints: &[String], change: impl FnOnce(&mut Config)) -> Client {
    let mut config = Config {
        endpoints: endpoints.to_vec(),
        connect_timeout: Duration::from_secs(30),
        ..Config::default()
    };
    change(&mut config);
    Client::builder(config).check_members(false).build().unwrap()
}
