"""`lokt name` gives each text the same name for ever, or two versions would not exclude each other."""
import hashlib
import re
import subprocess

from ..harness import same
from ..outputs import Outputs

PINNED = {b"feature/login": b"feature-login-df7c7aeb35", b"1.0+build5": b"1.0-build5-8597dcf02e"}
ODD = ["a--b", "a--b/", ".-.-a", "-rf", "--", "--json", "@all", "run/x", "x\n", "\xe9t\xe9", "e\u0301te\u0301", "发布"]


def by_rule(text: bytes) -> bytes:
    """Follows the four steps in lokt(1)."""
    if re.fullmatch(rb"\w[\w.-]{0,127}", text):
        return text
    stem = re.sub(rb"[^\w.]+", b"-", text).lstrip(b".-")[:48]
    if stem and not stem.endswith(b"-"):
        stem += b"-"
    return stem + hashlib.sha256(text).hexdigest()[:10].encode()


def by_command(text: bytes) -> bytes:
    return subprocess.run([b"lokt", b"name", text], capture_output=True).stdout


def names() -> Outputs:
    same("the rule", PINNED, {text: by_rule(text) for text in PINNED})
    texts = [*PINNED, *(text.encode() for text in ODD)]
    texts += [b"x" * length + end for length in (47, 48, 49, 128, 129, 9999) for end in (b"", b"/y")]
    texts += [bytes([byte, ord("A"), byte]) for byte in range(1, 256)]
    same("texts with another name", [], [text for text in texts if by_command(text) != by_rule(text) + b"\n"])
    return {}
