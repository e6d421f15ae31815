"""Times the first screen of `ekctl browse` against `etcdctl get`, and of `ekutl browse` against `ekutl top`."""

import argparse
import json
import os
import re
import select
import subprocess
import tempfile
import termios
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from processes import ENVIRONMENT, TIMEOUT, anonymous_mib, output, seconds, serve

TARGET = Path(__file__).resolve().parents[2] / "target"
ROWS, COLUMNS, TREE_COLUMNS = 24, 80, 32
RESOURCES = ["configmaps", "deployments", "events", "events", "events", "leases", "pods", "pods", "secrets"]
LAYOUTS: dict[str, Callable[[int], str]] = {
    "kubernetes": lambda n: f"/registry/{RESOURCES[n % len(RESOURCES)]}/team-{n % 500}/object-{n}",
    "directories": lambda n: f"/app{n % 100:02}/item-{n}",
    "flat": lambda n: f"key-{n * 2654435761 % 2**32:08x}",
}


@dataclass
class Sample:
    first: float
    """Seconds until the tree shows its first entries."""
    complete: float
    """Seconds until no visible row is loading, including the directories that open by themselves."""
    mib: float


def tree_rows(written: bytes) -> list[str]:
    """Returns the rows of the tree pane in the last whole frame. A frame ends by hiding the cursor."""
    cells = [[" "] * COLUMNS for _ in range(ROWS)]
    frames = re.sub(r"\x1b\[[?\d;]*[hlm]", "", written.rpartition(b"\x1b[?25l")[0].decode())
    for row, column, text in re.findall(r"\x1b\[(\d+);(\d+)H([^\x1b]*)", frames):
        cells[int(row) - 1][int(column) - 1 : int(column) - 1 + len(text)] = text
    return ["".join(row[1 : TREE_COLUMNS - 1]).strip(" >") for row in cells[2:-3]]


def browse(*argv: object) -> Sample:
    keyboard, device = os.openpty()
    termios.tcsetwinsize(device, (ROWS, COLUMNS))
    command, environment = list(map(str, argv)), ENVIRONMENT | {"TERM": "xterm"}
    start, first, peak, written = time.perf_counter(), 0.0, 0.0, b""
    with subprocess.Popen(command, stdin=device, stdout=device, env=environment, start_new_session=True) as process:
        try:
            while process.poll() is None and time.perf_counter() - start < TIMEOUT:
                peak = max(peak, anonymous_mib(process.pid))
                if not select.select([keyboard], [], [], 0.005)[0]:
                    continue
                written += os.read(keyboard, 1 << 16)
                elapsed, rows = time.perf_counter() - start, tree_rows(written)
                if any(row.startswith("!") for row in rows):
                    break
                if any(row not in ("", "loading…") for row in rows):
                    first = first or elapsed
                    if "loading…" not in rows:
                        return Sample(first, elapsed, peak)
            raise SystemExit(f"the browser listed no keys: {tree_rows(written)}")
        finally:
            process.terminate()
            process.wait()
            os.close(keyboard)
            os.close(device)


def compare(name: str, baseline: list[object], browser: list[object], runs: int) -> None:
    pairs = [(seconds(*baseline), browse(*browser)) for _ in range(runs)]
    base = median(elapsed for elapsed, _ in pairs)
    first, complete = median(each.first for _, each in pairs), median(each.complete for _, each in pairs)
    print(
        f"{name} {base:.3f} s, first entries {first:.3f} s (ratio {first / base:.3f}), "
        f"complete screen {complete:.3f} s (ratio {complete / base:.3f}), {max(each.mib for _, each in pairs):.0f} MiB",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd and etcdctl")
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--keys", type=int, default=1_000_000, help="default: 1000000")
    parser.add_argument("--runs", type=int, default=5, help="default: 5")
    parser.add_argument("--layout", action="append", choices=LAYOUTS, help="repeatable; default: all")
    args = parser.parse_args()
    etcdctl, ekctl, ekutl = args.etcd / "etcdctl", args.etcdkit / "ekctl", args.etcdkit / "ekutl"
    TARGET.mkdir(exist_ok=True)
    for layout in args.layout or LAYOUTS:
        with tempfile.TemporaryDirectory(dir=TARGET) as scratch:
            keys, snapshot = Path(scratch, "keys.ndjson"), Path(scratch, "snapshot.db")
            with keys.open("w") as file:
                for number in range(args.keys):
                    print(json.dumps({"type": "key", "key": LAYOUTS[layout](number), "value": "x" * 256}), file=file)
            with serve(args.etcd / "etcd", Path(scratch, "data")) as server:
                flags = [*server.client_flags, f"--command-timeout={TIMEOUT}s"]
                output(ekctl, *flags, "import", "--skip-checksum", "--overwrite", keys)
                output(etcdctl, *flags, "snapshot", "save", snapshot)
                get = [etcdctl, *flags, "get", "", "--prefix", "--keys-only"]
                compare(f"{layout}: etcdctl get", get, [ekctl, *flags, "browse"], args.runs)
            compare(f"{layout}: ekutl top", [ekutl, "top", snapshot], [ekutl, "browse", snapshot], args.runs)


if __name__ == "__main__":
    main()
