"""Times `ekctl doctor` on three healthy members and on three frozen ones.

The healthy run may take 3 seconds more than a run that does not wait for a sample of the metrics.
The frozen run may take twice the command timeout. `etcdctl endpoint health` is timed for scale.
"""

import argparse
import subprocess
import time
from pathlib import Path
from statistics import median

from processes import TARGET, rerun_in_cluster

ROUNDS = 3


def seconds(code: int, *argv: str | Path) -> float:
    times = []
    for _ in range(ROUNDS):
        start = time.perf_counter()
        done = subprocess.run([*argv, "--command-timeout=5s"], capture_output=True, text=True, check=False)
        times.append(time.perf_counter() - start)
        if done.returncode != code:
            raise SystemExit(f"{argv} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return median(times)


def measure(etcd: Path, etcdkit: Path) -> None:
    """Runs as the command of `ekd cluster`, which sets the endpoints."""

    def row(state: str, our_code: int, their_code: int) -> None:
        ours = seconds(our_code, etcdkit / "ekctl", "doctor")
        unsampled = seconds(our_code, etcdkit / "ekctl", "doctor", "--sample=0")
        theirs = seconds(their_code, etcd / "etcdctl", "endpoint", "health")
        print(f"| {state} | {ours:.2f} s | {unsampled:.2f} s | {theirs:.2f} s | {ours / theirs:.2f} |")

    print("| Members | `ekctl doctor` | With `--sample 0` | `etcdctl endpoint health` | Ratio |")
    print("|---|--:|--:|--:|--:|")
    row("healthy", 0, 0)
    for member in "m0", "m1", "m2":
        subprocess.run([etcdkit / "ekd", "cluster", "pause", member], stdout=subprocess.DEVNULL, check=True)
    row("frozen", 2, 1)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd and etcdctl")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.inside:
        measure(args.etcd, args.etcdkit)
        return
    rerun_in_cluster(args.etcd, args.etcdkit)


if __name__ == "__main__":
    main()
