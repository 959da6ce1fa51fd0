"""Mounts as the samples have them: the state directory of m/ is m.state/."""
from collections.abc import Callable
from contextlib import AbstractContextManager

from servers import serves

from .harness import mounted


def single(options: str = "rw", point: str = "m", prefix: str = "") -> AbstractContextManager[None]:
    return mounted(f"state=$PWD/{point}.state,allow_other,{options}", point, prefix)


def host(cluster: str, options: str, point: str = "m", ready: Callable[[str], bool] = serves,
         prefix: str = "") -> AbstractContextManager[None]:
    """`cluster` is what etcd() yields."""
    return mounted(f"state=$PWD/{point}.state,{cluster},session_ttl=8s,{options}", point, prefix, ready)
