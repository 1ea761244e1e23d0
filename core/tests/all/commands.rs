//! Console lines and HTTP requests.

mod console;
mod http;
