"""Records the frames on a port of the test's switch."""

import contextlib
import socket
import threading
from typing import Self

ALL_PROTOCOLS = 3
MAX_FRAME_BYTES = 1 << 17


class Recording:
    def __init__(self, port: str) -> None:
        """The calling thread must be in the switch's network namespace."""
        self._frames: list[bytes] = []
        self._is_over = threading.Event()
        self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
        self._socket.bind((port, 0))
        self._socket.settimeout(0.2)
        self._thread = threading.Thread(target=self._record)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *failure: object) -> None:
        self._is_over.set()
        self._thread.join()
        self._socket.close()

    def _record(self) -> None:
        while not self._is_over.is_set():
            with contextlib.suppress(TimeoutError):
                self._frames.append(self._socket.recv(MAX_FRAME_BYTES))

    def content(self) -> bytes:
        return b"".join(self._frames)
