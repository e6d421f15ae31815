//! Flags and progress for packed inputs.
