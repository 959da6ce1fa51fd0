"""Converts the HTML templates in page.html into a C source file, which defines markup_parts (see markup.h).

    embed.py PAGE STYLE SCRIPT OUTPUT

It inserts the style sheet, the script and their hashes into the templates, and removes the HTML's indentation.
"""
import base64
import hashlib
import re
import sys
from pathlib import Path


def insert(page: str, name: str, path: str) -> str:
    """Replaces @NAME@ with a file, and @NAME_HASH@ with its hash for the Content-Security-Policy."""
    text = Path(path).read_text("utf-8")
    assert "{{" not in text and "</" not in text, f"{path} has a slot or an end tag"
    digest = base64.b64encode(hashlib.sha256(text.encode()).digest()).decode()
    return page.replace(f"@{name}_HASH@", f"sha256-{digest}").replace(f"@{name}@", text)


def row(name: str, text: str) -> str:
    """The text is an array, since C limits the length of a string."""
    letters = "".join(f"'\\x{byte:02x}'," for byte in text.encode())
    return f'\t{{"{name}", (const char[]){{{letters}0}}}},\n'


def main(page: str, style: str, script: str, output: str) -> None:
    _, *pieces = re.split(r"<!-- part ([\w-]+).*? -->\n", Path(page).read_text("utf-8"))
    rows = ""
    for name, markup in zip(pieces[::2], pieces[1::2]):
        text = re.sub(r"\n\t*", "", markup.strip()) + "\n"
        rows += row(name, insert(insert(text, "STYLE", style), "SCRIPT", script))
    Path(output).write_text('#include "commands/jobs/page/markup.h"\n\n'
                            f"const struct named_text markup_parts[] = {{\n{rows}\t{{NULL, NULL}},\n}};\n", "ascii")


main(*sys.argv[1:])
