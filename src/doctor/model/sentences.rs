//! What the sentences of a plan mean. A sentence that is not listed here fails the test.

use std::collections::HashMap;
use std::rc::Rc;

use super::doctors;
use super::situation::Situation;
use crate::doctor::repair::Procedure;

/// Something to do or to remember. Most concern the first member that the sentence names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    Stop,
    StopOthers,
    StopAll,
    Start,
    StartAll,
    Restart,
    /// Start the member with the settings that `member add` printed.
    StartJoining,
    /// Also set its data aside.
    StartEmpty,
    /// Make the members that the sentence names answer.
    BringBack,
    WakeSilent,
    ConfigureJoin,
    RaiseQuota,
    RaiseEveryQuota,
    SetDataAside,
    Restore,
    MakeRoom,
    RemoveLearner,
    /// Add a missing member, as the guide describes.
    AddByGuide,
    SaveIfPossible,
    /// Install the version of the other members.
    MatchVersion,
    /// The rest applies only if a member is still down.
    OnlyIfDown,
    Learn(Fact),
    /// The sentence explains something, or concerns something that the model lacks.
    Nothing,
}

/// What a plan says about its later steps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fact {
    StopsCluster,
    NeedsQuorum,
    NeedsEveryVoter,
    MayRefuseAddition,
    MayLackMetrics,
    MayNeedUser,
    /// The sentence has the version for new members.
    ExactVersion,
    VersionOfOthers,
    VersionOfRestored,
    SkipIfRemoved,
    RepeatIfUnstarted,
    /// After an interruption, the operator continues with this plan.
    ContinuesItself,
}

/// Each pattern is the start of a sentence. `*` stands for any text.
const MEANINGS: &[(&str, Meaning)] = {
    use Fact::*;
    use Meaning::*;
    &[
        ("Stop every other member, and whatever restarts it", StopOthers),
        ("Stop *, and whatever restarts it", Stop),
        ("Then stop both, and run `ekutl doctor DIR DIR`", StopAll),
        ("Start any other member that is stopped", StartAll),
        ("Start * with its usual settings", Start),
        ("Start * with the settings that `member add` printed", StartJoining),
        ("start it with an empty data directory and the settings that `member add`", StartEmpty),
        ("The kubelet then starts ", Start),
        ("Restart m", Restart),
        ("Restart etcd", Restart),
        ("Create the container * again, with the new settings", Restart),
        ("Bring back or remove ", BringBack),
        ("it may be frozen, * so run `sudo ekutl doctor` on its node", WakeSilent),
        ("Put the settings that `member add` printed into ", ConfigureJoin),
        ("Make sure that /etc/rancher/* have `server: ", ConfigureJoin),
        ("In *, give every member a --quota-backend-bytes ", RaiseEveryQuota),
        ("In *, give * a --quota-backend-bytes ", RaiseQuota),
        ("Set the data of * aside", SetDataAside),
        ("Run `ekutl doctor DIR` on the data directory there, and then its salvage", Restore),
        ("Make room on the disk of ", MakeRoom),
        ("etcd allows one learner by default, so promote or remove ", RemoveLearner),
        ("add a third voter: * empty data directory, * docs/guides/replace-member.md", AddByGuide),
        ("if you are replacing a member, add it now: * docs/guides/replace-member.md", AddByGuide),
        ("the cluster had * continue with \"Add the other members\"", AddByGuide),
        ("If * still answers*, save its data with `ekctl ", SaveIfPossible),
        ("Use the minor version that the other members run", MatchVersion),
        ("only if * has lost its host or disk", OnlyIfDown),
        ("This stops the whole cluster", Learn(StopsCluster)),
        ("The quorum needs *, so its restart stops the whole cluster", Learn(StopsCluster)),
        ("This needs a quorum of the other members", Learn(NeedsQuorum)),
        ("The update needs a quorum of the other members", Learn(NeedsQuorum)),
        ("This needs every voter", Learn(NeedsEveryVoter)),
        ("To make room, every voter must answer", Learn(NeedsEveryVoter)),
        ("etcd can refuse a new member while another voter is down", Learn(MayRefuseAddition)),
        ("Add the leader's metrics URL to the update", Learn(MayLackMetrics)),
        ("If the cluster has passwords, add --user root", Learn(MayNeedUser)),
        ("A new member needs at least etcd 3.", Learn(ExactVersion)),
        (
            "If all others run a newer minor version of etcd, the new member needs it",
            Learn(VersionOfOthers),
        ),
        ("The other members need at least the minor version ", Learn(VersionOfRestored)),
        ("If only the other members are listed, skip that command", Learn(SkipIfRemoved)),
        ("If its entry is unstarted, repeat the command with that ID", Learn(RepeatIfUnstarted)),
        ("The doctor does not see removed members, * continue with", Learn(ContinuesItself)),
    ]
};

