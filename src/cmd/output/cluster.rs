//! Prints alarm, leadership and downgrade responses.

use std::io::{self, Write};

use prost::Message;

use super::{Headed, OutputOptions, Show, ShowError, fields, json};
use crate::pb::etcdserverpb::{
    AlarmMember, AlarmResponse, AlarmType, DowngradeResponse, MoveLeaderResponse, ResponseHeader,
};

/// Returns a name such as `NOSPACE`, or the number of an unknown alarm.
fn alarm_name(alarm: i32) -> String {
    AlarmType::try_from(alarm).map_or(alarm.to_string(), |alarm| alarm.as_str_name().to_owned())
}

/// Formats an alarm in protobuf's text format, which omits zero values.
fn alarm_text(member: &AlarmMember) -> String {
    let mut words = Vec::new();
    if member.member_id != 0 {
        words.push(format!("memberID:{}", member.member_id));
    }
    if member.alarm != 0 {
        words.push(format!("alarm:{}", alarm_name(member.alarm)));
    }
    words.join(" ")
}

impl Show for AlarmResponse {
    const IS_LIST: bool = true;

    fn simple(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        self.alarms.iter().try_for_each(|alarm| writeln!(out, "{}", alarm_text(alarm)))
    }

    fn json(&self, _output: &OutputOptions, out: &mut dyn Write) -> io::Result<()> {
        json::object(out, |object| {
            object.header(self.header.as_ref())?;
            object.list("alarms", &self.alarms, |out, alarm| {
                json::object(out, |object| {
                    object.uint("memberID", alarm.member_id)?;
                    object.int("alarm", i64::from(alarm.alarm))
                })
            })
        })
    }

    fn fields(&self, output: &OutputOptions, out: &mut dyn Write) -> Result<(), ShowError> {
        fields::header(self.header.as_ref(), output, out)?;
        for alarm in &self.alarms {
            fields::id(out, "MemberID", alarm.member_id, output)?;
            fields::plain(out, "AlarmType", alarm_name(alarm.alarm))?;
            out.write_all(b"\n")?;
        }
        Ok(())
    }

    fn protobuf(&self) -> Result<Vec<u8>, ShowError> {
        Ok(self.encode_to_vec())
    }
}

impl Headed for MoveLeaderResponse {
    fn header(&self) -> Option<&ResponseHeader> {
        self.header.as_ref()
    }
}

impl Headed for DowngradeResponse {
    fn header(&self) -> Option<&ResponseHeader> {
        self.header.as_ref()
    }

    fn members(&self, object: &mut json::JsonObject<'_>) -> io::Result<()> {
        object.text("version", &self.version)
    }
}
