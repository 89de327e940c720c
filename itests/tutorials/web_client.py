"""Requests a page continuously until its input is closed, and prints the name of the server for each round.

Usage: web_client.py ADDRESS

Each round uses a new connection and one that stays open. Any failure ends the program.
"""

import http.client
import select
import socket
import struct
import sys

INTERVAL_SECONDS = 0.02
TIMEOUT_SECONDS = 60
MAX_ROUNDS = 100_000

# The offset of tcpi_total_retrans in struct tcp_info
TOTAL_RETRANSMISSIONS = 100


def connect(address: str) -> http.client.HTTPConnection:
    """Fails if the first SYN got no response, which shows even a short gap without a limit on the time."""
    connection = http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS)
    connection.connect()
    info = connection.sock.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TOTAL_RETRANSMISSIONS + 4)
    if struct.unpack_from("I", info, TOTAL_RETRANSMISSIONS)[0]:
        sys.exit("no server responded to the first SYN")
    connection.auto_open = 0
    return connection


def get(connection: http.client.HTTPConnection) -> str:
    connection.request("GET", "/")
    return connection.getresponse().read().decode()


def main(address: str) -> None:
    lasting = connect(address)
    for _ in range(MAX_ROUNDS):
        if select.select([sys.stdin], [], [], INTERVAL_SECONDS)[0]:
            return
        fresh = connect(address)
        print(get(fresh), get(lasting), flush=True)
        fresh.close()
    sys.exit("the client was not stopped")


if __name__ == "__main__":
    main(sys.argv[1])
