"""Test support for etcdkit. `etcdkit.testing` has the type of the pytest fixture `ekd`."""
