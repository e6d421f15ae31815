"""Measures `ekd start` on a new directory, `ekd restart`, `ekd reset`, and the time until a new etcd answers."""

import argparse
import tempfile
from pathlib import Path
from statistics import median

from processes import CHECKOUT, ENVIRONMENT, output, seconds, serve


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--etcdkit", type=Path, default=CHECKOUT / "target/release", help="default: target/release")
    parser.add_argument("--runs", type=int, default=21, help="default: 21")
    args = parser.parse_args()
    ekd, ours, restarts, theirs = args.etcdkit.resolve() / "ekd", [], [], []
    resets, seeded = [], []
    for _ in range(args.runs):
        with tempfile.TemporaryDirectory() as scratch:
            ENVIRONMENT["XDG_STATE_HOME"] = scratch
            seed = Path(scratch, "seed.yaml")
            seed.write_text("".join(f"/app/key{number}: value{number}\n" for number in range(1000)))
            try:
                ours.append(seconds(ekd, "start", "--port=0", f"--data-dir={scratch}/ekd"))
                restarts.append(seconds(ekd, "restart", f"--data-dir={scratch}/ekd"))
                resets.append(seconds(ekd, "reset", "--yes", f"--seed={seed}", f"--data-dir={scratch}/ekd"))
                seeded.append(seconds(ekd, "start", "--port=0", f"--seed={seed}", f"--data-dir={scratch}/seeded"))
            finally:
                output(ekd, "stop", "--all")
            with serve(args.etcd.resolve() / "etcd", Path(scratch, "etcd")) as server:
                theirs.append(server.startup_seconds)
    start, etcd = median(ours) * 1000, median(theirs) * 1000
    print(f"a new server: etcd {etcd:.0f} ms, ekd start {start:.1f} ms, ratio {start / etcd:.3f}")
    restart = median(restarts) * 1000
    print(f"an empty store: ekd restart {restart:.1f} ms, ratio to ekd start {restart / start:.2f}")
    reset = median(resets) * 1000
    print(f"a seed of 1,000 keys: ekd reset {reset:.1f} ms, ratio to ekd start {reset / start:.2f}, goal at most 3")
    print(f"the same seed: ratio of ekd reset to ekd start --seed {median(resets) / median(seeded):.2f}")


if __name__ == "__main__":
    main()
