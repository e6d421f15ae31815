//! Analyses shared by the online and offline commands.
