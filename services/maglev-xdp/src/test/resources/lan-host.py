"""The backend and the client of TwoServersTest.

lan-host.py serve NAME   answers each line on TCP and UDP port 7 with NAME and the line's length.
                         It also answers on UDP ports 8 and 9, and accepts connections on TCP port 9
lan-host.py client       reads commands, and prints one line for each:
    open ADDRESS COUNT   replaces the connections with new ones, and prints the names of their backends
    write BYTES          sends a line of this length on each connection
    read                 prints how many connections were answered by their own backend
    datagram ADDRESS     prints the length that a backend reports for 3000 bytes of UDP
    marked ADDRESS CLASS prints which of several packets with this traffic class get a response
"""

import select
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


def answer_datagrams(family: socket.AddressFamily, address: str, port: int, name: str) -> None:
    """Replies from the virtual address, which the host may get only later."""
    server = socket.socket(family, socket.SOCK_DGRAM)
    server.setsockopt(socket.SOL_IP, 15, 1)  # IP_FREEBIND
    server.bind((address, port))
    while True:
        data, client = server.recvfrom(65536)
        server.sendto(f"{name} {len(data)}".encode(), client)


def serve(name: str) -> None:
    """Runs the backend."""
    for family, address in ((socket.AF_INET, "10.77.0.100"), (socket.AF_INET6, "2001:db8:77::100")):
        for port in (PORT, 8, 9):
            threading.Thread(target=answer_datagrams, args=(family, address, port, name)).start()
    other = socket.create_server(("::", 9), family=socket.AF_INET6, dualstack_ipv6=True)
    server = socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    print("ready", flush=True)
    with other:
        while True:
            threading.Thread(target=answer_lines, args=(server.accept()[0], name)).start()


def backend_of(connection: socket.socket) -> str:
    """Returns the name in the next response, or the error."""
    try:
        return connection.recv(99).decode().partition(" ")[0]
    except OSError as error:
        return str(error)


def answered_when_marked(address: str, traffic_class: int) -> str:
    """Sends marked packets, and returns the names of those that get a response."""
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    option = (socket.IPPROTO_IPV6, socket.IPV6_TCLASS) if ":" in address else (socket.IPPROTO_IP, socket.IP_TOS)
    probes: dict[str, socket.socket] = {}
    # Port 7 comes last, so the other packets have been handled when its responses arrive.
    for name in ("tcp/9", "udp/8", "fragments/8", "udp/9", "tcp/7", "udp/7", "fragments/7"):
        kind, _, port = name.partition("/")
        probe = probes[name] = socket.socket(family, socket.SOCK_STREAM if kind == "tcp" else socket.SOCK_DGRAM)
        probe.setsockopt(*option, traffic_class)
        probe.setblocking(False)
        probe.connect_ex((address, int(port)))
        if kind != "tcp":
            probe.send(bytes(3000 if kind == "fragments" else 1))
    answered = []
    for name, probe in reversed(probes.items()):
        with probe:
            seconds = TIMEOUT_SECONDS if name.endswith("7") else 0.3
            readers, writers = ([], [probe]) if name.startswith("tcp") else ([probe], [])
            if any(select.select(readers, writers, [], seconds)):
                answered.append(name)
    return " ".join(sorted(answered))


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
        elif command == "marked":
            result = answered_when_marked(arguments[0], int(arguments[1], 0))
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
