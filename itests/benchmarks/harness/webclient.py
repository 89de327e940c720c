"""Sends an HTTP request every 10 ms while it runs 20 slow downloads: webclient.py ADDRESS SECONDS.

It prints "ready" when the downloads have begun, and finally one line of JSON with the requests and the number of
complete downloads. A request is [start, end, succeeded], in seconds of the monotonic clock.
"""

import asyncio
import json
import socket
import sys
import time

INTERVAL_SECONDS = 0.01
# Shorter than TCP's first retransmission of a SYN, so that a lost packet counts as a failed request.
REQUEST_TIMEOUT_SECONDS = 0.5
DOWNLOADS = 20
FILE_BYTES = 2_000_000
# The buffer is far smaller than the file, so a download completes only if its acknowledgements reach the server.
RECEIVE_BUFFER_BYTES = 16_384
READ_BYTES = 4096
READ_INTERVAL_SECONDS = 0.1
FINISH_TIMEOUT_SECONDS = 5


async def get(client: socket.socket, address: str, path: str) -> None:
    client.setblocking(False)
    await asyncio.get_running_loop().sock_connect(client, (address, 80))
    client.send(f"GET {path} HTTP/1.0\r\n\r\n".encode())


async def request(address: str) -> tuple[float, float, bool]:
    start = time.monotonic()
    try:
        with socket.socket() as client:
            async with asyncio.timeout(REQUEST_TIMEOUT_SECONDS):
                await get(client, address, "/")
                response = await asyncio.get_running_loop().sock_recv(client, READ_BYTES)
    except OSError:
        response = b""
    return start, time.monotonic(), response.startswith(b"HTTP/1.1 200")


async def download(client: socket.socket, end: float) -> bool:
    """Reads slowly until the time `end`, and then as fast as possible."""
    received = 0
    try:
        async with asyncio.timeout_at(end + FINISH_TIMEOUT_SECONDS):
            while data := await asyncio.get_running_loop().sock_recv(client, READ_BYTES):
                received += len(data)
                if time.monotonic() < end:
                    await asyncio.sleep(READ_INTERVAL_SECONDS)
    except OSError:
        return False
    return received > FILE_BYTES


async def main(address: str, seconds: float) -> None:
    clients = [socket.socket() for _ in range(DOWNLOADS)]
    for client in clients:
        client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
        await get(client, address, "/large")
    start = time.monotonic()
    downloads = [asyncio.create_task(download(client, start + seconds)) for client in clients]
    print("ready", flush=True)
    requests = []
    for number in range(round(seconds / INTERVAL_SECONDS)):
        await asyncio.sleep(start + number * INTERVAL_SECONDS - time.monotonic())
        requests.append(asyncio.create_task(request(address)))
    results = await asyncio.gather(*requests)
    print(json.dumps({"requests": results, "downloads": sum(await asyncio.gather(*downloads))}))


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], float(sys.argv[2])))
