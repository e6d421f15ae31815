"""Draws the README's bar chart."""

from html import escape

LEFT, WIDTH, TOP, ROW = 280, 420, 56, 24


def bar_chart(title: str, ratios: dict[str, float]) -> str:
    """Returns an SVG with one bar per ratio, drawn over a gray bar of length 1."""
    unit = WIDTH / max(1, *ratios.values())
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{LEFT + WIDTH + 40}" height="{TOP + ROW * len(ratios) + 12}"'
        ' font-family="sans-serif" font-size="13" fill="#1f2328">',
        '<rect width="100%" height="100%" fill="white"/>',
        f'<text x="16" y="26" font-size="15" font-weight="bold">{escape(title)}</text>',
        f'<text x="{LEFT + unit:.0f}" y="{TOP - 6}" text-anchor="end">etcd = 1</text>',
    ]
    for row, (name, ratio) in enumerate(ratios.items()):
        y = TOP + row * ROW
        lines += [
            f'<text x="{LEFT - 8}" y="{y + 14}" text-anchor="end">{escape(name)}</text>',
            f'<rect x="{LEFT}" y="{y}" width="{unit:.0f}" height="18" fill="#e6e9ed"/>',
            f'<rect x="{LEFT}" y="{y}" width="{unit * ratio:.0f}" height="18" fill="#2a6fc9"/>',
            f'<text x="{LEFT + unit * ratio + 6:.0f}" y="{y + 14}">{ratio:.2f}</text>',
        ]
    return "\n".join([*lines, "</svg>\n"])
