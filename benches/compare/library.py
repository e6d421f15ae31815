"""Compares the CPU time per call of the client library and of the etcd-client crate, which needs protoc to build."""

import argparse
import shutil
import tempfile
from itertools import product
from pathlib import Path
from statistics import median

from processes import output, serve

ROOT = Path(__file__).resolve().parents[2]
LIBRARIES = ("etcd-client", "etcdkit")


def build() -> Path:
    crate, target = ROOT / "benches/compare/client", ROOT / "target"
    # Both libraries then use the versions of tokio, h2 and tonic that etcdkit has locked.
    shutil.copy(ROOT / "Cargo.lock", crate)
    output("cargo", "build", "--release", "--examples", "--manifest-path", crate / "Cargo.toml", "--target-dir", target)
    return target / "release/examples/client-load"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--program", type=Path, help="a build of benches/compare/client (default: build it)")
    parser.add_argument("--calls", type=int, default=10_000, help="calls in each run (default: 10000)")
    parser.add_argument("--rounds", type=int, default=5, help="runs of each library (default: 5)")
    args = parser.parse_args()
    program = (args.program or build()).resolve()
    print("| Threads | Call | Concurrency | etcd-client | etcdkit | Ratio | Range of rounds |")
    print("|--:|---|--:|--:|--:|--:|--:|")
    with tempfile.TemporaryDirectory() as scratch, serve(args.etcd.resolve() / "etcd", Path(scratch)) as server:
        for threads, method, concurrency in product((1, 2), ("get", "put"), (1, 100)):
            load = [f"http://127.0.0.1:{server.port}", method, threads, concurrency, args.calls]
            orders = [LIBRARIES[::-1] if n % 2 else LIBRARIES for n in range(args.rounds)]
            rounds = [{name: float(output(program, name, *load)) for name in order} for order in orders]
            theirs, ours = (median(each[name] for each in rounds) for name in LIBRARIES)
            spread = sorted(each["etcdkit"] / each["etcd-client"] for each in rounds)
            figures = f"{theirs:.1f} µs | {ours:.1f} µs | {ours / theirs:.2f} | {spread[0]:.2f} to {spread[-1]:.2f}"
            print(f"| {threads} | {method} | {concurrency} | {figures} |", flush=True)


if __name__ == "__main__":
    main()
