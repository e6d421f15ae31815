"""Checks through grpcio that large replies on a slow link delay neither a lease nor a small read.

Each server gets 16 large reads, and then 12 watch backlogs, through a relay of 2 MB/s. The lease of 5 seconds must
survive, and the slowest small read on ekd may take 1.5 times as long as on etcd. A run takes about two minutes.
"""

import argparse
import asyncio
import socket
import sys
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from pathlib import Path

import grpc
from run import serve

BYTES_PER_SECOND = 2e6
LEASE = 7
VALUES = 3


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: bytes | int) -> bytes:
    """Encodes a protobuf field."""
    if isinstance(value, int):
        return bytes([number << 3]) + varint(value)
    return bytes([number << 3 | 2]) + varint(len(value)) + value


LARGE_KEYS = field(1, b"large/") + field(2, b"large0")


async def copy(source: asyncio.StreamReader, sink: asyncio.StreamWriter) -> None:
    due = time.monotonic()
    try:
        while data := await source.read(32768):
            sink.write(data)
            await sink.drain()
            due = max(due, time.monotonic() - 0.2) + len(data) / BYTES_PER_SECOND
            await asyncio.sleep(due - time.monotonic())
    finally:
        sink.close()


async def start_relay(port: int) -> asyncio.Server:
    async def forward(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        upstream = socket.socket()
        upstream.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 131072)
        upstream.connect(("127.0.0.1", port))
        replies, requests = await asyncio.open_connection(sock=upstream)
        # The end of a run cancels the relay.
        with suppress(asyncio.CancelledError):
            await asyncio.gather(copy(reader, requests), copy(replies, writer), return_exceptions=True)

    return await asyncio.start_server(forward, "127.0.0.1", 0)


def connect(target: str) -> grpc.aio.Channel:
    return grpc.aio.insecure_channel(target, [("grpc.enable_http_proxy", 0)])


async def call(channel: grpc.aio.Channel, method: str, request: bytes) -> bytes:
    start: grpc.aio.UnaryUnaryMultiCallable[bytes, bytes] = channel.unary_unary(f"/etcdserverpb.{method}")
    return await start(request, timeout=120)


async def read_large_keys(channel: grpc.aio.Channel) -> None:
    await call(channel, "KV/Range", LARGE_KEYS)


async def watch_backlog(channel: grpc.aio.Channel) -> None:
    watch: grpc.aio.StreamStreamCall[bytes, bytes] = channel.stream_stream("/etcdserverpb.Watch/Watch")()
    await watch.write(field(1, LARGE_KEYS + field(3, 1)))
    received = 0
    while received < VALUES * 1_000_000:
        response = await watch.read()
        if not isinstance(response, bytes):
            sys.exit("a watch ended early")
        received += len(response)
    watch.cancel()


async def renew(channel: grpc.aio.Channel) -> None:
    stream: grpc.aio.StreamStreamCall[bytes, bytes] = channel.stream_stream("/etcdserverpb.Lease/LeaseKeepAlive")()
    while True:
        await stream.write(field(1, LEASE))
        await asyncio.sleep(1)


async def measure(target: str, load: Callable[[grpc.aio.Channel], Awaitable[None]], count: int) -> tuple[bool, float]:
    """Returns whether the lease survived, and the seconds that the slowest small read took."""
    relay = await start_relay(int(target.rpartition(":")[2]))
    async with connect(target) as direct, connect(f"127.0.0.1:{relay.sockets[0].getsockname()[1]}") as slow:
        for number in range(VALUES):
            await call(direct, "KV/Put", field(1, b"large/%d" % number) + field(2, b"x" * 1_000_000))
        await call(slow, "Lease/LeaseGrant", field(1, 5) + field(2, LEASE))
        await call(slow, "KV/Put", field(1, b"service") + field(2, b"running") + field(3, LEASE))
        renewing = asyncio.create_task(renew(slow))
        loading = asyncio.gather(*(load(slow) for _ in range(count)))
        slowest = 0.0
        while not loading.done():
            start = time.monotonic()
            await call(slow, "KV/Range", field(1, b"small"))
            slowest = max(slowest, time.monotonic() - start)
            await asyncio.sleep(0.3)
        await loading
        survived = b"running" in await call(direct, "KV/Range", field(1, b"service"))
        renewing.cancel()
    relay.close()
    return survived, slowest


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ekd", type=Path, help="the ekd binary")
    parser.add_argument("etcd", type=Path, help="the etcd binary")
    args = parser.parse_args()
    passed = True
    for load, count in (read_large_keys, 16), (watch_backlog, 12):
        results = []
        for program in args.ekd, args.etcd:
            with serve(program.resolve(), "tcp") as (target,):
                survived, slowest = asyncio.run(measure(target, load, count))
            lease = "kept" if survived else "expired"
            print(f"{program.name}, {load.__name__}: lease {lease}, slowest small read {slowest:.2f} s", flush=True)
            results.append((survived, slowest))
        (survived, ours), (_, theirs) = results
        passed &= survived and ours <= 1.5 * theirs
    sys.exit(0 if passed else 1)


if __name__ == "__main__":
    main()
