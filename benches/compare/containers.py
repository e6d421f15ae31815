"""Compares `ekctl get` through --container or --pod with a script that does the same.

It also compares the combined report of `ekutl doctor` with the two doctors run in turn.
On Docker, it compares containers on the host's network, whose member is checked, with one whose port is published.
Run it inside tests/hosts/docker_host.sh or tests/hosts/kube_node.sh.
"""

import argparse
import os
import subprocess
import time
from pathlib import Path
from statistics import median

from processes import TARGET, output, seconds

HOSTS = Path(__file__).resolve().parents[2] / "tests" / "hosts"

DOCKER_START = """docker run -d --name etcd -p 127.0.0.1:4000:2379 "$IMAGE_ETCD" etcd \
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
docker run -d --name settings --network host "$IMAGE_ETCD" etcd --listen-peer-urls http://127.0.0.1:4002 \
    --listen-client-urls http://127.0.0.1:4001 --advertise-client-urls http://127.0.0.1:4001
docker run -d --name log --network host "$IMAGE_ETCD" etcd"""
DOCKER_SCRIPT = """address=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' etcd)
"$0" --endpoints "$address:2379" get color"""
KUBE_START = '"$0"/statefulset.sh | kubectl apply -f -'
KUBE_SCRIPT = """kubectl get pod etcd-0 -o json >/dev/null
exec 3< <(exec kubectl port-forward etcd-0 :2379)
read -r _ _ address _ <&3
"$0" --endpoints "$address" get color
kill $!"""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--etcdkit", type=Path, default=TARGET / "release", help="default: target/release")
    parser.add_argument("--rounds", type=int, default=30, help="default: 30")
    args = parser.parse_args()
    if "IMAGE_ETCD" not in os.environ:
        parser.error("run this inside docker_host.sh or kube_node.sh")
    ekctl = args.etcdkit.resolve() / "ekctl"
    if "DOCKER_HOST" in os.environ:
        flag, start, script = "--container=etcd", DOCKER_START, DOCKER_SCRIPT
    else:
        flag, start, script = "--pod=etcd-0", KUBE_START, KUBE_SCRIPT
    output("bash", "-ec", start, HOSTS)
    # The host's time limit bounds this wait.
    while subprocess.run([ekctl, flag, "endpoint", "health", "--cluster"], capture_output=True, check=False).returncode:
        time.sleep(1)
    output(ekctl, flag, "put", "color", "blue")
    ekutl = ekctl.with_name("ekutl")
    rows = [
        (f"`ekctl get {flag}`", args.rounds, [f'"$0" {flag} get color', script]),
        (f"`ekutl doctor {flag}`", 5, [f'"$1" doctor {flag}', f'"$1" doctor {flag} --offline; "$0" doctor {flag}']),
    ]
    if "DOCKER_HOST" in os.environ:
        for source in ("settings", "log"):
            scripts = [f'"$0" --container={source} get color', f'"$0" {flag} get color']
            rows.append((f"`ekctl get`, checked against the {source}", args.rounds, scripts))
    print("| Command | Time | Compared with | Ratio |\n|---|--:|--:|--:|")
    for name, rounds, scripts in rows:
        runs = [[seconds("bash", "-ec", each, ekctl, ekutl) for each in scripts] for _ in range(rounds)]
        ours, theirs = (median(column) for column in zip(*runs, strict=True))
        print(f"| {name} | {ours * 1000:.0f} ms | {theirs * 1000:.0f} ms | {ours / theirs:.2f} |")


if __name__ == "__main__":
    main()
