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

    # The variables of its teardown, once a test with `env=True` has used it.
    variables: dict[str, str] | None = None
    replacement: _Replacement | None = None

    def isolate(self) -> None:
        if self.variables is not None and not self.replacement:
            self.replacement = _Replacement(self.variables)


class Isolation:
    """Hides the shell's cluster from fixtures with a wider scope, which start before the server and end after it."""

    def __init__(self) -> None:
        self.is_in_marked_test = False
        self.fixtures: dict[Any, _WiderFixture] = {}

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_protocol(self, item: pytest.Item) -> Iterator[None]:
        self.is_in_marked_test = wants_variables(item)
        replacement = _Replacement(UNREACHABLE) if self.is_in_marked_test else None
        yield
        # An interrupted test has no teardown phase.
        self.prepare_teardown(item)
        self.is_in_marked_test = False
        if replacement:
            replacement.undo()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_teardown(self, item: pytest.Item) -> None:
        self.prepare_teardown(item)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any) -> Iterator[None]:
        yield
        if fixturedef.scope != "function":
            # These include any endpoint that the fixture has set itself.
            fixture = _WiderFixture(_client_variables() if self.is_in_marked_test else None)
            self.fixtures[fixturedef] = fixture
            fixturedef.addfinalizer(fixture.isolate)

    def prepare_teardown(self, item: pytest.Item) -> None:
        """The newest finalizer runs first, and the test may have added some."""
        names = getattr(item, "fixturenames", ())
        for fixturedef, fixture in self.fixtures.items():
            if fixturedef.argname not in names:
                continue
            if self.is_in_marked_test and fixture.variables is None:
                fixture.variables = UNREACHABLE
            if fixture.variables is not None:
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
