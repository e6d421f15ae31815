"""Compares `ekutl verify` with an earlier build, on a snapshot and on data directories with a WAL."""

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

from processes import output, serve, times

TARGET = Path(__file__).resolve().parents[2] / "target"
INPUTS = ("snapshot.db", "puts", "swaps", "replay")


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
    with serve(etcd / "etcd", shutil.copytree(work / "swaps", work / "replay")) as server:
        # Only a replay evaluates a comparison of values.
        compare = {"key": "YQ==", "target": "VALUE", "value": "YQ=="}
        put = {"request_put": {"key": "YQ=="}}
        call(HTTPConnection("127.0.0.1", server.port), "txn", compare=[compare], success=[put])


def compare_builds(programs: list[Path], work: Path, rounds: int) -> None:
    print("| Input | Before | Now | Ratio | CPU before | CPU now | Ratio |\n|---|--:|--:|--:|--:|--:|--:|")
    for name in INPUTS:
        # The first round warms the page cache.
        runs = [[times(program, "verify", work / name) for program in programs] for _ in range(rounds + 1)][1:]
        cells = [name]
        for kind in range(2):
            before, now = (median(run[build][kind] for run in runs) for build in range(2))
            cells += [f"{before:.2f} s", f"{now:.2f} s", f"{now / before:.2f}"]
        print("|", " | ".join(cells), "|", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl and benchmark")
    parser.add_argument("--before", type=Path, metavar="EKUTL", required=True, help="the earlier build")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=1_000_000, help="default: 1000000")
    parser.add_argument("--rounds", type=int, default=7, help="default: 7")
    args = parser.parse_args()
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        write_inputs(args.etcd.resolve(), Path(scratch), args.keys)
        compare_builds([args.before.resolve(), args.etcdkit.resolve() / "ekutl"], Path(scratch), args.rounds)


if __name__ == "__main__":
    main()
