//! Computes what accompanies a diagram but needs no layout: the data of charts, and the summary of a
//! violation.

pub mod time_series;
pub mod violation_summary;
