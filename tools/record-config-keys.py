#!/usr/bin/env python3
"""Records which values real etcd accepts for each key of its config file.

Usage: tools/record-config-keys.py ETCD... > tests/fixtures/config-keys.txt

The script runs in a network namespace of its own, and holds the client port there. An etcd that
accepts its file therefore exits when it tries to listen, before it creates any data.
"""

import os
import re
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

# The empty text gives a key without a value.
VALUES = ["5000", '"5000"', "5s", "true", '"true"', "off", "-1", "1.5", "1e3", "[a]", '""', ""]

TLS_KEYS = """cert-file key-file client-cert-file client-key-file client-cert-auth trusted-ca-file auto-tls
    allowed-cn allowed-hostname skip-client-san-verification"""

# The keys of each section. All other keys are named after the flags in `etcd --help`.
SECTIONS = {
    "client-transport-security": TLS_KEYS,
    "peer-transport-security": TLS_KEYS,
    "socket-options": "reuse-port reuse-address",
    "discovery-config": "token",
    "discovery-config.client": "endpoints request-timeout dial-timeout keepalive-time keepalive-timeout",
    "ClientTLSInfo": "CRLFile",
}

# Keys that the help may not list.
UNLISTED_KEYS = ["experimental-snapshot-catch-up-entries", "log-output", "next-cluster-version-compatible"]

HEADER = """\
# Written by tools/record-config-keys.py. Each file has one key, and a dot in a key opens a section.
# A row has one word for each release, and a word has one letter for each value:
#   .  etcd accepts the file, and goes on to open its client port.
#   T  etcd cannot decode the value.
#   x  etcd exits for another reason.
#   -  etcd accepts both 5000 and [a], so it ignores the key. The other values are not tried."""


def output(*command: str, directory: str | None = None) -> str:
    environment = {name: os.environ[name] for name in ["ETCD_UNSUPPORTED_ARCH"] if name in os.environ}
    result = subprocess.run(command, cwd=directory, env=environment, capture_output=True, text=True, timeout=60)
    return result.stdout + result.stderr


def release(etcd: str) -> str:
    return output(etcd, "--version").split()[2]


def known_keys(servers: list[str]) -> list[str]:
    keys = set(UNLISTED_KEYS) | set(SECTIONS)
    for etcd in servers:
        keys.update(re.findall(r"^\s+--([a-z0-9-]+)", output(etcd, "--help"), re.MULTILINE))
    for section, names in SECTIONS.items():
        keys.update(f"{section}.{name}" for name in names.split())
    return sorted(keys)


def config_file(key: str, value: str) -> str:
    lines = [f"{'  ' * depth}{name}:" for depth, name in enumerate(key.split("."))]
    return "\n".join(lines) + f" {value}\n"


def outcome(etcd: str, key: str, value: str) -> str:
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "etcd.yaml").write_text(config_file(key, value))
        log = output(etcd, "--config-file", "etcd.yaml", directory=directory)
        # A value can redirect the log to a file.
        log += "".join(file.read_text() for file in Path(directory).iterdir() if file.is_file())
    if "2379: bind: address already in use" in log:
        return "."
    return "T" if "cannot unmarshal" in log else "x"


def word(etcd: str, key: str) -> str:
    seen = {value: outcome(etcd, key, value) for value in ["5000", "[a]"]}
    if set(seen.values()) == {"."}:
        return "-" * len(VALUES)
    return "".join(seen.get(value) or outcome(etcd, key, value) for value in VALUES)


def record(servers: list[str]) -> None:
    print(HEADER)
    print("releases", *map(release, servers))
    print("values", " | ".join(value or "(none)" for value in VALUES))
    for key in known_keys(servers):
        print(*(word(etcd, key) for etcd in servers), key, flush=True)


def main() -> None:
    arguments = sys.argv[1:]
    if not arguments:
        sys.exit(__doc__)
    if arguments[0] != "--isolated":
        isolated = [sys.executable, __file__, "--isolated", *arguments]
        os.execvp("unshare", ["unshare", "--map-root-user", "--net", *isolated])
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with socket.create_server(("127.0.0.1", 2379)):
        record([os.path.abspath(etcd) for etcd in arguments[1:]])


if __name__ == "__main__":
    main()
