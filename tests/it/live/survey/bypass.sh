# shellcheck shell=bash
# The certificate logs every request in as root. This release has authorization bypasses.
warns() {
    ekctl doctor --sample 0 -w json >out || :
    is '[.findings[] | select(.message | contains("authorization bypasses")) | .status] == '"$1"
}
warns '["warning"]'
ekctl auth disable
warns '[]'
