"""The backend and the client of TwoServersTest.

lan-host.py serve NAME   answers each line on TCP and UDP port 7 with NAME and the line's length
lan-host.py client       reads commands, and prints one line for each:
    open ADDRESS COUNT   replaces the connections with new ones, and prints the names of their backends
    write BYTES          sends a line of this length on each connection
    read                 prints how many connections were answered by their own backend
    datagram ADDRESS     prints the length that a backend reports for 3000 bytes of UDP
"""

import socket
import sys
import threading

PORT = 7
TIMEOUT_SECONDS = 30


def answer_lines(connection: socket.socket, name: str) -> None:
    """Serves one TCP connection."""
    try:
        with connection, connection.makefile("rb") as lines:
            for line in lines:
                connection.sendall(f"{name} {len(line)}\n".encode())
    except OSError:
        pass  # the client has gone


def answer_datagrams(family: socket.AddressFamily, address: str, name: str) -> None:
    """Replies from the virtual address, which the host may get only later."""
    server = socket.socket(family, socket.SOCK_DGRAM)
    server.setsockopt(socket.SOL_IP, 15, 1)  # IP_FREEBIND
    server.bind((address, PORT))
    while True:
        data, client = server.recvfrom(65536)
        server.sendto(f"{name} {len(data)}".encode(), client)


def serve(name: str) -> None:
    """Runs the backend."""
    for family, address in ((socket.AF_INET, "10.77.0.100"), (socket.AF_INET6, "2001:db8:77::100")):
        threading.Thread(target=answer_datagrams, args=(family, address, name)).start()
    server = socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    print("ready", flush=True)
    while True:
        threading.Thread(target=answer_lines, args=(server.accept()[0], name)).start()


def backend_of(connection: socket.socket) -> str:
    """Returns the name in the next response, or the error."""
    try:
        return connection.recv(99).decode().partition(" ")[0]
    except OSError as error:
        return str(error)


def run_client() -> None:
    """Executes the commands on standard input."""
    flows: dict[socket.socket, str] = {}
    print("ready", flush=True)
    for line in sys.stdin:
        command, *arguments = line.split()
        result = "done"
        if command == "open":
            for connection in flows:
                connection.close()
            flows = {}
            for _ in range(int(arguments[1])):
                connection = socket.create_connection((arguments[0], PORT), TIMEOUT_SECONDS)
                connection.sendall(b"\n")
                flows[connection] = backend_of(connection)
            result = " ".join(sorted(set(flows.values())))
        elif command == "write":
            for connection in flows:
                connection.sendall(b"x" * int(arguments[0]) + b"\n")
        elif command == "read":
            result = str(sum(backend_of(connection) == name for connection, name in flows.items()))
        else:
            with socket.socket(socket.AF_INET6 if ":" in arguments[0] else socket.AF_INET, socket.SOCK_DGRAM) as client:
                client.settimeout(TIMEOUT_SECONDS)
                client.sendto(bytes(3000), (arguments[0], PORT))
                result = client.recv(99).decode().partition(" ")[2]
        print(result, flush=True)


if sys.argv[1] == "serve":
    serve(sys.argv[2])
else:
    run_client()
