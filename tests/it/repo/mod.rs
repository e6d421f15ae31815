//! Tests of the repository: layering, documentation and generated files.

mod causes;
mod decoy;
mod draft_release;
mod formats;
mod generated;
mod guides;
mod install;
mod layers;
mod man;
mod member_guides;
mod named_pages;
#[cfg(target_os = "linux")]
mod package_flags;
mod reference;
mod released;
mod test_layout;
mod tour;
mod tutorials;
