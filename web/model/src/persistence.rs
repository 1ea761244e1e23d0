//! What outlasts the page: stored work, links and files. It knows neither the session nor a feature.

pub(crate) mod migrations;
pub mod saved_file;
pub mod share_link;
pub mod storage;
pub mod work;
