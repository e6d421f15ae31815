"""Measures `ekutl verify`, next to `etcdutl snapshot status`, on a snapshot and on data directories."""

import argparse
import json
import random
import shutil
import tempfile
from base64 import b64encode
from http.client import HTTPConnection
from pathlib import Path
from statistics import median
from typing import Any

from processes import measure, output, serve

TARGET = Path(__file__).resolve().parents[2] / "target"
INPUTS = ("snapshot.db", "puts", "swaps")


def call(connection: HTTPConnection, method: str, **request: object) -> Any:
    connection.request("POST", f"/v3/kv/{method}", json.dumps(request))
    response = connection.getresponse()
    if response.status != 200:
        raise SystemExit(f"{method} failed: {response.read()!r}")
    return json.load(response)


def swap(connection: HTTPConnection, count: int) -> None:
    """Writes as Kubernetes does. One request in 20 has an outdated revision, and one in 10 deletes."""
    rng = random.Random(1)
    revisions: dict[str, tuple[int, int]] = {}
    for number in range(1, count + 1):
        key = b64encode(f"/registry/pods/{rng.randrange(count // 10)}".encode()).decode()
        previous, current = revisions.get(key, (0, 0))
        expected = previous if rng.random() < 0.05 else current
        deletes = expected != 0 and rng.random() < 0.1
        put = {"request_put": {"key": key, "value": b64encode(rng.randbytes(2048)).decode()}}
        write = {"request_delete_range": {"key": key}} if deletes else put
        compare = {"key": key, "target": "MOD", "mod_revision": expected}
        reply = call(connection, "txn", compare=[compare], success=[write], failure=[{"request_range": {"key": key}}])
        revision = int(reply["header"]["revision"])
        if reply.get("succeeded"):
            revisions[key] = (current, 0 if deletes else revision)
        if number % (count // 4) == 0:
            call(connection, "compaction", revision=revision - count // 8, physical=True)


def write_inputs(etcd: Path, work: Path, keys: int) -> None:
    """Each directory continues the previous one."""
    load = f"txn-put --conns=4 --clients=16 --txn-ops=128 --key-size=32 --val-size=256 --key-space-size={keys}".split()
    with serve(etcd / "etcd", work / "puts") as server:
        output(etcd / "benchmark", *server.client_flags, *load, f"--total={keys // 128}")
        output(etcd / "etcdctl", *server.client_flags, "snapshot", "save", work / "snapshot.db")
    with serve(etcd / "etcd", shutil.copytree(work / "puts", work / "swaps")) as server:
        swap(HTTPConnection("127.0.0.1", server.port), keys // 25)


def medians(commands: list[list[object]], work: Path, rounds: int) -> list[tuple[float, float]]:
    """Runs the commands in turn. Returns the median seconds and MiB of each."""
    # The first round warms the page cache.
    runs = [[measure(*command, cwd=work) for command in commands] for _ in range(rounds + 1)][1:]
    return [(median(run[at][0] for run in runs), median(run[at][1] for run in runs)) for at in range(len(commands))]


def parse_arguments(description: str | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl, etcdutl and benchmark")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=1_000_000, help="default: 1000000")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    return parser.parse_args()


def main() -> None:
    args = parse_arguments(__doc__)
    etcd, ekutl = args.etcd.resolve(), args.etcdkit.resolve() / "ekutl"
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        write_inputs(etcd, Path(scratch), args.keys)
        print("| Input | `ekutl verify` | `etcdutl snapshot status` on its database |\n|---|--:|--:|")
        for name in INPUTS:
            database = name if name.endswith(".db") else f"{name}/member/snap/db"
            commands: list[list[object]] = [[ekutl, "verify", name], [etcd / "etcdutl", "snapshot", "status", database]]
            cells = [
                f"{seconds:.2f} s, {mib:.0f} MiB" for seconds, mib in medians(commands, Path(scratch), args.rounds)
            ]
            print("|", " | ".join([name, *cells]), "|", flush=True)


if __name__ == "__main__":
    main()
