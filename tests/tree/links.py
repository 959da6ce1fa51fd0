#!/usr/bin/env python3
"""Checks that each relative link in the tree's Markdown files leads to a file, and to a heading if it has an anchor.

    links.py

It needs no git, and first proves that it finds each kind of broken link.
Exit: 0 all links resolve · 1 some do not, with a line for each.
"""
import os
import re
import sys
import tempfile
from functools import cache
from pathlib import Path
from urllib.parse import unquote

SKIPPED = re.compile(r"(\.git|\.cache|\.lokt|build[^/]*|(.*/)?node_modules)")  # folders, by their path in the tree
# An inline link or image, the definition of a reference link, and HTML.
LINK = re.compile(r"""\]\(\s*(<[^>]*>|[^\s)]*)|^ {0,3}\[[^]^]+\]: +(\S+)|<\w+\s[^>]*?\b(?:href|src)=["']([^"']*)""", re.M)


def blank(pattern, text):
    """Removes each match but for its line ends, so that lines keep their numbers."""
    return re.sub(pattern, lambda match: "\n" * match[0].count("\n"), text)


@cache
def prose(path):
    """The file without its fenced blocks."""
    return blank(r"(?ms)^[ \t>]*(`{3,}|~{3,})[^`\n]*$.*?^[ \t>]*\1[`~]*[ \t]*$", path.read_text("utf-8"))


@cache
def anchors(path):
    """GitHub's anchors: the heading in lower case, without punctuation, with - for a space, and -N for a repeat."""
    found = set()
    for heading in re.findall(r"^#{1,6} +(.*?)(?: +#+)? *$", prose(path), re.M):
        text = re.sub(r"\]\([^)]*\)", "", heading)
        anchor = base = re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")
        repeat = 0
        while anchor in found:
            repeat += 1
            anchor = f"{base}-{repeat}"
        found.add(anchor)
    return found | set(re.findall(r'<a (?:id|name)="([^"]+)"', prose(path)))


def markdown_files(tree):
    for folder, folders, files in os.walk(tree):
        folders[:] = sorted(name for name in folders if not SKIPPED.fullmatch(str(Path(folder, name).relative_to(tree))))
        yield from (Path(folder, name) for name in sorted(files) if name.endswith(".md"))


def broken_links(tree):
    for path in markdown_files(tree):
        text = blank(r"(?s)(?<![`\\])(`+)(?!`)(?:(?!\n\n).)+?(?<!`)\1(?!`)", prose(path))
        for match in LINK.finditer(text):
            link = (match[1] or match[2] or match[3] or "").strip("<>")
            if re.match(r"[a-z][a-z0-9+.-]*:|//", link):
                continue
            name, _, anchor = map(unquote, link.partition("#"))
            target = ((tree if name.startswith("/") else path.parent) / name.lstrip("/")).resolve() if name else path
            if anchor and target.is_dir():
                target /= "README.md"
            line = text.count("\n", 0, match.start()) + 1
            where = f"{path.relative_to(tree)}:{line}: {link}"
            if not target.is_relative_to(tree) or not target.exists():
                yield f"{where}: no such file in the tree"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target):
                yield f"{where}: no such heading"


def prove():
    good = ["[a](b.md)", "[a](b.md#the-max_x-of-lokt1)", "[a](b.md#twice-1)", "[a](#top)", "[a](https://example.org/x)",
            "`[a](code.md)`", "```\n[a](block.md)\n```"]
    bad = ["[a](c.md)", "[`a`\nb](d.md)", "![a](c.png)", "[a]: e.md", '<img src="d.png">', "[a](..)", "[a](#twice)",
           "[a](b.md#Twice)", "[a](b.md#twice-2)", "[a](b.md#comment)"]
    for text in good + bad:
        with tempfile.TemporaryDirectory() as folder:
            tree = Path(folder).resolve()
            (tree / "a.md").write_text(f"# Top\n\n{text}\n")
            (tree / "b.md").write_text("# The `max_x` of [lokt(1)](a.md)?\n## Twice\n## Twice\n```sh\n# comment\n```\n")
            if len(list(broken_links(tree))) != (text in bad):
                sys.exit(f"the check misjudges {text!r}")


if __name__ == "__main__":
    prove()
    sys.exit("\n".join(broken_links(Path(__file__).resolve().parents[2])) or None)
