//! Analyses of a live cluster.
