"""The start and the end that all benchmark commands share."""

import contextlib
import os
import subprocess
import sys
from collections.abc import Iterator

from harness import processes
from harness.failure import Failure


@contextlib.contextmanager
def running(kind: str) -> Iterator[None]:
    """Requires root, and turns a failure or a stop signal during the block into a message and exit status 1."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    processes.fail_on_signals()
    try:
        if os.geteuid() != 0:
            raise Failure("creating network namespaces needs root")
        yield
    except (Failure, OSError, subprocess.SubprocessError) as failure:
        sys.exit(f"carousel bench {kind}: {failure}")
