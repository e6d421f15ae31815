"""Times `ekctl status` and the checks of `ekctl member` on three members.

`ekctl status` may be no slower than `etcdctl endpoint status --cluster`, and a frozen member may cost one timeout.
On a healthy cluster, the checks may add 100 ms to a membership command. Otherwise they may add 2 s.
"""

import argparse
import json
import os
import subprocess
import time
from pathlib import Path
from statistics import median

from processes import TARGET, rerun_in_cluster

Command = list[str | Path]


def milliseconds(argv: Command, code: int) -> float:
    start = time.perf_counter()
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    if done.returncode != code:
        raise SystemExit(f"{argv} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
    return (time.perf_counter() - start) * 1000


def row(name: str, our_command: Command, their_command: Command, rounds: int, code: int = 0) -> float:
    """Prints the medians, and returns ours."""
    pairs = [(milliseconds(our_command, code), milliseconds(their_command, code)) for _ in range(rounds)]
    ours, theirs = median(pair[0] for pair in pairs), median(pair[1] for pair in pairs)
    print(f"| {name} | {ours:.0f} ms | {theirs:.0f} ms | {ours / theirs:.2f} |", flush=True)
    return ours


def measure(etcd: Path, etcdkit: Path, rounds: int) -> None:
    """Runs as the command of `ekd cluster`, which sets the endpoints."""
    ekctl, etcdctl, ekd = etcdkit / "ekctl", etcd / "etcdctl", etcdkit / "ekd"
    cluster = json.loads(subprocess.check_output([ekd, "cluster", "status", "-w", "json"]))
    asked, frozen = (member for member in cluster["members"] if member["name"] != cluster["leader"])
    everyone = os.environ.pop("ETCDCTL_ENDPOINTS")
    one = f"--endpoints={asked['endpoint']}"
    status = ["endpoint", "status", "--cluster"]
    update = [one, "member", "update", asked["id"], f"--peer-urls={asked['peer_url']}"]

    print("| Command | ekctl | etcdctl | Ratio |\n|---|--:|--:|--:|")
    row("`status`", [ekctl, one, "status"], [etcdctl, one, *status], rounds)
    checked = row("`member update`", [ekctl, *update], [etcdctl, *update], rounds)
    forced = row("`member update --force`", [ekctl, *update, "--force"], [etcdctl, *update], rounds)
    subprocess.run([ekd, "cluster", "pause", frozen["name"]], stdout=subprocess.DEVNULL, check=True)
    row("`member update`, one member frozen", [ekctl, *update], [etcdctl, *update], 1)
    for name, flag in ("one endpoint", one), ("all endpoints", f"--endpoints={everyone}"):
        row(f"`status`, one member frozen, {name}", [ekctl, flag, "status"], [etcdctl, flag, *status], 1, code=1)
    print(f"\nOn a healthy cluster, the checks add {checked - forced:.0f} ms.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd and etcdctl")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--rounds", type=int, default=21, help="runs on the healthy cluster (default: 21)")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    args = parser.parse_args()
    if args.inside:
        measure(args.etcd, args.etcdkit, args.rounds)
        return
    rerun_in_cluster(args.etcd, args.etcdkit)


if __name__ == "__main__":
    main()
