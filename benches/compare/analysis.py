"""Times the offline commands and the start of `ekd` on databases of growing size."""

import argparse
import shutil
import tempfile
from pathlib import Path
from statistics import median

from processes import measure, output, serve

TARGET = Path(__file__).resolve().parents[2] / "target"
PATTERN = "db[.]internal"
BASELINE = "etcd-dump-db and grep"


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd, etcdctl, etcd-dump-db and benchmark")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, nargs="+", default=[1_000_000, 10_000_000], help="default: %(default)s")
    parser.add_argument("--value-size", type=int, default=256, help="default: 256")
    parser.add_argument("--writes", type=int, default=1, help="writes per key (default: 1)")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--before", type=Path, metavar="EKUTL", help="also time top and diff of this binary")
    return parser.parse_args()


def write_database(args: argparse.Namespace, work: Path, keys: int) -> None:
    """Leaves a database as a.db and its snapshot as b.db. One value matches PATTERN."""
    etcd = args.etcd.resolve()
    load = f"txn-put --conns=4 --clients=16 --txn-ops=128 --key-size=32 --val-size={args.value_size}".split()
    load += [f"--key-space-size={keys}", f"--total={keys * args.writes // 128}"]
    with serve(etcd / "etcd", work / "data") as server:
        report = output(etcd / "benchmark", *server.client_flags, *load)
        if "Error distribution" in report:
            raise SystemExit(f"requests failed:\n{report}")
        output(etcd / "etcdctl", *server.client_flags, "put", "/app/host", "db.internal")
        output(etcd / "etcdctl", *server.client_flags, "snapshot", "save", work / "b.db")
    (work / "data/member/snap/db").rename(work / "a.db")
    shutil.rmtree(work / "data")


def main() -> None:
    args = arguments()
    ekutl = args.etcdkit.resolve() / "ekutl"
    pipe = f'"$0" iterate-bucket ./a.db key --decode | grep -a "{PATTERN}" > matches'
    commands = {
        BASELINE: ["bash", "-o", "pipefail", "-c", pipe, args.etcd.resolve() / "etcd-dump-db"],
        "grep": [ekutl, "grep", PATTERN, "a.db"],
        "verify": [ekutl, "verify", "a.db"],
        "report": [ekutl, "report", "a.db", "--out", "-"],
        "ekd --from": [ekutl.with_name("ekd"), "run", "--from", "a.db", "--", "true"],
    }
    for suffix, program in (("", ekutl), (", before", args.before)):
        if program:
            commands[f"top{suffix}"] = [program.resolve(), "top", "a.db"]
            commands[f"diff{suffix}"] = [program.resolve(), "diff", "a.db", "b.db"]
    print("| Command | Keys | Time | Memory | Relative time |\n|---|--:|--:|--:|---|")
    first: dict[str, float] = {}
    TARGET.mkdir(exist_ok=True)
    for keys in args.keys:
        with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
            write_database(args, Path(scratch), keys)
            measure(*commands["diff"], cwd=Path(scratch))  # Warms the page cache.
            for name, argv in commands.items():
                times, peaks = zip(*(measure(*argv, cwd=Path(scratch)) for _ in range(args.rounds)), strict=True)
                time = median(times)
                if name in first:
                    relative = f"{time / first[name]:.1f} times that for {args.keys[0]} keys"
                else:
                    first[name] = time
                    relative = f"{time / first[BASELINE]:.2f} of {BASELINE}"
                memory = "" if name == BASELINE else f"{max(peaks):.0f} MiB"
                print(f"| {name} | {keys} | {time:.2f} s | {memory} | {relative} |", flush=True)
        commands.pop(BASELINE, None)


if __name__ == "__main__":
    main()
