//! Flags and output shared by the analysis commands.
