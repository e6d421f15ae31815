"""Fixed loads for the comparison with etcd. Each one runs on etcd or on a build of etcdkit, and returns one figure."""

from __future__ import annotations

import json
import shutil
import ssl
import time
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import cached_property
from http.client import HTTPSConnection
from pathlib import Path
from statistics import median
from typing import TypeVar

from dataset import cached
from pipeline import puts_per_second
from processes import Failure, Programs, Server, cpu_seconds, output, serve

SIZES = "--key-size=16 --val-size=256 --key-space-size=100000"
PUT = f"put --conns=100 --clients=1000 {SIZES}"
READ = "range key --conns=100 --clients=1000"
RANGE = "range --prefix --conns=4 --clients=4 --limit=10000 --consistency=s"
LARGE_PUT = "put --conns=4 --clients=4 --key-size=16 --val-size=100000 --key-space-size=1500 --sequential-keys"
# Without a pause, the next range would reuse the memory of the previous one.
LARGE_RANGE = "range --prefix --consistency=s --rate=2"
EVENTS = "watch-latency --streams=10 --watchers-per-stream=1 --val-size=20000 --put-rate=500"
LIGHT = "--conns=100 --clients=100"

Subject = TypeVar("Subject")
Measure = Callable[[Programs], float]


def alternate(measure: Callable[[Subject], float], subjects: Sequence[Subject], rounds: int) -> list[list[float]]:
    """Returns the figures of each subject. Every other round runs in reverse, so that no subject is always first."""
    figures: list[list[float]] = [[] for _ in subjects]
    for number in range(rounds):
        for at in sorted(range(len(subjects)), reverse=number % 2 == 1):
            figures[at].append(measure(subjects[at]))
    return figures


