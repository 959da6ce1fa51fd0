"""Writes a text as the C string of readme.h.

    embed.py TEXT OUTPUT
"""
import sys
from pathlib import Path


def main(text: str, output: str) -> None:
    letters = "".join(f"\\x{byte:02x}" for byte in Path(text).read_bytes())
    Path(output).write_text(f'#include "fs/files/views/readme.h"\n\nconst char readme_text[] = "{letters}";\n', "ascii")


main(*sys.argv[1:])
