"""The table of commands.

A command line names its inputs in braces. dataset.py defines most of them:

    {snapshot}, {zstd}   a snapshot of the shape, plain and compressed
    {deleted}            a snapshot after one more revision, {deletion}, has deleted the shape's keys
    {empty}              a snapshot from before the shape was written
    {data}, {damaged}    a data directory with the whole WAL, at the revision of {deleted}
    {keys}, {puts}       the number of the shape's keys, and of its puts
    {exclusions}         one --exclude that matches nothing for every 100 keys
    {out}, {copy}        an unused path, and a disposable copy of {data}
    {url}, {spare}       the server, and a second server that is empty
"""

import re
from dataclasses import dataclass

from shapes import SHAPES


@dataclass(frozen=True)
class Check:
    """Proves that a command did its work."""

    pattern: str
    # The least number of matches.
    times: str = "1"
    # If this is set, its output is searched instead of that of the timed command.
    command: str = ""


@dataclass(frozen=True)
class Row:
    line: str
    shapes: str
    check: Check
    # The snapshot that the server starts from. A row without one is offline.
    on: str = ""
    # If the server is `ekd`, then it is measured instead of its client.
    server: str = "etcd"
    # The command changes the store, so no other row can use its server.
    writes: bool = False
    # etcd's program accepts the same command line, and is measured too.
    compare: bool = False
    # These commands run first, and are not measured.
    setup: tuple[str, ...] = ()
    # The command runs until it is stopped, which happens as soon as its check passes.
    endless: bool = False
    terminal: bool = False
    exit_codes: tuple[int, ...] = (0,)

    @property
    def tool(self) -> str:
        program = self.line.split()[0]
        return {"curl": "gateway", "client-read": "library"}.get(program, "ekd" if self.server == "ekd" else program)

    @property
    def name(self) -> str:
        line = re.sub(r"( --exclude \S+){10}", " --exclude GLOB (ten times)", self.line)
        after = f" after {self.setup[-1].split()[1]}" if self.setup[-1:] in ((COPY,), (MOVE,)) else ""
        return line + after + (" on ekd" if self.server == "ekd" else "")


def holds(prefix: str, count: str, source: str = "") -> Check:
    """The server, or the file `source`, has exactly this many keys under a prefix."""
    tool = "ekutl" if source else "ekctl"
    return Check(rf"(?m)^{count}$", command=f"{tool} get {prefix} --prefix --count-only {source}")


def number(value: str) -> Check:
    return Check(rf"\b{value}\b")


MANY = "kubernetes leases deep values transactions"
ALL = f"{MANY} revisions"
EVERY = f"{ALL} users"
PARTIAL = "queue swaps"
# A write costs etcd the most, so these rows leave out the largest shape.
EDITS = "leases values transactions"

KEYS = Check("{prefix}", "{keys}")
PUTS = Check("{prefix}", "{puts}")
LINES = Check("\n", "{keys}")
USERS = Check("user-", "{size}")
OBJECTS = Check(r"(?m)^kind: ", "{keys}")
MANIFESTS = Check(r"(?m)^kind: ", "{twentieth}")
IMAGES = Check("image: ", "{twentieth}")
COPIED = holds("/copy/", "{keys}")
RESTORED = holds("{prefix}", "{keys}")
EMPTIED = holds("{prefix}", "0")
SAVED = holds("{prefix}", "{keys}", "{out}")
EXCLUSIONS = " ".join(f"--exclude */absent-{n}/*" for n in range(10))
COUNT = "-- ekctl get {prefix} --prefix --count-only"
COPY = "ekctl cp {prefix} /copy/ --prefix --yes --allow-unsafe"
MOVE = "ekctl mv {prefix} /copy/ --prefix --yes --allow-unsafe"
BACKUP = "ekctl backup run {out} --once --full-size=1TiB"
CURL = "curl -sSN --fail {url}/v3"
GRANT = CURL + '/lease/grant -d {"ID":1,"TTL":3600}'
ATTACH = CURL + "/kv/txn -d @{leased_txn}"
S = "snapshot"

