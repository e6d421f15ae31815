"""Writes the tarball for one target, with the files of the .deb laid out for /usr/local.

usage: tarball.py TARGET BINARIES OUT

BINARIES is the directory of the five programs. The tarball is written to the directory OUT.
"""

import gzip
import io
import sys
import tarfile
import time
import tomllib
from collections.abc import Iterator
from pathlib import Path

BINARY_PREFIX = "target/release/"
UNITS = ["ekd.service", "etcdkit-backup.service", "etcdkit-defrag.service", "etcdkit-defrag.timer"]


def assets(rows: list[list[str]], binaries: Path) -> Iterator[tuple[Path, bytes, int]]:
    """Returns the path, content and mode of each asset that Cargo.toml lists for cargo-deb."""
    for pattern, destination, mode in rows:
        if pattern.startswith(BINARY_PREFIX):
            base, pattern = binaries, pattern.removeprefix(BINARY_PREFIX)
        else:
            directory, star, rest = pattern.partition("*")
            parent, _, start = directory.rpartition("/")
            base, pattern = Path(parent), start + star + rest
        sources = sorted(path for path in base.glob(pattern) if path.is_file())
        if not sources:
            sys.exit(f"no file matches {base / pattern}")
        destination = destination.removeprefix("usr/").replace("vendor-completions", "site-functions")
        for source in sources:
            path, content = destination / source.relative_to(base), source.read_bytes()
            if destination.startswith("share/man/"):
                path, content = path.with_name(f"{path.name}.gz"), gzip.compress(content, mtime=0)
            yield path, content, int(mode, 8)


def units() -> Iterator[tuple[Path, bytes, int]]:
    for unit in UNITS:
        content = Path("packaging", unit).read_bytes().replace(b"/usr/bin", b"/usr/local/bin")
        yield Path("lib/systemd/system", unit), content, 0o644


def main(target: str, binaries: Path, out: Path) -> None:
    package = tomllib.loads(Path("Cargo.toml").read_text())["package"]
    # cargo-binstall looks for this name.
    name = f"etcdkit-{package['version']}-{target}"
    files = [*assets(package["metadata"]["deb"]["assets"], binaries), *(units() if "linux" in target else [])]
    # Without entries for directories, tar leaves the existing ones as they are.
    with tarfile.open(out / f"{name}.tar.gz", "w:gz", compresslevel=6) as archive:
        for path, content, mode in sorted(files):
            entry = tarfile.TarInfo(f"{name}/{path}")
            entry.size, entry.mode, entry.mtime = len(content), mode, int(time.time())
            archive.addfile(entry, io.BytesIO(content))


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3]))
