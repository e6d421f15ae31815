"""Times `ekctl del --match --dry-run` against `ekctl grep -l --in keys`."""

import argparse
import tempfile
from pathlib import Path
from statistics import median

from processes import measure, output, serve
from prune import PREFIX, TARGET, write_keys

# Each pattern matches one key in this many.
PATTERNS = {"000$": 1000, "0$": 10}


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=1_000_000, help="default: 1000000")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    return parser.parse_args()


def main() -> None:
    args = arguments()
    TARGET.mkdir(exist_ok=True)
    with (
        tempfile.TemporaryDirectory(dir=TARGET) as scratch,
        tempfile.TemporaryDirectory(dir=scratch) as data,
        serve(args.etcd.resolve() / "etcd", Path(data)) as server,
    ):
        work = Path(scratch)
        ekctl = [args.etcdkit.resolve() / "ekctl", *server.client_flags]
        write_keys(work / "keys.ndjson", range(args.keys), "v", 16)
        output(*ekctl, "import", work / "keys.ndjson")
        print("| Matches | `grep` | Dry run | Ratio | Memory of the dry run | Memory of the deletion |")
        print("|--:|--:|--:|--:|--:|--:|")
        for pattern, step in PATTERNS.items():
            grep = [*ekctl, "grep", "-l", "--in", "keys", pattern, "--prefix", PREFIX]
            delete = [*ekctl, "del", "--prefix", PREFIX, "--match", pattern, "--yes"]
            matches = range(0, args.keys, step)
            if len(output(*delete, "--dry-run").splitlines()) != len(matches):
                raise SystemExit(f"the dry run did not list {len(matches)} keys")
            rounds = [(measure(*grep, cwd=work), measure(*delete, "--dry-run", cwd=work)) for _ in range(args.rounds)]
            searched, listed = (median(each[side][0] for each in rounds) for side in (0, 1))
            cells = [f"{len(matches):,}", f"{searched:.2f} s", f"{listed:.2f} s", f"{listed / searched:.2f}"]
            cells += [f"{max(each[1][1] for each in rounds):.0f} MiB", f"{measure(*delete, cwd=work)[1]:.0f} MiB"]
            print(f"| {' | '.join(cells)} |", flush=True)
            # The next pattern needs the deleted keys again.
            write_keys(work / "keys.ndjson", matches, "v", 16)
            output(*ekctl, "import", work / "keys.ndjson")


if __name__ == "__main__":
    main()