@dataclass
class Workloads:
    etcd: Programs
    etcdkit: Programs
    scratch: Path
    cache: Path
    scale: float

    def scaled(self, count: int) -> int:
        return max(round(count * self.scale), 1)

    def ctl(self, server: Server, *args: object) -> None:
        output(self.etcd["ekctl"], *server.client_flags, *args)

    def load(self, server: Server, line: str, total: int) -> None:
        count = f"--put-total={total}" if line == EVENTS else f"--total={total}"
        words = [*line.split(), *([""] if "--prefix" in line else []), count, "--command-timeout=10m"]
        report = output(self.etcdkit["ekctl"], *server.client_flags, "bench", *words)
        if "Error distribution" in report:
            raise Failure(f"requests failed:\n{report}")

    def fill(self, server: Server, keys: int) -> None:
        keys = max(keys, 128)
        line = f"txn-put --conns=4 --clients=16 --txn-ops=128 --key-size=32 --val-size=256 --key-space-size={keys}"
        self.load(server, line, keys // 128)

    def unused_directory(self) -> Path:
        shutil.rmtree(self.scratch / "work", ignore_errors=True)
        return self.scratch / "work"

    @cached_property
    def million(self) -> Path:
        """A directory with the data directory and the snapshot of a million keys that etcd wrote."""

        def write(directory: Path) -> None:
            directory.mkdir()
            with serve(self.etcd["ekd"], directory / "data") as server:
                self.fill(server, self.scaled(1_000_000))
                self.ctl(server, "snapshot", "save", directory / "snapshot")

        return cached(self.cache / f"flat-{self.scaled(1_000_000)}", write)

    def copy_of_data(self) -> Path:
        copy = shutil.copytree(self.million / "data", self.unused_directory())
        # The measured program's first fsync must not wait for the copy.
        output("sync", "--file-system", copy)
        return copy

    @cached_property
    def certificate(self) -> Path:
        path = self.scratch / "server.crt"
        request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -addext subjectAltName=IP:127.0.0.1"
        output("openssl", *request.split(), "-out", path, "-keyout", path.with_suffix(".key"))
        return path

    @contextmanager
    def new_server(self, programs: Programs, secure: bool = False, keys: int = 10240) -> Iterator[Server]:
        with serve(programs["ekd"], self.unused_directory(), self.certificate if secure else None) as server:
            self.fill(server, keys)
            self.ctl(server, "put", "key", "v" * 256)
            if secure:
                for line in ("user add root:pw", "user add app:pw", "role add app", "user grant-role app app"):
                    self.ctl(server, *line.split())
                self.ctl(server, "role", "grant-permission", "app", "--from-key", "readwrite", "")
                self.ctl(server, "auth", "enable")
                server.client_flags.append("--user=app:pw")
            yield server

    def grpc_cpu(self, programs: Programs, line: str, total: int, secure: bool = False) -> float:
        total = self.scaled(total)
        with self.new_server(programs, secure) as server:
            return cpu_microseconds(server, lambda: self.load(server, line, total)) / total

    def large_range_ms(self, programs: Programs) -> float:
        with self.new_server(programs, keys=0) as server:
            self.load(server, LARGE_PUT, self.scaled(1500))
            time.sleep(0.5)  # The server commits the puts.
            return cpu_microseconds(server, lambda: self.load(server, LARGE_RANGE, 4)) / 4000

    def gateway_cpu(self, programs: Programs, clients: int = 32) -> float:
        context, puts = ssl.create_default_context(cafile=self.certificate), self.scaled(400)
        with self.new_server(programs, secure=True) as server, ThreadPoolExecutor(clients) as pool:

            def post(path: str, body: dict[str, str], token: str, times: int) -> bytes:
                with closing(HTTPSConnection("127.0.0.1", server.port, context=context)) as connection:
                    for _ in range(times):
                        connection.request("POST", path, json.dumps(body), {"Authorization": token} if token else {})
                        response = connection.getresponse()
                        reply = response.read()
                        if response.status != 200:
                            raise Failure(f"{path}: {reply!r}")
                return reply

            token = json.loads(post("/v3/auth/authenticate", {"name": "app", "password": "pw"}, "", 1))["token"]

            def put(client: int) -> None:
                body = {"key": b64encode(b"%16d" % client).decode(), "value": b64encode(bytes(256)).decode()}
                post("/v3/kv/put", body, token, puts)

            return cpu_microseconds(server, lambda: list(pool.map(put, range(clients)))) / (clients * puts)

    def logged_cpu(self, programs: Programs) -> float:
        """etcd runs without a log, because it has no such flag."""
        log, total = self.scratch / "requests.log", self.scaled(60000)
        log.unlink(missing_ok=True)
        flags = [] if programs.is_etcd else ["--log-requests", f"--log-outputs={log}"]
        with serve(programs["ekd"], self.unused_directory(), extra=flags) as server:
            cpu = cpu_microseconds(server, lambda: self.load(server, PUT, total))
        if flags and (lines := log.read_bytes().count(b"\n")) < total:
            raise Failure(f"the log has only {lines} lines for {total} calls")
        return cpu / total

    def pipelined_microseconds(self, programs: Programs) -> float:
        with self.new_server(programs) as server:
            return 1e6 / puts_per_second(server.port, self.scaled(150_000), connections=10, streams=100)

    def restarted(self, programs: Programs, figure: Callable[[Server], float]) -> float:
        with serve(programs["ekd"], self.copy_of_data()) as server:
            time.sleep(1)
            return figure(server)

    def offline(self, programs: Programs, line: str) -> float:
        paths: dict[str, Callable[[], Path]] = {
            "DATA": lambda: self.million / "data",
            "COPY": self.copy_of_data,
            "DB": lambda: self.copy_of_data() / "member/snap/db",
            "SNAPSHOT": lambda: self.million / "snapshot",
            "NEW": self.unused_directory,
        }
        name, *args = line.split()
        return cpu_seconds(programs[name], *(paths[arg]() if arg in paths else arg for arg in args))

    def client_ms(self, programs: Programs, keys: int, *args: str) -> float:
        with self.new_server(self.etcd, keys=self.scaled(keys)) as server:
            return 1000 * median(cpu_seconds(programs["ekctl"], *server.client_flags, *args) for _ in range(5))

    def all(self) -> list[tuple[str, str, Measure]]:
        """Returns the name, unit and function of each measurement. A lower figure is better."""

        def grpc(line: str, total: int, secure: bool = False) -> Measure:
            return lambda programs: self.grpc_cpu(programs, line, total, secure)

        def offline(line: str) -> Measure:
            return lambda programs: self.offline(programs, line)

        def client(keys: int, *args: str) -> Measure:
            return lambda programs: self.client_ms(programs, keys, *args)

        return [
            ("ekd CPU per put", "µs", grpc(PUT, 60000)),
            ("ekd CPU per read", "µs", grpc(READ, 80000)),
            ("ekd CPU per range of 10,000 keys", "ms", lambda programs: self.grpc_cpu(programs, RANGE, 150) / 1000),
            ("ekd CPU per range of 150 MB", "ms", self.large_range_ms),
            ("ekd CPU per event of 20 kB to ten watchers", "µs", grpc(EVENTS, 1000)),
            ("ekd CPU per put, TLS and auth", "µs", grpc(PUT, 60000, secure=True)),
            ("ekd CPU per read, TLS and auth", "µs", grpc(READ, 80000, secure=True)),
            ("ekd CPU per gateway put, TLS and auth", "µs", self.gateway_cpu),
            ("ekd CPU per put, with a request log", "µs", self.logged_cpu),
            ("ekd CPU per put, one client", "µs", grpc(f"put {SIZES}", 4000)),
            ("ekd CPU per put, 5,000 per second", "µs", grpc(f"put {LIGHT} --rate=5000 {SIZES}", 12000)),
            ("ekd CPU per read, 5,000 per second", "µs", grpc(f"range key {LIGHT} --rate=5000", 12000)),
            ("ekd CPU per keepalive", "µs", grpc(f"lease-keepalive {LIGHT}", 60000)),
            ("ekd time per pipelined put", "µs", self.pipelined_microseconds),
            ("ekd restart time", "s", lambda programs: self.restarted(programs, lambda each: each.startup_seconds)),
            ("ekd memory after restart", "MiB", lambda programs: self.restarted(programs, Server.anonymous_mib)),
            ("ekutl snapshot status", "s", offline("ekutl snapshot status SNAPSHOT")),
            ("ekutl snapshot restore", "s", offline("ekutl snapshot restore SNAPSHOT --data-dir NEW")),
            ("ekutl hashkv", "s", offline("ekutl hashkv DB")),
            ("ekutl defrag", "s", offline("ekutl defrag --data-dir COPY")),
            ("ek-dump-db iterate-bucket", "s", offline("ek-dump-db iterate-bucket DB key --decode")),
            ("ek-dump-logs", "s", offline("ek-dump-logs DATA")),
            ("ekctl get", "ms", client(128, "get", "key")),
            ("ekctl put", "ms", client(128, "put", "key", "value")),
            ("ekctl get, 100,000 keys", "ms", client(100000, "get", "", "--prefix")),
        ]


def cpu_microseconds(server: Server, work: Callable[[], object]) -> float:
    before = server.cpu_seconds()
    work()
    time.sleep(0.5)  # Counts the work that the server defers to its next commit.
    return (server.cpu_seconds() - before) * 1e6
