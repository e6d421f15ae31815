//! Tests of the flags that select keys, across the commands.

mod cost;
mod ls;
mod model;
mod slips;
mod tasks;
