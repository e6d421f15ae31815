//! The endpoints of a client, and its choice among them.

use std::time::Duration;

use super::member::EtcdMember;
use crate::backup::Error;
use crate::backup::record::source::{Cluster, Standing, Vote};
use crate::client::choice::{self, Candidate};
use crate::client::{self, Client};

#[derive(Clone)]
pub(in crate::backup::record) struct EtcdCluster {
    pub(in crate::backup::record) client: Client,
    /// The timeout of ordinary requests.
    pub(in crate::backup::record) timeout: Duration,
}

impl Cluster for EtcdCluster {
    type Member = EtcdMember;

    fn endpoints(&self) -> Vec<String> {
        self.client.endpoints()
    }

    async fn vote(&self) -> Vote {
        match self.client.wait_for_ready(false).within(self.timeout).choose_member().await {
            Ok(candidates) => Vote {
                failure: failure_of(&candidates[0]),
                endpoints: candidates.into_iter().map(classify).collect(),
            },
            Err(error) => {
                // The backup can settle a tie between two cluster IDs, but not a split of one.
                let is_tie = matches!(error, client::Error::MixedClusters(_));
                let standing = if is_tie { Standing::Outvoted } else { Standing::Silent };
                let endpoints = self.client.endpoints().into_iter().map(|each| (each, standing));
                Vote { endpoints: endpoints.collect(), failure: Some(error.into()) }
            }
        }
    }

    async fn connect(&self, endpoint: &str) -> Result<EtcdMember, Error> {
        EtcdMember::connect(&self.client, endpoint, self.timeout).await
    }
}

fn failure_of(best: &Candidate) -> Option<Error> {
    match &best.standing {
        choice::EndpointStanding::Unconfirmed(error)
        | choice::EndpointStanding::Unreachable(error) => Some(error.clone().into()),
        _ => best.doubt().map(Error::Member),
    }
}

fn classify(candidate: Candidate) -> (String, Standing) {
    let standing = match candidate.standing {
        choice::EndpointStanding::Current => Standing::Current,
        choice::EndpointStanding::Silent | choice::EndpointStanding::Unreachable(_) => {
            Standing::Silent
        }
        _ => {
            if candidate.is_in_cluster() {
                Standing::Responding
            } else {
                Standing::Outvoted
            }
        }
    };
    (candidate.endpoint, standing)
}
