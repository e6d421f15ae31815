//! Recognizes the fields in which log collectors say where a line comes from.

use crate::base::excerpt::truncate;
use crate::deployment::server_log::Time;
use crate::deployment::server_log::time::Stamp;

const MAX_LABEL_BYTES: usize = 255;

#[derive(Debug, Clone, Copy)]
enum Label {
    Namespace,
    Pod,
    Host,
    Container,
    /// A file, or a vendor's name for one log.
    Stream,
    Program,
}

impl Label {
    /// `name` has only lowercase letters and digits.
    fn of_field(name: &str) -> Option<Self> {
        let suffixes =
            [("pod", Self::Pod), ("namespace", Self::Namespace), ("container", Self::Container)];
        if let Some((_, label)) = suffixes.into_iter().find(|(suffix, _)| name.ends_with(suffix)) {
            return Some(label);
        }
        match name {
            "host" | "hosthost" | "node" | "instance" | "computer" => Some(Self::Host),
            "logstream" | "file" => Some(Self::Stream),
            "syslogidentifier" => Some(Self::Program),
            _ => None,
        }
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Labels {
    values: [String; 6],
    pub(crate) stamp: Option<Stamp>,
}

impl Labels {
    /// Takes a field such as `pod`, `kubernetes.pod_name` or `Pod Name`, and ignores other fields.
    pub(crate) fn add(&mut self, name: &str, value: &str) {
        let name = name.strip_suffix(".keyword").unwrap_or(name);
        let letters = name.chars().filter(char::is_ascii_alphanumeric);
        let name = String::from_iter(letters.map(|it| it.to_ascii_lowercase()));
        let name = name.strip_suffix("name").unwrap_or(&name);
        if let Some(label) = Label::of_field(name) {
            truncate(value, MAX_LABEL_BYTES).clone_into(&mut self.values[label as usize]);
        } else if matches!(name, "time" | "timestamp" | "date") {
            self.stamp = self.stamp.or(Stamp::split(value).map(|(stamp, _)| stamp));
        } else if name == "realtimetimestamp" {
            let time = value.parse().ok().and_then(|micros: f64| Time::from_seconds(micros / 1e6));
            self.stamp = time.map(Stamp::Full);
        }
    }

    /// Splits off a label set of Loki, such as `{pod="etcd-0", job="a"}`.
    pub(crate) fn split_set(text: &str) -> Option<(Self, &str)> {
        let inner = text.strip_prefix('{').filter(|it| !it.trim_start().starts_with('"'))?;
        let (set, rest) = inner.split_once("} ")?;
        let mut labels = Self::default();
        for pair in set.split_terminator("\", ") {
            let (name, value) = pair.split_once("=\"")?;
            labels.add(name, value.trim_end_matches('"'));
        }
        Some((labels, rest))
    }

    /// Takes the labels that it lacks from `other`.
    pub(crate) fn fill(&mut self, other: &Self) {
        for (own, other) in self.values.iter_mut().zip(&other.values).filter(|it| it.0.is_empty()) {
            own.clone_from(other);
        }
        self.stamp = self.stamp.or(other.stamp);
    }

    pub(crate) fn has_pod(&self) -> bool {
        !self.values[Label::Pod as usize].is_empty()
    }

    pub(crate) fn program(&self) -> &str {
        &self.values[Label::Program as usize]
    }

    /// Returns a name for the log, without the usual namespace and container.
    pub(crate) fn source(&self) -> String {
        use Label::*;
        let labels =
            if self.has_pod() { [Namespace, Pod, Container] } else { [Host, Container, Stream] };
        let values = labels.into_iter().filter_map(|it| match (it, &*self.values[it as usize]) {
            (_, "") | (Namespace, "kube-system") | (Container, "etcd") => None,
            (_, value) => Some(value),
        });
        Vec::from_iter(values).join("/")
    }
}
