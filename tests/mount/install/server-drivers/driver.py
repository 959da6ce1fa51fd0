"""Drives examples/server.py. ../server-examples.sh describes the commands and the output."""
import asyncio
import os
import signal
import sys

from server import with_lock


async def serve(path, finish):
    async def work(token):
        reader, writer = os.pipe()
        if os.fork() == 0:  # like a pool's worker, this child lives as long as the server
            os.close(writer)
            os.read(reader, 1)
            os._exit(0)
        print("got", token)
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
        print("failed", error)


async def race(path):
    for turn in range(100):
        task = asyncio.create_task(with_lock(path, lambda _: asyncio.sleep(0)))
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
        elif command == "race":
            await race(sys.argv[1])
        else:
            print(command)


asyncio.run(main())
