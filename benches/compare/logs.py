"""Generates endless server logs for `ekutl logs`."""

import re
from collections.abc import Iterator
from datetime import date, datetime, timedelta
from itertools import count

from processes import CHECKOUT, output

DATE = re.compile(r"\d{4}-\d\d-\d\d(?=T)")


def incidents() -> Iterator[str]:
    """Repeats the recorded incidents of etcd 3.5, once a day."""
    text = output("zstd", "-dc", *sorted(CHECKOUT.glob("tests/fixtures/server-logs/3.5-*/*.zst")))
    parts = DATE.split("".join(line + "\n" for line in text.splitlines() if line.startswith("{")))
    for day in count():
        yield from str(date(2020, 1, 1) + timedelta(day)).join(parts).splitlines(keepends=True)


def requests() -> Iterator[str]:
    """Yields the records of etcd's debug level for 50 reads a second, from 10 clients. No prefix repeats."""
    start = datetime.fromisoformat("2026-01-02T00:00:00+00:00")
    for number in count():
        time = f"{start + timedelta(milliseconds=20 * number):%Y-%m-%dT%H:%M:%S.%fZ}"
        yield (
            f'{{"level":"debug","ts":"{time}","caller":"v3rpc/interceptor.go:182","msg":"request stats",'
            f'"start time":"{time}","time spent":"{100 + number % 900}.776µs","remote":"10.0.0.{number % 10}:35884",'
            '"response type":"/etcdserverpb.KV/Range","request count":0,"request size":40,"response count":1,'
            f'"response size":540,"request content":"key:\\"/registry/pods/team-{number}/web\\" "}}\n'
        )


def distinct_warnings() -> Iterator[str]:
    """Yields warnings without a rule. They differ in letters, because the reader ignores numbers."""
    letters = str.maketrans("0123456789", "abcdefghij")
    for number in count():
        word, time = str(number).translate(letters), f"2026-01-02T03:04:05.{number % 10**6:06}Z"
        yield f'{{"level":"warn","ts":"{time}","caller":"wal/wal.go:1","msg":"odd {word}","error":"{word}"}}\n'
