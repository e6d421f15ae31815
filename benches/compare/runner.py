"""Runs one row on one dataset, checks its work, and returns its cost."""

import json
import os
import re
import shutil
import signal
import subprocess
import termios
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager, nullcontext, suppress
from dataclasses import dataclass, field
from http.client import HTTPConnection
from pathlib import Path

from commands import Row
from dataset import SERVER_FLAGS, Dataset
from link import Link, Traffic, link_to
from processes import ENVIRONMENT, Failure, Programs, Server, anonymous_mib, free_ports, output, serve
from shapes import SHAPES, encode

TIME_LIMIT = 300
SAMPLE_INTERVAL = 0.005
CHECK_INTERVAL = 0.1
PUT_INTERVAL = 0.01
# A server commits its writes to the database up to 100 ms after it has replied.
COMMIT_DELAY = 0.15


@dataclass
class Cost:
    # The CPU seconds and the peak of anonymous memory of the measured program.
    cpu: float = 0
    mib: float = 0
    seconds: float = 0
    # The CPU seconds of etcd, if the measured program is its client.
    etcd_cpu: float = 0
    traffic: Traffic = field(default_factory=Traffic)
    # The longest put of another client.
    wait: float = 0


@contextmanager
def other_writer(server: Server, cost: Cost) -> Iterator[None]:
    """Puts one key again and again until the block ends, and at least once."""
    stop = threading.Event()

    def write() -> None:
        with closing(HTTPConnection("127.0.0.1", server.port)) as connection:
            while not cost.wait or not stop.wait(PUT_INTERVAL):
                start = time.perf_counter()
                connection.request("POST", "/v3/kv/put", json.dumps({"key": encode("writer")}))
                response = connection.getresponse()
                reply = response.read()
                if response.status != 200:
                    raise Failure(f"the other client's put failed: {reply!r}")
                cost.wait = max(cost.wait, time.perf_counter() - start)

    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            yield
        finally:
            stop.set()
        writer.result()


class Runner:
    def __init__(self, etcd: Programs, etcdkit: Programs, scratch: Path, cache: Path, scale: float) -> None:
        self.etcd, self.etcdkit, self.scratch, self.cache, self.scale = etcd, etcdkit, scratch, cache, scale
        self.servers: dict[tuple[Path, str], tuple[Server, Link]] = {}
        self.running = ExitStack()

    def dataset(self, shape: str, factor: int) -> Dataset:
        return Dataset(shape, factor * max(round(SHAPES[shape].size * self.scale), 2), self.cache, self.etcdkit)

    def close(self) -> None:
        """Stops the servers that rows share."""
        self.running.close()
        self.servers.clear()

    def start(self, stack: ExitStack, program: Path, snapshot: str) -> tuple[Server, Link]:
        """Starts a server that advertises a link, so that commands which discover the members also use the link."""
        ports = free_ports()
        data, peer = self.scratch / f"server-{ports[0]}", f"http://127.0.0.1:{ports[1]}"
        stack.callback(shutil.rmtree, data)
        member = [f"--initial-cluster=default={peer}", f"--initial-advertise-peer-urls={peer}"]
        output(self.etcd["ekutl"], "snapshot", "restore", snapshot, f"--data-dir={data}", *member)
        link = stack.enter_context(link_to(ports[0]))
        # The first election takes up to one election timeout.
        flags = [*SERVER_FLAGS, "--heartbeat-interval=20", "--election-timeout=100"]
        server = stack.enter_context(serve(program, data, extra=flags, ports=ports, advertised=link.url))
        stack.callback(os.kill, server.pid, signal.SIGKILL)
        return server, link

    def measure(
        self, row: Row, dataset: Dataset, programs: Programs | None = None, delay: float | None = 0, wait: bool = False
    ) -> Cost:
        """Takes the measured program from `programs`, and all others from the build under test.

        The link adds `delay` to each round trip. With None, the client bypasses the link.
        """
        programs, serves = programs or self.etcdkit, row.server == "ekd"
        with ExitStack() as stack:
            job = Job(self, row, dataset, stack)
            if not row.on:
                return job.run(programs)
            key = ((programs if serves else self.etcd)["ekd"], dataset[row.on])
            # A measured server must not keep the memory of an earlier row.
            if row.writes or wait or serves:
                server, link = self.start(stack, *key)
            else:
                if key not in self.servers:
                    self.servers[key] = self.start(self.running, *key)
                server, link = self.servers[key]
            # The link would slow the client down, and so shorten the other client's wait.
            is_direct = wait or serves or delay is None
            job.values["url"] = f"http://127.0.0.1:{server.port}" if is_direct else link.url
            link.delay = delay or 0
            return job.run(self.etcdkit if serves else programs, server, link, wait)


