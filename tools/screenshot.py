#!/usr/bin/env python3
"""Runs `ekctl status` and `ekctl diff` on three members, and prints the README's picture as SVG.

It needs `ekctl`, `ekd` and `etcd` in PATH.
"""

import os
import re
import subprocess
import tempfile
from html import escape

SESSION = """
{
  ekctl put /shop/banner 'Happy hour'
  ekctl put /shop/color blue
  ekctl snapshot save backup.db
  ekctl del /shop/banner
  ekctl put /shop/color green
  ekctl context add shop --endpoints "$ETCDCTL_ENDPOINTS"
} >&2
unset ETCDCTL_ENDPOINTS
show() { echo "$ $*"; "$@" --color always; }
show ekctl status
echo
show ekctl diff backup.db --values || [ $? = 1 ]
"""

# The SVG attributes for each parameter of a terminal's color sequence.
STYLES = {
    "0": "",
    "1": ' font-weight="bold" fill="#ffffff"',
    "31": ' fill="#ff7b72"',
    "32": ' fill="#7ee787"',
    "33": ' fill="#e3b341"',
}
WIDTH, MARGIN, LINE_HEIGHT = 700, 16, 18


def record() -> str:
    with tempfile.TemporaryDirectory() as home:
        command = ["ekd", "cluster", "--", "sh", "-ec", SESSION]
        return subprocess.check_output(command, cwd=home, env={"PATH": os.environ["PATH"], "HOME": home}, text=True)


def draw_line(line: str, row: int) -> str:
    pieces = ["0", *re.split(r"\x1b\[([\d;]*)m", line)]
    runs = zip(pieces[::2], pieces[1::2], strict=True)
    spans = "".join(f"<tspan{STYLES[style]}>{escape(text)}</tspan>" for style, text in runs if text)
    return f'<text x="{MARGIN}" y="{MARGIN + 13 + row * LINE_HEIGHT}" xml:space="preserve">{spans}</text>'


def main() -> None:
    lines = record().splitlines()
    height = 2 * MARGIN + len(lines) * LINE_HEIGHT
    print(f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}">')
    print('<rect width="100%" height="100%" rx="6" fill="#161b22"/>')
    print('<g font-family="ui-monospace, Menlo, Consolas, monospace" font-size="14" fill="#c9d1d9">')
    for row, line in enumerate(lines):
        if line:
            print(draw_line(line, row))
    print("</g>\n</svg>")


if __name__ == "__main__":
    main()
