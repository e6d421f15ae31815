"""The goals for single commands. Each one yields its figures, with the limit that they must not exceed."""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from statistics import median

from commands import ROWS, Row
from dataset import Dataset
from growth import ROUND_TRIP
from processes import Programs
from runner import Runner
from workloads import Workloads, alternate

MAX_IN_FLIGHT = 256
# Two runs of one build differ by this much.
NOISE = 1.1
WAIT_NOISE = 0.02

# The start of a row's name, a shape, and the multiple of its usual size that has 5,000 keys.
LINKED = [
    ("ekctl export {prefix}", "leases", 10),
    ("ekctl import {export}", "leases", 10),
    ("ekctl cp", "leases", 10),
    ("ekctl lock ls", "leases", 10),
    ("ekctl get {prefix} --prefix --deleted", "transactions", 1),
]


@dataclass
class Figure:
    name: str
    value: float
    limit: float
    unit: str = ""

    @property
    def is_met(self) -> bool:
        return self.value <= self.limit

    def __str__(self) -> str:
        value, limit = (f"{float(f'{each:.3g}'):g} {self.unit}".strip() for each in (self.value, self.limit))
        return f"| {self.name} | {value} | {limit} | {'met' if self.is_met else 'MISSED'} |"


def find(start: str) -> Row:
    """Returns the first row whose name begins with this text."""
    return next(row for row in ROWS if row.name.startswith(start))


@contextmanager
def cores(count: int) -> Iterator[None]:
    """Confines the processes that the block starts."""
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, sorted(allowed)[:count])
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


@dataclass
class Goals:
    runner: Runner
    workloads: Workloads
    baseline: Programs | None
    rounds: int

    def old_revisions(self) -> Iterator[Figure]:
        dataset = self.runner.dataset("revisions", 10)
        for row in (find("ekctl txn < {old_reads}"), find("ekctl watch {key} --rev 1 --prev-kv")):
            ours, theirs = (self.runner.measure(row, dataset, each).cpu for each in (None, self.runner.etcd))
            yield Figure(f"`{row.name}`: CPU relative to etcd", ours / theirs, 0.5)

    def slow_link(self) -> Iterator[Figure]:
        for start, shape, factor in LINKED:
            row = find(start)
            cost = self.runner.measure(row, self.runner.dataset(shape, factor), delay=ROUND_TRIP)
            yield Figure(f"`{row.name}`: time on a 10 ms link", cost.seconds, 5, "s")
            yield Figure(f"`{row.name}`: calls in flight", cost.traffic.most_in_flight, MAX_IN_FLIGHT)

    def exclusions(self) -> Iterator[Figure]:
        dataset = self.runner.dataset("deep", 10)
        rows = [find("ekctl export {prefix} --exclude"), find("ekctl export {prefix}")]
        excluding, plain = alternate(lambda row: self.runner.measure(row, dataset).etcd_cpu, rows, self.rounds)
        yield Figure("Ten unmatched exclusions: etcd's CPU relative to one scan", median(excluding) / median(plain), 2)

    def seed(self) -> Iterator[Figure]:
        cost = self.runner.measure(find("ekd run --seed {access}"), self.runner.dataset("users", 10))
        yield Figure("A seed with 5,000 users and roles: CPU", cost.cpu, 0.9, "s")

    def tree(self) -> Iterator[Figure]:
        cost = self.runner.measure(find("ekutl tree"), self.runner.dataset("deep", 10))
        yield Figure("`ekutl tree` on 100,000 deep keys: memory", cost.mib, 100, "MiB")

    def two_cores(self) -> Iterator[Figure]:
        dataset = self.runner.dataset("kubernetes", 10)
        for command in ("grep image", "get {prefix} --prefix -w k8s-yaml", "k8s manifests"):
            for row in (find(f"ekutl {command}"), find(f"ekctl {command}")):

                def seconds(count: int, row: Row = row) -> float:
                    self.runner.close()
                    with cores(count):
                        return self.runner.measure(row, dataset, delay=None).seconds

                # Other load can only lengthen a run, so the shortest one counts.
                two, one = map(min, alternate(seconds, [2, 1], self.rounds))
                yield Figure(f"`{row.name}`: time on two cores relative to one", two / one, 0.65)

    def other_writes(self) -> Iterator[Figure]:
        if not self.baseline:
            return
        others = [("ekctl export {prefix} --exclude", "deep", 1), ("ekctl txn < {old_reads}", "revisions", 10)]
        for start, shape, factor in LINKED + others:
            row, dataset = find(start), self.runner.dataset(shape, factor)

            def wait(programs: Programs, row: Row = row, dataset: Dataset = dataset) -> float:
                return self.runner.measure(row, dataset, programs, wait=True).wait

            ours, before = map(median, alternate(wait, [self.runner.etcdkit, self.baseline], self.rounds))
            limit = before * NOISE + WAIT_NOISE
            yield Figure(
                f"`{row.name}`: another client's longest put (baseline {before * 1e3:.0f} ms)",
                ours * 1e3,
                limit * 1e3,
                "ms",
            )

    def server_cost(self) -> Iterator[Figure]:
        if not self.baseline:
            return
        for name, unit, measure in self.workloads.all():
            if name in ("ekd CPU per put", "ekd CPU per read", "ekd memory after restart"):
                ours, before = map(median, alternate(measure, [self.runner.etcdkit, self.baseline], self.rounds))
                yield Figure(f"{name} (baseline {before:.3g} {unit})", ours, before * NOISE, unit)


GOALS: dict[str, Callable[[Goals], Iterator[Figure]]] = {
    "old-revisions": Goals.old_revisions,
    "slow-link": Goals.slow_link,
    "exclusions": Goals.exclusions,
    "seed": Goals.seed,
    "tree": Goals.tree,
    "two-cores": Goals.two_cores,
    "other-writes": Goals.other_writes,
    "server-cost": Goals.server_cost,
}