/// The sentences that mean [`Meaning::Nothing`].
const REMARKS: &[&str] = &[
    // Introductions.
    "Replace this member",
    "replace * as follows",
    "only if the majority has the right data, replace ",
    "Only if the quorum is lost for good ",
    "Only if you have no backup, ",
    "The WAL cannot replace the damaged data",
    "The other voter has no quorum without this member",
    "On older releases, an update breaks a learner",
    "If the member has run before, replace it",
    "The others remember its old log",
    "This keeps the quota",
    "`ekctl member restart -- COMMAND` can do the following restarts",
    "Skip the first defragmentation if a disk lacks room",
    "A failed one leaves ",
    "The next commands stop * and the API server",
    "Run them as root",
    "The removal finishes the upgrade from ",
    "A backup of * may be running",
    "A defragmentation would wait for it",
    // Placeholders and flags.
    "Replace *_URL* with ",
    "Replace PEER with ",
    "Replace OTHER_DISK with ",
    "In the current one, the backup could take room",
    "Otherwise, use the address that reaches it",
    "BACKUP is the full path ",
    "Add --base BACKUP to salvage ",
    "Where it has a flag, change that flag",
    "Add its --min-revision ",
    // Ways out of the plan.
    "Without one, ",
    "If one stays down, ",
    "If other directories are left, ",
    "If not, compare the members ",
    "If that check fails, only * has the keys with -",
    "Go on if clients have deleted them",
    "Otherwise, you can rebuild the cluster from ",
    "If a backup or a check fails because other certificates have expired too",
    "The cluster can be down until you have finished",
    "If a command finds no member *, it may be removed already",
    "If it has started, follow `ekctl doctor` instead",
    "Run `cp * instead if that fails for lack of a quorum",
    "Otherwise, no password login works, so go on",
    "If the alarm returns, ",
    "If none runs, use the last version that worked",
    "Change only one minor version at a time",
    "If an older release fails on the damaged data",
    // Advice in place of a plan.
    "Do not stop *, because the quorum needs it",
    "Save it with `ekctl snapshot save`",
    "Start, replace or add other voters until ",
    "The other members have no quorum without ",
    "Run it at its stored peer URL",
    "If the stored address is gone, ",
    "To make room, run `ekctl doctor` on a voter",
    "This member is a learner",
    "Then run the doctor again",
    "The guide docs/guides/* has the procedure",
    // The model has no clients, owners, copies or raft indexes.
    "Stop the clients that write",
    "Give the new files to etcd's user",
    "If it has a --wal-dir, rename that too",
    "If this directory is a copy, ",
    "Check that this is the right directory",
    "If the member is new, ",
    "Check that they have a raft index of at least ",
    "If you accepted a loss, put the saved keys back ",
    "That file has no users or roles",
    "If you saved *, check that the other members have its keys",
    "If the other voter answers, save it ",
    "First run `ekctl snapshot save --force` on each one that answers",
    "Wait until `ekctl member list` shows ",
    "For the next command, remove any `server` setting ",
    "Without `server`, * creates a new, empty cluster",
    "Without a provisioner, ",
    "If the old one no longer exists, ",
    "Mount * in a temporary Pod ",
    "Restore the same snapshot on the volume of every Pod",
    "Otherwise, the other Pods can form a second cluster",
    // The hints of `ekctl doctor` for a member that stays down in the model.
    "run `sudo ekutl doctor` on its node, and start it",
    "start or reconnect the other voters",
    "run `ekctl doctor` on the node of another voter",
    "only if they are lost for good, stop all members",
    "save each member that answers, stop all members",
    "try again ",
    "restore the quorum first",
    "start *, and run `ekctl doctor` again",
    "if no majority agrees, choose a member ",
    "run `ekctl doctor` again when ",
    "* can still raise the alarm, so ",
    "promote * when it has caught up",
];

