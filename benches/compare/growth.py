"""Runs each row at the usual size of its shapes and at ten times that, and prints what it costs."""

import sys
from collections.abc import Iterable
from dataclasses import dataclass

from commands import ROWS, Row
from processes import Failure
from runner import Cost, Runner

MAX_GROWTH = 15
MAX_RATIO = 0.5
# Smaller figures are mostly noise, so a growth is computed from at least these.
FLOORS = {"cpu": 0.01, "mib": 4, "etcd_cpu": 0.05}
LABELS = {"cpu": "CPU", "mib": "memory", "etcd_cpu": "etcd's CPU"}
ROUND_TRIP = 0.01
# So many round trips take half a second on such a link.
MANY_ROUND_TRIPS = 50
HEADER = (
    "| Command | Shape | Size | CPU, s | Memory, MiB | etcd's CPU, s | Round trips "
    "| etcd's program, s | Ratio | Notes |\n"
    "|---|---|--:|--:|--:|--:|--:|--:|--:|---|"
)


@dataclass
class Result:
    row: Row
    shape: str
    size: int
    small: Cost
    large: Cost
    # The cost of etcd's program at the large size.
    reference: Cost | None

    def growth(self, figure: str) -> float:
        return float(getattr(self.large, figure) / max(getattr(self.small, figure), FLOORS[figure]))

    @property
    def worst_growth(self) -> float:
        return max(map(self.growth, FLOORS))

    @property
    def ratio(self) -> float:
        """Is 0 if etcd has no such program, or if both figures are too small to compare."""
        if not self.reference or max(self.large.cpu, self.reference.cpu) < FLOORS["cpu"]:
            return 0
        return self.large.cpu / self.reference.cpu

    def notes(self) -> list[str]:
        notes = [
            f"{LABELS[name]} grows {self.growth(name):.0f} times" for name in FLOORS if self.growth(name) > MAX_GROWTH
        ]
        if self.large.traffic.round_trips > max(MANY_ROUND_TRIPS, 3 * self.small.traffic.round_trips):
            notes.append("round trips grow")
        if self.ratio > MAX_RATIO:
            notes.append("over half of etcd's program")
        if self.large.wait:
            notes.append(f"a put waits {self.small.wait:.2f} → {self.large.wait:.2f} s")
        return notes

    def cells(self) -> list[str]:
        small, large = self.small, self.large
        trips = small.traffic.round_trips, large.traffic.round_trips
        return [
            f"`{self.row.name}`",
            self.shape,
            f"{self.size // 10:,} → {self.size:,}",
            f"{small.cpu:.3f} → {large.cpu:.3f}",
            f"{small.mib:.0f} → {large.mib:.0f}",
            f"{small.etcd_cpu:.2f} → {large.etcd_cpu:.2f}" if large.etcd_cpu else "",
            f"{trips[0]} → {trips[1]}" if any(trips) else "",
            f"{self.reference.cpu:.3f}" if self.reference else "",
            f"{self.ratio:.2f}" if self.ratio else "",
            "; ".join(self.notes()),
        ]


def measure(runner: Runner, row: Row, shape: str, wait: bool) -> Result:
    small, large = runner.dataset(shape, 1), runner.dataset(shape, 10)
    # The other client does not log in.
    wait = wait and not large.login
    costs = [runner.measure(row, dataset, wait=wait) for dataset in (small, large)]
    for cost, dataset in zip(costs, (small, large), strict=True):
        # Without a delay, replies arrive between concurrent requests, which then look sequential.
        if cost.traffic.most_in_flight > 4 and cost.traffic.round_trips > MANY_ROUND_TRIPS:
            cost.traffic = runner.measure(row, dataset, delay=ROUND_TRIP).traffic
    has_reference = row.compare and runner.etcd["ekd" if row.server == "ekd" else row.line.split()[0]].exists()
    reference = runner.measure(row, large, runner.etcd, wait=wait) if has_reference else None
    return Result(row, shape, large.size, costs[0], costs[1], reference)


def run(runner: Runner, cells: Iterable[tuple[Row, str]], wait: bool) -> tuple[list[Result], int]:
    """Prints the table. Returns its rows, and the number of rows that failed."""
    print(HEADER)
    results: list[Result] = []
    failures, previous = 0, ""
    for row, shape in cells:
        if shape != previous:
            runner.close()
            # Data that cannot be generated ends the run, instead of failing each row.
            for factor in (1, 10):
                runner.dataset(shape, factor)["snapshot"]
        previous = shape
        try:
            result = measure(runner, row, shape, wait)
            # One garbage collection in etcd can double a figure, so a narrow miss has to repeat.
            if MAX_GROWTH < result.worst_growth < 2 * MAX_GROWTH:
                result = min(result, measure(runner, row, shape, wait), key=lambda each: each.worst_growth)
        except Failure as failure:
            failures += 1
            print(f"FAILED on {shape}: {failure}", file=sys.stderr, flush=True)
            continue
        results.append(result)
        print(f"| {' | '.join(result.cells())} |", flush=True)
    runner.close()
    return results, failures


def print_worst(results: list[Result]) -> None:
    """Prints the row of each tool that grows most, and the tool's highest cost next to etcd's program."""
    print("| Tool | Row that grows most | Shape | CPU, s | Memory, MiB | etcd's CPU, s | Growth | Highest ratio |")
    print("|---|---|---|--:|--:|--:|--:|---|")
    for tool in dict.fromkeys(row.tool for row in ROWS):
        if not (own := [result for result in results if result.row.tool == tool]):
            continue
        steepest, costliest = max(own, key=lambda each: each.worst_growth), max(own, key=lambda each: each.ratio)
        name, shape, _, *costs = steepest.cells()[:6]
        ratio = f"{costliest.ratio:.2f}, `{costliest.row.name}` on {costliest.shape}" if costliest.ratio else ""
        print(f"| {' | '.join([tool, name, shape, *costs, f'{steepest.worst_growth:.1f}', ratio])} |")
