#!/usr/bin/env python3
"""Play recorded requests against a server and compare every reply.

    replay.py check  --server PATH [--jobs N] [--port N] [--only TEXT] FILE_OR_DIR...
    replay.py record --server PATH FILE...          write the server's answers into the files
    replay.py count  FILE_OR_DIR...                 steps for each RPC and gateway path

Each scenario file gets a fresh server on an empty data directory, started with etcd's flags
(SERVER=path works in place of --server). Needs Python 3.11, grpcio and protobuf. Message types are
built at run time from proto-fields.tsv. The scenario format is described in README.md.
The last line is "N passed, M failed"; the exit status is 1 if anything failed.
"""

import argparse
import base64
import collections
import concurrent.futures
import hashlib
import http.client
import json
import os
import pathlib
import queue
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, unknown_fields

FACTS = pathlib.Path(__file__).resolve().parent / "proto-fields.tsv"
ADVERTISED_CLIENT = "http://127.0.0.1:24379"  # fixed, whatever port is really used: shown in replies
ADVERTISED_PEER = "http://127.0.0.1:24380"  # fixed: decides member_id and cluster_id
DEADLINE = 10.0  # seconds a unary call may take
WAIT = 4.0  # seconds to wait for an expected stream message
LIMIT = 120  # seconds for a scenario, so that a server that hangs cannot hold up the run
IDLE = 0.4  # seconds of silence that end a recv while recording, or where silence is expected
HTTP_HEADERS = (
    "content-type",
    "allow",
    "access-control-allow-origin",
    "access-control-allow-methods",
    "access-control-allow-headers",
    "www-authenticate",
    "x-content-type-options",
    "grpc-metadata-content-type",
    "trailer",
    "location",
    "vary",
)
MASKS = {
    "dbSize": "positive",
    "dbSizeInUse": "positive",
    "raftIndex": "positive",
    "raftAppliedIndex": "positive",
    "token": "token",
}
MASK_FORMS = {"positive": r"[1-9]\d*", "token": r"[a-zA-Z]{16}\.\d+", "minor": r"3\.7\.\d+(-\S+)?", "any": r"(?s).+"}

# ------------------------------------------------------------------------------------------------
# Message types

SCALARS = {
    n: getattr(descriptor_pb2.FieldDescriptorProto, "TYPE_" + n.upper())
    for n in "int64 uint64 int32 uint32 bool string bytes".split()
}
PROTO_FILES = ("/rpc.proto", "/kv.proto", "/auth.proto", "/v3lock.proto", "/v3election.proto")
HEALTH = """
enum HealthCheckResponse.ServingStatus UNKNOWN SERVING NOT_SERVING SERVICE_UNKNOWN
field HealthCheckRequest service 1 string
field HealthCheckResponse status 1 ServingStatus
field HealthListResponse.StatusesEntry key 1 string
field HealthListResponse.StatusesEntry value 2 HealthCheckResponse
field HealthListResponse statuses 1 repeated StatusesEntry
message HealthListRequest
rpc Check HealthCheckRequest HealthCheckResponse unary
rpc List HealthListRequest HealthListResponse unary
rpc Watch HealthCheckRequest HealthCheckResponse server
"""


