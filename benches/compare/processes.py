"""Starts servers and commands, and measures them. Linux only."""

from __future__ import annotations

import os
import resource
import socket
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path

# An inherited ETCDCTL_ENDPOINTS or ETCD_DATA_DIR must not redirect a benchmark.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("ETCD")}
TIMEOUT = 1800
CHECKOUT = Path(__file__).resolve().parents[2]
TARGET = CHECKOUT / "target"
# The replacement of each of etcd's programs.
NAMES = {
    "etcd": "ekd",
    "etcdctl": "ekctl",
    "etcdutl": "ekutl",
    "etcd-dump-db": "ek-dump-db",
    "etcd-dump-logs": "ek-dump-logs",
}


class Failure(SystemExit):
    """A command failed, or did not do its work."""


@dataclass(frozen=True)
class Programs:
    """A directory with the programs of etcd, or with those of one build of etcdkit."""

    directory: Path
    is_etcd: bool = False

    def __getitem__(self, name: str) -> Path:
        """Finds a program by etcdkit's name for it."""
        upstream = {ours: theirs for theirs, ours in NAMES.items()}
        return self.directory / (upstream[name] if self.is_etcd else name)


def output(*argv: object, keep: bool = True) -> str:
    """Runs a command and returns its stdout. Exits if the command fails."""
    stdout = subprocess.PIPE if keep else subprocess.DEVNULL
    done = subprocess.run(list(map(str, argv)), stdout=stdout, stderr=subprocess.PIPE, env=ENVIRONMENT)
    if done.returncode:
        raise Failure(f"{' '.join(done.args)} failed:\n{done.stderr.decode(errors='replace')[-2000:]}")
    return done.stdout.decode() if keep else ""


def seconds(*argv: object) -> float:
    """Returns the wall time of a command."""
    start = time.perf_counter()
    output(*argv, keep=False)
    return time.perf_counter() - start


def cpu_seconds(*argv: object) -> float:
    """Returns the user and system time of a command."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    output(*argv, keep=False)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def free_ports() -> list[int]:
    with socket.socket() as client, socket.socket() as peer, socket.socket() as metrics:
        for each in (client, peer, metrics):
            each.bind(("127.0.0.1", 0))
        return [each.getsockname()[1] for each in (client, peer, metrics)]


def is_ready(port: int) -> bool:
    connection = HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)
    try:
        connection.request("GET", "/health")
        return connection.getresponse().status == 200
    except OSError:
        return False
    finally:
        connection.close()


def anonymous_mib(pid: int) -> float:
    """Returns 0 for a process that has exited."""
    fields = Path(f"/proc/{pid}/status").read_text().partition("RssAnon:")[2].split()
    return int(fields[0]) / 1024 if fields else 0


@dataclass
class Server:
    pid: int
    port: int
    startup_seconds: float
    client_flags: list[str]

    def cpu_seconds(self) -> float:
        # This is the clock of clock_getcpuclockid(3). /proc counts only in steps of 10 ms.
        return time.clock_gettime(~self.pid << 3 | 2)

    def anonymous_mib(self) -> float:
        return anonymous_mib(self.pid)


@contextmanager
def serve(
    binary: Path,
    data: Path,
    certificate: Path | None = None,
    extra: Sequence[str] = (),
    ports: Sequence[int] = (),
    advertised: str = "",
) -> Iterator[Server]:
    """Runs a server on loopback. With a certificate it serves TLS, using the .key file next to it."""
    port, peer_port, metrics_port = ports or free_ports()
    url = f"{'https' if certificate else 'http'}://127.0.0.1:{port}"
    peer = f"http://127.0.0.1:{peer_port}"
    client_flags = [f"--endpoints={url}"]
    flags = [
        f"--data-dir={data}",
        f"--listen-client-urls={url}",
        f"--advertise-client-urls={advertised or url}",
        f"--listen-peer-urls={peer}",
        f"--initial-advertise-peer-urls={peer}",
        f"--initial-cluster=default={peer}",
        f"--listen-metrics-urls=http://127.0.0.1:{metrics_port}",
        f"--quota-backend-bytes={8 << 30}",
        "--log-level=fatal",
        "--bcrypt-cost=4",  # Keeps the logins of the load generator out of the cost per request.
        *extra,
    ]
    if certificate:
        flags += [f"--cert-file={certificate}", f"--key-file={certificate.with_suffix('.key')}"]
        client_flags.append(f"--cacert={certificate}")
    start = time.perf_counter()
    with subprocess.Popen([str(binary), *flags], stdout=subprocess.DEVNULL, env=ENVIRONMENT) as process:
        try:
            while not is_ready(metrics_port):
                if process.poll() is not None or time.perf_counter() - start > TIMEOUT:
                    raise Failure(f"{binary} did not start")
                time.sleep(0.005)
            yield Server(process.pid, port, time.perf_counter() - start, client_flags)
        finally:
            process.terminate()


def rerun_in_cluster(etcd: Path, etcdkit: Path) -> None:
    """Starts three members, and runs this script again with --inside. Does not return."""
    ekd = str(etcdkit / "ekd")
    cluster = [ekd, "cluster", "--size=3", f"--etcd={etcd / 'etcd'}"]
    os.execve(ekd, [*cluster, "--", sys.executable, *sys.argv, "--inside"], ENVIRONMENT)
