//! Tests of the `ekctl` commands that operate on a whole cluster.
