//! TLS configuration and certificate verification for the client and the server.
