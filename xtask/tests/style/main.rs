//! Project conventions: size limits, layering and accurate documentation.

mod documents;
mod layers;
mod sizes;
mod sources;