fn matches(pattern: &str, sentence: &str) -> bool {
    let mut parts = pattern.split('*');
    let rest = sentence.strip_prefix(parts.next().unwrap_or_default());
    parts.fold(rest, |rest, part| Some(rest?.split_once(part)?.1)).is_some()
}

fn look_up(sentence: &str) -> Option<Meaning> {
    let remarks = REMARKS.iter().map(|pattern| (*pattern, Meaning::Nothing));
    let mut all = MEANINGS.iter().copied().chain(remarks);
    Some(all.find(|(pattern, _)| matches(pattern, sentence))?.1)
}

/// Returns the members that a sentence names.
pub(super) fn named(text: &str) -> impl Iterator<Item = usize> {
    let bytes = text.as_bytes();
    let digits = text.match_indices('m').filter_map(|(at, _)| bytes.get(at + 1));
    digits.filter(|it| it.is_ascii_digit()).map(|digit| usize::from(digit - b'1'))
}

/// The machine that the operator is logged in to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Host {
    Doctor,
    Node(usize),
    AnotherServer,
}

fn split_host(text: &str) -> (Option<Host>, &str) {
    match text.split_once(": ") {
        Some(("Where you ran the doctor", rest)) => (Some(Host::Doctor), rest),
        Some(("On another server", rest)) => (Some(Host::AnotherServer), rest),
        Some((heading, rest)) if heading.starts_with("On the node of ") => {
            (named(heading).next().map(Host::Node), rest)
        }
        _ => (None, text),
    }
}

/// A step, as the operator understands it.
pub(super) struct Line {
    pub(super) host: Option<Host>,
    pub(super) text: String,
    /// The first member that the text names.
    pub(super) subject: Option<usize>,
    pub(super) command: Option<String>,
    /// Empty if the step has a command.
    pub(super) sentences: Vec<(Meaning, String)>,
}

pub(super) struct Script {
    pub(super) plan: Procedure,
    pub(super) lines: Vec<Line>,
}

/// Reads each sentence and each situation's plans only once.
#[derive(Default)]
pub(super) struct Library {
    meanings: HashMap<String, Option<Meaning>>,
    scripts: HashMap<Situation, Rc<[Script]>>,
}

impl Library {
    pub(super) fn scripts(&mut self, situation: &Situation) -> Rc<[Script]> {
        if let Some(known) = self.scripts.get(situation) {
            return Rc::clone(known);
        }
        let scripts: Rc<[_]> =
            doctors::plans(situation).into_iter().map(|it| self.read(it)).collect();
        self.scripts.insert(situation.clone(), Rc::clone(&scripts));
        scripts
    }

    pub(super) fn read(&mut self, plan: Procedure) -> Script {
        let mut lines = Vec::new();
        for step in plan.steps() {
            let (host, text) = split_host(&step.description);
            let command = step.commands.first().cloned();
            let sentences = if command.is_some() { Vec::new() } else { self.read_sentences(text) };
            let subject = named(text).next();
            lines.push(Line { host, text: text.to_owned(), subject, command, sentences });
        }
        Script { plan, lines }
    }

    fn read_sentences(&mut self, text: &str) -> Vec<(Meaning, String)> {
        let mut sentences = Vec::new();
        for sentence in text.trim_end_matches('.').split(". ") {
            let known = self.meanings.entry(sentence.to_owned());
            let meaning = *known.or_insert_with(|| look_up(sentence));
            sentences.extend(meaning.map(|it| (it, sentence.to_owned())));
        }
        sentences
    }

    pub(super) fn unknown_sentences(&self) -> impl Iterator<Item = &str> {
        self.meanings.iter().filter(|(_, meaning)| meaning.is_none()).map(|(text, _)| text.as_str())
    }
}
