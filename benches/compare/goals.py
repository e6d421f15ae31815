"""The goals for single commands. Each one yields its figures, with the limit that they must not exceed."""

import json
import os
from base64 import b64decode
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection
from statistics import median

from commands import ROWS, Check, Row, holds
from dataset import Dataset, cached
from growth import MAX_GROWTH, ROUND_TRIP
from processes import Programs, cpu_seconds
from runner import Runner
from shapes import encode
from workloads import Measure, Workloads, alternate, cpu_microseconds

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
# The loads with a limit for their ratio to etcd.
RATIOS = {
    "ekd CPU per range of 150 MB": 0.5,
    "ekd CPU per event of 20 kB to ten watchers": 0.5,
    "ekutl snapshot restore": 0.9,
    "ekutl defrag": 0.6,
}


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

    def ratio(self, name: str, measure: Measure, limit: float) -> Figure:
        ours, theirs = map(median, alternate(measure, [self.runner.etcdkit, self.runner.etcd], self.rounds))
        return Figure(f"{name}, relative to etcd", ours / theirs, limit)

    def ratios(self) -> Iterator[Figure]:
        for name, _, measure in self.workloads.all():
            if name in RATIOS:
                yield self.ratio(name, measure, RATIOS[name])

    def users(self) -> Iterator[Figure]:
        row, dataset = find("ekutl defrag"), self.runner.dataset("users", 10)
        yield self.ratio("ekutl defrag of 5,000 users", lambda each: self.runner.measure(row, dataset, each).cpu, 1.5)

    def stats(self) -> Iterator[Figure]:
        def cpu(programs: Programs) -> float:
            program = programs.directory / ("bbolt" if programs.is_etcd else "ek-dump-db")
            return cpu_seconds(program, "stats", self.workloads.million / "data/member/snap/db")

        if (self.runner.etcd.directory / "bbolt").exists():
            yield self.ratio("ek-dump-db stats", cpu, 1)

    def checks(self) -> Iterator[Figure]:
        data, unused = self.workloads.million / "data", self.runner.dataset("logs", 1)
        # etcd has no such commands. Its defrag reads the same database, and stands for the machine's speed.
        defrag = "ekutl defrag --data-dir COPY"
        etcd_seconds = median(self.workloads.offline(self.runner.etcd, defrag) for _ in range(self.rounds))
        for command, verdict, limit in (("verify", "sound", 0.65), ("doctor --offline", "would start", 0.9)):
            row = Row(f"ekutl {command} {data}", "", Check(verdict))
            costs = [self.runner.measure(row, unused) for _ in range(self.rounds)]
            name = f"`ekutl {command}` on a million keys"
            seconds = median(cost.cpu for cost in costs)
            yield Figure(f"{name}: CPU relative to `etcdutl defrag`", seconds / etcd_seconds, limit)
            yield Figure(f"{name}: memory", max(cost.mib for cost in costs), 170, "MiB")

    def yaml_map(self) -> Iterator[Figure]:
        keys = self.workloads.scaled(1_000_000)
        text = "".join(f"k{number:06}: v\n" for number in range(keys))
        file = cached(self.runner.cache / f"map-{keys}.yaml", lambda path: path.write_text(text))
        rows = {
            "ekctl import": Row(f"ekctl import {file}", "", holds("k", str(keys)), on="empty", writes=True),
            "ekd --seed": Row(f"ekd run --seed {file} -- ekctl get k --prefix --count-only", "", Check(str(keys))),
        }
        for name, row in rows.items():
            cost = self.runner.measure(row, self.runner.dataset("logs", 1), delay=None)
            yield Figure(f"`{name}` of a YAML map with a million keys: memory", cost.mib, 275, "MiB")

    def pages(self) -> Iterator[Figure]:
        """Lists as kube-apiserver does. `ekctl get` narrows the end of each page, which hides a cost."""

        def list_keys(port: int, revision: str) -> None:
            body = {"key": encode("/deep/"), "range_end": encode("/deep0"), "limit": 500, "revision": revision}
            with closing(HTTPConnection("127.0.0.1", port)) as connection:
                while True:
                    connection.request("POST", "/v3/kv/range", json.dumps(body))
                    page = json.load(connection.getresponse())
                    body["key"] = encode(b64decode(page["kvs"][-1]["key"]) + b"\0")
                    if not page.get("more"):
                        return

        def cpu(dataset: Dataset) -> float:
            with ExitStack() as stack:
                server, _ = self.runner.start(stack, self.runner.etcdkit["ekd"], dataset["deleted"])
                return cpu_microseconds(server, lambda: list_keys(server.port, dataset["revision"]))

        small, large = map(median, alternate(cpu, [self.runner.dataset("deep", n) for n in (1, 10)], self.rounds))
        yield Figure("A paged listing at an old revision: growth of ekd's CPU", large / small, MAX_GROWTH)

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
    "ratios": Goals.ratios,
    "users": Goals.users,
    "stats": Goals.stats,
    "checks": Goals.checks,
    "yaml-map": Goals.yaml_map,
    "pages": Goals.pages,
    "slow-link": Goals.slow_link,
    "exclusions": Goals.exclusions,
    "seed": Goals.seed,
    "tree": Goals.tree,
    "two-cores": Goals.two_cores,
    "other-writes": Goals.other_writes,
    "server-cost": Goals.server_cost,
}
