"""A client of a Carousel node's shell."""

import socket
import struct
from pathlib import Path

from harness.failure import TIMEOUT_SECONDS, Failure

# A frame is a type byte, the length of the payload, and the payload.
HEADER = struct.Struct(">cI")
EXECUTE, OUTPUT, STATUS = b"X", b"O", b"S"


class Shell:
    def __init__(self, state_directory: Path | str) -> None:
        address = Path(state_directory, "shell.address").read_text().strip()
        self._socket = socket.socket(socket.AF_UNIX)
        self._socket.settimeout(TIMEOUT_SECONDS)
        self._socket.connect(address)
        self._read_frame()

    def ask(self, command: str) -> str:
        """Runs a command and returns its output."""
        payload = command.encode()
        self._socket.sendall(HEADER.pack(EXECUTE, len(payload)) + payload)
        output = errors = b""
        while True:
            kind, payload = self._read_frame()
            if kind == STATUS:
                if any(payload):
                    raise Failure(f"{command}: {(errors + output).decode()}")
                return output.decode().strip()
            if kind == OUTPUT:
                output += payload
            else:
                errors += payload

    def close(self) -> None:
        self._socket.close()

    def _read_frame(self) -> tuple[bytes, bytes]:
        kind, length = HEADER.unpack(self._read(HEADER.size))
        return kind, self._read(length)

    def _read(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            chunk = self._socket.recv(count - len(data))
            if not chunk:
                raise Failure("the node closed its shell")
            data += chunk
        return data
