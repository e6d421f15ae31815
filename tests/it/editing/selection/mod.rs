//! Tests of the flags that select keys, across the commands.

mod model;
mod slips;
mod tasks;
