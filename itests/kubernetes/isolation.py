"""Keeps Kubernetes away from this machine: its processes, network, mounts, cgroups and kernel settings are private."""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from waiting import until

CGROUPS = Path("/sys/fs/cgroup")
CONTROLLERS = ("blkio", "cpu", "cpuacct", "cpuset", "devices", "freezer", "memory", "pids", "name=systemd")
# No namespace covers these settings, and the kubelet overwrites them. Two of them make the kernel reboot after an oops.
KUBELET_SYSCTLS = ("kernel/panic", "kernel/panic_on_oops", "kernel/keys/root_maxbytes", "kernel/keys/root_maxkeys",
                   "vm/overcommit_memory", "vm/panic_on_oom")
WORK_VARIABLE = "CAROUSEL_KUBERNETES_WORK"


def own_cgroups() -> dict[str, Path]:
    """Returns this process's cgroup in each hierarchy of version 1 that Kubernetes needs, by its mount options."""
    found = {}
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        if set(controllers.split(",")) & set(CONTROLLERS):
            found[controllers] = CGROUPS / controllers.removeprefix("name=") / path.lstrip("/")
    return found


def has_cgroups() -> bool:
    return {name for controllers in own_cgroups() for name in controllers.split(",")} >= set(CONTROLLERS)


def create_cgroup(group: Path) -> None:
    group.mkdir()
    for name in ("cpuset.cpus", "cpuset.mems"):
        if (group / name).exists():
            (group / name).write_text((group.parent / name).read_text())
    autogroup = Path("/proc/self/autogroup")
    if (group / "cpu.shares").exists() and autogroup.exists() and (words := autogroup.read_text().split()):
        # A cgroup leaves its session's scheduling group, and would so lose a low priority.
        (group / "cpu.shares").write_text(str(round(1024 / 1.25 ** int(words[-1]))))


def remove_cgroup(group: Path) -> None:
    """The kernel needs a moment to end the processes of a PID namespace."""

    def is_removed() -> bool:
        with contextlib.suppress(OSError):
            for directory, _, _ in os.walk(group, topdown=False):
                os.rmdir(directory)
        return not group.exists()

    until(f"the cgroup {group} can be removed", is_removed)


def run_again_in_namespaces() -> int:
    """Runs this program in new namespaces and in children of its cgroups, and removes all that it leaves."""
    with tempfile.TemporaryDirectory(prefix="carousel-kubernetes-") as work:
        groups = [parent / Path(work).name for parent in own_cgroups().values()]

        def join_cgroups() -> None:
            for group in groups:
                (group / "cgroup.procs").write_text("0")

        unshare = ["unshare", "--cgroup", "--ipc", "--mount", "--net", "--pid", "--uts", "--kill-child", "--mount-proc"]
        # The shell stays process 1, and so reaps the orphans of the container runtime.
        command = [*unshare, "sh", "-c", '"$@"; exit', "init", sys.executable, *sys.argv]
        try:
            for group in groups:
                create_cgroup(group)
            with subprocess.Popen(command, env={**os.environ, WORK_VARIABLE: work}, preexec_fn=join_cgroups) as child:
                for number in (signal.SIGINT, signal.SIGTERM):
                    signal.signal(number, lambda *_: child.kill())
                status = child.wait()
                return status if status >= 0 else 1
        finally:
            for group in groups:
                remove_cgroup(group)


def work_directory() -> Path | None:
    """Returns the cluster's directory inside the namespaces, and None outside."""
    is_inside = WORK_VARIABLE in os.environ and os.getppid() == 1 and os.getpid() == 2
    return Path(os.environ[WORK_VARIABLE]) if is_inside else None


def mount(*arguments: str | Path) -> None:
    subprocess.run(["mount", *arguments], check=True)


def hide_host(work: Path) -> None:
    """Covers everything that containerd and the kubelet write to. Call it only inside the namespaces."""
    hierarchies = list(own_cgroups())
    mount("-t", "sysfs", "sysfs", "/sys")
    mount("-t", "tmpfs", "tmpfs", CGROUPS)
    for controllers in hierarchies:
        directory = CGROUPS / controllers.removeprefix("name=")
        directory.mkdir()
        options = f"none,{controllers}" if controllers.startswith("name=") else controllers
        mount("-t", "cgroup", "-o", options, "cgroup", directory)
    mount("-t", "tmpfs", "tmpfs", "/run")
    for name in ("lib", "log"):
        (work / name).mkdir()
        mount("--bind", work / name, f"/var/{name}")
    for name in KUBELET_SYSCTLS:
        real, copy = Path("/proc/sys") / name, work / name.replace("/", ".")
        copy.write_text(real.read_text())
        mount("--bind", copy, real)
    # The kubelet shares its mounts with the containers. The namespace began private, so none of them leaves it.
    mount("--make-rshared", "/")
