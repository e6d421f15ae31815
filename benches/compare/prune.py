"""Times `ekctl import --prune` against a plain import of the same file."""

import argparse
import json
import tempfile
from collections.abc import Iterable
from pathlib import Path
from statistics import median

from processes import measure, output, serve

TARGET = Path(__file__).resolve().parents[2] / "target"
PREFIX = "/app/"
COMMANDS = {"plain": ["--overwrite"], "prune": ["--prune", "--prefix", PREFIX]}


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=200_000, help="default: 200000")
    parser.add_argument("--value-size", type=int, default=256, help="default: 256")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    return parser.parse_args()


def write_keys(path: Path, numbers: Iterable[int], fill: str, size: int) -> None:
    """Writes a YAML map or NDJSON records, depending on the suffix of the path."""
    with path.open("w") as file:
        for number in numbers:
            key, value = f"{PREFIX}{number:09}", str(number).ljust(size, fill)
            print(f"{key}: {value}" if path.suffix == ".yaml" else json.dumps({"key": key, "value": value}), file=file)


def run(args: argparse.Namespace, work: Path, file: str, command: str, is_empty: bool) -> tuple[float, float]:
    """Imports a file into a new etcd, checks the number of keys, and returns the time and the memory."""
    with tempfile.TemporaryDirectory(dir=work) as data, serve(args.etcd.resolve() / "etcd", Path(data)) as server:
        ekctl = [args.etcdkit.resolve() / "ekctl", *server.client_flags]
        if not is_empty:
            output(*ekctl, "import", work / "old.ndjson")
        result = measure(*ekctl, "import", file, *COMMANDS[command], "--yes", cwd=work)
        found = json.loads(output(*ekctl, "get", PREFIX, "--prefix", "--count-only", "-w", "json"))["count"]
        expected = args.keys + (0 if is_empty or command == "prune" else args.keys // 10)
        if found != expected:
            raise SystemExit(f"the {command} import left {found} keys instead of {expected}")
        return result


def main() -> None:
    args = arguments()
    print("| File | Cluster | Plain import | With `--prune` | Ratio | Memory with `--prune` |")
    print("|---|---|--:|--:|--:|--:|")
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        # Every old value differs, and a tenth as many keys again must be deleted.
        write_keys(work / "old.ndjson", range(args.keys + args.keys // 10), "o", args.value_size)
        for file in ("new.yaml", "new.ndjson"):
            write_keys(work / file, range(args.keys), "n", args.value_size)
            for is_empty in (True, False):
                rounds = [
                    {name: run(args, work, file, name, is_empty) for name in COMMANDS} for _ in range(args.rounds)
                ]
                plain, prune = (median(each[name][0] for each in rounds) for name in COMMANDS)
                memory = max(each["prune"][1] for each in rounds)
                cells = [Path(file).suffix[1:].upper(), "Empty" if is_empty else "Outdated"]
                cells += [f"{plain:.2f} s", f"{prune:.2f} s", f"{prune / plain:.2f}", f"{memory:.0f} MiB"]
                print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
