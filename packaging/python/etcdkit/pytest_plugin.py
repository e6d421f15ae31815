"""The pytest fixture `ekd`, with its marker and its options.

pytest loads this module in every run, so the fixtures import the rest of the package.
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from etcdkit._process import Runner
    from etcdkit.testing import Ekd

SEED_HELP = "file with the initial keys, users and roles of the ekd fixture"
FLAGS_HELP = "server flags of the ekd fixture"


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("etcdkit")
    group.addoption("--ekd-seed", metavar="FILE", help=SEED_HELP)
    group.addoption("--ekd-flags", metavar="FLAGS", action="append", default=[], help=FLAGS_HELP)
    parser.addini("ekd_seed", SEED_HELP)
    parser.addini("ekd_flags", FLAGS_HELP, type="args")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "ekd(seed=FILE, flags=[...]): set the seed and the flags of the ekd fixture")


def _server_flags(request: pytest.FixtureRequest) -> list[str]:
    """Merges the config file, the command line and the markers. The closest seed wins, and the flags add up."""
    config = request.config
    seed, flags = config.getini("ekd_seed"), list(config.getini("ekd_flags"))
    if option := config.getoption("ekd_seed"):
        seed = config.invocation_params.dir / option
    for option in config.getoption("ekd_flags"):
        flags += shlex.split(option)
    for marker in reversed(list(request.node.iter_markers("ekd"))):
        if marker.args or marker.kwargs.keys() - {"seed", "flags"}:
            pytest.fail("the ekd marker takes only seed=FILE and flags=[...]", pytrace=False)
        seed = marker.kwargs.get("seed", seed)
        added = marker.kwargs.get("flags", [])
        flags += shlex.split(added) if isinstance(added, str) else map(str, added)
    return [f"--seed={os.fspath(seed)}", *flags] if seed else flags


@pytest.fixture(scope="session")
def _ekd_runner(pytestconfig: pytest.Config) -> Iterator[Runner]:
    from etcdkit._process import Runner

    runner = Runner(pytestconfig.rootpath)
    yield runner
    runner.close()


@pytest.fixture
def ekd(request: pytest.FixtureRequest, _ekd_runner: Runner) -> Iterator[Ekd]:
    """An etcd server that is reset for each test. It has a url, a host, a port and a method for each test control."""
    from etcdkit.testing import EkdError

    try:
        server = _ekd_runner.provide(_server_flags(request))
    except EkdError as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None
    yield server
    request.node.add_report_section("teardown", "ekd log", _ekd_runner.take_log())
