"""A proxy on loopback that delays traffic, and counts the gRPC calls that pass through it."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field

from pipeline import DATA, END_STREAM, FRAME_HEADER, HEADERS, PREFACE, RST_STREAM


@dataclass
class Traffic:
    # The length of the longest chain of requests in which each was sent after the reply to the previous one.
    round_trips: int = 0
    # The place in such a chain of each request that awaits its reply, by connection and stream.
    pending: dict[tuple[object, int], int] = field(default_factory=dict)
    most_in_flight: int = 0

    def request(self, stream: tuple[object, int]) -> None:
        self.pending.setdefault(stream, self.round_trips + 1)
        self.most_in_flight = max(self.most_in_flight, len(self.pending))

    def reply(self, stream: tuple[object, int]) -> None:
        self.round_trips = max(self.round_trips, self.pending.pop(stream, 0))


class Frames:
    """Finds the HTTP/2 frames in one direction of a connection."""

    def __init__(self) -> None:
        self.skip = 0
        self.unread = b""

    def feed(self, chunk: bytes) -> Iterator[tuple[int, int, int, int]]:
        """Yields the type, flags, stream and length of each frame whose header is now complete."""
        data, at = self.unread + chunk, self.skip
        while at + FRAME_HEADER.size <= len(data):
            word, flags, stream = FRAME_HEADER.unpack_from(data, at)
            yield word & 255, flags, stream, word >> 8
            at += FRAME_HEADER.size + (word >> 8)
        self.skip, self.unread = max(at - len(data), 0), data[at:]


@dataclass
class Link:
    server_port: int
    url: str = ""
    # The seconds that the link adds to a round trip.
    delay: float = 0
    traffic: Traffic = field(default_factory=Traffic)

    async def connect(self, from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        with suppress(OSError, asyncio.IncompleteReadError, asyncio.CancelledError):
            first = await from_client.readexactly(len(PREFACE))
            from_server, to_server = await asyncio.open_connection("127.0.0.1", self.server_port, limit=1 << 20)
            to_server.write(first)
            # HTTP/1.1, as for metrics and the gateway, passes uncounted.
            connection = object() if first == PREFACE else None
            await asyncio.gather(
                self.forward(from_client, to_server, connection, is_request=True),
                self.forward(from_server, to_client, connection, is_request=False),
            )
        to_client.close()

    async def forward(
        self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, connection: object, is_request: bool
    ) -> None:
        loop, frames, traffic = asyncio.get_running_loop(), Frames(), self.traffic
        queue: list[bytes] = []

        def count(chunk: bytes) -> None:
            for kind, flags, stream, length in frames.feed(chunk) if connection else ():
                if is_request and kind == DATA and length:
                    traffic.request((connection, stream))
                elif kind == RST_STREAM or not is_request and (kind == DATA or kind == HEADERS and flags & END_STREAM):
                    traffic.reply((connection, stream))

        def deliver() -> None:
            chunk = queue.pop(0)
            if not is_request:
                count(chunk)
            if not chunk:
                writer.close()
            elif not writer.is_closing():
                writer.write(chunk)

        while True:
            chunk = b""
            with suppress(OSError):
                chunk = await reader.read(1 << 20)
            if is_request:
                count(chunk)
            queue.append(chunk)
            loop.call_later(self.delay / 2, deliver)
            if not chunk:
                await asyncio.sleep(self.delay)
                return


@contextmanager
def link_to(server_port: int) -> Iterator[Link]:
    link, started = Link(server_port), threading.Event()
    runner, stopped = asyncio.Runner(), asyncio.Event()
    loop = runner.get_loop()

    async def listen() -> None:
        listener = await asyncio.start_server(link.connect, "127.0.0.1", limit=1 << 20)
        link.url = f"http://127.0.0.1:{listener.sockets[0].getsockname()[1]}"
        started.set()
        await stopped.wait()
        listener.close()

    thread = threading.Thread(target=lambda: runner.run(listen()))
    thread.start()
    started.wait()
    try:
        yield link
    finally:
        loop.call_soon_threadsafe(stopped.set)
        thread.join()
        runner.close()
