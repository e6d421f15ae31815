"""Tells whether the files and variables from which a server takes its initial data have changed."""

from __future__ import annotations

import hashlib
import os
import re
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

# This finds the fields in YAML and in JSON. A false match only costs a comparison.
PASSWORD_SOURCE = re.compile(rb"""password-(file|env)["']?\s*:\s*["']?([^"',}\r\n#]+)""")


@dataclass(frozen=True)
class Inputs:
    """Two values are equal if a server would start with the same data."""

    files: dict[Path, object]
    variables: dict[str, str | None]

    @classmethod
    def of(cls, directory: Path, flags: list[str]) -> Inputs:
        files: dict[Path, object] = {}
        variables: dict[str, str | None] = {}
        if backup := _last_value(flags, "from"):
            files[directory / backup] = _sizes_and_times(directory / backup)
        if name := _last_value(flags, "seed"):
            seed = directory / name
            text = _read(seed)
            files[seed] = hashlib.sha256(text).digest()
            for kind, value in PASSWORD_SOURCE.findall(text):
                source = os.fsdecode(value).strip()
                if kind == b"file":
                    files[seed.parent / source] = hashlib.sha256(_read(seed.parent / source)).digest()
                else:
                    variables[source] = os.environ.get(source)
        return cls(files, variables)


def _last_value(flags: list[str], wanted: str) -> str:
    found = ""
    for flag, following in zip(flags, [*flags[1:], ""]):
        name, equals, value = flag.partition("=")
        if name in (f"--{wanted}", f"-{wanted}"):
            found = value if equals else following
    return found


def _read(path: Path) -> bytes:
    with suppress(OSError):
        # Only the server may read a pipe.
        return path.read_bytes() if path.is_file() else b""
    return b""


def _sizes_and_times(backup: Path) -> list[tuple[Path, int, int]]:
    """A backup can be too large to hash before each test."""
    with suppress(OSError):
        paths = sorted(backup.rglob("*")) if backup.is_dir() else [backup]
        return [(path, path.stat().st_size, path.stat().st_mtime_ns) for path in paths]
    return []
