"""Compares the start of `ekd cluster` with starting the same three etcd processes by hand.

A cluster is ready when every member serves clients. etcd's first election takes a random time of
up to a second, so the ratio needs many rounds. The target is at most 1.2.
"""

import argparse
import subprocess
import tempfile
import time
from contextlib import ExitStack
from http.client import HTTPConnection
from pathlib import Path
from statistics import mean, median, stdev

from processes import ENVIRONMENT, TARGET, free_ports, output

SIZE = 3


def serves(port: int) -> bool:
    """etcd answers on its client port only after it has joined a quorum."""
    connection = HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request("GET", "/version")
        return connection.getresponse().status == 200
    except ConnectionError:
        return False
    finally:
        connection.close()


def by_hand(etcd: Path, directory: Path) -> float:
    ports = [free_ports() for _ in range(SIZE)]
    while len({port for each in ports for port in each}) < 3 * SIZE:
        ports = [free_ports() for _ in range(SIZE)]
    urls = [[f"http://127.0.0.1:{port}" for port in each] for each in ports]
    cluster = ",".join(f"m{number}={peer}" for number, (_, peer, _) in enumerate(urls))
    with ExitStack() as stack:
        start = time.perf_counter()
        members = []
        for number, (client, peer, _) in enumerate(urls):
            flags = [
                f"--name=m{number}",
                f"--data-dir={directory}/m{number}",
                f"--listen-client-urls={client}",
                f"--advertise-client-urls={client}",
                f"--listen-peer-urls={peer}",
                f"--initial-advertise-peer-urls={peer}",
                f"--initial-cluster={cluster}",
            ]
            log = stack.enter_context((directory / f"m{number}.log").open("w"))
            members.append(stack.enter_context(subprocess.Popen([etcd, *flags], stderr=log, env=ENVIRONMENT)))
            stack.callback(members[-1].kill)
        for port, _, _ in ports:
            while not serves(port):
                if any(member.poll() is not None for member in members):
                    raise SystemExit(f"{etcd} did not start")
                time.sleep(0.005)
        return time.perf_counter() - start


def with_ekd(ekd: Path, etcd: Path, directory: Path) -> float:
    start = time.perf_counter()
    argv = [str(ekd), "cluster", f"--size={SIZE}", f"--etcd={etcd}", f"--data-dir={directory}", "--", "echo"]
    with subprocess.Popen(argv, stdout=subprocess.PIPE, env=ENVIRONMENT) as process:
        if not process.stdout or not process.stdout.readline():
            raise SystemExit("ekd cluster did not start")
        return time.perf_counter() - start


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--rounds", type=int, default=40, help="starts of each kind (default: 40)")
    args = parser.parse_args()
    if args.rounds < 2:
        parser.error("--rounds must be at least 2")
    etcd = args.etcd.resolve() / "etcd"
    ekd = args.etcdkit.resolve() / "ekd"
    times: dict[bool, list[float]] = {False: [], True: []}
    TARGET.mkdir(exist_ok=True)
    for number in range(args.rounds):
        for ours in (number % 2 == 1, number % 2 == 0):
            # The system's temporary directory may be in memory, where fsync costs nothing.
            with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
                times[ours].append(with_ekd(ekd, etcd, Path(scratch)) if ours else by_hand(etcd, Path(scratch)))
    print(f"| Start of etcd {output(etcd, '--version').split()[2]} | Mean | Standard error | Median |")
    print("|---|--:|--:|--:|")
    for name, each in (("by hand", times[False]), ("`ekd cluster`", times[True])):
        print(f"| {name} | {mean(each):.2f} s | {stdev(each) / len(each) ** 0.5:.2f} s | {median(each):.2f} s |")
    means, medians = (summary(times[True]) / summary(times[False]) for summary in (mean, median))
    print(f"| ratio | {means:.2f} | | {medians:.2f} |")


if __name__ == "__main__":
    main()
