"""The measurements. Each one runs on etcd or on etcdkit and returns one figure; lower is better."""

from __future__ import annotations

import json
import shutil
import ssl
import time
from base64 import b64encode
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from functools import cached_property
from http.client import HTTPSConnection
from pathlib import Path
from statistics import median

from processes import Server, output, seconds, serve

NAMES = {
    "etcd": "ekd",
    "etcdctl": "ekctl",
    "etcdutl": "ekutl",
    "etcd-dump-db": "ek-dump-db",
    "etcd-dump-logs": "ek-dump-logs",
}
PUT = "put --conns=100 --clients=1000 --key-size=16 --val-size=256 --key-space-size=100000"
READ = "range key --conns=100 --clients=1000"
RANGE = "range --prefix --conns=4 --clients=4 --limit=10000 --consistency=s"


@dataclass
class Workloads:
    etcd: Path
    etcdkit: Path
    scratch: Path
    keys: int
    # Runs a command and returns its cost in seconds.
    timer: Callable[..., float] = seconds

    def tool(self, ours: bool, name: str) -> Path:
        return self.etcdkit / NAMES[name] if ours else self.etcd / name

    def ctl(self, server: Server, *args: object) -> None:
        output(self.etcd / "etcdctl", *server.client_flags, *args)

    def load(self, server: Server, line: str, total: int) -> None:
        report = output(self.etcd / "benchmark", *server.client_flags, *line.split(), f"--total={total}")
        if "Error distribution" in report:
            raise SystemExit(f"requests failed:\n{report}")

    def fill(self, server: Server, keys: int) -> None:
        line = f"txn-put --conns=4 --clients=16 --txn-ops=128 --key-size=32 --val-size=256 --key-space-size={keys}"
        self.load(server, line, keys // 128)

    def unused_directory(self) -> Path:
        shutil.rmtree(self.scratch / "work", ignore_errors=True)
        return self.scratch / "work"

    @cached_property
    def data(self) -> Path:
        """A data directory written by etcd. Its snapshot has the same name, with the suffix .db."""
        data = self.scratch / "data"
        with serve(self.etcd / "etcd", data) as server:
            self.fill(server, self.keys)
            self.ctl(server, "snapshot", "save", data.with_suffix(".db"))
        return data

    @cached_property
    def certificate(self) -> Path:
        path = self.scratch / "server.crt"
        request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -addext subjectAltName=IP:127.0.0.1"
        output("openssl", *request.split(), "-out", path, "-keyout", path.with_suffix(".key"))
        return path

    @contextmanager
    def new_server(self, ours: bool, secure: bool = False, keys: int = 10240) -> Iterator[Server]:
        with serve(self.tool(ours, "etcd"), self.unused_directory(), self.certificate if secure else None) as server:
            self.fill(server, keys)
            self.ctl(server, "put", "key", "v" * 256)
            if secure:
                for line in ("user add root:pw", "user add app:pw", "role add app", "user grant-role app app"):
                    self.ctl(server, *line.split())
                self.ctl(server, "role", "grant-permission", "app", "--from-key", "readwrite", "")
                self.ctl(server, "auth", "enable")
                server.client_flags.append("--user=app:pw")
            yield server

    def grpc_cpu(self, ours: bool, line: str, total: int, secure: bool = False) -> float:
        with self.new_server(ours, secure) as server:
            return cpu_microseconds(server, lambda: self.load(server, line, total)) / total

    def gateway_cpu(self, ours: bool, clients: int = 32, puts: int = 400) -> float:
        context = ssl.create_default_context(cafile=self.certificate)
        with self.new_server(ours, secure=True) as server, ThreadPoolExecutor(clients) as pool:

            def post(path: str, body: dict[str, str], token: str, times: int) -> bytes:
                with closing(HTTPSConnection("127.0.0.1", server.port, context=context)) as connection:
                    for _ in range(times):
                        connection.request("POST", path, json.dumps(body), {"Authorization": token} if token else {})
                        response = connection.getresponse()
                        reply = response.read()
                        if response.status != 200:
                            raise SystemExit(f"{path}: {reply!r}")
                return reply

            token = json.loads(post("/v3/auth/authenticate", {"name": "app", "password": "pw"}, "", 1))["token"]

            def put(client: int) -> None:
                body = {"key": b64encode(b"%16d" % client).decode(), "value": b64encode(bytes(256)).decode()}
                post("/v3/kv/put", body, token, puts)

            return cpu_microseconds(server, lambda: list(pool.map(put, range(clients)))) / (clients * puts)

    def restarted(self, ours: bool, figure: Callable[[Server], float]) -> float:
        with serve(self.tool(ours, "etcd"), self.data) as server:
            time.sleep(1)
            return figure(server)

    def offline(self, ours: bool, line: str) -> float:
        paths = {
            "DATA": self.data,
            "DB": self.data / "member/snap/db",
            "SNAPSHOT": self.data.with_suffix(".db"),
            "NEW": self.unused_directory(),
        }
        name, *args = line.split()
        return self.timer(self.tool(ours, name), *(paths.get(arg, arg) for arg in args))

    def client_ms(self, ours: bool, keys: int, *args: str) -> float:
        with self.new_server(ours=False, keys=keys) as server:
            command = [self.tool(ours, "etcdctl"), *server.client_flags, *args]
            return 1000 * median(self.timer(*command) for _ in range(11))

    def all(self) -> list[tuple[str, str, Callable[[bool], float]]]:
        """Returns the name, unit and function of each measurement."""

        def offline(line: str) -> Callable[[bool], float]:
            return lambda ours: self.offline(ours, line)

        return [
            ("ekd CPU per put", "µs", lambda ours: self.grpc_cpu(ours, PUT, 60000)),
            ("ekd CPU per read", "µs", lambda ours: self.grpc_cpu(ours, READ, 80000)),
            ("ekd CPU per range of 10,000 keys", "ms", lambda ours: self.grpc_cpu(ours, RANGE, 150) / 1000),
            ("ekd CPU per put, TLS and auth", "µs", lambda ours: self.grpc_cpu(ours, PUT, 60000, secure=True)),
            ("ekd CPU per read, TLS and auth", "µs", lambda ours: self.grpc_cpu(ours, READ, 80000, secure=True)),
            ("ekd CPU per gateway put, TLS and auth", "µs", self.gateway_cpu),
            ("ekd restart", "s", lambda ours: self.restarted(ours, lambda server: server.startup_seconds)),
            ("ekd memory after restart", "MiB", lambda ours: self.restarted(ours, Server.anonymous_mib)),
            ("ekutl snapshot status", "s", offline("etcdutl snapshot status SNAPSHOT")),
            ("ekutl snapshot restore", "s", offline("etcdutl snapshot restore SNAPSHOT --data-dir NEW")),
            ("ekutl hashkv", "s", offline("etcdutl hashkv DB")),
            ("ek-dump-db iterate-bucket", "s", offline("etcd-dump-db iterate-bucket DB key --decode")),
            ("ek-dump-logs", "s", offline("etcd-dump-logs DATA")),
            ("ekutl defrag", "s", offline("etcdutl defrag --data-dir DATA")),
            ("ekctl get", "ms", lambda ours: self.client_ms(ours, 128, "get", "key")),
            ("ekctl put", "ms", lambda ours: self.client_ms(ours, 128, "put", "key", "value")),
            ("ekctl get, 100,000 keys", "ms", lambda ours: self.client_ms(ours, 100000, "get", "", "--prefix")),
        ]


def cpu_microseconds(server: Server, work: Callable[[], object]) -> float:
    before = server.cpu_seconds()
    work()
    time.sleep(0.5)  # Counts the work that the server defers to its next commit.
    return (server.cpu_seconds() - before) * 1e6
