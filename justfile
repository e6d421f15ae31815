# Optional shortcuts. CI runs .ci/run.

check: fmt lint test

fmt:
    cargo fmt --check

lint:
    cargo clippy --locked --all-targets -- -D warnings

test:
    cargo test --locked

# Rewrites the man pages, completions and golden files that tests compare.
update:
    UPDATE=1 cargo test --locked
