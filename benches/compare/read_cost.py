"""Measures what each read costs etcd: its CPU time, and the longest wait of another client's put."""

import argparse
import base64
import json
import re
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from http.client import HTTPConnection
from itertools import chain, islice
from pathlib import Path

from browse import browse
from database import write_database
from processes import ENVIRONMENT, TIMEOUT, Server, output, serve

TARGET = Path(__file__).resolve().parents[2] / "target"
PUT_INTERVAL = 0.05
# Replaying every revision takes quadratic time, which is a hundred times longer for a million.
MAX_REPLAYED = 100_000
FULL_REPLAY = "history --last 5 --glob */host"
# Each baseline has the commands that read the same keys. /jobs/ has all revisions but four.
COMMANDS = {
    "etcdctl get /jobs/ --prefix": [
        "get /jobs/ --prefix",
        "tree /jobs/ --depth 1",
        "grep absent /jobs/",
        "top /jobs/",
        "diff --rev {revision} /jobs/",
        "export /jobs/",
        "browse /jobs/",
        "history --last 5 --prefix /jobs/",
        "status",
        "doctor",
    ],
    "etcdctl get /app/ --prefix": [
        "history /app/host --last 2",
        "history /app/host",
        "history --last 5 --prefix /app/",
        "history --last 5 --prefix /app/ --prefix /web/",
        "get /app/ --prefix --deleted",
        FULL_REPLAY,
    ],
}
BULK_KEY = "/bulk/sessions/eu-central/0c6f1e52-7d1b-4c0e-9a55-{:012}"


@dataclass
class Cost:
    cpu: float
    seconds: float
    longest_wait: float
    warns: bool


@contextmanager
def writer(server: Server) -> Iterator[list[float]]:
    """Puts one key until the block ends. Yields the list that receives the duration of each put."""
    waits: list[float] = []
    stop = threading.Event()
    body = json.dumps({"key": base64.b64encode(b"/writer").decode()})

    def write() -> None:
        connection = HTTPConnection("127.0.0.1", server.port, timeout=TIMEOUT)
        while not waits or not stop.wait(PUT_INTERVAL):
            start = time.perf_counter()
            connection.request("POST", "/v3/kv/put", body)
            # A put that etcd rejects after its timeout has also waited.
            connection.getresponse().read()
            waits.append(time.perf_counter() - start)
        connection.close()

    thread = threading.Thread(target=write)
    thread.start()
    try:
        yield waits
    finally:
        stop.set()
        thread.join()


def measure(server: Server, command: Callable[[], object]) -> Cost:
    cpu, start = server.cpu_seconds(), time.perf_counter()
    with writer(server) as waits:
        stderr = command()
    return Cost(server.cpu_seconds() - cpu, time.perf_counter() - start, max(waits), "can stall" in str(stderr))


def run(*argv: object) -> str:
    """Runs a command, and returns its stderr. Exit code 1 is a verdict of grep and doctor."""
    words = list(map(str, argv))
    done = subprocess.run(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, env=ENVIRONMENT, text=True)
    if done.returncode > (1 if {"grep", "doctor"} & set(words) else 0):
        raise SystemExit(f"{' '.join(words)} failed:\n{done.stderr[-2000:]}")
    return done.stderr


def fill(etcd: Path, work: Path, revisions: int, value_size: int) -> Path:
    """Writes a data directory without sending a request for each revision."""
    database, data = work / "snapshot.db", work / "data"
    jobs = ((b"/jobs/%02d/%08d" % (n % 100, n), b"v" * value_size) for n in range(revisions))
    write_database(database, chain([(b"/app/host", b"old"), (b"/web/host", b"old")], jobs))
    output(etcd / "etcdutl", "snapshot", "restore", database, "--skip-hash-check", "--data-dir", data)
    return data


def measure_all(args: argparse.Namespace, server: Server, revisions: int) -> None:
    flags = [*server.client_flags, f"--command-timeout={TIMEOUT}s"]
    etcdctl, ekctl = [args.etcd / "etcdctl", *flags], [args.etcdkit / "ekctl", *flags]
    for key in ("/app/host", "/web/host"):
        output(*etcdctl, "put", key, "new")
    idle = measure(server, partial(time.sleep, 3))
    print(f"| {revisions:,} | The writer alone, for 3 s | {idle.cpu:.2f} s | | {idle.longest_wait:.2f} s | |")

    def row(name: str, command: Callable[[], object], baseline: float) -> float:
        cost = measure(server, command)
        cpu = max(cost.cpu - cost.seconds * idle.cpu / idle.seconds, 0)
        # The kernel counts CPU time in steps of 10 ms, so a small baseline gives no ratio.
        ratio = f"{cpu / baseline:.2f}" if baseline >= 0.05 else ""
        warns = "yes" if cost.warns else ""
        print(f"| {revisions:,} | `{name}` | {cpu:.2f} s | {ratio} | {cost.longest_wait:.2f} s | {warns} |", flush=True)
        return cpu

    for name, commands in COMMANDS.items():
        baseline = row(name, partial(run, *etcdctl, *name.split()[1:]), 0)
        for command in commands:
            if not re.search(args.only, command) or (command == FULL_REPLAY and revisions > MAX_REPLAYED):
                continue
            words = command.format(revision=revisions + 3).split()
            row(" ".join(words), partial(browse if words[0] == "browse" else run, *ekctl, *words), baseline)


