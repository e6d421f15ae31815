//! A hasher for collision tests. It returns only 0 to 6, so every `KeyLocationSet` tag is zero.

use std::hash::Hasher;

#[derive(Default)]
pub(super) struct WeakHasher(u64);

impl Hasher for WeakHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = self.0.wrapping_add(bytes.iter().map(|byte| u64::from(*byte)).sum());
    }

    fn finish(&self) -> u64 {
        self.0 % 7
    }
}
