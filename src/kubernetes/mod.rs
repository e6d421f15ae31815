//! Decodes the objects that Kubernetes stores in etcd.