def watch(count: int, *argv: object) -> None:
    """Runs a watch until it has printed `count` keys of the bulk load."""
    with subprocess.Popen(list(map(str, argv)), stdout=subprocess.PIPE, env=ENVIRONMENT) as process:
        assert process.stdout
        seen = sum(1 for _ in islice((line for line in process.stdout if line.startswith(b"/bulk/")), count))
        process.terminate()
    if seen != count:
        raise SystemExit(f"{argv[0]} printed {seen} of {count} events")


def measure_bulk(args: argparse.Namespace, server: Server, work: Path, keys: int) -> None:
    """Loads keys in transactions of 128, deletes them in one revision, and reads those events."""
    etcdctl, ekctl = [args.etcd / "etcdctl", *server.client_flags], [args.etcdkit / "ekctl", *server.client_flags]
    patient = f"--command-timeout={TIMEOUT}s"
    file = work / "keys.ndjson"
    file.write_text("".join(json.dumps({"key": BULK_KEY.format(n), "value": "v"}) + "\n" for n in range(keys)))
    output(*ekctl, patient, "import", "--force", file)

    def row(name: str, command: Callable[[], object], baseline: float, runs: int = args.runs) -> float:
        before = server.cpu_seconds()
        for _ in range(runs):
            command()
        cpu = (server.cpu_seconds() - before) / runs
        ratio = f"{cpu / baseline:.2f}" if baseline else ""
        print(f"| {keys:,} | {name} | {cpu:.3f} s | {ratio} |", flush=True)
        return cpu

    def watches(name: str, revision: int) -> float:
        words = ["watch", "/bulk/", "--prefix", f"--rev={revision}"]
        baseline = row(f"`etcdctl watch` of the {name}", partial(watch, keys, *etcdctl, *words), 0)
        row(f"`watch` of the {name}", partial(watch, keys, *ekctl, *words), baseline)
        return baseline

    baseline = watches("load", 2)
    row("`history --last 5`", partial(run, *ekctl, patient, "history", "--last=5", "--prefix=/bulk/"), baseline)
    reply = json.loads(output(*etcdctl, patient, "del", "/bulk/", "--prefix", "--write-out=json"))
    deletion = reply["header"]["revision"]
    watches("deletion", deletion)
    undo = ["revert", "--prefix=/bulk/", f"--undelete={deletion}"]
    row("`revert --undelete`, with its writes", partial(run, *ekctl, patient, *undo), 0, runs=1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl and etcdutl")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--revisions", type=int, nargs="*", default=[100_000, 1_000_000], help="default: %(default)s")
    parser.add_argument("--bulk-keys", type=int, nargs="*", default=[10_000, 100_000], help="default: %(default)s")
    parser.add_argument("--runs", type=int, default=10, help="runs of each read of the bulk keys; default: 10")
    parser.add_argument("--value-size", type=int, default=100, help="default: 100")
    parser.add_argument("--only", default="", metavar="REGEX", help="run the commands that match")
    args = parser.parse_args()
    args.etcd, args.etcdkit = args.etcd.resolve(), args.etcdkit.resolve()
    TARGET.mkdir(exist_ok=True)
    print("| Revisions | Command | etcd's CPU time | Ratio | Longest put | Warns |\n|--:|---|--:|--:|--:|---|")
    for revisions in args.revisions:
        with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
            data = fill(args.etcd, Path(scratch), revisions, args.value_size)
            # Without fsync, a put waits only for etcd's locks and for the CPU.
            with serve(args.etcd / "etcd", data, extra=["--unsafe-no-fsync"]) as server:
                measure_all(args, server, revisions)
    print("\n| Keys | Command | etcd's CPU time | Ratio |\n|--:|---|--:|--:|")
    for keys in args.bulk_keys:
        with (
            tempfile.TemporaryDirectory(dir=TARGET) as scratch,
            serve(args.etcd / "etcd", Path(scratch, "data"), extra=["--unsafe-no-fsync"]) as server,
        ):
            measure_bulk(args, server, Path(scratch), keys)


if __name__ == "__main__":
    main()
