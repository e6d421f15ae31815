"""Compares `ekutl logs` with `jq -c .msg` on JSON logs. Needs jq, zstd and 1 GB of disk space."""

import argparse
import re
import tempfile
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from itertools import count
from pathlib import Path
from statistics import median

from processes import child_cpu_seconds, measure, output, times
from verify import TARGET

FIXTURES = Path(__file__).resolve().parents[2] / "tests/fixtures/server-logs"
DATE = re.compile(r"\d{4}-\d\d-\d\d(?=T)")


def records(pattern: str) -> list[str]:
    text = output("zstd", "-dc", *sorted(FIXTURES.glob(pattern)))
    return [line + "\n" for line in text.splitlines() if line.startswith("{")]


def incidents(pattern: str = "3.5-*/*.zst") -> Iterator[str]:
    """Repeats the recorded incidents of etcd 3.5, once a day."""
    parts = DATE.split("".join(records(pattern)))
    for day in count():
        yield str(date(2020, 1, 1) + timedelta(day)).join(parts)


def distinct_keys() -> Iterator[str]:
    """Repeats the warning about an expensive list, each time with another prefix."""
    line = next(line for line in records("3.5-failover/m1*") if "range_response_count:12000" in line)
    for number in count():
        yield line.replace("/pods", f"/pods/{number}")


def requests(prefixes: int) -> Iterator[str]:
    """Yields the records of etcd's debug level for 50 reads a second, from 10 clients."""
    start = datetime.fromisoformat("2026-01-02T00:00:00+00:00")
    for number in count():
        time = f"{start + timedelta(milliseconds=20 * number):%Y-%m-%dT%H:%M:%S.%fZ}"
        yield (
            f'{{"level":"debug","ts":"{time}","caller":"v3rpc/interceptor.go:182","msg":"request stats",'
            f'"start time":"{time}","time spent":"{100 + number % 900}.776µs","remote":"10.0.0.{number % 10}:35884",'
            '"response type":"/etcdserverpb.KV/Range","request count":0,"request size":40,"response count":1,'
            f'"response size":540,"request content":"key:\\"/registry/pods/team-{number % prefixes}/web\\" "}}\n'
        )


def distinct_warnings(total: int) -> Iterator[str]:
    """Yields warnings without a rule. They differ in letters, because the reader ignores numbers."""
    letters = str.maketrans("0123456789", "abcdefghij")
    for number in range(total):
        word, time = str(number).translate(letters), f"2026-01-02T03:04:05.{number % 10**6:06}Z"
        yield f'{{"level":"warn","ts":"{time}","caller":"wal/wal.go:1","msg":"odd {word}","error":"{word}"}}\n'


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--megabytes", type=int, nargs="+", default=[100, 1000], help="default: 100 1000")
    parser.add_argument("--warnings", type=int, default=10**6, help="default: 1000000")
    parser.add_argument("--requests", action="store_true", help="measure only `logs --requests`")
    args = parser.parse_args()
    ekutl = args.etcdkit.resolve() / "ekutl"
    TARGET.mkdir(exist_ok=True)
    print("| Input | `ekutl logs` CPU | Memory | Ratio |\n|---|--:|--:|---|")
    inputs: list[tuple[str, Iterator[str], list[str]]] = [
        ("Incidents", incidents(), []),
        ("Distinct keys", distinct_keys(), []),
        ("`--requests`, 101 prefixes", requests(101), ["--requests"]),
        ("`--requests`, distinct prefixes", requests(10**9), ["--requests"]),
    ]
    for name, chunks, flags in inputs:
        if args.requests and not flags:
            continue
        with tempfile.NamedTemporaryFile(dir=TARGET) as log:
            base = 0.0
            for megabytes in args.megabytes:
                while log.tell() < megabytes * 10**6:
                    log.write(next(chunks).encode())
                log.flush()
                runs = []
                for _ in range(args.rounds):
                    before = child_cpu_seconds()
                    _, mib = measure(ekutl, "logs", *flags, log.name, cwd=TARGET)
                    runs.append((child_cpu_seconds() - before, mib))
                cpu, peak = median(run[0] for run in runs), max(run[1] for run in runs)
                if base:
                    ratio = f"{cpu / base:.1f} times {args.megabytes[0]} MB"
                else:
                    jq = median(times("jq", "-c", ".msg", log.name)[1] for _ in range(args.rounds))
                    base, ratio = cpu, f"{cpu / jq:.3f} of jq's {jq:.2f} s"
                print(f"| {name}, {megabytes} MB | {cpu:.2f} s | {peak:.0f} MiB | {ratio} |", flush=True)
    if args.requests:
        return
    with tempfile.NamedTemporaryFile("w", dir=TARGET) as flood:
        flood.writelines(distinct_warnings(args.warnings))
        flood.flush()
        before = child_cpu_seconds()
        _, peak = measure(ekutl, "logs", flood.name, cwd=TARGET)
        print(f"| {args.warnings:,} distinct warnings | {child_cpu_seconds() - before:.2f} s | {peak:.0f} MiB | |")


if __name__ == "__main__":
    main()
