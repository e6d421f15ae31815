//! Describes the requests that both a client and the WAL can hold.

use super::{RequestWords, txn};
use crate::pb::etcdserverpb as pb;
use crate::pb::etcdserverpb::range_request::{SortOrder, SortTarget};

pub(crate) trait Describe {
    /// Adds the fields that may be shown, without the name of the method.
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords;
}

impl Describe for pb::RangeRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words
            .range(&self.key, &self.range_end)
            .number("limit", self.limit)
            .number("revision", self.revision);
        if self.sort_order() != SortOrder::None {
            words.field("sort_order", self.sort_order().as_str_name());
        }
        if self.sort_target() != SortTarget::Key {
            words.field("sort_target", self.sort_target().as_str_name());
        }
        words
            .flag("serializable", self.serializable)
            .flag("keys_only", self.keys_only)
            .flag("count_only", self.count_only)
            .number("min_mod_revision", self.min_mod_revision)
            .number("max_mod_revision", self.max_mod_revision)
            .number("min_create_revision", self.min_create_revision)
            .number("max_create_revision", self.max_create_revision)
    }
}

impl Describe for pb::PutRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words
            .key(&self.key)
            .field("value_size", self.value.len())
            .lease(self.lease)
            .flag("prev_kv", self.prev_kv)
            .flag("ignore_value", self.ignore_value)
            .flag("ignore_lease", self.ignore_lease)
    }
}

impl Describe for pb::DeleteRangeRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words.range(&self.key, &self.range_end).flag("prev_kv", self.prev_kv)
    }
}

impl Describe for pb::TxnRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        txn::describe(words, self, None)
    }
}

impl Describe for pb::CompactionRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words.field("revision", self.revision).flag("physical", self.physical)
    }
}

impl Describe for pb::LeaseGrantRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words.lease(self.id).field("ttl", self.ttl)
    }
}

impl Describe for pb::LeaseRevokeRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words.lease(self.id)
    }
}

impl Describe for pb::AlarmRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words.word(self.action().as_str_name());
        words.flag(self.alarm().as_str_name(), self.alarm != 0).member(self.member_id)
    }
}

impl Describe for pb::AuthRoleGrantPermissionRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        let grant = self.perm.clone().unwrap_or_default();
        words.name("role", &self.name).word(grant.perm_type().as_str_name());
        words.range(&grant.key, &grant.range_end)
    }
}

impl Describe for pb::AuthRoleRevokePermissionRequest {
    fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
        words.name("role", &self.role).range(&self.key, &self.range_end)
    }
}

/// Describes a request by the users and roles that it names.
macro_rules! names {
    ($type:ident: $($label:literal $field:ident),+) => {
        impl Describe for pb::$type {
            fn describe<'a>(&self, words: &'a mut RequestWords) -> &'a mut RequestWords {
                words$(.name($label, &self.$field))+
            }
        }
    };
}

names!(AuthUserAddRequest: "user" name);
names!(AuthUserGetRequest: "user" name);
names!(AuthUserDeleteRequest: "user" name);
names!(AuthUserChangePasswordRequest: "user" name);
names!(AuthUserGrantRoleRequest: "user" user, "role" role);
names!(AuthUserRevokeRoleRequest: "user" name, "role" role);
names!(AuthRoleAddRequest: "role" name);
names!(AuthRoleGetRequest: "role" role);
names!(AuthRoleDeleteRequest: "role" role);