class Types:
    """Message classes and the RPC table: rpcs["KV.Range"] = (path, request, reply, streaming, gateway)."""

    def __init__(self, tsv):
        self.files = {}
        self.rpcs = {}
        rows = [line.split("\t") for line in tsv.read_text().splitlines()[1:]]
        for row in rows:
            package, syntax, kind, container, name, number, label, kind_of, oneof, streaming, gateway = row[:11]
            if syntax != "proto3" or not row[15].endswith(PROTO_FILES):
                continue
            if kind == "message":
                self.message(package, container)
            elif kind == "enum":
                self.enum(package, container)
            elif kind == "enum_value":
                self.enum(package, container).value.add(name=name, number=int(number))
            elif kind == "field":
                self.field(package, container, name, int(number), label == "repeated", kind_of, oneof)
            elif kind == "rpc":
                request, reply = kind_of.split(" -> ")
                paths = re.findall(r"POST (\S+)", gateway)
                self.rpcs[f"{container}.{name}"] = (
                    f"/{package}.{container}/{name}",
                    f"{package}.{request}",
                    f"{package}.{reply}",
                    streaming,
                    paths,
                )
        self.add_health("grpc.health.v1")
        self.pool = descriptor_pool.DescriptorPool()
        for package in ("mvccpb", "authpb", "etcdserverpb", "v3lockpb", "v3electionpb", "grpc.health.v1"):
            file = self.files[package]
            for message in file.message_type:
                self.resolve(package, message, [])
            self.pool.Add(file)

    def file(self, package):
        if package not in self.files:
            self.files[package] = descriptor_pb2.FileDescriptorProto(
                name=package,
                package=package,
                syntax="proto3",
                dependency=[]
                if package in ("mvccpb", "authpb", "grpc.health.v1")
                else [p for p in ("mvccpb", "authpb", "etcdserverpb") if p != package],
            )
        return self.files[package]

    def message(self, package, dotted):
        holder, names = self.file(package).message_type, dotted.split(".")
        for name in names:
            found = next((m for m in holder if m.name == name), None) or holder.add(name=name)
            holder = found.nested_type
        return found

    def enum(self, package, dotted):
        outer, _, name = dotted.rpartition(".")
        holder = self.message(package, outer).enum_type if outer else self.file(package).enum_type
        return next((e for e in holder if e.name == name), None) or holder.add(name=name)

    def field(self, package, container, name, number, repeated, kind, oneof=""):
        message = self.message(package, container)
        field = message.field.add(name=name, number=number, label=3 if repeated else 1, type_name=kind)
        if oneof:
            names = [o.name for o in message.oneof_decl]
            if oneof not in names:
                message.oneof_decl.add(name=oneof)
                names.append(oneof)
            field.oneof_index = names.index(oneof)

    def resolve(self, package, message, outer):
        """Turn the type names of the table into scalar types or fully qualified names."""
        outer = outer + [message.name]
        for field in message.field:
            kind = field.type_name
            if kind in SCALARS:
                field.type = SCALARS[kind]
                field.ClearField("type_name")
                continue
            scopes = [".".join([package] + outer[:n]) for n in range(len(outer), -1, -1)]
            full, is_enum = next(
                found for scope in [*scopes, ""] if (found := self.find(f"{scope}.{kind}".lstrip(".")))
            )
            field.type = field.TYPE_ENUM if is_enum else field.TYPE_MESSAGE
            field.type_name = "." + full
        for nested in message.nested_type:
            self.resolve(package, nested, outer)

    def find(self, full):
        for package, file in self.files.items():
            if not full.startswith(package + "."):
                continue
            *outer, last = full[len(package) + 1 :].split(".")
            messages, enums = file.message_type, file.enum_type
            for name in outer:
                holder = next((m for m in messages if m.name == name), None)
                if holder is None:
                    break
                messages, enums = holder.nested_type, holder.enum_type
            else:
                if any(m.name == last for m in messages):
                    return full, False
                if any(e.name == last for e in enums):
                    return full, True
        return None

    def add_health(self, package):
        for line in HEALTH.split("\n"):
            match line.split():
                case ["enum", container, *names]:
                    for number, name in enumerate(names):
                        self.enum(package, container).value.add(name=name, number=number)
                case ["message", name]:
                    self.message(package, name)
                case ["field", container, name, number, *rest]:
                    self.field(package, container, name, int(number), rest[0] == "repeated", rest[-1])
                case ["rpc", name, request, reply, streaming]:
                    self.rpcs[f"Health.{name}"] = (
                        f"/{package}.Health/{name}",
                        f"{package}.{request}",
                        f"{package}.{reply}",
                        streaming,
                        [],
                    )

    def new(self, full):
        return message_factory.GetMessageClass(self.pool.FindMessageTypeByName(full))()


def fill(message, value):
    """Set a message from JSON: proto field names, bytes as one character a byte, enums by name or number."""
    for name, item in value.items():
        field = message.DESCRIPTOR.fields_by_name[name]
        if field.message_type is not None:
            if field.is_repeated:
                for part in item:
                    fill(getattr(message, name).add(), part)
            else:
                getattr(message, name).SetInParent()
                fill(getattr(message, name), item)
        elif field.is_repeated:
            getattr(message, name).extend(scalar(field, part) for part in item)
        else:
            setattr(message, name, scalar(field, item))


def scalar(field, value):
    if field.type == field.TYPE_BYTES:
        return value.encode("latin-1")
    if field.enum_type is not None and isinstance(value, str):
        return field.enum_type.values_by_name[value].number
    return value


