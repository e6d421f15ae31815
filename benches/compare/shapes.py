"""The table of data shapes. A shape is a sequence of writes, whose length or size grows with one number."""

import json
import random
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import count, islice
from pathlib import Path
from typing import NamedTuple

from processes import CHECKOUT, output

LOGIN = "root:pw"


class Put(NamedTuple):
    key: str
    value: bytes
    lease: int = 0


class Call(NamedTuple):
    """A request to the JSON gateway."""

    path: str
    body: dict[str, object]


# A list of puts is one transaction.
Writes = Iterator[Put | list[Put] | Call]


def encode(data: str | bytes) -> str:
    return b64encode(data.encode() if isinstance(data, str) else data).decode()


def kubernetes(size: int, ekutl: Path) -> Writes:
    """Copies the namespace `shop`, which a real control plane wrote, until there are enough objects."""
    fixture = CHECKOUT / "tests/fixtures/kubernetes/shop.db.gz"
    stored = json.loads(output(ekutl, "get", "/registry/", "--prefix", fixture, "-w=json"))["kvs"]
    objects = [Put(b64decode(each["key"]).decode(), b64decode(each["value"])) for each in stored]
    shop = [each for each in objects if "shop" in each.key.split("/") and not each.value.startswith(b"k8s:enc:")]
    needed = [each for each in objects if each.key.split("/")[2] in ("apiextensions.k8s.io", "persistentvolumes")]
    # A name of the same length keeps the protobuf valid.
    names = (f"{number:x}" for number in count(0xA000))
    copies = (
        Put(key.replace("shop", name), value.replace(b"shop", name.encode()))
        for name in names
        for key, value, _ in shop
    )
    yield from needed
    yield from islice(copies, max(size - len(needed), len(shop)))


def leases(size: int, _: Path) -> Writes:
    """Holds locks, each with its own lease."""
    for lease in range(1 << 60, (1 << 60) + size):
        yield Call("lease/grant", {"ID": str(lease), "TTL": 86400})
        yield Put(f"/locks/job-{lease % (1 << 60):07}/{lease:x}", b"worker", lease)


def grant(role: str, number: int) -> Call:
    permission = {"permType": "READWRITE", "key": encode(f"/teams/{number}/"), "range_end": encode(f"/teams/{number}0")}
    return Call("auth/role/grant", {"name": role, "perm": permission})


def add_user(user: str, role: str) -> Writes:
    """Only root has a password, because bcrypt would hide all other costs."""
    yield Call("auth/user/add", {"name": user, "options": {"no_password": True}})
    yield Call("auth/user/grant", {"user": user, "role": role})


def enable_auth() -> Writes:
    name, password = LOGIN.split(":")
    yield Call("auth/user/add", {"name": name, "password": password})
    yield Call("auth/user/grant", {"user": name, "role": "root"})
    yield Call("auth/enable", {})


def users(size: int, _: Path) -> Writes:
    """Gives each user a role and a key."""
    for number in range(size):
        yield Put(f"/teams/{number}/name", b"user-%d" % number)
        yield Call("auth/role/add", {"name": f"role-{number}"})
        yield grant(f"role-{number}", number)
        yield from add_user(f"user-{number}", f"role-{number}")
    yield from enable_auth()


def permissions(size: int, _: Path) -> Writes:
    """Grants many permissions to one role that ten users hold."""
    yield Put("/teams/0/name", b"shared")
    yield Call("auth/role/add", {"name": "shared"})
    for number in range(10):
        yield from add_user(f"user-{number}", "shared")
    yield from (grant("shared", number) for number in range(size))
    yield from enable_auth()


def revisions(size: int, _: Path) -> Writes:
    """Rewrites one key."""
    return (Put("/busy/counter", b"%0100d" % number) for number in range(size))


def deep(size: int, _: Path) -> Writes:
    """Writes keys with seven segments that no other key shares."""
    rng = random.Random(1)
    return (Put("/deep/" + rng.randbytes(28).hex("/", 4), b"%0100d" % number) for number in range(size))


def values(size: int, _: Path) -> Writes:
    """Writes values of 200 kB, after enough small ones to mislead a reader that adapts its page size."""
    rng = random.Random(1)
    yield from (Put(f"/files/index/{number:07}", b"small") for number in range(6 * size))
    yield from (Put(f"/files/text/{number:07}", rng.randbytes(66_667).hex("\n").encode()) for number in range(size))


def transactions(size: int, _: Path) -> Writes:
    """Writes all keys in ten transactions."""
    keys = [f"/bulk/sessions/eu-central/0c6f1e52-7d1b-4c0e-9a55-{number:012}" for number in range(size)]
    return ([Put(key, b"v" * 32) for key in keys[part::10]] for part in range(10))


def queue(size: int, _: Path) -> Writes:
    """Clears a prefix, and writes four new keys there, again and again."""
    for batch in range(0, size, 4):
        if batch:
            yield Call("kv/deleterange", {"key": encode("/queue/"), "range_end": encode("/queue0")})
        yield [Put(f"/queue/{number:07}", b"job") for number in range(batch, batch + 4)]


def swaps(size: int, _: Path) -> Writes:
    """Updates each key nine times with a compare-and-swap, as Kubernetes does, and compacts half of the history."""
    keys = [f"/swaps/{number:07}" for number in range(max(size // 10, 1))]
    yield from (Put(key, b"new") for key in keys)
    # The shape's first write has revision 3.
    for revision, key in enumerate(keys * 9, start=3):
        compare = {"key": encode(key), "target": "MOD", "mod_revision": revision}
        put = {"key": encode(key), "value": encode(b"%0100d" % revision)}
        yield Call("kv/txn", {"compare": [compare], "success": [{"request_put": put}]})
    yield Call("kv/compaction", {"revision": 5 * len(keys), "physical": True})


def one_key(size: int, _: Path) -> Writes:
    yield Put("/app/host", b"db")


@dataclass(frozen=True)
class Shape:
    # The usual size. The benchmark also runs ten times this.
    size: int
    # Every key begins with this.
    prefix: str
    writes: Callable[[int, Path], Writes]
    needs_login: bool = False
    # The member starts from a snapshot, so that its WAL proves no revision.
    is_restored: bool = False


SHAPES = {
    "kubernetes": Shape(2_000, "/registry/", kubernetes),
    "leases": Shape(500, "/locks/", leases),
    "users": Shape(500, "/teams/", users, needs_login=True),
    "permissions": Shape(200, "/teams/", permissions, needs_login=True),
    "revisions": Shape(10_000, "/busy/", revisions),
    "deep": Shape(10_000, "/deep/", deep),
    "values": Shape(25, "/files/", values),
    "transactions": Shape(5_000, "/bulk/", transactions),
    "queue": Shape(10_000, "/queue/", queue, is_restored=True),
    "swaps": Shape(10_000, "/swaps/", swaps, is_restored=True),
    # The size is the number of lines in each server log.
    "logs": Shape(20_000, "/app/", one_key),
}
