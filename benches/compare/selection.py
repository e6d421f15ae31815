"""Times `history --last` against one `get`, and `export --exclude` against a full export."""

import tempfile
from collections.abc import Sequence
from pathlib import Path
from statistics import median

from processes import measure, output, seconds, serve
from prune import TARGET
from verify import parse_arguments

Command = Sequence[object]


def compare(name: str, command: Command, baseline: Command, rounds: int, work: Path) -> None:
    pairs = [(seconds(*command), seconds(*baseline)) for _ in range(rounds)]
    ours, base = (median(pair[side] for pair in pairs) for side in (0, 1))
    memory = max(measure(*command, cwd=work)[1] for _ in range(rounds))
    print(f"| {name} | {ours:.3f} s | {base:.3f} s | {ours / base:.2f} | {memory:.0f} MiB |", flush=True)


def compare_all(name: str, tool: Command, inputs: Command, keys: int, rounds: int, work: Path) -> None:
    last = [*tool, "history", "--last=20", "-w", "ndjson", *inputs]
    partial = [*tool, "export", "--exclude=/big/", *inputs]
    # An export also has a header and an end record.
    if len(output(*last).splitlines()) != 20 or len(output(*partial).splitlines()) != len(range(0, keys, 10)) + 2:
        raise SystemExit(f"{name} printed the wrong number of records")
    compare(f"{name}: `history --last 20`", last, [*tool, "get", "/small/00000000", *inputs], rounds * 5, work)
    compare(f"{name}: `export --exclude`", partial, [*tool, "export", *inputs], rounds, work)


def main() -> None:
    args = parse_arguments(__doc__)
    ours, etcd = args.etcdkit.resolve(), args.etcd.resolve()
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        seed, snapshot = work / "seed.yaml", work / "snapshot.db"
        # A seed gives each key a revision of its own.
        with seed.open("w") as file:
            file.writelines(f"/{'big' if n % 10 else 'small'}/{n:08}: {'v' * 100}\n" for n in range(args.keys))
        output(ours / "ekd", "run", "--seed", seed, "--", ours / "ekctl", "snapshot", "save", snapshot)
        print("| Command | Time | One `get`, or the full export | Ratio | Memory |")
        print("|---|--:|--:|--:|--:|")
        compare_all("ekutl", [ours / "ekutl"], [snapshot], args.keys, args.rounds, work)
        for binary in (etcd / "etcd", ours / "ekd"):
            data = work / binary.name
            output(ours / "ekutl", "snapshot", "restore", snapshot, "--data-dir", data)
            with serve(binary, data) as server:
                ekctl = [ours / "ekctl", *server.client_flags]
                compare_all(f"ekctl on {binary.name}", ekctl, [], args.keys, args.rounds, work)


if __name__ == "__main__":
    main()
