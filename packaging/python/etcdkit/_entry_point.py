"""Loads the pytest plugin by its module name, so that it loads once even if a conftest.py also lists it."""

pytest_plugins: list[str] = ["etcdkit.pytest_plugin"]
