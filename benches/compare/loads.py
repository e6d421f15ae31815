"""Compares ekd with etcd from one client to saturation, and prints the table for docs/measured.md."""

import argparse
import re
import tempfile
from collections.abc import Callable
from pathlib import Path
from statistics import median

from pipeline import puts_per_second
from processes import Server, output, serve
from workloads import Workloads, cpu_microseconds

TARGET = Path(__file__).resolve().parents[2] / "target"
SIZES = "--key-size=16 --val-size=256 --key-space-size=100000"
CLIENTS = "--conns=100 --clients=100"


def rows(workloads: Workloads) -> list[tuple[str, str, Callable[[Server], float]]]:
    """Returns the name, unit and function of each measurement."""

    def cpu(line: str, total: int) -> Callable[[Server], float]:
        return lambda server: cpu_microseconds(server, lambda: workloads.load(server, line, total)) / total

    return [
        ("CPU per put, one client", " µs", cpu(f"put {SIZES}", 4000)),
        ("CPU per put, 5,000 per second", " µs", cpu(f"put {CLIENTS} --rate=5000 {SIZES}", 12000)),
        ("CPU per read, 5,000 per second", " µs", cpu(f"range key {CLIENTS} --rate=5000", 12000)),
        ("CPU per keepalive", " µs", cpu(f"lease-keepalive {CLIENTS}", 60000)),
        ("Pipelined puts per second", "", lambda server: puts_per_second(server.port, 150000, 10, 100)),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl and benchmark")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each server (default: 3)")
    parser.add_argument("--only", default="", metavar="REGEX", help="run the rows whose names match")
    args = parser.parse_args()
    if args.rounds < 1:
        parser.error("--rounds must be at least 1")
    TARGET.mkdir(exist_ok=True)
    # The system's temporary directory may be in memory, where fsync costs nothing.
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        workloads = Workloads(args.etcd.resolve(), args.etcdkit.resolve(), Path(scratch), keys=0)
        selected = [row for row in rows(workloads) if re.search(args.only, row[0])]
        if not selected:
            parser.error(f"no row matches {args.only!r}")

        def run(measure: Callable[[Server], float], ours: bool) -> float:
            with serve(workloads.tool(ours, "etcd"), workloads.unused_directory()) as server:
                workloads.ctl(server, "put", "key", "v" * 256)
                return measure(server)

        version = output(workloads.etcd / "etcd", "--version").split()[2]
        print(f"| Measurement | etcd {version} | ekd | Ratio | Range of rounds |\n|---|--:|--:|--:|--:|")
        for name, unit, measure in selected:
            rounds = [{ours: run(measure, ours) for ours in (n % 2 == 1, n % 2 == 0)} for n in range(args.rounds)]
            etcd, ekd = (median(each[ours] for each in rounds) for ours in (False, True))
            spread = sorted(each[True] / each[False] for each in rounds)
            figures = " | ".join(f"{float(f'{figure:.3g}'):,g}{unit}" for figure in (etcd, ekd))
            print(f"| {name} | {figures} | {ekd / etcd:.2f} | {spread[0]:.2f} to {spread[-1]:.2f} |", flush=True)


if __name__ == "__main__":
    main()
