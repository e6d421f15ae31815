"""Times `ekctl auth apply` of an unchanged file against the etcdctl calls that read the same users and roles."""

import json
import tempfile
from pathlib import Path
from statistics import median

from processes import output, seconds, serve
from verify import TARGET, parse_arguments

COUNT = 200


def write_file(path: Path, count: int) -> None:
    roles = {f"role-{n}": [{"access": "readwrite", "prefix": f"/app/{n}/"}] for n in range(count)}
    users = {f"user-{n}": {"password": "pw", "roles": [f"role-{n}"]} for n in range(count)}
    path.write_text(json.dumps({"auth": True, "roles": roles, "users": {"root": {"password": "pw"}, **users}}))


def read_with_etcdctl(etcdctl: list[object]) -> float:
    calls = [(kind, "get", f"{kind}-{n}") for kind in ("user", "role") for n in range(COUNT)]
    return sum(seconds(*etcdctl, *call) for call in [("user", "list"), ("role", "list"), *calls])


def main() -> None:
    args = parse_arguments(__doc__)
    etcd = args.etcd.resolve()
    TARGET.mkdir(exist_ok=True)
    with (
        tempfile.TemporaryDirectory(dir=TARGET) as scratch,
        serve(etcd / "etcd", Path(scratch, "small")) as small,
        serve(etcd / "etcd", Path(scratch, "large")) as large,
    ):
        commands = []
        for server, count in ((small, COUNT), (large, 10 * COUNT)):
            file = Path(scratch, f"{count}.json")
            write_file(file, count)
            apply = [args.etcdkit.resolve() / "ekctl", *server.client_flags, "--user=root:pw", "auth", "apply", file]
            output(*apply)
            if output(*apply) != "No changes\n":
                raise SystemExit("the second run made changes")
            commands.append(apply)
        etcdctl = [etcd / "etcdctl", *small.client_flags, "--user=root:pw"]
        rounds = [[read_with_etcdctl(etcdctl), *(seconds(*each) for each in commands)] for _ in range(args.rounds)]
    theirs, ours, tenfold = (median(column) for column in zip(*rounds, strict=True))
    print("| etcdctl | `auth apply` | Ratio | Ten times as many | Growth |\n|--:|--:|--:|--:|--:|")
    print(f"| {theirs:.2f} s | {ours:.2f} s | {ours / theirs:.3f} | {tenfold:.2f} s | {tenfold / ours:.1f} |")


if __name__ == "__main__":
    main()
