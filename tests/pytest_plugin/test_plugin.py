"""Tests the pytest plugin. `.ci/run` loads it from the checkout, and `packaging/test` from the wheel."""

import json
import os
import signal
import subprocess
import sys
import time
from base64 import b64encode
from collections.abc import Callable
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import pytest

from etcdkit.testing import Ekd, EkdError, EkdFactory

HERE = Path(__file__).parent
KEY = b64encode(b"color").decode()
HEADER = "import os, signal, pytest\nfrom test_plugin import KEY, call, has_color\n"


def call(ekd: Ekd, path: str, **request: object) -> Any:
    with closing(HTTPConnection(ekd.host, ekd.port, timeout=60)) as connection:
        connection.request("POST", f"/v3/{path}", json.dumps(request))
        return json.load(connection.getresponse())


def has_color(ekd: Ekd) -> bool:
    reply = call(ekd, "kv/range", key=KEY)
    assert "header" in reply
    return "kvs" in reply


def run_pytest(directory: Path, tests: str, *arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    (directory / "test_inner.py").write_text(HEADER + tests)
    (directory / "tmp").mkdir()
    path = os.pathsep.join([str(HERE), *sys.path])
    return subprocess.run(
        [sys.executable, "-m", "pytest", "--strict-markers", "--basetemp=base", *arguments],
        cwd=directory,
        env={**os.environ, "PYTHONPATH": path, "TMPDIR": str(directory / "tmp"), **variables},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=120,
        start_new_session=True,
    )


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


@pytest.mark.parametrize("outage", [0, 3600, 0])
def test_nothing_is_left_of_the_previous_test(ekd: Ekd, outage: int) -> None:
    assert ekd.url == f"http://127.0.0.1:{ekd.port}"
    assert call(ekd, "kv/put", key=KEY)["header"]["revision"] == "2"
    ekd.fail_next("no-leader")
    ekd.restart(outage)


def test_each_control_has_a_method(ekd: Ekd) -> None:
    with pytest.raises(EkdError, match="the controls are ") as unknown:
        ekd._post("unknown")
    for name in str(unknown.value).split(" are ")[1].replace(" and", ",").split(", "):
        assert hasattr(ekd, name.replace("-", "_"))

    call(ekd, "lease/grant", ID=1, TTL=3600)
    ekd.fail_next("timeout", method="Put", count=3, when="after")
    assert call(ekd, "kv/put", key=KEY, lease=1)["message"] == "etcdserver: request timed out"
    assert ekd.clear_faults() == 2
    ekd.restart()
    ekd.delay_next(0.1)
    begun = time.monotonic()
    assert has_color(ekd) and time.monotonic() - begun >= 0.1
    assert ekd.advance_leases(7200) == 1 and not has_color(ekd)
    assert ekd.drop_streams() == 0


@pytest.mark.ekd(flags=["--auto-auth", "--bcrypt-cost=4"])
def test_generated_password_logs_in(ekd: Ekd) -> None:
    assert "token" in call(ekd, "auth/authenticate", name="root", password=ekd.root_password)


@pytest.mark.ekd(flags="--auto-mtls")
def test_controls_use_the_generated_certificate(ekd: Ekd) -> None:
    assert ekd.url.startswith("https://") and ekd.clear_faults() == 0
    assert ekd.ca_file and "BEGIN CERTIFICATE" in Path(ekd.ca_file).read_text()


def test_settings_and_errors_under_xdist(tmp_path: Path) -> None:
    (tmp_path / "seed.yaml").write_text("color: blue")
    (tmp_path / "pytest.ini").write_text("[pytest]\nekd_seed = seed.yaml\nekd_flags = --name ini")
    tests = """
def test_config_file(ekd):
    assert has_color(ekd) and call(ekd, "cluster/member/list")["members"][0]["name"] == "ini"
@pytest.mark.ekd(seed=None)
def test_failure(ekd): assert has_color(ekd)
@pytest.mark.ekd(seed="missing.yaml")
def test_failed_start(ekd): pass
@pytest.mark.ekd(sead="seed.yaml")
def test_misspelled_marker(ekd): pass
"""
    variables = {"ETCD_NAME": "other", "ETCD_DATA_DIR": "data", "EKD_SEED": "seed.yaml"}
    output = run_pytest(tmp_path, tests, "-n2", "--ekd-flags=--log-requests", **variables).stdout
    for text in "1 failed, 1 passed, 2 errors", 'Range "color" -> OK count=0', "missing.yaml: ", "takes only seed=":
        assert text in output
    assert not os.listdir(tmp_path / "tmp")


def test_killed_run_leaves_nothing(tmp_path: Path) -> None:
    tests = "def test_kill(ekd):\n assert os.listdir('tmp') and has_color(ekd)\n os.killpg(0, signal.SIGKILL)"
    (tmp_path / "seed.yaml").write_text("color: blue")
    assert run_pytest(tmp_path, tests, "--ekd-seed=seed.yaml").returncode == -signal.SIGKILL
    wait_until(lambda: not os.listdir(tmp_path / "tmp"))


def test_own_fixture_with_the_same_name_wins(tmp_path: Path) -> None:
    (tmp_path / "conftest.py").write_text("import pytest\n@pytest.fixture(scope='session')\ndef ekd(): return 'own'")
    tests = "def test_own(ekd): assert ekd == 'own' and not os.listdir('tmp')"
    assert "1 passed" in run_pytest(tmp_path, tests).stdout


@pytest.fixture(scope="module")
def shared(ekd_session: Ekd) -> Ekd:
    call(ekd_session, "kv/put", key=KEY)
    return ekd_session


@pytest.mark.parametrize("turn", [1, 2])
def test_session_server_keeps_its_data(shared: Ekd, ekd: Ekd, turn: int) -> None:
    assert has_color(shared) and not has_color(ekd)


def test_factory_starts_separate_servers(ekd_factory: EkdFactory, tmp_path: Path) -> None:
    (tmp_path / "seed.yaml").write_text("color: blue")
    seeded, empty = ekd_factory(seed=tmp_path / "seed.yaml"), ekd_factory(flags=["--name=second"])
    assert has_color(seeded) and not has_color(empty)
    call(seeded, "kv/deleterange", key=KEY)
    seeded.reset()
    assert has_color(seeded)


def test_only_a_marker_with_env_sets_variables(tmp_path: Path) -> None:
    tests = """
@pytest.fixture
def app(): return os.environ["ETCD_ENDPOINTS"]
@pytest.mark.ekd(env=True)
def test_marker_alone(app):
    assert app.startswith("http://127.0.0.1:") and os.listdir("tmp") and "ETCDCTL_POD" not in os.environ
def test_fixture(ekd, app): assert app == os.environ["ETCDCTL_POD"] == "own"
@pytest.mark.ekd(seed={"color": "blue"})
def test_dict(): pass
"""
    output = run_pytest(tmp_path, tests, ETCD_ENDPOINTS="own", ETCDCTL_POD="own").stdout
    assert "2 passed, 1 error" in output and "must be the path of a file, found dict" in output


def test_wider_fixture_of_a_marked_test_cannot_reach_the_shells_cluster(tmp_path: Path) -> None:
    tests = """
def check(): assert os.environ["ETCDCTL_ENDPOINTS"].startswith("unix:///ekd-") and "ETCDCTL_POD" not in os.environ
@pytest.fixture(scope="class")
def app():
    check()
    yield
    check()
@pytest.mark.ekd(env=True)
class TestMarked:
    @pytest.mark.parametrize("turn", [1, 2])
    def test_own(self, app, ekd, turn): assert os.environ["ETCDCTL_ENDPOINTS"] == ekd.url
def test_unmarked(): assert os.environ["ETCDCTL_ENDPOINTS"] == os.environ["ETCDCTL_POD"] == "own"
"""
    result = run_pytest(tmp_path, tests, ETCDCTL_ENDPOINTS="own", ETCDCTL_POD="own")
    assert result.returncode == 0 and "3 passed" in result.stdout, result.stdout


@pytest.mark.parametrize("order", ["marked plain", "plain marked plain", "marked plain stop", "interrupt"])
def test_wider_fixture_stays_isolated_whichever_test_runs_last(tmp_path: Path, order: str) -> None:
    tests = """
def record(name):
    with open("seen", "a") as file:
        print(name, os.environ["ETCDCTL_ENDPOINTS"][:4], os.getenv("ETCDCTL_POD"), file=file)
@pytest.fixture(scope="session")
def unrelated():
    yield
    record("unrelated")
@pytest.fixture(scope="session")
def first():
    yield
    record("first")
@pytest.fixture(scope="module", params=[1, 2])
def cleanup(request, first):
    yield lambda: request.addfinalizer(lambda: record("added"))
    record("cleanup")
"""
    steps = {
        "marked": "@pytest.mark.ekd(env=True)\ndef test_{}(cleanup): cleanup()\n",
        "plain": "def test_{}(unrelated, cleanup): cleanup(); assert os.environ['ETCDCTL_POD'] == 'own'\n",
        "stop": "def test_{}(cleanup): assert False\n",
        "interrupt": "@pytest.mark.ekd(env=True)\ndef test_{}(cleanup): cleanup(); raise KeyboardInterrupt\n",
    }
    tests += "".join(steps[step].format(number) for number, step in enumerate(order.split()))
    output = run_pytest(tmp_path, tests, "-x", ETCDCTL_ENDPOINTS="own", ETCDCTL_POD="own").stdout
    assert ("failed" in output) == ("stop" in order) and "error" not in output, output
    expected = {f"{name} unix None" for name in ["first", "cleanup", "added"]}
    expected |= {"unrelated own own"} if "plain" in order else set()
    assert set((tmp_path / "seen").read_text().splitlines()) == expected


def test_teardown_keeps_only_the_endpoint_of_its_own_fixtures(tmp_path: Path) -> None:
    tests = """
def endpoint(): return os.environ["ETCDCTL_ENDPOINTS"]
@pytest.fixture(scope="session")
def dynamic():
    yield
    assert endpoint().startswith("unix:///ekd-")
@pytest.fixture(scope="session")
def unused():
    yield
    assert endpoint() == "own"
@pytest.fixture(scope="module")
def exported(ekd_session):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("ETCDCTL_ENDPOINTS", ekd_session.url)
        yield ekd_session.url
        assert endpoint() == ekd_session.url
@pytest.fixture(scope="module")
def dependent(exported):
    yield
    assert endpoint() == exported
def test_first(dynamic, unused, dependent): pass
@pytest.mark.ekd(env=True)
def test_marked(ekd, dependent, request): request.getfixturevalue("dynamic")
@pytest.mark.skip
@pytest.mark.ekd(env=True)
def test_skipped(unused): pass
def test_last(): pass
"""
    result = run_pytest(tmp_path, tests, ETCDCTL_ENDPOINTS="own")
    assert result.returncode == 0 and "3 passed" in result.stdout, result.stdout


@pytest.mark.parametrize("setting", ['seed="generated.yaml"', 'flags="--seed generated.yaml"'])
def test_rewritten_seed_is_loaded(tmp_path: Path, setting: str) -> None:
    tests = f"""
@pytest.fixture(params=["color", "shape", "color"])
def key(request):
    with open("generated.yaml", "w") as file: file.write(request.param + ": blue")
    return request.param
@pytest.mark.ekd({setting})
def test_seed(key, ekd): assert has_color(ekd) == (key == "color")
"""
    assert "3 passed" in run_pytest(tmp_path, tests).stdout


def test_server_can_be_stopped(ekd_factory: EkdFactory) -> None:
    server = ekd_factory(flags="--auto-auth --bcrypt-cost=4")
    assert server.env["EKD_CREDENTIALS"].endswith(server.url)
    server.stop()
    server.stop()
    with pytest.raises(EkdError, match="no reply"):
        server.reset()


def test_missing_seed_is_reported_as_text(ekd_factory: EkdFactory) -> None:
    with pytest.raises(pytest.fail.Exception, match="^ekd exited with code 1:\nmissing.yaml: No such file[^{]*$"):
        ekd_factory(seed="missing.yaml")


def test_marker_works_beside_other_fixtures(tmp_path: Path) -> None:
    tests = """
@pytest.fixture
def seed():
    with open("generated.yaml", "w") as file: file.write("color: blue")
@pytest.mark.ekd(seed="generated.yaml")
def test_generated_seed(seed, ekd): assert has_color(ekd)
@pytest.mark.ekd(env=True)
def test_undo(ekd, monkeypatch):
    monkeypatch.undo()
    assert os.environ["ETCDCTL_ENDPOINTS"] == ekd.url
@pytest.mark.ekd(env=True)
def test_shared(ekd_session): pass
"""
    output = run_pytest(tmp_path, tests).stdout
    assert "2 passed, 1 error" in output and "applies only to the fixture ekd" in output


@pytest.mark.parametrize(
    ("conftest", "arguments", "result"),
    [
        ('pytest_plugins = ["etcdkit.pytest_plugin"]', [], "1 passed"),
        ("", ["-p", "etcdkit"], "1 passed"),
        ("", ["-p", "no:etcdkit"], "'ekd' not found"),
    ],
)
def test_plugin_can_be_named(tmp_path: Path, conftest: str, arguments: list[str], result: str) -> None:
    if "PYTEST_PLUGINS" in os.environ:
        # No wheel is installed, so these files register its entry point.
        entry_point = (HERE / "../../pyproject.toml").read_text().split("pytest11]")[1].splitlines()[1]
        (info := tmp_path / "etcdkit-0.dist-info").mkdir()
        (info / "METADATA").write_text("Name: etcdkit\nVersion: 0\n")
        (info / "entry_points.txt").write_text("[pytest11]\n" + entry_point.replace('"', ""))
    (tmp_path / "conftest.py").write_text(conftest)
    assert result in run_pytest(tmp_path, "def test_server(ekd): assert ekd.port", *arguments, PYTEST_PLUGINS="").stdout


def test_new_grpc_client_works_beside_an_unclosed_one(tmp_path: Path) -> None:
    tests = r"""
import grpc
channels = {}
@pytest.mark.parametrize("restarts", [False, False, True, False, False])
def test_put(ekd, restarts):
    # On a used address, the call would fail only sometimes.
    assert ekd.port not in channels and not has_color(ekd)
    channels[ekd.port] = grpc.insecure_channel(f"{ekd.host}:{ekd.port}", [("grpc.enable_http_proxy", 0)])
    channels[ekd.port].unary_unary("/etcdserverpb.KV/Put")(b"\n\x05color", timeout=60)
    if restarts: ekd.restart()
"""
    pytest.importorskip("grpc")
    assert "5 passed" in run_pytest(tmp_path, tests).stdout


def test_seed_that_changes_after_the_start_fails_the_test(tmp_path: Path) -> None:
    (tmp_path / "seed.yaml").write_text("shape: round")
    tests = """
@pytest.fixture
def seed(request):
    open("seed.yaml", "w").write(f"color: {request.node.name}")

@pytest.mark.ekd(seed="seed.yaml", env=True)
def test_with_variables(seed, ekd): pass

@pytest.mark.ekd(seed="seed.yaml")
def test_wrong_order(ekd, seed): pass

@pytest.mark.ekd(seed="seed.yaml")
def test_right_order(seed, ekd): assert has_color(ekd)
"""
    output = run_pytest(tmp_path, tests, "-rN").stdout
    assert "2 failed, 1 passed" in output, output
    assert output.count("has changed since the server started") == 2, output


@pytest.mark.parametrize("source", ["password-file: secret", "password-env: SECRET"])
def test_changed_password_gives_a_new_server(tmp_path: Path, source: str) -> None:
    (tmp_path / "seed.yaml").write_text(f"users: {{root: {{{source}}}}}")
    tests = """
@pytest.fixture(params=["first-secret", "second-secret"])
def secret(request, monkeypatch):
    open("secret", "w").write(request.param)
    monkeypatch.setenv("SECRET", request.param)
    return request.param

@pytest.mark.ekd(seed="seed.yaml")
def test_login(secret, ekd): assert ekd.root_password == secret
"""
    result = run_pytest(tmp_path, tests)
    assert result.returncode == 0, result.stdout
