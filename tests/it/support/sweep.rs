//! Chooses the items of a sweep, which is a test that tries many commands, flags, inputs or seeds.
//!
//! A sweep tries a sample by default, and the sample is the same in every run. `ETCDKIT_FULL=1`
//! selects all items. So does `ETCDKIT_SEEDS`, which also sets the number of seeds.
//! The library's unit tests include this file too.

use std::collections::HashSet;
use std::env;
use std::fmt::Debug;

/// A sample has one of this many seeds.
const SEEDS_PER_SAMPLE: u64 = 8;

fn is_full() -> bool {
    match env::var_os("ETCDKIT_FULL") {
        None => env::var_os("ETCDKIT_SEEDS").is_some(),
        Some(value) if value == "1" => true,
        Some(value) => panic!("ETCDKIT_FULL must be 1, found {value:?}"),
    }
}

/// Returns the items that this run tries, in their order.
///
/// `kinds` classifies an item in `N` ways, such as by its command and by its format. The sample has
/// an item of each kind, but not of each combination.
pub(crate) fn choose<T, const N: usize>(
    items: impl IntoIterator<Item = T>,
    kinds: impl Fn(&T) -> [String; N],
) -> Vec<T> {
    let items = Vec::from_iter(items);
    let total = items.len();
    let chosen = if is_full() { items } else { sample(items, kinds) };
    report(chosen.len() as u64, total as u64);
    chosen
}

/// Returns the items that this run tries, if they are all of one kind. A sample has the last one.
pub(crate) fn last_or_all<T>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items = Vec::from_iter(items);
    let total = items.len();
    if !is_full() {
        items.drain(..total.saturating_sub(1));
    }
    report(items.len() as u64, total as u64);
    items
}

/// Returns how many seeds this run tries, if a full run tries `full`.
pub(crate) fn seeds(full: u64) -> u64 {
    if let Ok(count) = env::var("ETCDKIT_SEEDS") {
        return count.parse().expect("ETCDKIT_SEEDS is a number");
    }
    let chosen = if is_full() { full } else { full.div_ceil(SEEDS_PER_SAMPLE) };
    report(chosen, full);
    chosen
}

#[expect(clippy::print_stdout, reason = "a failed test shows whether it tried a sample")]
fn report(chosen: u64, total: u64) {
    assert!(chosen > 0, "the sweep has no items");
    println!("sweep: {chosen} of {total} items");
}

fn sample<T, const N: usize>(items: Vec<T>, kinds: impl Fn(&T) -> [String; N]) -> Vec<T> {
    let mut candidates = Vec::from_iter(items.iter().map(kinds).enumerate());
    // The first item of a kind is often its simplest one.
    fastrand::Rng::with_seed(1).shuffle(&mut candidates);
    let mut covered = HashSet::new();
    let mut is_chosen = vec![false; items.len()];
    // Items that add the most kinds come first, which keeps the sample small.
    for wanted in (1..=N).rev() {
        for (index, kinds) in &candidates {
            let new = kinds.iter().enumerate().filter(|kind| !covered.contains(kind)).count();
            if new >= wanted {
                covered.extend(kinds.iter().enumerate());
                is_chosen[*index] = true;
            }
        }
    }
    items.into_iter().zip(is_chosen).filter(|(_, is_chosen)| *is_chosen).map(|it| it.0).collect()
}

/// Returns every pair of a row and a column.
pub(crate) fn cells<A: Clone, B: Clone>(
    rows: impl IntoIterator<Item = A>,
    columns: impl IntoIterator<Item = B>,
) -> Vec<(A, B)> {
    let columns = Vec::from_iter(columns);
    let of_row = |row: A| columns.iter().map(move |column| (row.clone(), column.clone()));
    rows.into_iter().flat_map(of_row).collect()
}

/// Returns the pairs that this run tries. A sample has each row and each column.
pub(crate) fn pairs<A: Clone + Debug, B: Clone + Debug>(
    rows: impl IntoIterator<Item = A>,
    columns: impl IntoIterator<Item = B>,
) -> Vec<(A, B)> {
    choose(cells(rows, columns), |(row, column)| [format!("{row:?}"), format!("{column:?}")])
}

#[test]
fn sample_has_each_kind_and_keeps_the_order() {
    let kinds = |(row, column): &(u32, u32)| [row.to_string(), column.to_string()];
    let chosen = sample(cells(0..7, 0..4), kinds);
    assert_eq!(Vec::from_iter(chosen.iter().map(|cell| cell.0)), [0, 1, 2, 3, 4, 5, 6]);
    assert_eq!(HashSet::from_iter(chosen.iter().map(|cell| cell.1)), HashSet::from([0, 1, 2, 3]));
    assert_eq!(sample(cells(0..7, 0..4), kinds), chosen);
}
