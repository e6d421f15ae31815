"""Compares builds of etcdkit with each other, on the rows of the first table in docs/measured.md.

The rows of the offline tools and of ekctl count CPU time here, because the disk is the same for every build.
"""

import argparse
import re
import tempfile
from pathlib import Path
from statistics import median

from processes import times
from workloads import Workloads

TARGET = Path(__file__).resolve().parents[2] / "target"


def cpu_seconds(*argv: object) -> float:
    return times(*argv)[1]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl and benchmark")
    parser.add_argument("baseline", type=Path, help="directory with the programs of one build")
    parser.add_argument("others", type=Path, nargs="+", help="directories of the builds to compare with it")
    parser.add_argument("--rounds", type=int, default=3, help="runs of each build (default: 3)")
    parser.add_argument("--only", default="", metavar="REGEX", help="run the rows whose names match")
    args = parser.parse_args()
    builds = [path.resolve() for path in (args.baseline, *args.others)]
    if args.rounds < 1:
        parser.error("--rounds must be at least 1")
    if missing := [str(build) for build in builds if not (build / "ekd").is_file()]:
        parser.error(f"no ekd in {', '.join(missing)}")
    TARGET.mkdir(exist_ok=True)
    # The system's temporary directory may be in memory, where fsync costs nothing.
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        workloads = Workloads(args.etcd.resolve(), builds[0], Path(scratch), keys=1_000_000, timer=cpu_seconds)
        selected = [row for row in workloads.all() if re.search(args.only, row[0])]
        if not selected:
            parser.error(f"no row matches {args.only!r}")
        print(f"| Measurement | {args.baseline} | {' | '.join(map(str, args.others))} |\n|---|{'--:|' * len(builds)}")
        for name, unit, measure in selected:
            figures: list[list[float]] = [[] for _ in builds]
            for number in range(args.rounds):
                # Each round starts with another build, so that none always follows the same work.
                for turn in range(len(builds)):
                    index = (number + turn) % len(builds)
                    workloads.etcdkit = builds[index]
                    figures[index].append(measure(True))
            baseline, *others = map(median, figures)
            ratios = " | ".join(f"{figure / baseline:.2f}" for figure in others)
            print(f"| {name} | {float(f'{baseline:.3g}'):g} {unit} | {ratios} |", flush=True)


if __name__ == "__main__":
    main()
