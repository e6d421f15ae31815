"""Measures `ekutl status` next to etcdutl, and `ek-dump-logs -w table` next to etcd-dump-logs.

The directory of etcd's programs must also hold the etcd-dump-logs of 3.6. That of 3.7.1 panics on these logs.
"""

import tempfile
from pathlib import Path

from processes import output, serve
from verify import TARGET, medians, parse_arguments, write_inputs


def write_single_puts(etcd: Path, data: Path, count: int) -> None:
    """The other directories hold transactions of 128 puts, whose rows the table cuts."""
    load = f"put --conns=4 --clients=256 --key-size=32 --val-size=256 --key-space-size={count}".split()
    with serve(etcd / "etcd", data) as server:
        output(etcd / "benchmark", *server.client_flags, *load, f"--total={count}")


def print_row(name: str, results: list[tuple[float, float]]) -> None:
    cells = [f"{seconds:.2f} s, {mib:.1f} MiB" for seconds, mib in results]
    print("|", " | ".join([name, *cells, f"{results[0][0] / results[-1][0]:.2f}"]), "|", flush=True)


def main() -> None:
    args = parse_arguments(__doc__)
    etcd, ours = args.etcd.resolve(), args.etcdkit.resolve()
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        write_inputs(etcd, work, args.keys)
        write_single_puts(etcd, work / "single-puts", args.keys // 2)
        print("| Input | `ekutl status` | `etcdutl snapshot status` | Time ratio |\n|---|--:|--:|--:|")
        for name, database in (("snapshot.db", "snapshot.db"), ("puts", "puts/member/snap/db")):
            reference: list[object] = [etcd / "etcdutl", "snapshot", "status", database]
            print_row(name, medians([[ours / "ekutl", "status", name], reference], work, args.rounds))
        print("\n| Input | `-w table` | Default format | etcd-dump-logs | Time ratio |\n|---|--:|--:|--:|--:|")
        name = "single-puts"
        # Without its .snap files, each tool prints the whole WAL.
        for file in (work / name).glob("member/snap/*.snap"):
            file.unlink()
        default: list[object] = [ours / "ek-dump-logs", name]
        reference = [etcd / "etcd-dump-logs", name]
        print_row(name, medians([[*default, "-w", "table"], default, reference], work, args.rounds))


if __name__ == "__main__":
    main()
