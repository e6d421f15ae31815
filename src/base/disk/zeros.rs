//! Tests and fills long runs of zeros a block at a time. Most of a new WAL segment is such a run.

static BLOCK: [u8; 4096] = [0; 4096];

pub(crate) fn is_zero(bytes: &[u8]) -> bool {
    bytes.chunks(BLOCK.len()).all(|chunk| *chunk == BLOCK[..chunk.len()])
}

pub(crate) fn first_not_zero(bytes: &[u8]) -> Option<usize> {
    let from = bytes.chunks(BLOCK.len()).position(|chunk| !is_zero(chunk))? * BLOCK.len();
    bytes[from..].iter().position(|byte| *byte != 0).map(|index| from + index)
}

/// Like `content.resize(length, 0)`, which an unoptimized build runs byte by byte.
#[cfg(any(test, feature = "test-util"))]
pub(super) fn resize(content: &mut Vec<u8>, length: usize) {
    content.truncate(length);
    content.reserve(length - content.len());
    while content.len() < length {
        content.extend_from_slice(&BLOCK[..BLOCK.len().min(length - content.len())]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_byte_in_any_block_is_found() {
        let mut bytes = vec![1];
        resize(&mut bytes, 0);
        resize(&mut bytes, 10_000);
        assert_eq!(bytes, [0; 10_000]);
        assert!(is_zero(&bytes));
        for at in [0, 4095, 4096, 9999] {
            bytes[at] = 1;
            assert!(!is_zero(&bytes), "{at}");
            assert_eq!(first_not_zero(&bytes), Some(at));
            bytes[at] = 0;
        }
    }
}
