//! The report on one member or file, to which the checks of its data and of its node contribute.

use std::path::Path;

use serde::ser::SerializeMap as _;
use serde::{Serialize, Serializer};

use super::node::NodeReport;
use super::repair::Procedure;
use super::{DoctorFinding, StartForecast};
use crate::base::release::EtcdVersion;

/// The result of `doctor`. Its serialized form is the `-w json` output.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Diagnosis {
    pub(crate) path: String,
    /// The verdict of `verify`, or `empty`.
    pub(crate) verdict: &'static str,
    pub(crate) etcd_version: EtcdVersion,
    pub(crate) start: StartForecast,
    /// The damage and the version conflicts. Those that prevent a start come first.
    #[serde(flatten, serialize_with = "as_two_lists")]
    pub(crate) causes: Vec<DoctorFinding>,
    pub(crate) risk: String,
    pub(crate) size_bytes: u64,
    pub(crate) free_bytes: u64,
    pub(crate) alarms: Vec<&'static str>,
    pub(crate) upgrade_blockers: Vec<String>,
    pub(crate) warnings: Vec<String>,
    /// What to do, safest first.
    pub(crate) steps: Vec<Procedure>,
    /// What was read besides the data. Without it, only the files were judged.
    pub(crate) node: Option<NodeReport>,
    #[serde(skip)]
    pub(crate) damaged: bool,
    #[serde(skip)]
    pub(crate) is_directory: bool,
    /// The assessment neither passed nor found damage.
    #[serde(skip)]
    pub(crate) is_inconclusive: bool,
    /// Something needs a repair, even if the data is undamaged and etcd may start.
    #[serde(skip)]
    pub(crate) has_fault: bool,
}

impl Diagnosis {
    /// Returns a diagnosis without findings, for a directory that has no data to assess.
    pub(super) fn without_data(path: &Path, version: Option<EtcdVersion>) -> Self {
        Self {
            path: path.display().to_string(),
            verdict: "empty",
            etcd_version: version.unwrap_or(EtcdVersion::ASSUMED),
            start: StartForecast::Unknown,
            causes: Vec::new(),
            risk: "None in this directory.".to_owned(),
            size_bytes: 0,
            free_bytes: 0,
            alarms: Vec::new(),
            upgrade_blockers: Vec::new(),
            warnings: Vec::new(),
            steps: Vec::new(),
            node: None,
            damaged: false,
            is_directory: true,
            is_inconclusive: false,
            has_fault: false,
        }
    }
}

/// The JSON has the messages in `causes`, and their identifiers in `causeIds`.
fn as_two_lists<S: Serializer>(causes: &[DoctorFinding], serializer: S) -> Result<S::Ok, S::Error> {
    let mut map = serializer.serialize_map(None)?;
    map.serialize_entry("causes", &Vec::from_iter(causes.iter().map(|it| &it.message)))?;
    map.serialize_entry("causeIds", &Vec::from_iter(causes.iter().map(|it| it.cause)))?;
    map.end()
}
