"""Measures `ekutl snapshot restore` next to etcdutl, and `--in-place` next to a plain restore."""

import shutil
import tempfile
from pathlib import Path
from statistics import median

from processes import output, seconds, serve
from verify import TARGET, parse_arguments


def main() -> None:
    args = parse_arguments(__doc__)
    etcd, ours = args.etcd.resolve(), args.etcdkit.resolve()
    load = f"txn-put --clients=16 --txn-ops=128 --key-size=32 --val-size=1024 --key-space-size={args.keys}".split()
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        data, new, snapshot = (Path(scratch) / name for name in ("data", "new", "snapshot.db"))
        with serve(etcd / "etcd", data) as server:
            output(ours / "ekctl", *server.client_flags, "bench", *load, f"--total={args.keys // 128}")
            output(etcd / "etcdctl", *server.client_flags, "snapshot", "save", snapshot)
        restore = ("snapshot", "restore", snapshot, "--data-dir")
        runs: list[list[float]] = []
        for _ in range(args.rounds + 1):
            runs.append([])
            for tool in (etcd / "etcdutl", ours / "ekutl"):
                runs[-1].append(seconds(tool, *restore, new))
                shutil.rmtree(new)
            runs[-1].append(seconds(ours / "ekutl", *restore, data, "--in-place"))
            shutil.rmtree(data / "member")
            (data / "member.old").rename(data / "member")
        # The first round warms the page cache.
        theirs, plain, in_place = (median(run[at] for run in runs[1:]) for at in range(3))
        print(f"snapshot: {snapshot.stat().st_size >> 20} MiB")
        print(f"restore: {plain:.2f} s, {plain / theirs:.2f} of etcdutl")
        print(f"--in-place: {in_place:.2f} s, {in_place / plain:.2f} of a plain restore")


if __name__ == "__main__":
    main()
