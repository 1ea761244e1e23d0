//! Panels such as the inspector, the rules, the lab's views and the event table.

mod clocks;
mod events;
mod inspector;
mod lab;
mod metrics;
mod rules;

pub(crate) use clocks::{ClockTable, RelationView};
pub(crate) use events::EventTable;
pub(crate) use inspector::{ScreenReaderStatus, WhySection, compare_clocks};
pub(crate) use lab::{LabPanel, hue_class};
pub(crate) use metrics::MetricsPanel;
pub(crate) use rules::{RulesSection, rules_summary};
