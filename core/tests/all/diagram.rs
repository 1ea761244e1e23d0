//! The parts of `lightcone-diagram`, each by itself. `figures` tests whole figures of runs.

mod axes;
mod damage;
mod defects;
mod font;
mod history;
mod index;
mod layout;
mod log;
mod search;
mod svg;
mod tooltips;
