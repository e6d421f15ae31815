"""Compares `ekutl salvage --base` on a damaged member with `etcdutl defrag` on the healthy one."""

import argparse
import json
import shutil
import tempfile
from pathlib import Path

from processes import child_cpu_seconds, measure, output, serve, times

TARGET = Path(__file__).resolve().parents[2] / "target"
DB = "member/snap/db"


def write_member(etcd: Path, work: Path, keys: int) -> None:
    """Writes each key twice, and saves a backup before the last tenth of the writes."""
    load = f"txn-put --conns=4 --clients=16 --txn-ops=128 --key-size=32 --val-size=512 --key-space-size={keys}".split()
    with serve(etcd / "etcd", work / "data") as server:
        output(etcd / "benchmark", *server.client_flags, *load, f"--total={keys * 18 // 1280}")
        output(etcd / "etcdctl", *server.client_flags, "snapshot", "save", work / "backup.db")
        output(etcd / "benchmark", *server.client_flags, *load, f"--total={keys * 2 // 1280}")


def salvage(ekutl: Path, work: Path) -> tuple[float, float]:
    """Returns the wall time and the peak of anonymous memory in MiB."""
    (work / "out.db").unlink(missing_ok=True)
    return measure(ekutl, "salvage", "data", "--base=backup.db", "--out=out.db", cwd=work)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl, etcdutl and benchmark")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=1_000_000, help="default: 1000000")
    args = parser.parse_args()
    etcd, ekutl = args.etcd.resolve(), args.etcdkit.resolve() / "ekutl"
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        write_member(etcd, work, args.keys)
        shutil.copytree(work / "data/member/snap", work / "healthy/member/snap")
        with (work / "data" / DB).open("r+b") as database:
            database.write(bytes(1 << 20))
        for name, pattern in (("database", DB), ("WAL", "member/wal/*.wal")):
            print(f"{name}: {sum(file.stat().st_size for file in (work / 'data').glob(pattern)) >> 20} MiB")
        for _ in range(3):
            defrag, defrag_cpu = times(etcd / "etcdutl", "defrag", "--data-dir", work / "healthy")
            before = child_cpu_seconds()
            elapsed, peak = salvage(ekutl, work)
            cpu = child_cpu_seconds() - before
            print(f"defrag {defrag:.1f} s, salvage {elapsed:.1f} s in {peak:.0f} MiB, ratio {elapsed / defrag:.2f}")
            print(f"  CPU: defrag {defrag_cpu:.1f} s, salvage {cpu:.1f} s, ratio {cpu / defrag_cpu:.2f}", flush=True)
        files = (work / "healthy" / DB, work / "out.db")
        expected, found = (json.loads(output(etcd / "etcdutl", "hashkv", file, "-w=json")) for file in files)
        if expected != found:
            raise SystemExit(f"the result differs: expected {expected}, found {found}")


if __name__ == "__main__":
    main()
