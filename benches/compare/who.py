"""Compares `ekutl history --who` with `ekutl doctor` on the same data directories."""

import tempfile
from pathlib import Path

from processes import output, serve
from verify import TARGET, medians, parse_arguments, write_inputs

KEY = "/registry/pods/1"


def main() -> None:
    args = parse_arguments(__doc__)
    etcd, ekutl = args.etcd.resolve(), args.etcdkit.resolve() / "ekutl"
    TARGET.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
        work = Path(scratch)
        write_inputs(etcd, work, args.keys)
        # `history` does not read the WAL for a key without a stored revision.
        for name in ("puts", "swaps"):
            with serve(etcd / "etcd", work / name) as server:
                output(etcd / "etcdctl", *server.client_flags, "put", KEY, "last")
        print("| Input | Flags | `history` | `doctor` | Time ratio | Memory ratio |\n|---|---|--:|--:|--:|--:|")
        for name in ("puts", "swaps"):
            for flags in ("--who", "--who --from-wal"):
                commands: list[list[object]] = [[ekutl, "history", KEY, name, *flags.split()], [ekutl, "doctor", name]]
                who, doctor = medians(commands, work, args.rounds)
                cells = [f"{seconds:.2f} s, {mib:.0f} MiB" for seconds, mib in (who, doctor)]
                ratios = [f"{ours / other:.2f}" for ours, other in zip(who, doctor, strict=True)]
                print("|", " | ".join([name, f"`{flags}`", *cells, *ratios]), "|", flush=True)


if __name__ == "__main__":
    main()
