"""The kinds of corosync.conf that both engines get."""

from dataclasses import dataclass

SUBNET = "10.77.0"


@dataclass(frozen=True)
class File:
    name: str
    node_count: int
    # The file's part of a run's steps. Slow files get fewer, so that all end at about the same time.
    share: int
    token_millis: int | None = None
    has_device: bool = False
    failure_detection: str | None = None
    # The nodes that still run Corosync in Carousel's ring, as during a migration.
    daemons: tuple[int, ...] = ()

    @property
    def nodes(self) -> list[int]:
        return list(range(1, self.node_count + 1))

    @property
    def arbiter(self) -> int:
        """Returns the number of the host for corosync-qnetd, which is not a node."""
        return self.node_count + 1

    def text(self) -> str:
        totem = "version: 2\ncluster_name: differential\ncrypto_cipher: aes256\ncrypto_hash: sha256\n"
        if self.token_millis:
            totem += f"token: {self.token_millis}\n"
        if self.failure_detection:
            totem += f"failure_detection: {self.failure_detection}\n"
        quorum = "provider: corosync_votequorum\n"
        if self.has_device:
            net = section("net", f"host: {SUBNET}.{self.arbiter}\ntls: off\nalgorithm: ffsplit\n")
            quorum += section("device", f"model: net\nvotes: 1\n{net}")
        elif self.node_count == 2:
            quorum += "two_node: 1\n"
        nodes = (f"name: node{node}\nnodeid: {node}\nring0_addr: {SUBNET}.{node}\n" for node in self.nodes)
        return (
            section("totem", totem)
            + section("quorum", quorum)
            + section("nodelist", "".join(section("node", node) for node in nodes))
            # A daemon can spin while its ring changes. At real-time priority, a few of them would stop the machine.
            + section("system", "sched_rr: no\npriority: 0\nmove_to_root_cgroup: no\n")
            + section("logging", "to_syslog: no\nto_stderr: yes\ntimestamp: hires\n")
        )


def section(name: str, lines: str) -> str:
    return f"{name} {{\n{lines}}}\n"


FILES = (
    File("plain", 3, share=3),
    File("long-token", 3, share=1, token_millis=10_000),
    File("two-node", 2, share=3),
    File("device", 2, share=2, has_device=True),
    File("one-daemon", 3, share=3, daemons=(1,)),
    File("two-daemons", 3, share=2, daemons=(1, 3)),
    File("one-daemon-long-token", 3, share=1, token_millis=10_000, daemons=(1,)),
)
