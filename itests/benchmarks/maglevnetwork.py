"""Networks for run-maglev, in network namespaces of their own, and what moves packets through them."""

import contextlib
import ctypes
import fcntl
import os
import socket
import struct
import subprocess
import time

HERE = os.path.dirname(os.path.abspath(__file__))
ADDRESS = "192.0.2.10"
BACKENDS = ("10.77.0.11", "10.77.0.12", "10.77.0.13")
CLONE_NEWNET = 0x40000000
SIOCETHTOOL = 0x8946
# numbers of ethtool's requests that switch an offload
OFFLOADS = {"tx": 0x17, "tso": 0x1f, "gso": 0x24, "gro": 0x2c}
XDP = 37
XDP_NATIVE = 1 << 2
TIMEOUT_SECONDS = 60


class Failure(Exception):
    """Something that ends the benchmark, with a sentence."""


class Timeout(Failure):
    """A command did not finish in time, and was killed."""


def run(*words, timeout=TIMEOUT_SECONDS, **options):
    try:
        done = subprocess.run(words, capture_output=True, text=True, timeout=timeout, **options)
    except subprocess.TimeoutExpired as expired:
        raise Timeout("%s did not finish within %g s" % (" ".join(words), timeout)) from expired
    if done.returncode != 0:
        raise Failure("%s: %s" % (" ".join(words), (done.stderr or done.stdout).strip()))
    return done.stdout


class Network:
    """Namespaces that end with the block."""

    def __init__(self, *names):
        self.prefix = "maglev%d-" % os.getpid()
        self.names = names

    def __enter__(self):
        try:
            for name in self.names:
                run("ip", "netns", "add", self.prefix + name)
                self.ip(name, "link set lo up")
                self.set(name, "ipv4.ip_forward=1 ipv4.conf.all.rp_filter=0 ipv4.conf.default.rp_filter=0 ipv4.conf.all.arp_ignore=1 "
                         "ipv4.conf.all.send_redirects=0 ipv4.conf.default.send_redirects=0 ipv6.conf.default.disable_ipv6=1")
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for name in self.names:
            subprocess.run(["ip", "netns", "del", self.prefix + name], stderr=subprocess.DEVNULL)

    def ip(self, name, words):
        return run("ip", "-n", self.prefix + name, *words.split())

    def inside(self, name, *words):
        """The command that runs another one in a namespace."""
        return ["ip", "netns", "exec", self.prefix + name] + list(words)

    def set(self, name, settings):
        for setting in settings.split():
            key, value = setting.split("=")
            run(*self.inside(name, "sh", "-c", "echo %s > /proc/sys/net/%s" % (value, key.replace(".", "/"))))

    def cable(self, one, device, other, peer, mtu=1600):
        run("ip", "link", "add", device, "netns", self.prefix + one, "mtu", str(mtu), "type", "veth",
            "peer", "name", peer, "netns", self.prefix + other, "mtu", str(mtu))
        self.ip(one, "link set %s up" % device)
        self.ip(other, "link set %s up" % peer)

    def mac(self, name, device):
        return self.ip(name, "-br link show " + device).split()[2]

    @contextlib.contextmanager
    def entered(self, name):
        """This thread is in the namespace, for sockets and links that are made meanwhile."""
        with open("/proc/thread-self/ns/net") as here, open("/run/netns/" + self.prefix + name) as there:
            if LIBC.setns(there.fileno(), CLONE_NEWNET) != 0:
                raise Failure("cannot enter the namespace " + name)
            try:
                yield
            finally:
                LIBC.setns(here.fileno(), CLONE_NEWNET)

    def offloads(self, name, device, **wanted):
        with self.entered(name), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as requests:
            for offload, is_on in wanted.items():
                value = ctypes.create_string_buffer(struct.pack("II", OFFLOADS[offload], is_on))
                fcntl.ioctl(requests, SIOCETHTOOL, struct.pack("16sP", device.encode(), ctypes.addressof(value)))

    def poll_by_thread(self, name, device):
        """Gives the device's packets to a kernel thread, whose processor time tells what they cost; its number."""
        earlier = set(os.listdir("/proc"))  # a deleted namespace can linger, with a thread of the same name
        self.offloads(name, device, gro=True)
        run(*self.inside(name, "sh", "-c", "echo 1 > /sys/class/net/%s/threaded" % device))
        for process in filter(str.isdigit, set(os.listdir("/proc")) - earlier):
            with contextlib.suppress(OSError), open("/proc/%s/comm" % process) as comm:
                if comm.read().startswith("napi/%s-" % device):
                    return int(process)
        raise Failure("the kernel has no thread for the packets of %s; it needs Linux 5.12" % device)


