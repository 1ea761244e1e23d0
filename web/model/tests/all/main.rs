//! Does what users do, on a page in a simulated browser. Start with [`tab::Tab`].

mod browser;
mod tab;

mod sharing;
