"""Measures what a continuous backup costs, and how long its restore takes."""

import argparse
import json
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import median

from processes import ENVIRONMENT, Server, output, serve

TARGET = Path(__file__).resolve().parents[2] / "target"
RATE = 5000
PUTS_PER_TXN = 100
SMALL_FILES = 4000
SHAPE = ["--conns=8", "--key-size=32", "--val-size=256", "--key-space-size=100000"]


@dataclass
class Bench:
    etcd: Path
    etcdkit: Path
    key: Path | None = None

    def key_flags(self, records: bool = False) -> list[str]:
        """Returns the flags that decrypt, or that also encrypt."""
        if self.key is None:
            return []
        return [f"--identity={self.key}", *([f"--encrypt-to={self.key}.pub"] if records else [])]

    def load(self, server: Server, *flags: str) -> float:
        """Runs etcd's load generator, and returns the seconds that it took."""
        start = time.perf_counter()
        report = output(self.etcd / "benchmark", *server.client_flags, *flags, *SHAPE)
        if "Error distribution" in report:
            raise SystemExit(f"requests failed:\n{report}")
        return time.perf_counter() - start

    @contextmanager
    def record(self, server: Server, backup: Path, *flags: str) -> Iterator[Server]:
        """Records all changes in one chain. Yields the recorder's process."""
        command = [str(self.etcdkit / "ekctl"), *server.client_flags, "backup", "run", str(backup), "--full-size=1TiB"]
        command += [*self.key_flags(records=True), *flags]
        output(*command, "--once")
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, env=ENVIRONMENT) as process:
            try:
                yield replace(server, pid=process.pid)
            finally:
                process.terminate()
        output(*command, "--once")

    def restore(self, backup: Path, changes: int, *flags: str) -> float:
        """Returns the median time of three restores."""
        out, times = backup.with_suffix(".db"), []
        flags = (*flags, *self.key_flags())
        for _ in range(3):
            start = time.perf_counter()
            report = output(self.etcdkit / "ekutl", "backup", "restore", backup, "--out", out, "-wjson", *flags)
            times.append(time.perf_counter() - start)
            out.unlink()
            if json.loads(report)["changes"] != changes:
                raise SystemExit(f"expected {changes} changes: {report}")
        return median(times)

    def follow(self, scratch: Path, changes: int, outage: bool = False) -> None:
        (scratch / "volume").mkdir()
        (scratch / "b").symlink_to("volume")
        writes = changes // 5
        with serve(self.etcd / "etcd", scratch / "data") as server, self.record(server, scratch / "b") as recorder:
            before = server.cpu_seconds()
            with unusable(scratch / "b") if outage else nullcontext():
                elapsed = self.load(server, "put", "--clients=64", f"--rate={RATE}", f"--total={writes}")
            theirs = server.cpu_seconds() - before
            time.sleep(6)  # Includes the last change file.
            ours = recorder.cpu_seconds()
            peak = int(Path(f"/proc/{recorder.pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1024
        self.restore(scratch / "b", writes)
        print(f"Following {writes / elapsed:.0f} writes/s: {ours:.2f} s of CPU, etcd {theirs:.2f} s")
        print(f"  ratio {ours / theirs:.3f}, peak resident memory {peak:.1f} MiB")

    def with_key(self, scratch: Path) -> "Bench":
        key = scratch / "key"
        output("age-keygen", "-o", key)
        key.with_suffix(".pub").write_text(output("age-keygen", "-y", key))
        return replace(self, key=key)

    def outage(self, scratch: Path, changes: int) -> None:
        """Repeats `follow` with encryption, and with a storage that fails until the last write."""
        print("During an outage:")
        self.with_key(scratch).follow(scratch, changes, outage=True)

    def replay(self, scratch: Path, changes: int) -> None:
        with serve(self.etcd / "etcd", scratch / "unwatched") as server:
            theirs = self.load(server, "put", "--clients=512", f"--total={changes}")
        with serve(self.etcdkit / "ekd", scratch / "data") as server, self.record(server, scratch / "b"):
            self.load(server, "put", "--clients=512", f"--total={changes}")
        ours = self.restore(scratch / "b", changes)
        print(f"Restoring {changes} puts: {ours:.2f} s, etcd accepts them in {theirs:.1f} s, ratio {ours / theirs:.3f}")

    def growth(self, scratch: Path, changes: int) -> None:
        revisions = changes // PUTS_PER_TXN
        with serve(self.etcdkit / "ekd", scratch / "data") as server, self.record(server, scratch / "b"):
            self.load(server, "txn-put", "--clients=8", f"--txn-ops={PUTS_PER_TXN}", f"--total={10 * revisions}")
        for factor in (1, 3, 10):
            count = factor * changes
            took = self.restore(scratch / "b", count, f"--to-rev={factor * revisions + 1}")
            print(f"Restoring {count} changes from transactions: {took:.2f} s, {took / count * 1e6:.2f} s per million")

    def encryption(self, scratch: Path, changes: int) -> None:
        """Repeats `follow` with encryption, and compares the restores of one load with and without it."""
        encrypted = self.with_key(scratch)
        encrypted.follow(scratch, changes)
        for name, interval in (("large", "5s"), ("small", "10ms")):
            plain, secret = scratch / f"{name}-plain", scratch / f"{name}-secret"
            with (
                serve(self.etcdkit / "ekd", scratch / name) as server,
                self.record(server, plain, f"--interval={interval}"),
                encrypted.record(server, secret, f"--interval={interval}"),
            ):
                count = changes if name == "large" else 0
                if count:
                    self.load(server, "put", "--clients=512", f"--total={count}")
                while name == "small" and count_files(secret) < SMALL_FILES:
                    self.load(server, "put", "--clients=1", "--rate=200", "--total=1000")
                    count += 1000
            theirs, ours = self.restore(plain, count), encrypted.restore(secret, count)
            print(f"Restoring {count} puts from {count_files(secret)} encrypted files: {ours:.3f} s")
            print(f"  from {count_files(plain)} unencrypted files {theirs:.3f} s, ratio {ours / theirs:.2f}")


@contextmanager
def unusable(link: Path) -> Iterator[None]:
    """Points the symlink of a running recorder's location at a device, so that every request fails."""

    def point_at(target: Path) -> None:
        link.with_suffix(".new").symlink_to(target)
        link.with_suffix(".new").replace(link)

    files, original = count_files(link), link.readlink()
    deadline = time.monotonic() + 60
    # A recorder that has stored nothing yet would exit.
    while count_files(link) == files and time.monotonic() < deadline:
        time.sleep(0.1)
    time.sleep(1)
    point_at(Path("/dev/null"))
    try:
        yield
    finally:
        point_at(original)


def count_files(backup: Path) -> int:
    return sum(1 for _ in backup.glob("*/*.changes"))


def main() -> None:
    parts: dict[str, Callable[[Bench, Path, int], None]] = {
        "follow": Bench.follow,
        "outage": Bench.outage,
        "replay": Bench.replay,
        "growth": Bench.growth,
        "encryption": Bench.encryption,
    }
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd and benchmark")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--changes", type=int, default=1_000_000, help="default: 1000000; growth uses ten times this")
    parser.add_argument("--only", choices=list(parts), help="run one part")
    args = parser.parse_args()
    if args.changes < 1 or args.changes % PUTS_PER_TXN:
        parser.error(f"--changes must be a positive multiple of {PUTS_PER_TXN}")
    TARGET.mkdir(exist_ok=True)
    for name in [args.only] if args.only else parts:
        # The system's temporary directory may be in memory, where fsync costs nothing.
        with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
            parts[name](Bench(args.etcd.resolve(), args.etcdkit.resolve()), Path(scratch), args.changes)


if __name__ == "__main__":
    main()
