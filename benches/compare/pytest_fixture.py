"""Measures what the pytest fixture `ekd` adds to each test after the first, and the start of a new etcd.

This Python needs pytest, and must not have the etcdkit wheel.
"""

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median

from processes import CHECKOUT, serve

TESTS = 200
# The first election takes a random time of up to a second, so a few starts give no stable median.
ETCD_STARTS = 21
# The put waits until the server is back from the reset.
SOURCE = """
import http.client, time, pytest
times = []
@pytest.mark.parametrize("number", range({tests} + 1))
def test_put({fixture}, number):
    if {uses_server}:
        connection = http.client.HTTPConnection(ekd.host, ekd.port)
        connection.request("POST", "/v3/kv/put", '{{"key": "YQ=="}}')
        assert b'"revision":"2"' in connection.getresponse().read()
        connection.close()
    times.append(time.perf_counter())
def teardown_module():
    with open("seconds", "w") as file:
        file.write(str(times[-1] - times[0]))
"""


def milliseconds_per_test(binaries: Path, scratch: Path, fixture: str) -> float:
    file = scratch / f"test_{fixture}.py"
    file.write_text(SOURCE.format(tests=TESTS, fixture=fixture, uses_server=fixture == "ekd"))
    variables = {"PATH": f"{binaries}:{os.environ['PATH']}", "PYTHONPATH": str(CHECKOUT / "packaging/python")}
    command = [sys.executable, "-m", "pytest", "-p", "etcdkit.pytest_plugin", file.name]
    subprocess.run(command, cwd=scratch, env=os.environ | variables, stdout=subprocess.DEVNULL, check=True)
    return float((scratch / "seconds").read_text()) * 1000 / TESTS


def milliseconds_per_start(etcd: Path) -> float:
    with tempfile.TemporaryDirectory() as scratch, serve(etcd, Path(scratch, "data")) as server:
        return server.startup_seconds * 1000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", type=Path, help="directory with etcd")
    parser.add_argument("--etcdkit", type=Path, default=CHECKOUT / "target/release", help="default: target/release")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as directory:
        scratch, binaries = Path(directory), args.etcdkit.resolve()
        ours = median(
            milliseconds_per_test(binaries, scratch, "ekd") - milliseconds_per_test(binaries, scratch, "request")
            for _ in range(3)
        )
    etcd = median(milliseconds_per_start(args.etcd.resolve() / "etcd") for _ in range(ETCD_STARTS))
    print(f"an empty store for each test: new etcd {etcd:.0f} ms, ekd fixture {ours:.1f} ms, ratio {ours / etcd:.3f}")


if __name__ == "__main__":
    main()
