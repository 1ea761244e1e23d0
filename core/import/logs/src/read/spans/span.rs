//! A span, in the terms that all formats share.

/// A time since the Unix epoch, or a duration. Wide enough that sums of a file's values cannot
/// overflow.
pub(super) type Nanos = i128;

pub(super) const MICROSECOND: Nanos = 1_000;

/// The host of a span that names no service. OpenTelemetry's SDKs use the same name.
pub(super) const UNKNOWN_SERVICE: &str = "unknown_service";

/// Attributes that tell the machines of one service apart, by priority.
const INSTANCE_KEYS: [&str; 6] = [
    "service.instance.id",
    "k8s.pod.name",
    "host.name",
    "hostname",
    "host.id",
    "ip",
];
const STATUS_KEYS: [&str; 5] = [
    "http.response.status_code",
    "http.status_code",
    "rpc.response.status_code",
    "rpc.grpc.status_code",
    "grpc.status_code",
];

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Kind {
    #[default]
    Internal,
    Client,
    Server,
    Producer,
    Consumer,
}

impl Kind {
    /// Reads `client`, `CLIENT` or `SPAN_KIND_CLIENT`.
    pub(super) fn from_name(name: &str) -> Kind {
        match name.to_ascii_lowercase().trim_start_matches("span_kind_") {
            "client" => Kind::Client,
            "server" => Kind::Server,
            "producer" => Kind::Producer,
            "consumer" => Kind::Consumer,
            _ => Kind::Internal,
        }
    }

    pub(super) fn sends(self) -> bool {
        matches!(self, Kind::Client | Kind::Producer)
    }

    pub(super) fn receives(self) -> bool {
        matches!(self, Kind::Server | Kind::Consumer)
    }
}

/// Names and values.
pub(super) type Tags = Vec<(String, String)>;

/// The value of the first of `keys` that has one.
pub(super) fn find_tag<'a>(tags: &'a Tags, keys: &[&str]) -> Option<&'a str> {
    keys.iter()
        .find_map(|key| {
            tags.iter()
                .find(|(name, value)| name == key && !value.is_empty())
        })
        .map(|tag| &*tag.1)
}

/// The machine that a process's attributes name, or an empty string.
pub(super) fn instance_of(attributes: &Tags) -> String {
    find_tag(attributes, &INSTANCE_KEYS)
        .unwrap_or_default()
        .to_string()
}

#[derive(Clone, Debug, Default)]
pub(super) struct Span {
    /// The line of its name.
    pub(super) line: usize,
    pub(super) trace_id: String,
    pub(super) id: String,
    pub(super) parent_id: Option<String>,
    /// The trace and span ids of further causes, which do not wait for this span.
    pub(super) links: Vec<(String, String)>,
    /// Empty if unknown, like `instance` and `name`.
    pub(super) service: String,
    pub(super) instance: String,
    pub(super) name: String,
    pub(super) kind: Kind,
    pub(super) start: Option<Nanos>,
    /// `None` if the span never finished, as in a one-way call.
    pub(super) duration: Option<Nanos>,
    /// If it failed, the reason, which may be empty.
    pub(super) error: Option<String>,
    pub(super) tags: Tags,
    /// What OpenTelemetry calls events, Jaeger logs, and Zipkin annotations.
    pub(super) notes: Vec<(Nanos, String)>,
    /// Whether it stands for a service that recorded nothing, such as a database.
    pub(super) is_inferred: bool,
}

impl Span {
    pub(super) fn tag(&self, keys: &[&str]) -> Option<&str> {
        find_tag(&self.tags, keys)
    }

    /// The HTTP or gRPC status of the reply.
    pub(super) fn status(&self) -> Option<&str> {
        self.tag(&STATUS_KEYS)
    }

    /// Sets `error` from the tags with which Jaeger and Zipkin mark a failure.
    pub(super) fn read_error_tags(&mut self) {
        let flag = self
            .tags
            .iter()
            .find(|(key, value)| key == "error" && value != "false")
            .map(|(_, value)| &**value);
        if flag.is_some() || self.tag(&["otel.status_code"]) == Some("ERROR") {
            let reason = flag.filter(|value| !["", "true", "1"].contains(value));
            let reason = reason.or_else(|| self.tag(&["otel.status_description", "error.message"]));
            self.error = Some(reason.unwrap_or_default().to_string());
        }
    }

    /// Adds another report of the same span. Zipkin's clients may send a span in parts, and
    /// exporters retry.
    pub(super) fn merge(&mut self, other: Span) {
        for (own, other) in [
            (&mut self.service, other.service),
            (&mut self.instance, other.instance),
            (&mut self.name, other.name),
        ] {
            if own.is_empty() {
                *own = other;
            }
        }
        if self.kind == Kind::Internal {
            self.kind = other.kind;
        }
        self.parent_id = self.parent_id.take().or(other.parent_id);
        self.start = self.start.or(other.start);
        self.duration = self.duration.max(other.duration);
        self.error = self.error.take().or(other.error);
        self.links.extend(other.links);
        self.tags.extend(other.tags);
        self.notes.extend(other.notes);
    }
}