def plain(message):
    """A message as JSON, default values left out; the inverse of fill."""
    out = {}
    for field, value in message.ListFields():

        def one(v, f=field):
            return plain(v) if f.message_type else plain_scalar(f, v)

        out[field.name] = [one(v) for v in value] if field.is_repeated else one(value)
    unknown = sorted(f.field_number for f in unknown_fields.UnknownFieldSet(message))
    if unknown:
        out["(unknown fields)"] = unknown
    return out


def plain_scalar(field, value):
    if field.type == field.TYPE_BYTES:
        return value.decode("latin-1")
    if field.enum_type is not None:
        known = field.enum_type.values_by_number.get(value)
        return known.name if known else value
    return value


# ------------------------------------------------------------------------------------------------
# Requests: ${name}, ${i}, $rep and $each


def expand(value, names):
    """Replace ${name} and ${name:x} (hex), {"$rep": [text, n]} and {"$each": n, "of": item} in a request."""
    if isinstance(value, dict):
        if "$rep" in value:
            return value["$rep"][0] * value["$rep"][1]
        return {k: expand(v, names) for k, v in value.items()}
    if isinstance(value, list):
        out = []
        for item in value:
            if isinstance(item, dict) and "$each" in item:
                out += [expand(item["of"], {**names, "i": f"{n:04d}"}) for n in range(item["$each"])]
            else:
                out.append(expand(item, names))
        return out
    if isinstance(value, str) and "${" in value:
        whole = re.fullmatch(r"\$\{(\w+)\}", value)
        if whole:
            return names[whole[1]]
        return re.sub(r"\$\{(\w+)(:x)?\}", lambda m: f"{names[m[1]]:x}" if m[2] else str(names[m[1]]), value)
    return value


# ------------------------------------------------------------------------------------------------
# Replies: saved values, masks, long strings, order; then the comparison


class Settled:
    """Makes a reply comparable: what cannot repeat is replaced by a named form, all else is kept."""

    def __init__(self, step, names):
        self.masks = {**MASKS, **step.get("mask", {})}
        self.sort = step.get("sort", [])
        self.names = names

    def value(self, value, key=""):
        if isinstance(value, dict):
            return {k: self.value(v, k) for k, v in value.items()}
        if isinstance(value, list):
            out = [self.value(v, key) for v in value]
            if key in self.sort:
                out.sort(key=json.dumps)
            if len(out) > 64:
                digest = hashlib.sha256(json.dumps(out).encode()).hexdigest()[:16]
                return {"(long list)": len(out), "first": out[0], "last": out[-1], "sha256": digest}
            return out
        form = self.masks.get(key)
        for name, saved in self.names.items():
            if value == saved and type(value) is type(saved):
                return f"${{{name}}}"
            if isinstance(value, str) and isinstance(saved, int):
                value = value.replace(str(saved), f"${{{name}}}").replace(f"{saved:x}", f"${{{name}:x}}")
            elif isinstance(value, str) and isinstance(saved, str):
                value = value.replace(saved, f"${{{name}}}")
        if form in MASK_FORMS and re.fullmatch(MASK_FORMS[form], str(value)):
            return f"<{form}>"
        if isinstance(value, str):
            value = value.replace("\u00a0", " ")
            if key in self.sort:
                value = "\n".join(sorted(value.split("\n")))
            if len(value) > 400:
                digest = hashlib.sha256(value.encode("latin-1", "replace")).hexdigest()
                value = f"<{len(value)} bytes, sha256 {digest[:16]}>"
        return value


