#!/usr/bin/env python3
"""Compares the decoder and the encoder with the compatibility data that k8s.io/api publishes.

That module has each built-in kind as protobuf and as JSON, with every field set. This script
stores the protobuf in a temporary ekd and compares `ekctl get -w k8s-json` with the JSON.
It also checks that `k8s encode` and `k8s decode` turn the JSON into itself.

usage: check.py BIN_DIR MODULE_VERSION...    (v0.24.0 or later)
"""

import base64
import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path


def differences(want: object, got: object, path: str = "") -> Iterator[str]:
    if isinstance(want, dict) and isinstance(got, dict):
        for name in want | got:
            yield from differences(want.get(name, ...), got.get(name, ...), f"{path}.{name}")
    elif isinstance(want, list) and isinstance(got, list) and len(want) == len(got):
        for one, other in zip(want, got, strict=True):
            yield from differences(one, other, f"{path}[]")
    elif want != got:
        yield f"{path}: expected {want!r:.60}, found {got!r:.60}"


def round_trip(binaries: Path, document: object) -> object:
    data = json.dumps(document).encode()
    for command in (["encode"], ["decode", "-w", "json", "--show-secrets"]):
        run = subprocess.run(
            [binaries / "ekutl", "k8s", *command], input=data, capture_output=True, check=False
        )
        if run.returncode != 0:
            return run.stderr.decode()
        data = run.stdout
    return json.loads(data)


def check(binaries: Path, version: str) -> int:
    # If the module asks for a newer Go, the command fails after it has unpacked the files.
    module = f"k8s.io/api@{version}"
    download = subprocess.run(["go", "mod", "download", module], capture_output=True, text=True)
    cache = subprocess.check_output(["go", "env", "GOMODCACHE"], text=True).strip()
    directory = Path(cache, module, "testdata/HEAD")
    if not directory.is_dir():
        raise SystemExit(f"cannot download {module}: {download.stderr}")
    expected = {}
    for file in sorted(directory.glob("*.json")):
        document = json.loads(file.read_text())
        # Kinds without a name, such as request options, are never stored.
        if "name" in document.get("metadata", {}):
            expected[file.stem] = document
    records = []
    for name in expected:
        value = base64.b64encode((directory / f"{name}.pb").read_bytes()).decode()
        records.append(json.dumps({"type": "key", "key": name, "value_b64": value}))
    script = (
        '"$0" import --skip-checksum >/dev/null && "$0" get "" --prefix -w k8s-json --show-secrets'
    )
    output = subprocess.check_output(
        [binaries / "ekd", "run", "--", "sh", "-c", script, binaries / "ekctl"],
        input="\n".join(records).encode(),
    )
    failed = 0
    for name, line in zip(sorted(expected), output.splitlines(), strict=True):
        want, decoded = expected[name], json.loads(line)
        # `get` takes resourceVersion from etcd.
        decoded["metadata"]["resourceVersion"] = want["metadata"]["resourceVersion"]
        found = list(differences(want, decoded))
        found += differences(want, round_trip(binaries, want), "after encoding: ")
        if found:
            print(f"FAIL {name}: {found[0]} ({len(found)} differences)")
            failed += 1
    print(f"{version}: {len(expected) - failed} passed, {failed} failed")
    return failed


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    sys.exit(sum(check(Path(sys.argv[1]).resolve(), version) for version in sys.argv[2:]) > 0)
