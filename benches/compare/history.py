"""Compares what a search of the history costs etcd with one plain watch of the same events.

The exit code is 1 if a ratio is above its limit.
"""

import argparse
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from select import select
from statistics import median

from pipeline import put_all
from processes import ENVIRONMENT, TARGET, Failure, Server, anonymous_mib, output, serve
from runner import COMMIT_DELAY, Cost, other_writer

# A key has 16 digits, and the selected ones begin with 1.
PREFIX = "1"
FIRST_SELECTED = 10**15
# Reads the given number of events from a server.
Reader = Callable[[Server, int], Cost]


@dataclass(frozen=True)
class History:
    name: str
    revisions: int
    is_selected: Callable[[int], bool]
    max_cpu: float = 1.25
    max_wait: float = 2
    value_bytes: int = 128
    rounds: int = 5


HISTORIES = [
    History("all-200k", 200_000, lambda _: True, max_cpu=0.25, max_wait=1.5, rounds=1),
    History("all-40k", 40_000, lambda _: True, max_cpu=0.5, rounds=3),
    History("quiet", 60_000, lambda n: n == 0),
    History("sparse", 60_000, lambda n: n % 10 == 0),
    History("bursts", 60_000, lambda n: n % 15_000 < 1500),
    History("large", 8000, lambda _: True, value_bytes=10_000),
]


@contextmanager
def measuring(server: Server, cost: Cost) -> Iterator[None]:
    time.sleep(COMMIT_DELAY)
    before = server.cpu_seconds()
    with other_writer(server, cost):
        yield
    cost.etcd_cpu = server.cpu_seconds() - before


def plain_watch(etcdctl: Path, server: Server, events: int) -> Cost:
    argv = [str(etcdctl), *server.client_flags, "watch", "--prefix", PREFIX, "--rev=1"]
    cost = Cost()
    with measuring(server, cost), subprocess.Popen(argv, stdout=subprocess.PIPE, env=ENVIRONMENT) as process:
        assert process.stdout
        for _ in range(3 * events):
            if not process.stdout.readline():
                raise Failure("the plain watch ended early")
        process.terminate()
    return cost


def ekctl_search(ekctl: Path, server: Server, _events: int) -> Cost:
    """Reads the same events as `history`, whose long output would add the other client's puts to the cost."""
    argv = [str(ekctl), *server.client_flags, "--command-timeout=10m", "get", PREFIX, "--prefix", "--deleted"]
    cost = Cost()
    with (
        measuring(server, cost),
        subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=ENVIRONMENT) as process,
    ):
        assert process.stdout
        while not select([process.stdout], [], [], 0.005)[0]:
            cost.mib = max(cost.mib, anonymous_mib(process.pid))
        found = process.stdout.read()
    if process.returncode or str(FIRST_SELECTED).encode() not in found:
        raise Failure(f"{' '.join(argv)} missed the last event")
    return cost


def compare(history: History, etcd: Path, readers: list[Reader]) -> bool:
    """Prints a row, and returns whether it is within its limits. The first reader is the plain watch."""
    keys = [n % 1000 + (FIRST_SELECTED if history.is_selected(n) else 0) for n in range(history.revisions)]
    events = sum(key >= FIRST_SELECTED for key in keys) + 1
    with (
        tempfile.TemporaryDirectory() as scratch,
        serve(etcd, Path(scratch, "data"), extra=["--unsafe-no-fsync"]) as server,
    ):
        put_all(server.port, keys, connections=1, streams=200, value_bytes=history.value_bytes)
        output(etcd.with_name("etcdctl"), *server.client_flags, "del", FIRST_SELECTED)
        rounds = [[read(server, events) for read in readers] for _ in range(history.rounds)]
    by_reader: list[tuple[Cost, ...]] = list(zip(*rounds, strict=True))
    cpu = [median(cost.etcd_cpu for cost in costs) for costs in by_reader]
    wait = [median(cost.wait for cost in costs) for costs in by_reader]
    mib = " / ".join(f"{max(cost.mib for cost in costs):.0f}" for costs in by_reader[1:])
    is_met = cpu[1] <= history.max_cpu * cpu[0] and wait[1] <= history.max_wait * wait[0]
    print(
        f"| {history.name} | {cpu[1]:.2f} s | {cpu[1] / cpu[0]:.2f} | {wait[1]:.2f} s | {wait[1] / wait[0]:.2f} "
        f"| {mib} | {'met' if is_met else 'missed'} |",
        flush=True,
    )
    return is_met


def main() -> None:
    names = [history.name for history in HISTORIES]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd and etcdctl")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--baseline", type=Path, help="directory with another ekctl, whose memory is also shown")
    parser.add_argument("--only", nargs="+", choices=names, default=names, help="default: all histories")
    args = parser.parse_args()
    readers: list[Reader] = [partial(plain_watch, args.etcd / "etcdctl")]
    readers += [partial(ekctl_search, each / "ekctl") for each in (args.etcdkit, args.baseline) if each]
    print("| History | etcd's CPU | Ratio | Wait | Ratio | ekctl's MiB | Limits |\n|---|--:|--:|--:|--:|--:|---|")
    results = [compare(history, args.etcd / "etcd", readers) for history in HISTORIES if history.name in args.only]
    raise SystemExit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
