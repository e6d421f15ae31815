"""The pytest fixtures `ekd`, `ekd_session` and `ekd_factory`, with their marker and options.

pytest loads this module in every run, so the fixtures import the rest of the package.
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

import pytest

from etcdkit._isolation import Isolation, wants_variables

if TYPE_CHECKING:
    from etcdkit._process import Runner
    from etcdkit.testing import Ekd, EkdFactory

SEED_HELP = "file with the initial keys, users and roles of the fixtures ekd and ekd_session"
FLAGS_HELP = "server flags of the fixtures ekd and ekd_session"
STALE_SEED = (
    "the seed or the backup of ekd has changed since the server started. A fixture that writes it must come before "
    "`ekd` in the test's arguments. With env=True, it must have a wider scope than a function."
)


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("etcdkit")
    group.addoption("--ekd-seed", metavar="FILE", help=SEED_HELP)
    group.addoption("--ekd-flags", metavar="FLAGS", action="append", default=[], help=FLAGS_HELP)
    parser.addini("ekd_seed", SEED_HELP)
    parser.addini("ekd_flags", FLAGS_HELP, type="args")


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(Isolation())
    config.addinivalue_line(
        "markers", "ekd(seed=FILE, flags=[...], env=False): use the ekd fixture with these settings"
    )


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    runner: Runner | None = getattr(item, "_ekd_runner", None)
    if runner and runner.is_stale():
        pytest.fail(STALE_SEED, pytrace=False)


def _split(flags: str | Sequence[object]) -> list[str]:
    return shlex.split(flags) if isinstance(flags, str) else [str(flag) for flag in flags]


def _seed_flags(seed: object) -> list[str]:
    if not seed:
        return []
    if not isinstance(seed, (str, os.PathLike)):
        pytest.fail(f"the seed of ekd must be the path of a file, found {type(seed).__name__}", pytrace=False)
    return [f"--seed={os.fspath(seed)}"]


def _provide(runner: Runner, flags: list[str]) -> Ekd:
    from etcdkit.testing import EkdError

    try:
        return runner.provide(flags)
    except EkdError as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None


def _server_flags(request: pytest.FixtureRequest) -> list[str]:
    """Merges the config file, the command line and the markers. The closest seed wins, and the flags add up."""
    config = request.config
    seed, flags = config.getini("ekd_seed"), list(config.getini("ekd_flags"))
    if option := config.getoption("ekd_seed"):
        seed = config.invocation_params.dir / option
    for option in config.getoption("ekd_flags"):
        flags += shlex.split(option)
    for marker in reversed(list(request.node.iter_markers("ekd"))):
        if marker.args or marker.kwargs.keys() - {"seed", "flags", "env"}:
            pytest.fail("the ekd marker takes only seed=FILE, flags=[...] and env=True", pytrace=False)
        seed = marker.kwargs.get("seed", seed)
        flags += _split(marker.kwargs.get("flags", []))
    return _seed_flags(seed) + flags


@pytest.fixture(scope="session")
def _ekd_runner(pytestconfig: pytest.Config) -> Iterator[Runner]:
    from etcdkit._process import Runner

    runner = Runner(pytestconfig.rootpath)
    yield runner
    runner.close()


@pytest.fixture
def ekd(request: pytest.FixtureRequest, _ekd_runner: Runner) -> Iterator[Ekd]:
    """An etcd server that is reset for each test. It has a url, a host, a port and a method for each test control."""
    server = _provide(_ekd_runner, _server_flags(request))
    # A later fixture can still write the seed, so `pytest_runtest_call` compares it again.
    request.node._ekd_runner = _ekd_runner
    yield server
    request.node.add_report_section("teardown", "ekd log", _ekd_runner.take_log())


@pytest.fixture(scope="session")
def _ekd_shared_runners() -> Iterator[list[Runner]]:
    runners: list[Runner] = []
    yield runners
    for runner in runners:
        runner.close()


@pytest.fixture(scope="session")
def ekd_factory(pytestconfig: pytest.Config, _ekd_shared_runners: list[Runner]) -> EkdFactory:
    """A function that starts another etcd server for the rest of the session. It takes seed=FILE and flags=[...]."""
    from etcdkit._process import Runner

    def start(*, seed: str | os.PathLike[str] | None = None, flags: str | Sequence[str] = ()) -> Ekd:
        runner = Runner(pytestconfig.rootpath)
        _ekd_shared_runners.append(runner)
        return _provide(runner, _seed_flags(seed) + _split(flags))

    return start


@pytest.fixture(scope="session")
def ekd_session(request: pytest.FixtureRequest, ekd_factory: EkdFactory) -> Ekd:
    """An etcd server that keeps its address and its data for the whole session. Only its reset() method resets it."""
    return ekd_factory(flags=_server_flags(request))


@pytest.fixture(autouse=True)
def _ekd_each_test(request: pytest.FixtureRequest) -> Iterator[None]:
    """Applies the marker, and reports the logs of the shared servers."""
    markers = list(request.node.iter_markers("ekd"))
    shared = "_ekd_shared_runners"
    runners = request.getfixturevalue(shared) if shared in request.fixturenames else []
    # A test that names `ekd` decides when it starts, because an earlier fixture may write the seed.
    if markers and "ekd" not in request.fixturenames:
        if runners:
            pytest.fail("the ekd marker applies only to the fixture ekd, not to shared servers", pytrace=False)
        request.getfixturevalue("ekd")
    if wants_variables(request.node):
        # The test may undo its own `monkeypatch`.
        patch = pytest.MonkeyPatch()
        request.addfinalizer(patch.undo)
        _set_variables(patch, request.getfixturevalue("ekd"))
    yield
    for number, runner in enumerate(runners, 1):
        request.node.add_report_section("teardown", f"log of shared ekd {number}", runner.take_log())


def _set_variables(monkeypatch: pytest.MonkeyPatch, server: Ekd) -> None:
    # These could lead a client to another cluster.
    for name in [name for name in os.environ if name.startswith("ETCDCTL_")]:
        monkeypatch.delenv(name)
    for name, value in server.env.items():
        monkeypatch.setenv(name, value)
