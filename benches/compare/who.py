"""Compares `ekutl history --who` with `ekutl doctor` on the same data directories.

With --baseline, it compares `history --who` and `ekctl put` with those of another build instead.
"""

import argparse
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from processes import output, serve
from verify import TARGET, medians, parse_arguments, write_inputs

KEY = "/registry/pods/1"


def compare_puts(etcd: Path, builds: list[Path], work: Path) -> None:
    times: list[list[float]] = [[], []]
    with serve(etcd / "etcd", work / "empty") as server:
        for _ in range(300):
            for build, seconds in zip(builds, times, strict=True):
                start = time.perf_counter()
                output(build / "ekctl", *server.client_flags, "put", "/app/config", '{"port":8080}')
                seconds.append(time.perf_counter() - start)
    ours, other = (median(seconds) * 1000 for seconds in times)
    print(f"\n`ekctl put`: {ours:.2f} ms, baseline {other:.2f} ms, ratio {ours / other:.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--baseline", type=Path)
    own, sys.argv[1:] = parser.parse_known_args()
    baseline = own.baseline and own.baseline.resolve()
    args = parse_arguments(__doc__)
    etcd, ekutl = args.etcd.resolve(), args.etcdkit.resolve() / "ekutl"
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        write_inputs(etcd, work, args.keys)
        # The key needs a stored revision to attribute.
        for name in ("puts", "swaps"):
            with serve(etcd / "etcd", work / name) as server:
                output(etcd / "etcdctl", *server.client_flags, "put", KEY, "last")
        title = "Baseline" if baseline else "`doctor`"
        print(f"| Input | Flags | `history` | {title} | Time ratio | Memory ratio |\n|---|---|--:|--:|--:|--:|")
        for name in ("puts", "swaps"):
            for flags in ("--who", "--who --from-wal"):
                history: list[object] = ["history", KEY, name, *flags.split()]
                reference = [baseline / "ekutl", *history] if baseline else [ekutl, "doctor", name]
                results = medians([[ekutl, *history], reference], work, args.rounds)
                cells = [f"{seconds:.2f} s, {mib:.0f} MiB" for seconds, mib in results]
                ratios = [f"{ours / other:.2f}" for ours, other in zip(*results, strict=True)]
                print("|", " | ".join([name, f"`{flags}`", *cells, *ratios]), "|", flush=True)
        if baseline:
            compare_puts(etcd, [ekutl.parent, baseline], work)


if __name__ == "__main__":
    main()