def differences(expected, actual, near, path=""):
    """Every field that differs, as 'path: expected X, got Y'; near = {field: tolerance}."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        for key in [*expected, *(k for k in actual if k not in expected)]:
            sub = f"{path}.{key}" if path else key
            if key not in actual:
                yield f"{sub}: expected {short(expected[key])}, got nothing"
            elif key not in expected:
                yield f"{sub}: expected nothing, got {short(actual[key])}"
            elif key in near and isinstance(expected[key], int) and isinstance(actual[key], int):
                if abs(expected[key] - actual[key]) > near[key]:
                    yield f"{sub}: expected {expected[key]} within {near[key]}, got {actual[key]}"
            else:
                yield from differences(expected[key], actual[key], near, sub)
    elif isinstance(expected, list) and isinstance(actual, list):
        for n, (e, a) in enumerate(zip(expected, actual, strict=False)):
            yield from differences(e, a, near, f"{path}[{n}]")
        for n, e in enumerate(expected[len(actual) :], len(actual)):
            yield f"{path}[{n}]: expected {short(e)}, got nothing"
        for n, a in enumerate(actual[len(expected) :], len(expected)):
            yield f"{path}[{n}]: expected nothing, got {short(a)}"
    elif expected != actual or type(expected) is not type(actual):
        yield f"{path}: expected {short(expected)}, got {short(actual)}"


def short(value):
    text = json.dumps(value)
    return text if len(text) <= 300 else text[:300] + "..."


def key_order(expected, actual, path=""):
    """Differences in the order of JSON members, where the members themselves agree."""
    if isinstance(expected, dict) and isinstance(actual, dict) and set(expected) == set(actual):
        if list(expected) != list(actual):
            yield f"{path or 'body'}: expected members in order {list(expected)}, got {list(actual)}"
        for key in expected:
            yield from key_order(expected[key], actual[key], f"{path}.{key}" if path else key)
    elif isinstance(expected, list) and isinstance(actual, list):
        for n, (e, a) in enumerate(zip(expected, actual, strict=False)):
            yield from key_order(e, a, f"{path}[{n}]")


def body_form(text, gateway):
    """An HTTP body: parsed if it is JSON in the plainest spelling, so that text and order still count.

    White space between tokens is dropped in gateway replies only: Go's encoder varies it from build to build.
    """
    if gateway:
        text = "".join(
            part if n % 2 else re.sub(r"\s+", "", part) for n, part in enumerate(re.split(r'("(?:[^"\\]|\\.)*")', text))
        )
    line = text.removesuffix("\n")
    try:
        parsed = json.loads(line)
    except ValueError:
        return {"text": text}
    if json.dumps(parsed, ensure_ascii=False, separators=(",", ":")) != line:
        return {"text": text}
    return {"json": parsed} if line == text else {"json": parsed, "newline": True}


def snapshot_summary(messages):
    """What a snapshot stream must satisfy, without its bytes."""
    blobs = [m.get("blob", "").encode("latin-1") for m in messages]
    data, total = b"".join(blobs[:-1]), sum(map(len, blobs[:-1]))
    left, counts = total, True
    full = all(len(blob) == 32768 for blob in blobs[:-2]) and len(blobs[-2]) <= 32768
    for message, blob in zip(messages[:-1], blobs, strict=False):
        left -= len(blob)
        counts &= message.get("remaining_bytes", 0) == left
    return {
        "chunks_of_32768": full,
        "remaining_bytes_count_down": counts,
        "last_remaining": messages[-1].get("remaining_bytes", 0),
        "last_is_sha256": hashlib.sha256(data).digest() == blobs[-1],
        "pages": total % 4096 == 0,
        "bolt": data[16:20] == bytes.fromhex("edda0ced"),
        "versions": sorted({m.get("version", "") for m in messages}),
        "headers": any("header" in m for m in messages),
    }


# ------------------------------------------------------------------------------------------------
# Talking to a server


class Server:
    """One process on its own data directory."""

    def __init__(self, binary, scenario, port, keep_log):
        self.binary, self.port, self.scenario, self.keep_log = binary, port, scenario, keep_log
        self.dir = tempfile.mkdtemp(prefix="replay-")
        self.process = None
        self.http_port = port + 2 if any("listen-client-http-urls" in f for f in scenario.get("flags", [])) else port
        self.start(scenario.get("flags", []))

    def start(self, flags):
        base = {
            "name": "ek",
            "data-dir": f"{self.dir}/data",
            "listen-client-urls": f"http://127.0.0.1:{self.port}",
            "advertise-client-urls": ADVERTISED_CLIENT,
            "listen-peer-urls": f"http://127.0.0.1:{self.port + 1}",
            "initial-advertise-peer-urls": ADVERTISED_PEER,
            "initial-cluster": f"ek={ADVERTISED_PEER}",
            "initial-cluster-token": "corpus",
            "unsafe-no-fsync": "true",
            "bcrypt-cost": "4",
            "cors": "*",
        }
        if os.path.basename(self.binary) == "ekd":
            base["guard-membership"] = "false"
        for flag in flags:
            name, _, value = flag.partition("=")
            base[name] = value.replace("${http}", f"http://127.0.0.1:{self.port + 2}")
        env = {k: v for k, v in os.environ.items() if not k.startswith("ETCD_")}
        self.log = open(f"{self.dir}/log", "ab")
        self.process = subprocess.Popen(
            [self.binary, *(f"--{k}={v}" for k, v in base.items())],
            cwd=self.dir,
            env=env,
            stdin=subprocess.DEVNULL,
            stdout=self.log,
            stderr=self.log,
        )
        self.wait_ready()

    def wait_ready(self):
        """Until it answers a read on gRPC, and has decided the cluster version and migrated its storage to it."""
        end = time.monotonic() + 15
        while time.monotonic() < end and self.process.poll() is None:
            if self.answers_range() and self.versions_settled():
                return
            time.sleep(0.03)
        tail = pathlib.Path(f"{self.dir}/log").read_text(errors="replace")[-600:]
        self.stop()
        raise RuntimeError(f"server did not become ready: {tail}")

    def answers_range(self):
        try:
            socket.create_connection(("127.0.0.1", self.port), 1).close()
            with self.channel() as channel:
                channel.unary_unary("/etcdserverpb.KV/Range")(b"\x0a\x01x", timeout=5)
        except OSError:
            return False
        except grpc.RpcError as error:
            return error.code() not in (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED)
        return True

    def versions_settled(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.http_port, timeout=2)
        try:
            connection.request("GET", "/version")
            versions = json.loads(connection.getresponse().read())
        except (OSError, ValueError, http.client.HTTPException):
            return False
        finally:
            connection.close()
        cluster = versions.get("etcdcluster", "not_decided")
        return cluster != "not_decided" and versions.get("storage", cluster) == cluster

    def channel(self):
        return grpc.insecure_channel(
            f"127.0.0.1:{self.port}",
            options=[
                ("grpc.max_receive_message_length", -1),
                ("grpc.max_send_message_length", -1),
                ("grpc.enable_retries", 0),
                ("grpc.initial_reconnect_backoff_ms", 50),
                ("grpc.min_reconnect_backoff_ms", 5000),
                ("grpc.max_reconnect_backoff_ms", 200),
                ("grpc.use_local_subchannel_pool", 1),
                ("grpc.enable_http_proxy", 0),
            ],
        )

    def connected(self):
        channel = self.channel()
        grpc.channel_ready_future(channel).result(timeout=10)
        return channel

    def end_process(self, how):
        self.process.send_signal(how)
        status = self.process.wait(timeout=20)
        self.log.close()
        return status

    def stop(self):
        if self.process.poll() is None:
            self.end_process(signal.SIGKILL)
        if self.keep_log:
            print(f"log of {self.scenario.get('name')}: {self.dir}/log")
        else:
            shutil.rmtree(self.dir, ignore_errors=True)


class Stream:
    """Messages of one open call, in order, collected by a thread."""

    def __init__(self):
        self.arrived = queue.Queue()
        self.ended = None

    def take(self, count, idle):
        """Up to `count` messages (None: until `idle` seconds of silence); stops at the end of the stream."""
        out = []
        while (count is None or len(out) < count) and self.ended is None:
            try:
                kind, value = self.arrived.get(timeout=idle if count is None else WAIT)
            except queue.Empty:
                break
            if kind == "message":
                out.append(value)
            else:
                self.ended = value
        return out


class GrpcStream(Stream):
    def __init__(self, channel, types, rpc, request, metadata):
        super().__init__()
        path, request_type, reply_type, kind, _ = types.rpcs[rpc]
        self.request_type, self.types = request_type, types
        self.outgoing = queue.Queue()

        def parse(data):
            return parsed(types, reply_type, data)

        if kind == "bidi":
            self.call = channel.stream_stream(path, None, parse)(iter(self.outgoing.get, None), metadata=metadata)
            if request is not None:
                self.send(request)
        elif kind == "server":
            self.call = channel.unary_stream(path, None, parse)(
                encoded(types, request_type, request), metadata=metadata
            )
        else:
            self.call = channel.unary_unary(path, None, parse).future(
                encoded(types, request_type, request), metadata=metadata
            )
        threading.Thread(target=self.read, args=(kind,), daemon=True).start()

    def read(self, kind):
        try:
            for message in [self.call.result()] if kind == "unary" else self.call:
                self.arrived.put(("message", message))
            self.arrived.put(("end", ["OK", ""]))
        except grpc.RpcError as error:
            lost = any(
                sign in error.details() for sign in ("Stream removed", "GOAWAY", "Connection reset", "Broken pipe")
            )
            self.arrived.put(("end", [error.code().name, "(connection closed)" if lost else error.details()]))
        except grpc.FutureCancelledError:
            self.arrived.put(("end", ["CANCELLED", "by the caller"]))

    def send(self, request):
        self.outgoing.put(encoded(self.types, self.request_type, request))

    def half_close(self):
        self.outgoing.put(None)

    def close(self):
        self.call.cancel()
        self.outgoing.put(None)


class HttpStream(Stream):
    """A streaming gateway call. The status line may come only with the first message."""

    def __init__(self, port, step, names):
        super().__init__()
        self.connection = http_send(port, step, names)
        self.answered = queue.Queue()
        threading.Thread(target=self.read, daemon=True).start()

    def head(self):
        try:
            return self.answered.get(timeout=1)
        except queue.Empty:
            return {"no answer": "yet"}

    def read(self):
        try:
            response = self.connection.getresponse()
            self.answered.put(http_head(response))
            for line in response:
                self.arrived.put(("message", body_form(line.decode("utf-8", "replace"), True)))
            self.arrived.put(("end", ["end of body", ""]))
        except (OSError, ValueError, AttributeError, http.client.HTTPException):
            self.arrived.put(("end", ["cut", ""]))

    def close(self):
        if self.connection.sock:
            self.connection.sock.shutdown(socket.SHUT_RDWR)


def encoded(types, full, request):
    message = types.new(full)
    fill(message, request or {})
    return message.SerializeToString()


def parsed(types, full, data):
    message = types.new(full)
    message.ParseFromString(data)
    return plain(message)


def http_send(port, step, names):
    method, path = expand(step["http"], names).split(" ", 1)
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=DEADLINE)
    body = expand(step.get("body"), names)
    if body is not None and not isinstance(body, str):
        body = json.dumps(body)
    connection.request(
        method, path, body.encode("latin-1") if body is not None else None, expand(step.get("headers", {}), names)
    )
    return connection


def http_head(response):
    headers = {k: response.getheader(k) for k in HTTP_HEADERS}
    return {"status": response.status, "headers": {k: v for k, v in headers.items() if v is not None}}


def http_call(port, step, names):
    connection = http_send(port, step, names)
    response = connection.getresponse()
    head, body = http_head(response), response.read()
    connection.close()
    gateway = head["headers"].get("content-type") == "application/json" and step["http"].split()[1].startswith("/v3")
    if step.get("summary") == "snapshot":
        messages = [json.loads(line)["result"] for line in body.decode().splitlines()]
        for message in messages:
            message["blob"] = base64.b64decode(message.get("blob", "")).decode("latin-1")
            message["remaining_bytes"] = int(message.get("remaining_bytes", 0))
        return {**head, "body": snapshot_summary(messages)}
    if step.get("summary") == "head":
        return head
    lines = body.decode("utf-8", "replace").split("\n") if gateway else []
    if len([line for line in lines if line]) > 1:
        return {**head, "lines": [body_form(line, True) for line in lines if line]}
    return {**head, "body": body_form(body.decode("utf-8", "replace"), gateway)}


# ------------------------------------------------------------------------------------------------
# Running a scenario


class Run:
    """Plays the steps of one scenario. `outcome` gives what a step saw, settled for comparison."""

    def __init__(self, types, scenario, server):
        self.types, self.scenario, self.server = types, scenario, server
        self.channel = server.connected()
        self.streams = {}
        self.names = {}

    def close(self):
        for stream in self.streams.values():
            stream.close()
        self.channel.close()

    def outcome(self, step):
        """What the step saw, or None for a step that has nothing to compare."""
        if "sleep" in step:
            time.sleep(step["sleep"])
        elif "call" in step:
            return self.settle(step, self.call(step))
        elif "http" in step and "open" not in step:
            return self.settle(step, http_call(self.server.http_port, step, self.names))
        elif "open" in step:
            if "http" in step:
                stream = HttpStream(self.server.http_port, step, self.names)
                self.streams[step["open"]] = stream
                return self.settle(step, stream.head())
            request = step.get("request")
            self.streams[step["open"]] = GrpcStream(
                self.channel,
                self.types,
                step["rpc"],
                None if request is None else expand(request, self.names),
                self.metadata(step),
            )
        elif "send" in step:
            self.streams[step["send"]].send(expand(step["request"], self.names))
        elif "half_close" in step:
            self.streams[step["half_close"]].half_close()
        elif "recv" in step:
            return self.settle(step, self.receive(step, self.streams[step["recv"]]))
        elif "close" in step:
            stream = self.streams.pop(step["close"])
            left = stream.take(None, step.get("idle", 0.15))
            left.sort(key=lambda m: m.get("watch_id", 0))
            stream.close()
            return self.settle(step, {"messages": left} | ({"end": stream.ended} if stream.ended else {}))
        elif "restart" in step:
            return self.restart(step)
        else:
            raise ValueError(f"unknown step {step}")

    def settle(self, step, seen):
        for name, path in step.get("save", {}).items():
            value = seen
            for part in path.split("."):
                value = value[int(part) if part.isdigit() else part]
            self.names[name] = int(value) if isinstance(value, str) and value.isdigit() else value
        return Settled(step, self.names).value(seen)

    def metadata(self, step):
        return [(k, str(v)) for k, v in expand(step.get("metadata", {}), self.names).items()]

    def call(self, step):
        name = step["call"]
        if name in self.types.rpcs:
            path, request_type, reply_type, kind, _ = self.types.rpcs[name]
            encode, decode = lambda r: encoded(self.types, request_type, r), lambda d: parsed(self.types, reply_type, d)
        else:
            path, kind, encode, decode = "/" + name, "unary", lambda r: b"", lambda d: {"raw": d.decode("latin-1")}
        for n in range(step.get("times", 1)):
            request = expand(step.get("request", {}), {**self.names, "i": f"{n:04d}"})
            data = step["raw"].encode("latin-1") if "raw" in step else encode(request)
            seen = self.one_call(step, path, kind, data, decode)
        return seen

    def one_call(self, step, path, kind, data, decode):
        options = {"metadata": self.metadata(step), "timeout": step.get("timeout", DEADLINE)}
        if "compression" in step:
            options["compression"] = grpc.Compression.Gzip
        method = self.channel.unary_unary if kind == "unary" else self.channel.unary_stream
        messages = []
        try:
            if kind == "unary":
                reply, call = method(path, None, decode).with_call(data, **options)
                messages.append(reply)
            else:
                call = method(path, None, decode)(data, **options)
                messages.extend(call)
        except grpc.RpcError as error:
            call = error
            seen = {"error": [error.code().name, error.details()], **({"messages": messages} if messages else {})}
        else:
            if step.get("summary") == "snapshot":
                seen = {"snapshot": snapshot_summary(messages)}
            else:
                seen = {"reply": messages[0]} if kind == "unary" else {"messages": messages}
        extra = [f"{k}: {v}" for k, v in [*call.initial_metadata(), *call.trailing_metadata()]]
        return {**seen, **({"metadata": extra} if extra else {})}

    def receive(self, step, stream):
        expected = step.get("expect")
        if expected is None or not expected["messages"] and "end" not in expected:
            messages = stream.take(None, step.get("idle", IDLE))
        else:
            messages = stream.take(len(expected["messages"]) + (1 if "end" in expected else 0), IDLE)
        if step.get("by_watch"):
            messages.sort(key=lambda m: m.get("watch_id", 0))
        return {"messages": messages} | ({"end": stream.ended} if stream.ended else {})

    def restart(self, step):
        status = self.server.end_process(getattr(signal, "SIG" + step["restart"]))
        time.sleep(0.2)  # let open streams see their end
        self.channel.close()
        self.server.start(self.scenario.get("flags", []))
        self.channel = self.server.connected()
        return {"exit": status}


def play(types, path, args, port):
    """Check or record one file; returns (passed, failed, report lines)."""
    scenario = json.loads(path.read_text())
    steps = scenario["steps"]
    compared = max(sum("expect" in s for s in steps), 1)
    passed, report = 0, []
    server = run = None
    end = time.monotonic() + LIMIT
    try:
        server = Server(args.server, scenario, port, args.keep_logs)
        run = Run(types, scenario, server)
        for number, step in enumerate(steps, 1):
            if time.monotonic() > end:
                report.append(f"{path.name}: given up at step {number}, after {LIMIT} s")
                break
            if args.mode == "record":
                step.pop("expect", None)
                seen = run.outcome(step)
                if seen is not None:
                    step["expect"] = seen
                continue
            if override := args.overrides.get(f"{path.name}:{number}"):
                step["expect"] = override["expect"]
            found = judge(run, step)
            passed += found == [] and "expect" in step
            if found:
                report.append(f"{path.name} step {number} {title(step)}")
                report += [f"    {line}" for line in found[: args.max_lines]]
        if server.process.poll() is not None:
            report.append(f"{path.name}: the server process has ended, status {server.process.returncode}")
    except (RuntimeError, grpc.FutureTimeoutError) as error:
        if args.mode == "record":
            raise
        report.append(f"{path.name}: {error or 'no gRPC connection'}")
    finally:
        if run:
            run.close()
        if server:
            server.stop()
    if args.mode == "record":
        path.write_text(written(scenario))
    return passed, compared - passed, report


def judge(run, step):
    """The differences between what a step expects and what it sees now."""
    try:
        seen = run.outcome(step)
    except Exception as error:  # whatever a wrong server can provoke is a difference, not the end of the run
        return [f"no answer: {type(error).__name__}: {error}"]
    if "expect" not in step:
        return []
    found = list(differences(step["expect"], seen, step.get("near", {})))
    return found + list(key_order(step["expect"], seen)) if "http" in step else found


def title(step):
    kind = next(
        k for k in ("call", "http", "recv", "close", "open", "restart", "send", "half_close", "sleep") if k in step
    )
    request = step.get("request", step.get("body"))
    return (
        f"{kind} {step[kind]}"
        + (f" {short(request)}" if request is not None else "")
        + (f" ({step['note']})" if "note" in step else "")
    )


def written(scenario):
    """A scenario as text: a step on two lines, what is sent and what comes back."""
    lines = []
    for step in scenario["steps"]:
        sent = json.dumps({k: v for k, v in step.items() if k != "expect"})
        if "expect" in step:
            sent = sent[:-1] + ',\n   "expect": ' + json.dumps(step["expect"]) + "}"
        lines.append("  " + sent)
    head = "".join(f" {json.dumps(k)}: {json.dumps(v)},\n" for k, v in scenario.items() if k != "steps")
    return "{\n" + head + ' "steps": [\n' + ",\n".join(lines) + "\n ]\n}\n"


def count(types, files):
    calls = collections.Counter({name: 0 for name in types.rpcs})
    paths = collections.Counter({p: 0 for rpc in types.rpcs.values() for p in rpc[4]})
    total = 0
    for file in files:
        for step in json.loads(file.read_text())["steps"]:
            total += "expect" in step
            if step.get("call", step.get("rpc")) in types.rpcs:
                calls[step.get("call", step.get("rpc"))] += 1
            if "http" in step:
                paths[step["http"].split()[1].split("?")[0]] += 1
    for name, number in sorted([*calls.items(), *paths.items()]):
        print(f"{number:5} {name}")
    uncovered = [k for k, v in [*calls.items(), *paths.items()] if not v]
    print(f"{total} compared steps in {len(files)} files; not covered: {uncovered}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mode", choices=("check", "record", "count"))
    parser.add_argument("paths", nargs="+", type=pathlib.Path)
    parser.add_argument("--server", default=os.environ.get("SERVER"), help="the server binary (or SERVER=)")
    parser.add_argument("--port", type=int, default=24100, help="first of the ports used, three a scenario")
    parser.add_argument("--jobs", type=int, default=1, help="scenarios at a time")
    parser.add_argument("--only", default="", help="only files whose name contains this")
    parser.add_argument("--max-lines", type=int, default=12, help="differences shown for a step")
    parser.add_argument("--keep-logs", action="store_true", help="keep data directories and server logs, and say where")
    parser.add_argument("--known", type=pathlib.Path, help="expected replies that replace recorded ones")
    args = parser.parse_args()
    args.overrides = json.loads(args.known.read_text()) if args.known else {}
    files = [f for p in args.paths for f in (sorted(p.glob("*.json")) if p.is_dir() else [p]) if args.only in f.name]
    types = Types(FACTS)
    if args.mode == "count":
        return count(types, files)
    if not args.server:
        parser.error("no server: give --server or SERVER=")
    args.server = os.path.abspath(args.server)
    passed = failed = 0
    with concurrent.futures.ThreadPoolExecutor(args.jobs) as pool:
        results = pool.map(lambda n: play(types, files[n], args, args.port + 3 * (n % 250)), range(len(files)))
        for one, (good, bad, report) in zip(files, results, strict=False):
            passed, failed = passed + good, failed + bad
            print(
                f"{one.name}: {good} passed, {bad} failed" if args.mode == "check" else f"{one.name}: recorded",
                flush=True,
            )
            print("".join(line + "\n" for line in report), end="", flush=True)
    if args.mode == "check":
        print(f"{passed} passed, {failed} failed")
    return int(failed > 0)


if __name__ == "__main__":
    sys.exit(main())
