"""Prints the license notices of the third-party code in the binaries for a target.

usage: notices.py TARGET

The notices are the files that each crate ships. Subdirectories are searched too, because several
crates bundle a C library that has its own license.
"""

import json
import re
import subprocess
import sys
from collections import defaultdict
from pathlib import Path
from typing import Any

NOTICE_FILE = re.compile(r"(licen[cs]e|copying|copyright|notice|unlicense)([-_.].*)?", re.IGNORECASE)
SOURCE_SUFFIXES = {".c", ".h", ".py", ".rs", ".sh", ".toml"}
# zstd is used under its BSD license. xz's GPL files cover scripts that are not part of liblzma.
UNUSED_LICENSES = re.compile(r"zstd/COPYING|COPYING\.L?GPL.*")
MUSL_NOTICE = Path("/usr/share/doc/musl/copyright")
# The LLVM exception waives the duty to include the license in a program.
LLVM_NOTICE = "The memory routines of LLVM's libc: Apache-2.0 WITH LLVM-exception, https://libc.llvm.org"
HEADER = """\
etcdkit is licensed under Apache-2.0. Its binaries include the third-party software below.

The Rust standard library is copyright The Rust Project Contributors (MIT OR Apache-2.0).
The protobuf definitions describe the API of etcd, copyright The etcd Authors (Apache-2.0).
The Kubernetes field tables are generated from the API types of Kubernetes and OpenShift (Apache-2.0).
"""


def cargo(*args: str) -> str:
    return subprocess.run(["cargo", *args, "--locked"], check=True, stdout=subprocess.PIPE, text=True).stdout


def linked_crates(target: str) -> list[dict[str, Any]]:
    """Returns the dependencies that are linked in, which excludes macros and build tools."""
    tree = cargo("tree", "--target", target, "--edges", "normal,no-proc-macro", "--prefix", "none")
    linked = {tuple(line.split()[:2]) for line in tree.splitlines()[1:]}
    packages = json.loads(cargo("metadata", "--format-version", "1", "--filter-platform", target))["packages"]
    return [package for package in packages if (package["name"], f"v{package['version']}") in linked]


def notice_files(crate: Path) -> list[Path]:
    return sorted(
        path
        for path in crate.rglob("*")
        if path.is_file()
        and (NOTICE_FILE.fullmatch(path.name) or path.parent.name.lower() == "licenses")
        and path.suffix not in SOURCE_SUFFIXES
        and not UNUSED_LICENSES.search(str(path))
    )


def main(target: str) -> None:
    print(HEADER)
    sources_by_text: dict[str, list[str]] = defaultdict(list)
    for package in linked_crates(target):
        name, crate = f"{package['name']} {package['version']}", Path(package["manifest_path"]).parent
        print(f"{name}: {package['license']}, {package['repository'] or 'no repository'}")
        files = notice_files(crate)
        if not files:
            authors = ", ".join(package["authors"]) or "its contributors"
            print(f"    The crate ships no license file. It is copyright {authors}.")
        for path in files:
            sources_by_text[path.read_text(errors="replace").strip()].append(f"{name}, {path.relative_to(crate)}")
    if target.endswith("-musl"):
        print(LLVM_NOTICE)
        sources_by_text[MUSL_NOTICE.read_text().strip()].append("musl libc")
    for text, sources in sources_by_text.items():
        print("", "=" * 80, *sources, "-" * 80, text, sep="\n")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
