//! Replaces the passwords, password hashes and tokens in the payload of a WAL entry.
//!
//! This works on the encoding, so unknown fields stay, and a damaged payload is masked too.

use super::wire::{BYTES, Wire};
use super::write;

const MASK: &[u8] = b"<value removed>";

/// The fields of `InternalRaftRequest` that hold secrets, each with its secret fields.
const SECRET_FIELDS: [(u32, [u32; 2]); 3] = [
    (1012, [2, 3]), // authenticate: password, simple_token
    (1100, [2, 4]), // auth_user_add: password, hashedPassword
    (1103, [2, 3]), // auth_user_change_password: password, hashedPassword
];

/// The fields `Path` and `Val` of a v2 request, and the directory of the v2 users.
const V2_PATH: u32 = 3;
const V2_VALUE: u32 = 4;
const V2_USERS: &[u8] = b"/2/users/";

/// The field `Data` of `raftpb.Entry`.
const ENTRY_DATA: u32 = 4;

/// Returns a masked copy of a v3 or v2 request, or `None` if it has no secret.
pub(crate) fn mask_request(request: &[u8]) -> Option<Vec<u8>> {
    let mut is_v2_user = false;
    rewrite(request, |number, value| {
        is_v2_user |= number == V2_PATH && value.starts_with(V2_USERS);
        if is_v2_user && number == V2_VALUE && !value.is_empty() {
            return Some(MASK.to_vec());
        }
        let (_, secrets) = SECRET_FIELDS.iter().find(|(field, _)| *field == number)?;
        rewrite(value, |number, secret| {
            (secrets.contains(&number) && !secret.is_empty()).then(|| MASK.to_vec())
        })
    })
}

/// Like [`mask_request`], for an encoded `raftpb.Entry`.
pub(crate) fn mask_entry(entry: &[u8]) -> Option<Vec<u8>> {
    rewrite(entry, |number, data| if number == ENTRY_DATA { mask_request(data) } else { None })
}

/// Replaces the length-delimited fields for which `replace` returns a value, if there are any.
fn rewrite(
    message: &[u8],
    mut replace: impl FnMut(u32, &[u8]) -> Option<Vec<u8>>,
) -> Option<Vec<u8>> {
    let mut wire = Wire::new(message);
    let mut out = Vec::new();
    let mut copied = 0;
    while let Ok(Some(tag)) = wire.tag() {
        if tag.wire != BYTES {
            match wire.skip(tag) {
                Ok(_) => continue,
                Err(_) => break,
            }
        }
        let Ok(value) = wire.bytes(tag) else { break };
        if let Some(new) = replace(tag.number, value) {
            out.extend_from_slice(message.get(copied..tag.start)?);
            write::bytes(&mut out, tag.number, &new);
            copied = wire.at();
        }
    }
    let rest = message.get(copied..)?;
    (copied > 0).then(|| [&out, rest].concat())
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;
    use crate::pb::etcdserverpb::{
        AuthUserAddRequest, AuthUserChangePasswordRequest, InternalAuthenticateRequest,
        InternalRaftRequest, PutRequest, Request,
    };

    fn with_secrets(secret: &str) -> Vec<u8> {
        let name = || "bob".into();
        let secret = || secret.to_owned();
        let request = InternalRaftRequest {
            id: 7,
            authenticate: Some(InternalAuthenticateRequest {
                name: name(),
                password: secret(),
                simple_token: secret(),
            }),
            auth_user_add: Some(AuthUserAddRequest {
                name: name(),
                password: secret(),
                hashed_password: secret(),
                options: None,
            }),
            auth_user_change_password: Some(AuthUserChangePasswordRequest {
                name: name(),
                password: secret(),
                hashed_password: secret(),
            }),
            ..Default::default()
        };
        request.encode_to_vec()
    }

    #[test]
    fn only_secrets_change() {
        assert_eq!(mask_request(&with_secrets("hunter2")), Some(with_secrets("<value removed>")));
        assert_eq!(mask_request(&with_secrets("")), None);
        let put = PutRequest { key: "/2/users/a".into(), value: "v".into(), ..Default::default() };
        let put = InternalRaftRequest { put: Some(put), ..Default::default() };
        assert_eq!(mask_request(&put.encode_to_vec()), None);
    }

    #[test]
    fn v2_user_loses_its_hash() {
        let request = |path: &str, value: &str| {
            let path = Some(path.into());
            let val = Some(value.into());
            Request { method: Some("PUT".into()), path, val, ..Default::default() }.encode_to_vec()
        };
        let masked = request("/2/users/bob", "<value removed>");
        assert_eq!(mask_request(&request("/2/users/bob", "hash")), Some(masked));
        assert_eq!(mask_request(&request("/1/color", "green")), None);
    }
}
