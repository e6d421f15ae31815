//! Detects and unpacks compressed and archived inputs.
