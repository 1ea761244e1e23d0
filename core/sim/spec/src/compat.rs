//! The names that methods and types had in released versions, for code outside this repository.

use crate::{
    Delay, ExerciseSettings, Fields, HttpKey, HttpRoute, NodeSelection, Param, ParamType, Phases,
    Setup, Value, Values,
};

pub use crate::{ClockLabels as Labels, RuleKind as Sort};

#[doc(hidden)]
impl Delay {
    pub fn least_us(self) -> u64 {
        self.min_us()
    }
    pub fn slow_us(self) -> u64 {
        self.p95_us()
    }
}

#[doc(hidden)]
impl ExerciseSettings {
    pub const USUAL: ExerciseSettings = Self::DEFAULT;
}

#[doc(hidden)]
impl Fields {
    pub fn given(&self, name: &str) -> Option<&Value> {
        self.explicit_value(name)
    }
    pub fn leave(&mut self, name: &str) -> bool {
        self.unset(name)
    }
    pub fn set_or_leave(&mut self, params: &'static [Param], name: &'static str, value: Value) {
        self.set_unless_default(params, name, value)
    }
    pub fn whole(&self, params: &'static [Param]) -> Fields {
        self.with_defaults(params)
    }
}

#[doc(hidden)]
impl HttpKey {
    pub const fn needed(name: &'static str) -> HttpKey {
        Self::required(name)
    }
}

#[doc(hidden)]
impl HttpRoute {
    pub fn matches<'t>(&self, path: &'t str) -> Option<Vec<(&'static str, &'t str)>> {
        self.capture_args(path)
    }
    pub fn takes_path(&self, target: &str) -> bool {
        self.matches_path(target)
    }
}

#[doc(hidden)]
impl NodeSelection {
    pub const fn takes(self, index: usize) -> bool {
        self.includes(index)
    }
}

#[doc(hidden)]
impl Param {
    pub const fn needed(
        name: &'static str,
        param_type: ParamType,
        description: &'static str,
    ) -> Param {
        Self::required(name, param_type, description)
    }
}

#[doc(hidden)]
impl Phases {
    pub fn counts(&self, word: &str) -> bool {
        self.is_phase_band(word)
    }
}

#[doc(hidden)]
impl Setup {
    pub fn turn(&mut self, switch: &'static str) -> bool {
        self.toggle_switch(switch)
    }
}

#[doc(hidden)]
impl<'a> Values<'a> {
    pub fn of(params: &'static [Param], fields: &'a Fields) -> Values<'a> {
        Self::new(params, fields)
    }
}
