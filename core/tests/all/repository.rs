//! Project conventions: size limits, layering and accurate documentation.

mod adding_a_lab;
mod documents;
mod layers;
mod sizes;
mod sources;
