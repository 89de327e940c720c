"""Runs a part so that an interruption also ends the daemons that its tests have started in sessions of their own."""

import contextlib
import ctypes
import os
import signal
import subprocess
import time
from pathlib import Path

PR_SET_CHILD_SUBREAPER = 36
# The fixtures get this time to remove their containers and mounts.
CLEANUP_SECONDS = 10


def run(command: list[str]) -> bool:
    """Returns whether the command has succeeded."""
    # Orphans become children of this process, which must then collect their exit statuses.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        while process.returncode is None:
            pid, status = os.wait()
            if pid == process.pid:
                process.returncode = os.waitstatus_to_exitcode(status)
    except KeyboardInterrupt:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGTERM)
        end_children()
        raise
    return process.returncode == 0


def end_children() -> None:
    deadline = time.monotonic() + CLEANUP_SECONDS
    with contextlib.suppress(ChildProcessError):
        while True:
            if os.waitpid(-1, os.WNOHANG)[0] == 0:
                if time.monotonic() > deadline:
                    kill_children()
                time.sleep(0.1)


def kill_children() -> None:
    for status in Path("/proc").glob("[0-9]*/status"):
        with contextlib.suppress(OSError):
            if b"\nPPid:\t%d\n" % os.getpid() in status.read_bytes():
                os.kill(int(status.parent.name), signal.SIGKILL)