class Job:
    """One run of a row, with its own directory."""

    def __init__(self, runner: Runner, row: Row, dataset: Dataset, stack: ExitStack) -> None:
        self.runner, self.row, self.dataset, self.stack = runner, row, dataset, stack
        self.directory = runner.scratch / "job"
        self.directory.mkdir()
        stack.callback(shutil.rmtree, self.directory)
        self.values = {"out": str(self.directory / "out")}
        self.matches = self.searched = 0

    def value(self, name: str) -> str:
        if name == "copy" and name not in self.values:
            output("cp", "-a", self.dataset["data"], self.directory / name)
            self.values[name] = str(self.directory / name)
        if name == "spare" and name not in self.values:
            server, _ = self.runner.start(self.stack, self.runner.etcdkit["ekd"], self.dataset["empty"])
            self.values[name] = f"http://127.0.0.1:{server.port}"
        return self.values.get(name) or self.dataset[name]

    def fill(self, text: str, quote: Callable[[str], str] = str) -> str:
        return re.sub(r"\{([a-z_]+)\}", lambda found: quote(self.value(found[1])), text)

    def argv(self, line: str, programs: Programs) -> list[str]:
        program, *words = [part for word in line.split() for part in self.fill(word).split("\n")]
        if program == "curl":
            return [program, "--noproxy", "*", *words]
        if program == "ekctl":
            endpoints = [] if "--endpoints" in words else [f"--endpoints={self.values['url']}"]
            words = [*endpoints, *self.dataset.login, f"--command-timeout={TIME_LIMIT}s", *words]
        return [str(programs[program]), *(str(programs[word]) if word == "ekctl" else word for word in words)]

    def has_done_its_work(self, has_ended: bool) -> bool:
        check = self.row.check
        pattern = self.fill(check.pattern, re.escape).encode()
        if check.command:
            text = output(*self.argv(check.command, self.runner.etcdkit)).encode()
            return len(re.findall(pattern, text)) >= int(self.fill(check.times))
        with (self.directory / "stdout").open("rb") as file:
            file.seek(self.searched)
            text = file.read()
        if self.row.terminal:
            return bool(re.search(pattern, text))
        # A match does not span lines, so each complete line is searched once.
        text = text if has_ended else text[: text.rfind(b"\n") + 1]
        self.searched += len(text)
        self.matches += len(re.findall(pattern, text))
        return self.matches >= int(self.fill(check.times))

    def run(
        self, programs: Programs, server: Server | None = None, link: Link | None = None, wait: bool = False
    ) -> Cost:
        for line in self.row.setup:
            output(*self.argv(line, self.runner.etcdkit), keep=False)
        line, _, stdin = self.row.line.partition(" < ")
        argv, stdin, cost = self.argv(line, programs), self.fill(stdin) or os.devnull, Cost()
        serves = server and self.row.server == "ekd"
        if link:
            link.traffic = cost.traffic
        before = server.cpu_seconds() if server else 0
        with other_writer(server, cost) if server and wait else nullcontext():
            self.execute(argv, stdin, cost, server.pid if server and serves else None)
        if link:
            link.traffic = Traffic()
        if self.row.writes:
            time.sleep(COMMIT_DELAY)
        if server and serves:
            cost.cpu = server.cpu_seconds() - before
        elif server:
            cost.etcd_cpu = server.cpu_seconds() - before
        if not self.has_done_its_work(has_ended=True):
            raise self.failure(argv, f"did not pass {self.row.check}")
        return cost

    def execute(self, argv: list[str], stdin: str, cost: Cost, sampled_pid: int | None) -> None:
        # The directories keep the user's contexts and servers out of the run.
        environment = ENVIRONMENT | {
            name: str(self.directory) for name in ("HOME", "XDG_CONFIG_HOME", "XDG_STATE_HOME")
        }
        source = self.stack.enter_context(open(stdin, "rb")).fileno()
        stdout = self.stack.enter_context((self.directory / "stdout").open("wb", buffering=0))
        stderr = self.stack.enter_context((self.directory / "stderr").open("wb"))
        sink = stdout.fileno()
        if self.row.terminal:
            screen, source = os.openpty()
            self.stack.callback(os.close, screen)
            self.stack.callback(os.close, source)
            termios.tcsetwinsize(source, (24, 80))
            os.set_blocking(screen, False)
            sink, environment["TERM"] = source, "xterm"
        start = checked = time.perf_counter()
        was_stopped = False
        process = subprocess.Popen(
            argv, stdin=source, stdout=sink, stderr=stderr, env=environment, start_new_session=self.row.terminal
        )
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
            cost.mib = max(cost.mib, anonymous_mib(sampled_pid or process.pid))
            if self.row.terminal:
                with suppress(BlockingIOError):
                    stdout.write(os.read(screen, 1 << 16))
            if time.perf_counter() - start > TIME_LIMIT:
                raise self.failure(argv, f"ran for more than {TIME_LIMIT} s")
            if self.row.endless and not was_stopped and time.perf_counter() - checked > CHECK_INTERVAL:
                was_stopped, checked = self.has_done_its_work(has_ended=False), time.perf_counter()
                if was_stopped:
                    os.kill(process.pid, signal.SIGKILL)
            time.sleep(SAMPLE_INTERVAL)
        _, status, usage = ended
        process.returncode = os.waitstatus_to_exitcode(status)
        cost.cpu, cost.seconds = usage.ru_utime + usage.ru_stime, time.perf_counter() - start
        if not was_stopped and process.returncode not in self.row.exit_codes:
            raise self.failure(argv, f"exited with {process.returncode}")

    def failure(self, argv: list[str], reason: str) -> Failure:
        tails = [(self.directory / name).read_bytes()[-400:].decode(errors="replace") for name in ("stdout", "stderr")]
        return Failure(f"{' '.join(argv)} {reason}\n{''.join(tails)}")
