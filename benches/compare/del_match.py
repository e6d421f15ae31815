"""Times `ekctl del --match --dry-run` against `ekctl grep -l --in keys`."""

import tempfile
from pathlib import Path
from statistics import median

from processes import measure, output, serve
from prune import PREFIX, TARGET, write_keys
from verify import parse_arguments

# Each pattern matches one key in this many.
PATTERNS = {"000$": 1000, "0$": 10}


def main() -> None:
    args = parse_arguments(__doc__)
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
