"""Runs the benchmarks that need only etcd, one after another, and prints their tables.

A failed script does not stop the others, but makes the exit code 1.
These need other programs, so run them separately: builds.py, containers.py, library.py, logs.py, node_doctor.py and
pytest_fixture.py.
"""

import argparse
import os
import platform
import shutil
import subprocess
import sys
import time
from pathlib import Path

from processes import ENVIRONMENT, output
from workloads import NAMES

HERE = Path(__file__).resolve().parent
TARGET = HERE.parents[1] / "target"
ETCD_PROGRAMS = [*NAMES, "benchmark"]
OTHER_PROGRAMS = {"compare": "openssl", "backup": "age-keygen"}
# "compare" is __main__.py.
SCRIPTS = [
    "compare",
    "loads",
    "analysis",
    "start",
    "cluster",
    "status",
    "offline_status",
    "internals",
    "browse",
    "doctor",
    "backup",
    "verify",
    "who",
    "salvage",
    "restore",
    "del_match",
    "selection",
    "read_cost",
    "auth_file",
    "request_log",
    "partition",
    "prune",
]


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        epilog=f"The scripts are {', '.join(SCRIPTS)}. Take etcd-dump-logs from etcd 3.6.",
    )
    parser.add_argument("etcd", type=Path, help=f"directory with {', '.join(ETCD_PROGRAMS)}")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--only", nargs="+", choices=SCRIPTS, default=SCRIPTS, metavar="SCRIPT", help="default: all")
    parser.add_argument("--chart", type=Path, metavar="SVG", help="also write the bar chart of compare")
    args = parser.parse_args()
    if args.chart and "compare" not in args.only:
        parser.error("--chart needs the script compare")
    needed = [args.etcd / name for name in ETCD_PROGRAMS]
    needed += [args.etcdkit / name for name in NAMES.values()]
    missing = [str(path) for path in needed if not path.is_file()]
    missing += [program for name, program in OTHER_PROGRAMS.items() if name in args.only and not shutil.which(program)]
    if missing:
        parser.error(f"missing {', '.join(missing)}; see docs/measured.md")
    return args


def describe_machine() -> str:
    lines = Path("/proc/cpuinfo").read_text().splitlines()
    models = (line.partition(":")[2].strip() for line in lines if line.startswith("model name"))
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / (1 << 30)
    return f"{next(models, platform.machine())}, {len(os.sched_getaffinity(0))} cores, {memory:.0f} GiB"


def main() -> None:
    args = arguments()
    etcd, etcdkit = args.etcd.resolve(), args.etcdkit.resolve()
    flags = {"analysis": ["--rounds=1"], "compare": [f"--chart={args.chart}"] if args.chart else []}
    print(f"Machine: {describe_machine()}")
    for program in (etcd / "etcd", etcdkit / "ekctl"):
        print(f"{program}: {output(program, '--version').splitlines()[0]}")
    TARGET.mkdir(exist_ok=True)
    failed = []
    for name in args.only:
        print(f"\n## {name}\n", flush=True)
        script = HERE if name == "compare" else HERE / f"{name}.py"
        command = [sys.executable, str(script), str(etcd), f"--etcdkit={etcdkit}", *flags.get(name, [])]
        start = time.perf_counter()
        code = subprocess.run(command, env=ENVIRONMENT, stdin=subprocess.DEVNULL, check=False).returncode
        print(f"\n{name} {'failed after' if code else 'took'} {time.perf_counter() - start:.0f} s.", flush=True)
        if code:
            failed.append(name)
    if failed:
        raise SystemExit(f"to repeat the scripts that failed, pass --only {' '.join(failed)}")


if __name__ == "__main__":
    main()
