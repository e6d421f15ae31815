//! Tests of the flags that select keys, across the commands.

mod cost;
mod model;
mod slips;
mod tasks;
