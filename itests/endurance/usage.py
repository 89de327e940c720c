"""Measures what the process of a packaged node holds."""

import re
from typing import NamedTuple

from hosts import Hosts
from tasks import Failed

KIB = 1024
DIRECTORIES = "/var/lib/corosync /var/lib/carousel /etc/corosync /run/carousel* /dev/shm /tmp"
# These grow for a long time, until they reach their fixed sizes.
WITHOUT_LOGS = "! -name 'carousel.log*' ! -name flight-recorder"


class Resource(NamedTuple):
    name: str
    # How much a window may exceed the previous one. The caches and histories of a node fill slowly, but are bounded.
    tolerance: int


HEAP = Resource("heap after a collection (KiB)", 384)
NATIVE = Resource("native memory (KiB)", 2048)
DESCRIPTORS = Resource("descriptors", 2)
THREADS = Resource("threads", 3)
FILES = Resource("files", 2)
FILE_SIZES = Resource("size of the files (KiB)", 256)
RESOURCES = (HEAP, NATIVE, DESCRIPTORS, THREADS, FILES, FILE_SIZES)


class Process:
    def __init__(self, hosts: Hosts, host: str) -> None:
        self._hosts = hosts
        self._host = host
        self._pid = self._current_pid()

    def _current_pid(self) -> str:
        return self._hosts.run(self._host, "systemctl show -P MainPID corosync")

    def jcmd(self, command: str) -> str:
        """Runs jcmd as docs/operating/troubleshooting.md describes."""
        return self._hosts.run(self._host, f"nsenter -t {self._pid} -m jcmd {self._pid} {command}")

    def measure(self) -> dict[Resource, int]:
        if self._current_pid() != self._pid:
            raise Failed(f"the node on {self._host} has exited")
        process = f"/proc/{self._pid}"
        counts = self._hosts.run(self._host, f"ls {process}/fd | wc -l; ls {process}/task | wc -l").split()
        find = f"find {DIRECTORIES} {WITHOUT_LOGS} -printf '%s\\n' 2> /dev/null || true"
        sizes = self._hosts.run(self._host, f'nsenter -t {self._pid} -m sh -c "{find}"').split()
        # The histogram follows a full collection.
        total = re.findall(r"^Total +\d+ +(\d+)$", self.histogram(), re.MULTILINE)
        if not total:
            raise Failed(f"the node on {self._host} has printed no histogram")
        return {
            HEAP: int(total[0]) // KIB,
            NATIVE: self._native_kib(),
            DESCRIPTORS: int(counts[0]),
            THREADS: int(counts[1]),
            FILES: len(sizes),
            FILE_SIZES: sum(map(int, sizes)) // KIB,
        }

    def histogram(self) -> str:
        return self.jcmd("GC.class_histogram")

    def _native_kib(self) -> int:
        """Sums the anonymous memory outside the heap and the compiled code, which both have a fixed maximum."""
        bounds = re.findall(
            r"\[0x(\w+),(?: ?0x\w+,)? ?0x(\w+)[)\]]", self.jcmd("GC.heap_info") + self.jcmd("Compiler.codecache")
        )
        excluded = [range(int(low, 16), int(high, 16)) for low, high in bounds]
        if not excluded:
            raise Failed(f"the JVM on {self._host} does not print the addresses of its heap")
        total, is_counted = 0, False
        for line in self._hosts.run(self._host, f"cat /proc/{self._pid}/smaps").splitlines():
            if mapping := re.match(r"([0-9a-f]+)-[0-9a-f]+ ", line):
                is_counted = not any(int(mapping[1], 16) in addresses for addresses in excluded)
            elif is_counted and line.startswith(("Anonymous:", "Swap:")):
                total += int(line.split()[1])
        return total
