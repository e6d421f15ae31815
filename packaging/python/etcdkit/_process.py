"""Starts, reuses and stops a server process."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import tempfile
from contextlib import suppress
from importlib import metadata
from pathlib import Path

from etcdkit._inputs import Inputs
from etcdkit.testing import Ekd, EkdError

# `ekd run` passes the address and the credentials to this script. It stops the server when the script ends,
# and `read` returns when pytest exits, however early.
SCRIPT = r"""
printf '%s\0' "$EKD_ENDPOINT" "$EKD_HOST" "$EKD_PORT" "$ETCDCTL_CACERT" "$ETCDCTL_CERT" "$ETCDCTL_KEY" \
    "${ETCDCTL_USER#root:}" "$EKD_CREDENTIALS"
read -r line
"""
FIELDS = 8
STOP_TIMEOUT_SECONDS = 30


def find_program() -> str:
    """Prefers the wheel's own ekd, because its virtual environment may not be in PATH."""
    with suppress(metadata.PackageNotFoundError):
        for file in metadata.files("etcdkit") or []:
            if file.name == "ekd" and os.path.isfile(file.locate()):
                return str(file.locate())
    return os.path.abspath(found) if (found := shutil.which("ekd")) else "ekd"


def is_inherited(variable: str) -> bool:
    return variable == "EKD_LOG_REQUESTS" or not variable.startswith(("ETCD_", "ETCDCTL_", "EKD_"))


def describe_failure(log: str) -> str:
    """Turns the fatal line of a log into text, and keeps the other lines below it."""
    others = log.splitlines()
    with suppress(IndexError, KeyError, ValueError):
        _time, level, _caller, _message, text = others[-1].split("\t")
        fields = json.loads(text)
        if level == "fatal":
            hints = [f"hint: {fields['hint']}"] if "hint" in fields else []
            return "\n".join([fields["error"], *hints, *others[:-1]])
    return log


class Runner:
    """Keeps one server, for as long as the tests ask for the same flags and the same seed."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.program = find_program()
        self.environment = dict(os.environ)
        # This file has no name, so a kill cannot leave it behind.
        self.log = tempfile.TemporaryFile("a+b")
        self.log_offset = 0
        self.flags: list[str] = []
        self.inputs = Inputs({}, {})
        self.used_ports: set[int] = set()
        self.process: subprocess.Popen[bytes] | None = None
        self.server: Ekd | None = None

    def provide(self, flags: list[str]) -> Ekd:
        """Returns a server that has its initial data."""
        inputs = Inputs.of(self.directory, flags)
        is_same = (flags, inputs) == (self.flags, self.inputs)
        self.inputs = inputs
        if self.server and self.process and self.process.poll() is None and is_same:
            # If an earlier test has left an outage, a new server is quicker than waiting.
            with suppress(EkdError):
                # grpcio gives a new client the connection of any unclosed client of the same address, even if
                # a restart has broken it. Only a new address avoids that.
                _, headers = self.server._request("reset")
                if "ekd-disrupted-clients" not in headers:
                    return self.server
        server = self.replace(flags)
        if server.port in self.used_ports:
            server = self.replace(flags)
        self.used_ports.add(server.port)
        return server

    def is_stale(self) -> bool:
        """Returns whether the seed or the backup has changed since `provide`."""
        return Inputs.of(self.directory, self.flags) != self.inputs

    def replace(self, flags: list[str]) -> Ekd:
        self.stop()
        self.take_log()
        self.server, self.flags = self.start(flags), flags
        return self.server

    def start(self, flags: list[str]) -> Ekd:
        # --exit-with-parent is for a test that forks, because the fork keeps the script's stdin open.
        own = ["--test-controls", "--exit-with-parent", "--log-format=console"]
        # A fixture may have set a password's variable since the session began.
        variables = {**self.environment, **self.inputs.variables}
        try:
            self.process = process = subprocess.Popen(
                [self.program, "run", *own, *flags, "--", "/bin/sh", "-c", SCRIPT],
                cwd=self.directory,
                env={name: value for name, value in variables.items() if value is not None and is_inherited(name)},
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=self.log,
                # The server must survive a SIGKILL of pytest's process group, to remove its data.
                start_new_session=True,
            )
        except OSError as error:
            raise EkdError(f"cannot start ekd: {error}") from error
        assert process.stdout
        output = b""
        while output.count(b"\0") < FIELDS:
            if not (chunk := os.read(process.stdout.fileno(), 4096)):
                raise EkdError(f"ekd exited with code {process.wait()}:\n{describe_failure(self.take_log())}")
            output += chunk
        url, host, port, *credentials = os.fsdecode(output).split("\0")[:FIELDS]
        if not url.startswith("http"):
            raise EkdError("the ekd fixture supports neither a Unix socket nor a log on stdout; remove that flag")
        ca, cert, key, password, marker = (value or None for value in credentials)

        def stop() -> None:
            # A later server may have replaced this one.
            if self.process is process:
                self.stop()

        return Ekd(url, host, int(port), ca, cert, key, password, marker, stop)

    def take_log(self) -> str:
        """Returns what the servers have logged since the last call."""
        size = os.fstat(self.log.fileno()).st_size
        data = os.pread(self.log.fileno(), size - self.log_offset, self.log_offset)
        self.log_offset += len(data)
        return data.decode(errors="replace")

    def stop(self) -> None:
        process, server, self.process, self.server = self.process, self.server, None, None
        if not process:
            return
        if server and process.poll() is None:
            # This closes the connections that tests have left open. A shutdown would wait seconds for them.
            with suppress(EkdError):
                server.restart(STOP_TIMEOUT_SECONDS)
        with process:
            process.terminate()
            try:
                process.wait(STOP_TIMEOUT_SECONDS)
            except subprocess.TimeoutExpired:
                process.kill()

    def close(self) -> None:
        self.stop()
        self.log.close()
