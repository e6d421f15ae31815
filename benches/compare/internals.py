"""Measures `ek-dump-logs --frames`, `ek-dump-db tree` and `locate` next to etcd's dump tools.

The directory of etcd's programs must also hold etcd-dump-db and etcd-dump-logs.
The etcd-dump-logs of 3.7.1 panics on a log of 3.7, so take either it or the server from 3.6.
With --baseline DIR, it also compares calls without --debug with those of another build.
"""

import argparse
import sys
import tempfile
from pathlib import Path

from offline_status import print_row
from processes import output, serve
from verify import TARGET, medians, parse_arguments

KEY = "/registry/pods/1"


def write_data(etcd: Path, data: Path, keys: int) -> None:
    """Writes one entry per key. Without a .snap file, each tool prints the whole WAL."""
    load = f"put --conns=4 --clients=256 --key-size=32 --val-size=256 --sequential-keys --key-space-size={keys}"
    with serve(etcd / "etcd", data, extra=[f"--snapshot-count={2 * keys}", "--max-wals=0"]) as server:
        output(etcd / "benchmark", *server.client_flags, *load.split(), f"--total={keys}")
        output(etcd / "etcdctl", *server.client_flags, "put", KEY, "last")
        # A defragmentation commits the last write to the database.
        output(etcd / "etcdctl", *server.client_flags, "defrag", "--command-timeout=5m")


def main() -> None:
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--baseline", type=Path)
    own, sys.argv[1:] = parser.parse_known_args()
    args = parse_arguments(__doc__)
    etcd, ours = args.etcd.resolve(), args.etcdkit.resolve()
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        write_data(etcd, work / "data", args.keys)
        print("| Command | etcdkit | Reference | Time ratio |\n|---|--:|--:|--:|")
        commands: list[list[object]] = [
            [ours / "ek-dump-db", "tree", "data"],
            [ours / "ek-dump-db", "locate", "data", KEY],
            [etcd / "etcd-dump-db", "iterate-bucket", "data", "key"],
        ]
        tree, locate, reference = medians(commands, work, args.rounds)
        print_row("`tree`", [tree, reference])
        print_row("`locate`", [locate, reference])
        commands = [[ours / "ek-dump-logs", "--frames", "data"], [etcd / "etcd-dump-logs", "data"]]
        print_row("`--frames`", medians(commands, work, args.rounds))
        if own.baseline:
            with serve(ours / "ekd", work / "empty") as server:
                load = [*server.client_flags, "bench", "range", KEY, f"--total={args.keys // 20}"]
                commands = [[build / "ekctl", *load] for build in (ours, own.baseline.resolve())]
                print_row("`ekctl bench range`", medians(commands, work, args.rounds))


if __name__ == "__main__":
    main()
