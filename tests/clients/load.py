"""Loads a server through grpcio, and fails if a watch on the same connection does not survive.

Usage: load.py TARGET [CA_FILE]
"""

import asyncio
import sys
from collections.abc import Awaitable, Callable
from pathlib import Path

import grpc

# The timeout of a call that must succeed, in seconds.
TIMEOUT = 60


def field(number: int, value: bytes) -> bytes:
    """Encodes a protobuf field of fewer than 128 bytes."""
    return bytes([number << 3 | 2, len(value)]) + value


async def repeat(count: int, workers: int, action: Callable[[int], Awaitable[None]]) -> None:
    """Calls `action` with each number below `count`, from `workers` concurrent tasks."""
    numbers = iter(range(count))

    async def work() -> None:
        for number in numbers:
            await action(number)

    await asyncio.gather(*(work() for _ in range(workers)))


class Load:
    def __init__(self, channel: grpc.aio.Channel) -> None:
        self.channel = channel

    async def call(self, method: str, request: bytes, timeout: float = TIMEOUT) -> None:
        start: grpc.aio.UnaryUnaryMultiCallable[bytes, bytes] = self.channel.unary_unary(f"/etcdserverpb.KV/{method}")
        await start(request, timeout=timeout)

    async def ordinary_call(self, number: int) -> None:
        await self.call("Range" if number % 10 else "Put", field(1, b"key"))

    async def unknown_method(self, _: int) -> None:
        try:
            await self.call("Unknown", field(1, b"key"))
        except grpc.aio.AioRpcError as error:
            if error.code() != grpc.StatusCode.UNIMPLEMENTED:
                raise
        else:
            sys.exit("an unknown method succeeded")

    async def short_deadline(self, number: int) -> None:
        try:
            await self.call("Range" if number % 2 else "Put", field(1, b"key"), (1 + number % 10) / 1000)
        except grpc.aio.AioRpcError as error:
            # etcd can also reset an expired call, or report it with one of these messages.
            messages = ("context deadline exceeded", "etcdserver: request timed out")
            codes = (grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.CANCELLED)
            if error.code() not in codes and error.details() not in messages:
                raise

    async def first_of_ten(self, _: int) -> None:
        reads = [asyncio.create_task(self.call("Range", field(1, b"key"))) for _ in range(10)]
        done, pending = await asyncio.wait(reads, return_when=asyncio.FIRST_COMPLETED)
        for read in pending:
            read.cancel()
        await asyncio.gather(*done)

    async def run(self) -> None:
        watch: grpc.aio.StreamStreamCall[bytes, bytes] = self.channel.stream_stream("/etcdserverpb.Watch/Watch")()
        await watch.write(field(1, field(1, b"watched")))
        await asyncio.wait_for(watch.read(), TIMEOUT)
        phases = [
            (self.ordinary_call, 1500, 50),
            (self.unknown_method, 200, 50),
            (self.short_deadline, 500, 20),
            (self.first_of_ten, 100, 2),
        ]
        for action, count, workers in phases:
            await repeat(count, workers, action)
            value = action.__name__.encode()
            await self.call("Put", field(1, b"watched") + field(2, value))
            event = await asyncio.wait_for(watch.read(), TIMEOUT)
            if not (isinstance(event, bytes) and event.endswith(value)):
                sys.exit(f"the watch missed its event after {action.__name__}: {event!r}")
        watch.cancel()


async def main(target: str, ca_file: str | None = None) -> None:
    print(f"grpcio {grpc.__version__}", flush=True)
    # A retry would hide a lost call.
    options = [("grpc.enable_retries", 0), ("grpc.enable_http_proxy", 0)]
    if ca_file is None:
        channel = grpc.aio.insecure_channel(target, options)
    else:
        channel = grpc.aio.secure_channel(target, grpc.ssl_channel_credentials(Path(ca_file).read_bytes()), options)
    async with channel:
        try:
            await Load(channel).run()
        except grpc.aio.AioRpcError as error:
            sys.exit(f"{error.code().name}: {error.details()}")


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