def cpu_nanos(processes):
    """Processor time that these have had, with all their threads."""
    total = 0
    for process in processes:
        for thread in os.listdir("/proc/%d/task" % process):
            with open("/proc/%d/task/%s/schedstat" % (process, thread)) as file:
                total += int(file.read().split()[0])
    return total


LIBC = ctypes.CDLL(None, use_errno=True)


class Programs:
    """Compiled programs of native/maglevnet.bpf.c in the kernel."""

    LAP = struct.Struct("QQQ66s6x")

    def __init__(self):
        self.bpf = ctypes.CDLL("libbpf.so.1", use_errno=True)
        for name in ("bpf_object__open_file", "bpf_object__find_program_by_name"):
            getattr(self.bpf, name).restype = ctypes.c_void_p
        path = os.path.join(HERE, "native", "maglevnet.bpf.o")
        self.object = ctypes.c_void_p(self.bpf.bpf_object__open_file(path.encode(), None))
        if not self.object or self.bpf.bpf_object__load(self.object) < 0:
            raise Failure("the kernel refuses " + path)
        self.laps = self.bpf.bpf_object__find_map_fd_by_name(self.object, b"laps")

    @contextlib.contextmanager
    def attached(self, program, network, name, device):
        found = ctypes.c_void_p(self.bpf.bpf_object__find_program_by_name(self.object, program.encode()))
        options = struct.pack("QII", 16, XDP_NATIVE, 0)
        with network.entered(name):
            link = self.bpf.bpf_link_create(self.bpf.bpf_program__fd(found), socket.if_nametoindex(device), XDP, options)
        if link < 0:
            raise Failure("%s takes no XDP program: %s" % (device, os.strerror(-link)))
        try:
            yield
        finally:
            os.close(link)

    def lap(self):
        row = ctypes.create_string_buffer(self.LAP.size)
        self.bpf.bpf_map_lookup_elem(self.laps, struct.pack("I", 0), row)
        return self.LAP.unpack(row.raw)

    def go_round(self, network, name, device, frame, packets, flows, processes, at_a_time=192, patience_seconds=30):
        """Sends packets round, and answers nanoseconds of the processes' time for each, and packets a second."""
        self.bpf.bpf_map_update_elem(self.laps, struct.pack("I", 0), self.LAP.pack(packets, 0, flows, frame), ctypes.c_ulonglong(0))
        with network.entered(name), socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as wire:
            wire.bind((device, 0))
            cpu, begin = cpu_nanos(processes), time.monotonic()
            for _ in range(at_a_time):
                wire.send(frame)
        while self.lap()[0] > 0:
            if time.monotonic() - begin > patience_seconds:
                raise Failure("%d of %d packets did not go round in %d s" % (self.lap()[0], packets, patience_seconds))
            time.sleep(0.001)
        cpu, seconds = cpu_nanos(processes) - cpu, time.monotonic() - begin
        while self.lap()[1] < at_a_time:
            if time.monotonic() - begin > patience_seconds:
                raise Failure("%d of %d packets were lost" % (at_a_time - self.lap()[1], packets))
            time.sleep(0.001)
        return cpu / packets, packets / seconds
