"""Runs each load program over TCP, TLS and a Unix socket, each time against a new server."""

import argparse
import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

HERE = Path(__file__).resolve().parent

# The time limit of a server's start and of a load program, in seconds.
TIMEOUT = 300


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def create_certificate(directory: str) -> None:
    """Writes a self-signed certificate for localhost to the files `cert` and `key`."""
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert"
    names = ["-subj", "/CN=localhost", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"]
    subprocess.run(command.split() + names, cwd=directory, check=True, capture_output=True)


@contextmanager
def serve(program: Path, transport: str) -> Iterator[list[str]]:
    """Starts `ekd` or etcd, and yields the arguments with which a load program reaches it."""
    # The path of a socket must be short.
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:
        port = free_port()
        url, arguments = {
            "tcp": (f"http://127.0.0.1:{port}", [f"127.0.0.1:{port}"]),
            "tls": (f"https://127.0.0.1:{port}", [f"localhost:{port}", f"{directory}/cert"]),
            "unix": (f"unix://{directory}/socket", [f"unix://{directory}/socket"]),
        }[transport]
        command = [
            str(program),
            f"--data-dir={directory}/data",
            "--unsafe-no-fsync",
            f"--listen-client-urls={url}",
            f"--advertise-client-urls={url}",
            "--listen-peer-urls=http://127.0.0.1:0",
        ]
        if transport == "tls":
            create_certificate(directory)
            command += [f"--cert-file={directory}/cert", f"--key-file={directory}/key"]
        log = Path(directory, "log")
        with log.open("w") as output, subprocess.Popen(command, stdout=output, stderr=output, env={}) as server:
            try:
                deadline = time.monotonic() + TIMEOUT
                while "serving client traffic" not in log.read_text():
                    if server.poll() is not None or time.monotonic() > deadline:
                        sys.exit(f"the server did not start:\n{log.read_text()}")
                    time.sleep(0.02)
                yield arguments
            finally:
                server.kill()


def check(server: Path, library: Path, transport: str) -> bool:
    """Runs the load program for `library`, prints the result, and returns whether it passed."""
    if (library / "package.json").exists():
        command = ["node", str(HERE / "load.js"), str(library)]
    elif (library / "grpc").is_dir():
        command = [sys.executable, str(HERE / "load.py")]
    else:
        sys.exit(f"{library} holds neither @grpc/grpc-js nor grpcio")
    environment = os.environ | {"PYTHONPATH": str(library)}
    with serve(server, transport) as arguments:
        result = subprocess.run(command + arguments, env=environment, capture_output=True, text=True, timeout=TIMEOUT)
    outcome = "ok" if result.returncode == 0 else f"FAILED\n{result.stderr.rstrip()}"
    print(f"{result.stdout.strip()} over {transport}: {outcome}", flush=True)
    return result.returncode == 0


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", type=Path, help="the ekd or etcd binary")
    parser.add_argument(
        "libraries",
        type=Path,
        nargs="+",
        help="directories that hold the npm package @grpc/grpc-js, or the result of `pip install --target DIR grpcio`",
    )
    args = parser.parse_args()
    with ThreadPoolExecutor(2) as pool:
        checks = [
            pool.submit(check, args.server.resolve(), library, transport)
            for library in args.libraries
            for transport in ("tcp", "tls", "unix")
        ]
    sys.exit(0 if all(check.result() for check in checks) else 1)


if __name__ == "__main__":
    main()
