"""Writes a database with one revision per key, in seconds for a million. docs/reference/formats has the layout."""

import struct
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import BinaryIO

PAGE = 4096
HEADER = ELEMENT = 16
BRANCH, LEAF, META = 1, 2, 4
NO_FREELIST = 2**64 - 1

# A key and its value in a leaf, or a key and its child's page number in a branch.
Row = tuple[bytes, bytes | int]


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def revision_row(revision: int, key: bytes, value: bytes) -> Row:
    """Returns the row of the put that creates a key. Its value is a mvccpb.KeyValue."""
    number = varint(revision)
    fields = [b"\x0a", varint(len(key)), key, b"\x10", number, b"\x18", number, b"\x20\x01\x2a", varint(len(value))]
    return struct.pack(">qcq", revision, b"_", 0), b"".join(fields) + value


def pages_of(rows: Iterable[Row]) -> Iterator[list[Row]]:
    page: list[Row] = []
    used = HEADER
    for key, value in rows:
        size = ELEMENT + len(key) + (len(value) if isinstance(value, bytes) else 0)
        if HEADER + size > PAGE:
            raise SystemExit("a value must fit in one page")
        if used + size > PAGE:
            yield page
            page, used = [], HEADER
        page.append((key, value))
        used += size
    yield page


def write_page(file: BinaryIO, rows: list[Row], is_bucket: bool = False) -> int:
    """Appends a page, and returns its number."""
    elements, data = b"", b""
    for key, value in rows:
        offset = len(rows) * ELEMENT - len(elements) + len(data)
        if isinstance(value, bytes):
            elements += struct.pack("<IIII", is_bucket, offset, len(key), len(value))
            data += key + value
        else:
            elements += struct.pack("<IIQ", offset, len(key), value)
            data += key
    number, kind = file.tell() // PAGE, BRANCH if rows and isinstance(rows[0][1], int) else LEAF
    file.write((struct.pack("<QHHI", number, kind, len(rows), 0) + elements + data).ljust(PAGE, b"\0"))
    return number


def fnv1a(data: bytes) -> int:
    digest = 0xCBF29CE484222325
    for byte in data:
        digest = (digest ^ byte) * 0x100000001B3 % 2**64
    return digest


def write_database(path: Path, pairs: Iterable[tuple[bytes, bytes]]) -> None:
    """Writes a file for `etcdutl snapshot restore --skip-hash-check`. The first key gets revision 2."""
    with path.open("wb") as file:
        file.seek(2 * PAGE)
        level: Iterable[Row] = (revision_row(revision, *pair) for revision, pair in enumerate(pairs, 2))
        while True:
            level = [(rows[0][0], write_page(file, rows)) for rows in pages_of(level)]
            if len(level) == 1:
                break
        buckets = {b"key": level[0][1], b"meta": write_page(file, [])}
        root = write_page(file, [(name, struct.pack("<QQ", page, 0)) for name, page in buckets.items()], is_bucket=True)
        file.seek(0)
        for number in (0, 1):
            meta = struct.pack("<IIIIQQQQQ", 0xED0CDAED, 2, PAGE, 0, root, 0, NO_FREELIST, root + 1, number)
            header = struct.pack("<QHHI", number, META, 0, 0)
            file.write((header + meta + struct.pack("<Q", fnv1a(meta))).ljust(PAGE, b"\0"))
