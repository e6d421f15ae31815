//! Detects changes to users and roles, which a watch does not report.

use prost::Message;

use super::member::EtcdMember;
use crate::backup::Error;
use crate::base::sha256::Sha256;
use crate::client::{self, Code, LoggedIn, Pipeline};
use crate::pb::etcdserverpb::{AuthRoleGetRequest, AuthUserGetRequest};

impl EtcdMember {
    pub(super) fn has_auth_status(&self) -> bool {
        self.version.as_ref().is_none_or(|it| (it.major, it.minor) >= (3, 5))
    }

    /// Falls back to [`EtcdMember::hash_accounts`] while another member still runs etcd 3.4.
    pub(super) async fn auth_revision(&self) -> Result<Vec<u8>, Error> {
        let status = match self.client.auth_status().await {
            Err(client::Error::ClusterTooOld { .. }) => return self.hash_accounts().await,
            // Fall back here too, because a proxy can lead to members of both versions.
            Err(error) if error.code() == Code::Unimplemented => return self.hash_accounts().await,
            result => result?,
        };
        Ok([&[u8::from(status.enabled)][..], &status.auth_revision.to_be_bytes()].concat())
    }

    /// Hashes the users and roles. etcd 3.4 has no auth revision, and does not reveal passwords.
    pub(super) async fn hash_accounts(&self) -> Result<Vec<u8>, Error> {
        let client = &self.client;
        let pipeline = Pipeline::default();
        let mut hash = Sha256::new();
        let names = client.user_list().await?.users;
        let requests = Vec::from_iter(names.into_iter().map(|name| AuthUserGetRequest { name }));
        let users =
            pipeline.call_each(requests.clone(), |request| client.user_get(request)).await?;
        for (request, mut user) in requests.into_iter().zip(users) {
            hash.update(request.encode_length_delimited_to_vec());
            user.header = None;
            hash.update(user.encode_length_delimited_to_vec());
        }
        hash.update([u8::from(client.log_in().await? == LoggedIn::Yes)]);
        let names = client.role_list().await?.roles;
        let requests = Vec::from_iter(names.into_iter().map(|role| AuthRoleGetRequest { role }));
        let roles =
            pipeline.call_each(requests.clone(), |request| client.role_get(request)).await?;
        for (request, mut role) in requests.into_iter().zip(roles) {
            hash.update(request.encode_length_delimited_to_vec());
            role.header = None;
            hash.update(role.encode_length_delimited_to_vec());
        }
        Ok(hash.finalize().to_vec())
    }
}
