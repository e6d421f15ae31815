"""Measures etcdkit, and prints the tables of docs/measured.md."""

import argparse
import re
import shutil
import tempfile
from contextlib import closing
from pathlib import Path
from statistics import median

import growth
from chart import bar_chart
from commands import ROWS
from goals import GOALS, Figure, Goals
from processes import NAMES, TARGET, Programs, output
from runner import Runner
from shapes import SHAPES
from workloads import Workloads, alternate

PARTS = """
growth  every command at the usual size of its shapes, and at ten times that
goals   the limits for single commands
loads   fixed loads and a million keys, next to etcd or to --baseline
"""


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python3 benches/compare",
        description=__doc__,
        epilog=f"parts:{PARTS}\nshapes: {', '.join(SHAPES)}\ngoals: {', '.join(GOALS)}",
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("etcd", type=Path, help=f"directory with {', '.join(NAMES)}; the last two are optional")
    add("--etcdkit", type=Path, default=TARGET / "release", metavar="DIR", help="default: target/release")
    add("--baseline", type=Path, metavar="DIR", help="an earlier build, for the goals that forbid a regression")
    add("--parts", nargs="+", choices=["growth", "goals", "loads"], default=["growth", "goals"], metavar="PART",
        help="default: growth goals")  # fmt: skip
    add("--only", default="", metavar="REGEX", help="run the rows and goals whose names match")
    add("--shapes", nargs="+", choices=SHAPES, default=SHAPES, metavar="SHAPE", help="shapes of growth (default: all)")
    add("--scale", type=float, default=1, help="multiply all sizes; the goals are set for 1")
    add("--wait", action="store_true", help="in growth, measure another client's longest put instead of round trips")
    add("--rounds", type=int, default=3, help="runs of each side of a comparison in goals and loads (default: 3)")
    add("--cache", type=Path, metavar="DIR", help="keep the generated data here for later runs")
    add("--chart", type=Path, metavar="SVG", help="also write a bar chart of loads")
    args = parser.parse_args()
    if args.rounds < 1 or args.scale <= 0:
        parser.error("--rounds and --scale must be positive")
    if args.chart and "loads" not in args.parts:
        parser.error("--chart needs --parts loads")
    needed = [args.etcd / name for name in ("etcd", "etcdctl", "etcdutl")]
    needed += [build / name for build in (args.etcdkit, args.baseline) if build for name in NAMES.values()]
    missing = [str(path) for path in needed if not path.is_file()]
    if missing := missing + [name for name in ("curl", "openssl", "zstd") if not shutil.which(name)]:
        parser.error(f"missing {', '.join(missing)}; see docs/measured.md")
    return args


def run_growth(args: argparse.Namespace, runner: Runner) -> list[Figure]:
    rows = [row for row in ROWS if re.search(args.only, row.name)]
    if any(row.tool == "library" for row in rows) and not runner.etcdkit["client-read"].exists():
        print(f"The library's rows are skipped: {runner.etcdkit['client-read']} is missing. See benches/README.md.\n")
        rows = [row for row in rows if row.tool != "library"]
    cells = [(row, shape) for shape in args.shapes for row in rows if shape in row.shapes.split()]
    if not cells:
        return []
    results, failures = growth.run(runner, cells, args.wait)
    print("\nThe worst row of each tool:\n")
    growth.print_worst(results)
    print()
    worst = max((result.worst_growth for result in results), default=0)
    return [Figure("Rows that failed", failures, 0), Figure("Growth for ten times the data", worst, growth.MAX_GROWTH)]


def run_loads(args: argparse.Namespace, workloads: Workloads, baseline: Programs | None) -> bool:
    """Returns whether any row was selected."""
    other = baseline or workloads.etcd
    title = "the baseline" if baseline else f"etcd {output(other['ekd'], '--version').split()[2]}"
    ratios: dict[str, float] = {}
    for name, unit, measure in workloads.all():
        if not re.search(args.only, name):
            continue
        if not other[name.split()[0]].exists():
            print(f"| {name} | {other[name.split()[0]]} is missing | | | |")
            continue
        if not ratios:
            print(f"| Measurement | {title} | etcdkit | Ratio | Range of rounds |\n|---|--:|--:|--:|--:|")
        theirs, ours = alternate(measure, [other, workloads.etcdkit], args.rounds)
        spread = sorted(each / reference for each, reference in zip(ours, theirs, strict=True))
        ratios[name] = median(ours) / median(theirs)
        figures = " | ".join(f"{float(f'{median(each):.3g}'):g} {unit}" for each in (theirs, ours))
        print(f"| {name} | {figures} | {ratios[name]:.2f} | {spread[0]:.2f} to {spread[-1]:.2f} |", flush=True)
    if args.chart and ratios:
        args.chart.write_text(bar_chart(f"Cost relative to {title} (lower is better)", ratios))
    return bool(ratios)


def run_goals(args: argparse.Namespace, goals: Goals, figures: list[Figure]) -> None:
    """Prints the figures, and adds those of the selected goals."""
    selected = [goal for name, goal in GOALS.items() if "goals" in args.parts and re.search(args.only, name)]
    if figures or selected:
        print("| Goal | Figure | Limit | Result |\n|---|--:|--:|---|", *figures, sep="\n", flush=True)
    for goal in selected:
        for figure in goal(goals):
            figures.append(figure)
            print(figure, flush=True)
        goals.runner.close()
    if selected and not goals.baseline:
        print("\nThe goals other-writes and server-cost need --baseline.")


def main() -> None:
    args = arguments()
    etcd, etcdkit = Programs(args.etcd.resolve(), is_etcd=True), Programs(args.etcdkit.resolve())
    baseline = args.baseline and Programs(args.baseline.resolve())
    TARGET.mkdir(exist_ok=True)
    # The system's temporary directory may be in memory, where fsync costs nothing.
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        settings = (etcd, etcdkit, Path(scratch), (args.cache or Path(scratch, "cache")).resolve(), args.scale)
        workloads = Workloads(*settings)
        with closing(Runner(*settings)) as runner:
            figures = run_growth(args, runner) if "growth" in args.parts else []
            run_goals(args, Goals(runner, workloads, baseline, args.rounds), figures)
        has_loads = "loads" in args.parts and run_loads(args, workloads, baseline)
    if not figures and not has_loads:
        raise SystemExit("nothing was measured; check --only, --shapes and --baseline")
    if missed := sum(not figure.is_met for figure in figures):
        raise SystemExit(f"{missed} of {len(figures)} goals missed")


if __name__ == "__main__":
    main()
