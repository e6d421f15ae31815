"""Sends puts as prepared HTTP/2 frames. A gRPC library would use more CPU per put than the server does."""

import selectors
import socket
import struct
import time
from collections.abc import Iterator

DATA, HEADERS, RST_STREAM, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
ACK, END_STREAM, END_HEADERS = 1, 1, 4
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"

# The length and type share one word. The flags and the stream follow.
FRAME_HEADER = struct.Struct(">IBI")

# The first request adds four fields to the server's HPACK table, and later requests refer to them.
FIRST_HEADERS = b"\x83\x86\x44\x14/etcdserverpb.KV/Put\x41\x09localhost\x5f\x10application/grpc\x40\x02te\x08trailers"
LATER_HEADERS = b"\x83\x86\xc1\xc0\xbf\xbe"


def put_template(value_bytes: int) -> bytes:
    """Returns a gRPC message with a place for a key of 16 digits. The value has 128 to 16,000 bytes."""
    length = bytes([value_bytes & 127 | 128, value_bytes >> 7]).replace(b"%", b"%%")
    size = (21 + value_bytes).to_bytes(4).replace(b"%", b"%%")
    return b"\0" + size + b"\x0a\x10%016d\x12" + length + b"v" * value_bytes


def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
    return FRAME_HEADER.pack(len(payload) << 8 | kind, flags, stream) + payload


class Connection:
    def __init__(self, port: int, streams: int, value_bytes: int) -> None:
        self.put = put_template(value_bytes)
        self.put_bytes = len(self.put % 0)
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.free_streams = streams
        self.next_stream = 1
        self.window = 65535
        self.unread = b""
        self.replies = 0
        window = frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4))
        self.socket.sendall(PREFACE + frame(SETTINGS, 0, 0, b"") + window)

    def send(self, keys: Iterator[int]) -> None:
        """Starts as many puts as the free streams and the window allow."""
        frames = []
        for _, key in zip(range(min(self.free_streams, self.window // self.put_bytes)), keys, strict=False):
            stream = self.next_stream
            frames.append(frame(HEADERS, END_HEADERS, stream, FIRST_HEADERS if stream == 1 else LATER_HEADERS))
            frames.append(frame(DATA, END_STREAM, stream, self.put % key))
            self.next_stream += 2
        self.free_streams -= len(frames) // 2
        self.window -= len(frames) // 2 * self.put_bytes
        self.socket.sendall(b"".join(frames))

    def receive(self) -> int:
        """Reads from the socket once, and returns the number of calls that ended."""
        received = self.socket.recv(1 << 18)
        if not received:
            raise SystemExit("the server closed the connection")
        data = self.unread + received
        at = ended = 0
        while at + 9 <= len(data):
            word, flags, stream = FRAME_HEADER.unpack_from(data, at)
            kind, end = word & 255, at + 9 + (word >> 8)
            if end > len(data):
                break
            if kind == HEADERS:
                ended += flags & END_STREAM
            elif kind == DATA:
                self.replies += 1
            elif kind == WINDOW_UPDATE and stream == 0:
                self.window += int.from_bytes(data[at + 9 : end])
            elif kind in (SETTINGS, PING) and not flags & ACK:
                self.socket.sendall(frame(kind, ACK, 0, data[at + 9 : end] if kind == PING else b""))
            # etcd can reset a stream without an error after it has replied.
            elif kind == GOAWAY or (kind == RST_STREAM and any(data[at + 9 : end])):
                raise SystemExit(f"the server sent a frame of type {kind}: {data[at + 9 : end]!r}")
            at = end
        self.unread = data[at:]
        self.free_streams += ended
        return ended


def puts_per_second(port: int, total: int, connections: int, streams: int) -> float:
    """Writes 100,000 keys in turn, with `streams` concurrent puts on each connection."""
    return total / put_all(port, [number % 100_000 for number in range(total)], connections, streams)


def put_all(port: int, numbers: list[int], connections: int, streams: int, value_bytes: int = 256) -> float:
    """Writes the key of each number, and returns the seconds that this took."""
    keys, total = iter(numbers), len(numbers)
    links = [Connection(port, streams, value_bytes) for _ in range(connections)]
    start = time.perf_counter()
    with selectors.DefaultSelector() as selector:
        for link in links:
            selector.register(link.socket, selectors.EVENT_READ, link)
            link.send(keys)
        ended = 0
        while ended < total:
            for ready, _ in selector.select():
                ended += ready.data.receive()
                ready.data.send(keys)
    seconds = time.perf_counter() - start
    for link in links:
        link.socket.close()
    if sum(link.replies for link in links) < total:
        raise SystemExit("some puts failed")
    return seconds
