"""Keeps the fixtures of a test with `ekd(env=True)` away from the cluster of the user's shell."""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

NO_SERVER = "unix:///ekd-fixture/only-for-fixtures-with-function-scope"
UNREACHABLE = {
    **dict.fromkeys(["ETCDCTL_ENDPOINTS", "ETCD_ENDPOINTS", "ETCD_ENDPOINT", "EKD_ENDPOINT"], NO_SERVER),
    "EKD_HOST": "ekd-fixture.invalid",
    "EKD_PORT": "0",
}


def wants_variables(node: pytest.Item) -> bool:
    return bool(next((marker.kwargs["env"] for marker in node.iter_markers("ekd") if "env" in marker.kwargs), False))


def _client_variables() -> dict[str, str]:
    """Returns the variables that lead a client to a cluster."""
    return {name: value for name, value in os.environ.items() if name.startswith("ETCDCTL_") or name in UNREACHABLE}


class _Replacement:
    """Replaces all client variables with `values`, until `undo`."""

    def __init__(self, values: dict[str, str]) -> None:
        self.changes: dict[str, str | None] = {**dict.fromkeys(_client_variables()), **values}
        self.before = {name: os.environ.get(name) for name in self.changes}
        _update_environment(self.changes)

    def undo(self) -> None:
        # A value that a fixture has set in the meantime belongs to that fixture.
        unchanged = [name for name, value in self.changes.items() if os.environ.get(name) == value]
        _update_environment({name: self.before[name] for name in unchanged})


@dataclass
class _WiderFixture:
    """A fixture that outlives a test."""

    # The client variables that the fixture or its dependencies have set.
    own: dict[str, str]
    # The other client variables of its teardown, once a test with `env=True` has used it.
    isolated: dict[str, str] | None
    replacement: _Replacement | None = None

    def isolate(self) -> None:
        if self.isolated is not None and not self.replacement:
            self.replacement = _Replacement({**self.isolated, **self.own})


class Isolation:
    """Hides the shell's cluster from fixtures with a wider scope, which start before the server and end after it."""

    def __init__(self) -> None:
        self.is_in_marked_test = False
        self.request: pytest.FixtureRequest | None = None
        self.fixtures: dict[Any, _WiderFixture] = {}

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Iterator[None]:
        self.is_in_marked_test = wants_variables(item)
        replacement = _Replacement(UNREACHABLE) if self.is_in_marked_test else None
        yield
        # An interrupted test has no teardown phase.
        self.prepare_teardown()
        self.is_in_marked_test, self.request = False, None
        if replacement:
            replacement.undo()

    @pytest.fixture(autouse=True)
    def _ekd_used_fixtures(self, request: pytest.FixtureRequest) -> None:
        """Only a test's request also lists the fixtures from `getfixturevalue`. A skipped test has none."""
        self.request = request

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_teardown(self) -> None:
        self.prepare_teardown()

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any) -> Iterator[None]:
        if fixturedef.scope == "function":
            yield
            return
        before = _client_variables()
        yield
        after = _client_variables()
        own: dict[str, str] = {}
        for other, dependency in self.fixtures.items():
            if other.argname in fixturedef.argnames:
                own.update(dependency.own)
        own.update(after.items() - before.items())
        self.fixtures[fixturedef] = fixture = _WiderFixture(own, after if self.is_in_marked_test else None)
        fixturedef.addfinalizer(fixture.isolate)

    def prepare_teardown(self) -> None:
        """The newest finalizer runs first, and the test may have added some."""
        names = self.request.fixturenames if self.request else []
        for fixturedef, fixture in self.fixtures.items():
            if fixturedef.argname not in names:
                continue
            if self.is_in_marked_test and fixture.isolated is None:
                fixture.isolated = UNREACHABLE
            if fixture.isolated is not None:
                fixturedef.addfinalizer(fixture.isolate)

    def pytest_fixture_post_finalizer(self, fixturedef: Any) -> None:
        if (fixture := self.fixtures.pop(fixturedef, None)) and fixture.replacement:
            fixture.replacement.undo()


def _update_environment(values: dict[str, str | None]) -> None:
    for name, value in values.items():
        if value is None:
            os.environ.pop(name, None)
        else:
            os.environ[name] = value
