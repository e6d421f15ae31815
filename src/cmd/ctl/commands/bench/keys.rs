//! Generates keys as etcd's benchmark does: a varint padded with zeros.

use bytes::Bytes;

use crate::cmd::Error;

/// Returns a key of `size` bytes that starts with `number`, encoded as by Go's `binary.PutVarint`.
pub(crate) fn key(number: u64, size: usize) -> Bytes {
    let mut key = Vec::with_capacity(size);
    prost::encoding::encode_varint(number << 1, &mut key);
    key.resize(size, 0);
    key.into()
}

/// Checks that `size` bytes can encode `space` distinct keys.
pub(super) fn check(size: u64, space: u64) -> Result<usize, Error> {
    if space == 0 || space > 1 << 62 {
        return Err(Error::usage(format!("expected positive --key-space-size, got ({space})")));
    }
    let bits = u64::BITS - ((space - 1) << 1).leading_zeros();
    let needed = u64::from(bits.div_ceil(7)).max(1);
    if size < needed {
        return Err(Error::usage(format!(
            "--key-size {size} is too small for {space} keys: {needed} bytes are needed"
        )));
    }
    Ok(usize::try_from(size).unwrap_or(usize::MAX))
}

/// Returns random bytes, so that compression cannot affect the results.
pub(super) fn random(size: u64) -> Bytes {
    std::iter::repeat_with(|| fastrand::u8(..)).take(usize::try_from(size).unwrap_or(0)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_go_varints() {
        for (number, front) in
            [(0, &[0][..]), (1, &[2]), (63, &[126]), (64, &[128, 1]), (300, &[0xd8, 4])]
        {
            let key = key(number, 8);
            assert_eq!(&key[..front.len()], front, "{number}");
            assert!(key[front.len()..].iter().all(|byte| *byte == 0));
        }
    }

    #[test]
    fn key_size_must_fit_the_key_space() {
        for (size, space, fits) in
            [(1, 64, true), (1, 65, false), (2, 8192, true), (2, 8193, false)]
        {
            assert_eq!(check(size, space).is_ok(), fits, "{space} in {size}");
            if fits {
                let size = usize::try_from(size).unwrap();
                let all: std::collections::HashSet<_> = (0..space).map(|n| key(n, size)).collect();
                assert_eq!(all.len() as u64, space);
            }
        }
        assert!(check(8, 0).is_err());
    }
}