# fmt: off
ROWS = [
    # ekctl reads keys.
    Row("ekctl get {key}", "deep revisions", Check("{key}"), on=S, compare=True),
    Row("ekctl get {prefix} --prefix", MANY, KEYS, on=S, compare=True),
    Row("ekctl get {prefix} --prefix -w json", "deep values", Check('"key"', "{keys}"), on=S, compare=True),
    Row("ekctl get {prefix} --prefix --sort-by MODIFY --keys-only", "deep", KEYS, on=S, compare=True),
    Row("ekctl get {prefix} --prefix -w yaml", "values transactions", KEYS, on=S),
    Row("ekctl get {prefix} --prefix -w table", "transactions", KEYS, on=S),
    Row("ekctl get {prefix} --prefix -w k8s-yaml", "kubernetes", OBJECTS, on=S),
    # etcd's time for a watch grows with the square of the revisions, for any client. These shapes have few.
    Row("ekctl watch {prefix} --prefix --rev 1", "values transactions", PUTS, on=S, compare=True, endless=True),
    Row("ekctl watch {prefix} --prefix --initial --count {keys}", "transactions", KEYS, on=S),
    Row("ekctl ls -r {prefix}", "kubernetes deep transactions", LINES, on=S),
    Row("ekctl tree {prefix}", "kubernetes deep transactions", LINES, on=S),
    Row("ekctl grep -c . {prefix} --in values", "deep values", number("{keys}"), on=S),
    Row("ekctl grep image:.*[a-z] {prefix}", "kubernetes", IMAGES, on=S),
    Row("ekctl top {prefix} -w json", MANY, number("{keys}"), on=S),
    Row("ekctl browse {prefix}", "deep", Check(r"[0-9a-f]{8}/"), on=S, endless=True, terminal=True),
    Row("ekctl history {key}", "revisions", Check("\n", "{puts}"), on=S),
    Row("ekctl history /quiet", "deep revisions", Check("old"), on=S),
    Row("ekctl history --last 5 --prefix {prefix}", "deep revisions transactions", Check("{prefix}", "5"), on=S),
    Row("ekctl history --since-rev 3 --prefix {prefix}", "values transactions", PUTS, on=S),
    Row("ekctl diff --rev 2 --prefix {prefix}", "deep values", KEYS, on=S, exit_codes=(1,)),
    Row("ekctl diff {deleted} --prefix {prefix}", "kubernetes leases transactions", KEYS, on=S, exit_codes=(1,)),
    Row("ekctl export {prefix}", MANY, KEYS, on=S),
    Row("ekctl export {prefix} " + EXCLUSIONS, "deep", KEYS, on=S),
    Row("ekctl export {prefix} {exclusions}", "deep", KEYS, on=S),
    Row("ekctl export {prefix} --format yaml", "values transactions", KEYS, on=S),
    Row("ekctl del {prefix} --prefix --match . --dry-run", "deep", KEYS, on=S),
    Row("ekctl del {prefix} --prefix --dry-run " + EXCLUSIONS, "transactions", KEYS, on=S),
    Row("ekctl k8s manifests", "kubernetes", MANIFESTS, on=S),
    Row("ekctl k8s audit -w json", "kubernetes", number("{keys}"), on=S),
    Row("ekctl lock ls", "leases", KEYS, on=S),
    Row("ekctl lease list", "leases", LINES, on=S, compare=True),
    Row("ekctl lease list --details", "leases", LINES, on=S),
    Row("ekctl user list", "users", USERS, on=S, compare=True),
    Row("ekctl role get shared", "permissions", Check("/teams/", "{size}"), on=S, compare=True),
    Row("ekctl role list", "users", Check("role-", "{size}"), on=S, compare=True),
    Row("ekctl auth export", "users", USERS, on=S),
    Row("ekctl auth apply {access} --dry-run --exit-code -w json", "users", Check(r'"changes": ?\[\]'), on=S),
    Row("ekctl get {prefix} --prefix --deleted", "leases revisions values transactions", KEYS, on="deleted"),
    Row("ekctl export {prefix} --deleted", EDITS, KEYS, on="deleted"),
    # ekctl examines and maintains a cluster.
    Row("ekctl status -w json", "deep leases users", Check('"answering_voters":1'), on=S),
    # With one member, the doctor has no hashes to compare.
    Row("ekctl doctor --sample 0 -w json", "deep leases users", Check('"reads","status":"ok"'), on=S,
        exit_codes=(0, 1)),
    Row("ekctl endpoint hashkv --rev {revision} -w json", "deep", number("{revision}"), on=S, compare=True),
    Row("ekctl snapshot save {out}", EVERY, SAVED, on=S, compare=True),
    Row("ekctl snapshot save {out} --compress zstd", "kubernetes values", SAVED, on=S),
    Row(BACKUP, "kubernetes leases users values", SAVED, on=S),
    Row(BACKUP, EDITS, holds("/copy/", "{keys}", "{out}"), on=S, writes=True, setup=(BACKUP, COPY)),
    Row("ekctl compaction {revision} --physical", "revisions", Check("compacted"), on=S, writes=True, compare=True),
    Row("ekctl defrag", "deep", Check("Finished"), on=S, writes=True, compare=True),
    # ekctl writes keys.
    Row("ekctl txn < {txn}", "transactions", holds("/copy/", "{size}"), on="empty", writes=True, compare=True),
    Row("ekctl import {export}", MANY, RESTORED, on="empty", writes=True),
    Row("ekctl import {yaml} --prune --prefix {prefix} --yes", "values transactions", RESTORED, on="empty",
        writes=True),
    Row(COPY, EDITS, COPIED, on=S, writes=True),
    Row(MOVE, EDITS, COPIED, on=S, writes=True),
    Row("ekctl del {prefix} --prefix --yes", "kubernetes " + EDITS, EMPTIED, on=S, writes=True),
    Row("ekctl del {prefix} --prefix --match . --yes", "transactions", EMPTIED, on=S, writes=True),
    Row("ekctl revert --prefix {prefix} --rev {revision} --yes --allow-unsafe", "kubernetes " + EDITS, RESTORED,
        on="deleted", writes=True),
    Row("ekctl revert --prefix {prefix} --from {snapshot} --yes --allow-unsafe", "leases transactions", RESTORED,
        on="deleted", writes=True),
    Row("ekctl revert --prefix {prefix} --undelete {deletion} --yes --allow-unsafe", EDITS, RESTORED, on="deleted",
        writes=True),
    Row("ekctl revert --prefix {prefix} --undo 3-{revision} --yes --force", "revisions values transactions", EMPTIED,
        on=S, writes=True),
    Row("ekctl revert --prefix / --undo {deletion}- --yes --force", "transactions", RESTORED, on=S, writes=True,
        setup=(MOVE,)),
    Row("ekctl make-mirror {spare} --prefix {prefix}", "kubernetes values",
        Check(r"(?m)^{keys}$", command="ekctl get {prefix} --prefix --count-only --endpoints {spare}"),
        on=S, compare=True, endless=True),
    # ekutl reads keys.
    Row("ekutl get {key} {snapshot}", ALL, Check("{key}")),
    Row("ekutl get {prefix} --prefix {snapshot}", MANY, KEYS),
    Row("ekutl get {prefix} --prefix {export}", "deep values", KEYS),
    Row("ekutl get {prefix} --prefix -w k8s-yaml {snapshot}", "kubernetes", OBJECTS),
    Row("ekutl get {prefix} --prefix --deleted {data}", ALL, KEYS),
    Row("ekutl ls -r {prefix} {snapshot}", MANY, LINES),
    Row("ekutl tree {prefix} {snapshot}", MANY, LINES),
    Row("ekutl grep -c . {prefix} --in values {snapshot}", "deep values", number("{keys}")),
    Row("ekutl grep image:.*[a-z] {snapshot}", "kubernetes", IMAGES),
    Row("ekutl top {prefix} -w json {snapshot}", ALL, number("{keys}")),
    Row("ekutl browse {prefix} {snapshot}", "deep", Check(r"[0-9a-f]{8}/"), endless=True, terminal=True),
    Row("ekutl history {key} {snapshot}", "revisions", Check("\n", "{puts}")),
    Row("ekutl history {key} --diff {snapshot}", "revisions", Check(r"(?m)^(\+|0)", "{puts}")),
    Row("ekutl history {key} --who --from-wal {data}", EVERY, number("{revision}")),
    Row("ekutl history --last 20 {snapshot}", "deep revisions transactions", Check("{prefix}", "20")),
    Row("ekutl diff {deleted} {snapshot}", ALL, KEYS, exit_codes=(1,)),
    Row("ekutl diff {deleted} {snapshot} --values", "kubernetes values", Check(r"(?m)^\+", "{keys}"), exit_codes=(1,)),
    Row("ekutl churn --depth 1 -w json {data}", ALL, number("{puts}")),
    Row("ekutl export {prefix} {snapshot}", MANY, KEYS),
    Row("ekutl export {prefix} {snapshot} {exclusions}", "deep", KEYS),
    Row("ekutl export {prefix} --deleted --from-wal {data}", ALL, KEYS),
    Row("ekutl report {snapshot} --out -", ALL, Check("</html>")),
    Row("ekutl k8s manifests {snapshot}", "kubernetes", MANIFESTS),
    Row("ekutl k8s audit -w json {snapshot}", "kubernetes", number("{keys}")),
    Row("ekutl lease list --keys {snapshot}", "leases", KEYS),
    Row("ekutl auth show {snapshot}", "users", USERS),
    Row("ekutl auth export {snapshot}", "users", USERS),
    Row("ekutl auth export {snapshot}", "permissions", Check("/teams/", "{size}")),
    # ekutl checks, restores and repairs.
    Row("ekutl status {data} -w json", EVERY, number("{deletion}")),
    Row("ekutl verify {data}", f"{EVERY} {PARTIAL} permissions", Check("sound")),
    Row("ekutl verify {zstd}", "kubernetes values", Check("sound")),
    Row("ekutl doctor --offline {data}", f"{EVERY} {PARTIAL}", Check("would start")),
    Row("ekutl members {data}", "deep", Check("default")),
    Row("ekutl check v2store --data-dir {copy}", "deep", Check("No custom content")),
    Row("ekutl hashkv {copy}/member/snap/db -w json", ALL, number("{deletion}"), compare=True),
    Row("ekutl snapshot status {snapshot} -w json", EVERY, number("{revision}"), compare=True),
    Row("ekutl snapshot restore {snapshot} --data-dir {out}", EVERY, SAVED, compare=True),
    Row("ekutl snapshot restore {deleted} --to-rev {revision} --data-dir {out}", "leases deep", SAVED),
    Row("ekutl snapshot restore {snapshot} --in-place --force --data-dir {copy}", "deep",
        holds("{prefix}", "{keys}", "{copy}")),
    Row("ekutl defrag --data-dir {copy}", f"{EVERY} {PARTIAL}", holds("{prefix}", "{keys}", "{copy} --rev {revision}"),
        compare=True),
    Row("ekutl migrate --data-dir {copy} --target-version 3.6 --force", "deep",
        Check(r"3\.6", command="ekutl status {copy}"), compare=True),
    Row("ekutl salvage {damaged} --to-rev {revision} --out {out}", EVERY, SAVED),
    Row("ekutl salvage {data} --to-rev {revision} --out {out}", PARTIAL, SAVED),
    Row("ekutl salvage {damaged} --base {snapshot} --out {out}", "deep values",
        holds("{prefix}", "{keys}", "{out} --rev {revision}")),
    Row("ekutl auth reset-root {snapshot} --out {out} < {password}", "users", SAVED),
    Row("ekutl backup list {backup} -w json", "deep", number("{revision}")),
    Row("ekutl backup verify {backup} -w json", ALL, number("{revision}")),
    Row("ekutl backup restore {backup} --out {out}", EVERY, SAVED),
    Row("ekutl backup prune {out} --keep 1", "deep", Check("(?i)removed"), on=S, setup=(BACKUP, BACKUP + " --full")),
    Row("ekutl logs {incident_log}", "logs", number("{size}")),
    Row("ekutl logs {warning_log}", "logs", Check("odd")),
    Row("ekutl logs --requests {request_log}", "logs", Check("Range")),
    # The dump tools.
    Row("ek-dump-db iterate-bucket {copy} key --decode", ALL, PUTS, compare=True),
    Row("ek-dump-db hash {copy}", "deep values", Check("Hash"), compare=True),
    Row("ek-dump-db scan-keys {copy} 1", "deep values", PUTS, compare=True),
    Row("ek-dump-db keys {snapshot} key", "deep", Check("\n", "{puts}")),
    Row("ek-dump-db inspect {snapshot}", "leases", number("{size}")),
    Row("ek-dump-db tree {snapshot}", "deep values", Check("leaf")),
    Row("ek-dump-db locate {snapshot} {key}", "deep revisions", number("{revision}")),
    Row("ek-dump-db check {snapshot}", "deep values", Check("OK")),
    Row("ek-dump-db stats {snapshot}", "deep values", Check("leaf")),
    Row("ek-dump-db pages {snapshot}", "deep values", Check("leaf")),
    Row("ek-dump-logs {copy}", EVERY, PUTS, compare=True),
    Row("ek-dump-logs {data} -w table", "deep transactions", Check("{prefix}", "10")),
    Row("ek-dump-logs {data} -w json", "revisions values", Check("\n", "{puts}")),
    Row("ek-dump-logs {data} --k8s", "kubernetes", Check("apiVersion", "{puts}")),
    Row("ek-dump-logs {data} --frames", "deep", Check("\n", "{puts}")),
    Row("ek-dump-logs {data} --key {key}", "deep", Check("{key}")),
    # ekd starts.
    Row("ekd run --from {snapshot} " + COUNT, ALL, number("{keys}")),
    Row("ekd run --data-dir {copy} " + COUNT + " --rev {revision}", ALL, number("{keys}")),
    Row("ekd run --seed {export} " + COUNT, MANY, number("{keys}")),
    Row("ekd run --seed {yaml} " + COUNT, "values transactions", number("{keys}")),
    Row("ekd run --seed {access} -- ekctl user list", "users", USERS),
    # ekd serves.
    Row("ekctl get {prefix} --prefix", MANY, KEYS, on=S, server="ekd", compare=True),
    Row("ekctl get {prefix} --prefix --sort-by MODIFY --limit 1", "deep", Check("{prefix}"), on=S, server="ekd",
        compare=True),
    Row("ekctl txn < {old_reads}", "revisions", Check("{key}", "1000"), on=S, server="ekd", compare=True),
    Row("ekctl watch {prefix} --prefix --rev 1 --count {puts}", "kubernetes values transactions", PUTS, on=S,
        server="ekd", compare=True),
    Row("ekctl watch {key} --rev 1 --prev-kv --count {twentieth}", "revisions", Check("PUT", "{twentieth}"), on=S,
        server="ekd", compare=True),
    Row("ekctl lease list --details", "leases", LINES, on=S, server="ekd", compare=True),
    Row("ekctl auth export", "users", USERS, on=S, server="ekd", compare=True),
    Row("ekctl endpoint hashkv --rev {revision} -w json", "deep values", number("{revision}"), on=S, server="ekd",
        compare=True),
    Row("ekctl snapshot save {out}", "values", SAVED, on=S, server="ekd", compare=True),
    Row("ekctl txn < {txn}", "transactions", holds("/copy/", "{size}"), on="empty", server="ekd", writes=True,
        compare=True),
    Row("ekctl import {export}", EDITS, RESTORED, on="empty", server="ekd", writes=True, compare=True),
    Row("ekctl del {prefix} --prefix --yes", "leases deep", EMPTIED, on=S, server="ekd", writes=True,
        compare=True),
    Row("ekctl compaction {deletion} --physical", "revisions deep", Check("compacted"), on="deleted", server="ekd",
        writes=True, compare=True),
    Row("ekctl defrag", "deep values", Check("Finished"), on=S, server="ekd", writes=True, compare=True),
    Row("ekctl lease timetolive 1 --keys", "transactions", Check("/copy/", "{size}"), on="empty", server="ekd",
        writes=True, compare=True, setup=(GRANT, ATTACH)),
    Row("ekctl lease revoke 1", "transactions", holds("/copy/", "0"), on="empty", server="ekd", writes=True,
        compare=True, setup=(GRANT, ATTACH)),
    Row("ekctl role delete role-1", "users", Check("deleted"), on=S, server="ekd", writes=True, compare=True),
    # etcd reads all users again after each change of one, which takes it minutes here.
    Row("ekctl auth apply {access} --yes", "users", Check("user-", "{size}", "ekctl user list"), on="empty",
        server="ekd", writes=True),
    # The gateway.
    Row(CURL + "/kv/range -d {{range}}", "kubernetes deep values", Check('"key"', "{keys}"), on=S, server="ekd",
        compare=True),
    Row(CURL + '/watch -d {"create_request":{{range},"start_revision":1}}', "kubernetes transactions",
        Check('"kv"', "{puts}"), on=S, server="ekd", compare=True, endless=True),
    Row(CURL + "/lease/leases -d {}", "leases", Check('"ID"', "{keys}"), on=S, server="ekd", compare=True),
    Row(ATTACH, "transactions", holds("/copy/", "{size}"), on="empty", server="ekd", writes=True, compare=True,
        setup=(GRANT,)),
    # The library.
    Row("client-read {url} {prefix} pages", MANY, number("{keys}"), on=S),
    Row("client-read {url} {prefix} watch {puts}", "values transactions", number("{puts}"), on=S),
]
# fmt: on

assert all(shape in SHAPES for row in ROWS for shape in row.shapes.split())
