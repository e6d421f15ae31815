"""Times `ekctl get` and `ekctl put` on three members, before and after one of them is isolated.

Every command gets all three endpoints and must succeed. The target is a ratio of at most 2.
"""

import argparse
import json
import subprocess
import tempfile
from pathlib import Path
from statistics import median

from processes import ENVIRONMENT, TARGET, output, seconds

COMMANDS = (("get", "color"), ("put", "color", "green"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--runs", type=int, default=300, help="runs of each command (default: 300)")
    args = parser.parse_args()
    if args.runs < 1:
        parser.error("--runs must be at least 1")
    TARGET.mkdir(exist_ok=True)
    # The system's temporary directory may be in memory, where fsync costs nothing.
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        cluster = [str(args.etcdkit.resolve() / "ekd"), "cluster", f"--data-dir={scratch}"]
        # The cluster ends when the input of `cat` is closed.
        start = [*cluster, f"--etcd={args.etcd.resolve() / 'etcd'}", "--", "sh", "-c", "echo; exec cat"]
        with subprocess.Popen(start, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=ENVIRONMENT) as process:
            if not process.stdout or not process.stdout.readline():
                raise SystemExit("ekd cluster did not start")
            members = json.loads(output(*cluster, "status", "-w", "json"))["members"]
            ekctl = [args.etcdkit.resolve() / "ekctl", "--endpoints", ",".join(each["endpoint"] for each in members)]

            def medians() -> list[float]:
                return [median(seconds(*ekctl, *command) for _ in range(args.runs)) for command in COMMANDS]

            healthy = medians()
            output(*cluster, "isolate", "leader")
            isolated = medians()
    print(f"| {args.runs} runs | Healthy | One member isolated | Ratio |\n|---|--:|--:|--:|")
    for command, before, after in zip(COMMANDS, healthy, isolated, strict=True):
        print(f"| `ekctl {command[0]}` | {before * 1e3:.1f} ms | {after * 1e3:.1f} ms | {after / before:.2f} |")


if __name__ == "__main__":
    main()
