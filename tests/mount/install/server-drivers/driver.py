"""Drives examples/server.py. ../server-examples.sh describes the commands and the output."""
import asyncio
import ctypes
import json
import os
import signal
import sys

from server import with_lock


def fork_worker(before=lambda: None):
    """Like a pool's worker, the child lives as long as the server."""
    reader, writer = os.pipe()
    before()
    if os.fork() == 0:
        os.close(writer)
        os.read(reader, 1)
        os._exit(0)


def block_threads():
    """Keeps the interpreter's lock until a line of input arrives. A call through PyDLL does not release that lock."""
    sys.setswitchinterval(1000)
    libc = ctypes.PyDLL(None)
    libc.write(1, b"busy\n", 5)
    libc.read(0, ctypes.create_string_buffer(1), 1)


async def serve(path, finish):
    async def work(token, slots):
        fork_worker()
        # One string, since an unbuffered print writes each argument separately, and the test may read between them.
        print(f"got {token} {json.dumps(slots, separators=(',', ':'))}")
        try:
            await finish.wait()
        except asyncio.CancelledError:
            print("stopping")
            await finish.wait()

    try:
        await with_lock(path, work)
        print("done")
    except asyncio.CancelledError:
        print("cancelled")
    except OSError as error:
        print(f"failed {error}")


async def race(path):
    for turn in range(100):
        task = asyncio.create_task(with_lock(path, lambda *_: asyncio.sleep(0)))
        asyncio.get_running_loop().call_later(turn % 25 / 2000, task.cancel)
        await asyncio.wait([task])
        assert task.cancelled() or task.result() is None
    print("raced")


async def main():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, print, "draining")
    tasks, finish = [], asyncio.Event()
    while command := (await asyncio.to_thread(sys.stdin.readline)).strip():
        if command == "lock":
            tasks.append(asyncio.create_task(serve(sys.argv[1], finish)))
        elif command == "cancel":
            for task in tasks:
                task.cancel()
        elif command == "finish":
            finish.set()
        elif command == "fork":
            fork_worker(before=block_threads)
        elif command == "race":
            await race(sys.argv[1])
        else:
            print(command)


asyncio.run(main())
