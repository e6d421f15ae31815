"""Writes a shape once, and derives from it the files and numbers that a command line can name in braces."""

import json
import shutil
import socket
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import islice
from pathlib import Path

import logs
from processes import Failure, Programs, output, serve
from shapes import LOGIN, SHAPES, Call, Put, encode

# The shapes have larger transactions than etcd accepts by default.
SERVER_FLAGS = ["--unsafe-no-fsync", "--max-txn-ops=1000000", f"--max-request-bytes={128 << 20}"]
# This key is written first, so its history is the oldest.
QUIET_KEY = "/quiet"
LOGS = {"incident_log": logs.incidents, "request_log": logs.requests, "warning_log": logs.distinct_warnings}


def cached(path: Path, write: Callable[[Path], object]) -> Path:
    """Creates a file or directory, unless an earlier run has completed it."""
    if not path.exists():
        staging = path.with_name(f"partial-{path.name}")
        shutil.rmtree(staging, ignore_errors=True)
        staging.mkdir(parents=True)
        write(staging / path.name)
        (staging / path.name).rename(path)
        shutil.rmtree(staging)
    return path


def put_body(put: Put) -> dict[str, object]:
    return {"key": encode(put.key), "value": encode(put.value), "lease": str(put.lease)}


def as_call(write: Put | list[Put] | Call) -> Call:
    if isinstance(write, list):
        return Call("kv/txn", {"success": [{"request_put": put_body(put)} for put in write]})
    return Call("kv/put", put_body(write)) if isinstance(write, Put) else write


def send(port: int, calls: list[Call]) -> None:
    """Sends the calls on one connection, without waiting for each reply."""
    with socket.create_connection(("127.0.0.1", port)) as connection, connection.makefile("rb") as replies:

        def write() -> None:
            with connection.makefile("w") as requests:
                for path, body in calls:
                    text = json.dumps(body)
                    requests.write(f"POST /v3/{path} HTTP/1.1\r\nHost: localhost\r\n")
                    requests.write(f"Content-Length: {len(text)}\r\n\r\n{text}")

        threading.Thread(target=write, daemon=True).start()
        for call in calls:
            status = replies.readline()
            headers = dict(line.lower().split(b":", 1) for line in iter(replies.readline, b"\r\n"))
            reply = replies.read(int(headers[b"content-length"]))
            if b" 200 " not in status:
                raise Failure(f"{call.path} failed: {reply!r}")


@dataclass
class Dataset:
    shape: str
    size: int
    cache: Path
    etcdkit: Programs

    @property
    def login(self) -> list[str]:
        return [f"--user={LOGIN}"] if SHAPES[self.shape].needs_login else []

    @cached_property
    def directory(self) -> Path:
        return cached(self.cache / f"{self.shape}-{self.size}", self.generate)

    @cached_property
    def facts(self) -> dict[str, str]:
        return {name: str(fact) for name, fact in json.loads((self.directory / "facts.json").read_text()).items()}

    def generate(self, directory: Path) -> None:
        """Writes the shape to `ekd`, which is several times faster than etcd, and has the same file formats."""
        shape = SHAPES[self.shape]
        writes = list(shape.writes(self.size, self.etcdkit["ekutl"]))
        puts: list[Put] = []
        revision, first_live = 2, 0
        for each in writes:
            if not isinstance(each, Call):
                puts += each if isinstance(each, list) else [each]
                revision += 1
            elif each.path == "kv/txn":
                revision += 1
            elif each.path == "kv/deleterange":
                revision, first_live = revision + 1, len(puts)
        directory.mkdir()
        if shape.is_restored:
            with serve(self.etcdkit["ekd"], directory / "first"):
                pass
            output(self.etcdkit["ekutl"], "snapshot", "restore", directory / "first", f"--data-dir={directory}/data")
        # Without .snap files, the tools read the whole WAL.
        flags = [*SERVER_FLAGS, "--snapshot-count=1000000000", "--max-wals=0"]
        with serve(self.etcdkit["ekd"], directory / "data", extra=flags) as server:
            ekctl = [self.etcdkit["ekctl"], *server.client_flags, "--command-timeout=10m"]
            backup = ["backup", "run", directory / "backup", "--once", "--full-size=1TiB"]
            send(server.port, [as_call(Put(QUIET_KEY, b"old"))])
            output(*ekctl, *backup)
            output(*ekctl, "snapshot", "save", directory / "empty")
            send(server.port, [as_call(each) for each in writes])
            ekctl += self.login
            output(*ekctl, *backup)
            output(*ekctl, "snapshot", "save", directory / "snapshot")
            output(*ekctl, "del", shape.prefix, "--prefix", "--yes", keep=False)
            output(*ekctl, "snapshot", "save", directory / "deleted")
        facts = {
            "size": self.size,
            "prefix": shape.prefix,
            "key": puts[-1].key,
            "keys": len({put.key for put in puts[first_live:]}),
            "puts": len(puts),
            "twentieth": max(len(puts) // 20, 1),
            "revision": revision,
            "deletion": revision + 1,
            "exclusions": "\n".join(f"--exclude=*/absent-{n}/*" for n in range(max(self.size // 100, 1))),
            "range": f'"key":"{encode(shape.prefix)}","range_end":"{encode(shape.prefix[:-1] + "0")}"',
        }
        (directory / "facts.json").write_text(json.dumps(facts))

    def __getitem__(self, name: str) -> str:
        if name in self.facts:
            return self.facts[name]
        return str(cached(self.directory / name, lambda path: self.derive(name, path)))

    def derive(self, name: str, path: Path) -> None:
        ekutl, snapshot, prefix = self.etcdkit["ekutl"], self["snapshot"], self["prefix"]
        match name:
            case "export":
                output(ekutl, "export", "--prefix", prefix, snapshot, "--out", path)
            case "yaml":
                output(ekutl, "export", "--prefix", prefix, snapshot, "--format=yaml", "--out", path)
            case "zstd":
                output("zstd", "-1", snapshot, "-o", path)
            case "damaged":
                shutil.copytree(self["data"], path)
                with (path / "member/snap/db").open("r+b") as database:
                    database.write(bytes(1 << 14))
            case "access":
                numbers = range(self.size)
                roles = {f"role-{n}": [{"access": "readwrite", "prefix": f"/teams/{n}/"}] for n in numbers}
                users = {f"user-{n}": {"no-password": True, "roles": [f"role-{n}"]} for n in numbers}
                root = {"root": {"password": LOGIN.partition(":")[2]}}
                path.write_text(json.dumps({"auth": True, "roles": roles, "users": root | users}))
            case "password":
                path.write_text(LOGIN.partition(":")[2])
            case "old_reads":
                step = max(int(self["puts"]) // 1000, 1)
                path.write_text(txn_input(f"get {self['key']} --rev={3 + n * step}" for n in range(1000)))
            case "txn":
                path.write_text(txn_input(f"put /copy/{n:07} value" for n in range(self.size)))
            case "leased_txn":
                puts = [Put(f"/copy/{n:07}", b"value", lease=1) for n in range(self.size)]
                path.write_text(json.dumps(as_call(puts).body))
            case _:
                with path.open("w") as file:
                    file.writelines(islice(LOGS[name](), self.size))


def txn_input(requests: Iterator[str]) -> str:
    return "\n" + "\n".join(requests) + "\n\n\n"
