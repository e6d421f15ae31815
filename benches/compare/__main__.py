"""Compares etcdkit with etcd and prints the table for docs/measured.md."""

import argparse
import re
import tempfile
from pathlib import Path
from statistics import median

from chart import bar_chart
from processes import output
from workloads import NAMES, Workloads

TARGET = Path(__file__).resolve().parents[2] / "target"


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python3 benches/compare", description=__doc__)
    parser.add_argument("etcd", type=Path, help=f"directory with {', '.join(NAMES)} and benchmark")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=1_000_000, help="keys in the large database (default: 1000000)")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each tool (default: 3)")
    parser.add_argument("--only", default="", metavar="REGEX", help="run the rows whose names match")
    parser.add_argument("--chart", type=Path, metavar="SVG", help="also write a bar chart")
    args = parser.parse_args()
    if args.rounds < 1 or args.keys < 128:
        parser.error("--rounds must be at least 1, and --keys at least 128")
    needed = [args.etcd / name for name in (*NAMES, "benchmark")] + [args.etcdkit / name for name in NAMES.values()]
    if missing := [str(path) for path in needed if not path.is_file()]:
        parser.error(f"missing {', '.join(missing)}; see docs/measured.md")
    return args


def main() -> None:
    args = arguments()
    version = output(args.etcd.resolve() / "etcd", "--version").split()[2]
    print(f"| Measurement | etcd {version} | etcdkit | Ratio | Range of rounds |\n|---|--:|--:|--:|--:|")
    ratios = {}
    TARGET.mkdir(exist_ok=True)
    # The system's temporary directory may be in memory, where fsync costs nothing.
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        workloads = Workloads(args.etcd.resolve(), args.etcdkit.resolve(), Path(scratch), args.keys)
        for name, unit, measure in workloads.all():
            if not re.search(args.only, name):
                continue
            rounds = [{ours: measure(ours) for ours in (n % 2 == 1, n % 2 == 0)} for n in range(args.rounds)]
            etcd, etcdkit = (median(each[ours] for each in rounds) for ours in (False, True))
            spread = sorted(each[True] / each[False] for each in rounds)
            ratios[name] = etcdkit / etcd
            figures = " | ".join(f"{float(f'{figure:.3g}'):g} {unit}" for figure in (etcd, etcdkit))
            print(f"| {name} | {figures} | {ratios[name]:.2f} | {spread[0]:.2f} to {spread[-1]:.2f} |", flush=True)
    if not ratios:
        raise SystemExit(f"no row matches {args.only!r}")
    if args.chart:
        args.chart.write_text(bar_chart(f"Cost relative to etcd {version} (lower is better)", ratios))


if __name__ == "__main__":
    main()
