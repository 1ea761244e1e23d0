//! The entries of a [`ScriptProfile`](super::ScriptProfile).

/// How menus, scripts and searches treat an operation.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct OperationHints {
    pub name: &'static str,
    pub menu_label: Option<&'static str>,
    pub is_http_example: bool,
    pub is_timely: bool,
    pub is_searched: bool,
}

impl OperationHints {
    pub const fn new(name: &'static str) -> OperationHints {
        OperationHints {
            name,
            menu_label: None,
            is_http_example: false,
            is_timely: false,
            is_searched: true,
        }
    }

    /// Menus offer it. In the label, `$key` stands for the argument `key`.
    pub const fn in_menus(mut self, label: &'static str) -> OperationHints {
        self.menu_label = Some(label);
        self
    }

    /// An error in an HTTP request shows its route.
    pub const fn http_example(mut self) -> OperationHints {
        self.is_http_example = true;
        self
    }

    /// It must come before a timeout which the same process's previous request has started. A
    /// script's lines up to it wait only for replies.
    pub const fn timely(mut self) -> OperationHints {
        self.is_timely = true;
        self
    }

    /// Random runs leave it out, so that a stored seed keeps its run.
    pub const fn unsearched(mut self) -> OperationHints {
        self.is_searched = false;
        self
    }
}

/// A quantity that an experiment can measure.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct MeasureSpec {
    pub key: &'static str,
    pub name: &'static str,
    /// "ms" for a metric in µs, and empty for a count.
    pub unit: &'static str,
    pub needs_requests: bool,
    pub is_of_whole_run: bool,
}

impl MeasureSpec {
    pub const fn new(key: &'static str, name: &'static str, unit: &'static str) -> MeasureSpec {
        MeasureSpec {
            key,
            name,
            unit,
            needs_requests: true,
            is_of_whole_run: false,
        }
    }

    /// It means something even in a run without requests.
    pub const fn idle(mut self) -> MeasureSpec {
        self.needs_requests = false;
        self
    }

    /// Start-up and idle time change it too.
    pub const fn whole_run(mut self) -> MeasureSpec {
        self.is_of_whole_run = true;
        self
    }
}

/// A short script with a `title` line.
#[derive(Clone, Copy, Debug)]
pub struct ScriptExample {
    pub text: &'static str,
    /// The built-in scenario that tells the same story. They share a menu entry.
    pub twin: Option<&'static str>,
}
