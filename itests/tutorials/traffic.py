"""Sends numbered messages from every machine through Corosync's libcpg, and checks what the machines deliver."""

import subprocess
from contextlib import suppress
from pathlib import Path
from threading import Event, Thread

from hosts import Hosts
from shell import Shell, expect

SOURCE = Path(__file__).resolve().parents[1] / "native/cpgpeer.c"
SEND_INTERVAL_SECONDS = 0.02
POLL_INTERVAL_SECONDS = 0.2
MAX_MESSAGES = 30_000


class Member:
    """A cpgpeer process. It logs the length of each message, so the length serves as the sequence number."""

    def __init__(self, node_id: int, shell: Shell, home: Path, stop: Event, group: str) -> None:
        self.node_id = node_id
        self.sent = 0
        self.log = home / f"{group}.log"
        self.log.touch()
        command = [*shell.prefix, f"{shell.directory}/cpgpeer", group, f"{shell.directory}/{self.log.name}"]
        self.process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, bufsize=0
        )
        self.sender = Thread(target=self.send, args=[stop], daemon=True)

    def send(self, stop: Event) -> None:
        assert self.process.stdin is not None and self.process.stdout is not None
        # The process exits when its node does. The checks notice if that happens to a node that was not removed.
        with suppress(BrokenPipeError):
            while self.sent < MAX_MESSAGES and not stop.wait(SEND_INTERVAL_SECONDS):
                self.process.stdin.write(f"send 1 {self.sent + 1} ={self.sent + 1}\n".encode())
                if self.process.stdout.readline() != b"sent 1\n":
                    return
                self.sent += 1

    def events(self, kind: str) -> list[list[str]]:
        complete_lines = self.log.read_text().split("\n")[:-1]
        return [line.split()[1:] for line in complete_lines if line.startswith(kind)]

    def group_sizes(self) -> list[int]:
        return [int(change[0]) for change in self.events("C")]

    def received_from(self, sender: "Member") -> list[int]:
        return [int(length) for node, _, length, _ in self.events("M") if int(node) == sender.node_id]


class Traffic:
    def __init__(self, hosts: Hosts, group: str = "traffic") -> None:
        self.group = group
        self.hosts = hosts
        self.tasks = hosts.tasks
        self.members: list[Member] = []
        self.stop = Event()

    def start(self, machines: list[Shell]) -> None:
        """Takes each machine's shell, ordered by node id."""
        for node_id, shell in enumerate(machines, start=1):
            home = self.hosts.file(shell.name, shell.directory)
            subprocess.run(["cc", "-o", home / "cpgpeer", SOURCE, "-lcpg", "-lcorosync_common"], check=True)
            self.members.append(Member(node_id, shell, home, self.stop, self.group))
        self.tasks.until(
            "all members have joined", lambda: all(len(machines) in member.group_sizes() for member in self.members)
        )
        for member in self.members:
            member.sender.start()
        self.await_delivery(self.members, 10)

    def await_delivery(self, members: list[Member], further_messages: int) -> None:
        """Waits until all members have delivered what each has sent so far, and this number of further messages."""
        numbers = {sender: sender.sent + further_messages for sender in members}
        self.tasks.until(
            f"every member has delivered the messages {list(numbers.values())}",
            lambda: all(numbers[sender] in member.received_from(sender) for sender in members for member in members),
            POLL_INTERVAL_SECONDS,
        )

    def stop_sending(self) -> None:
        self.stop.set()

    def check_undisturbed(self) -> None:
        self.await_delivery(self.members, 10)
        for member in self.members:
            sizes = member.group_sizes()
            expect(sizes == sorted(sizes), f"node {member.node_id} saw a member leave; group sizes: {sizes}")

    def check_after_removal_of_last_node(self) -> None:
        self.check_after_stop_of(len(self.members))

    def close(self) -> None:
        """Ends the clients, which exit at the end of their input."""
        self.stop_sending()
        for member in self.members:
            member.sender.join()
            member.process.communicate()

    def check_after_stop_of(self, node_id: int) -> None:
        removed = self.members[node_id - 1]
        remaining = [member for member in self.members if member is not removed]
        self.tasks.until("the removed node has disconnected its client", lambda: removed.process.poll() is not None)
        self.await_delivery(remaining, 10)
        self.stop_sending()
        self.tasks.until("the senders have stopped", lambda: not any(member.sender.is_alive() for member in remaining))
        self.await_delivery(remaining, 0)
        order = remaining[0].events("M")
        for member in remaining:
            expect(member.events("M") == order, f"node {member.node_id} delivered other messages, or in another order")
        for sender in self.members:
            numbers = remaining[0].received_from(sender)
            expect(numbers == list(range(1, len(numbers) + 1)), f"gap or duplicate from {sender.node_id}: {numbers}")
        # A message counts as sent once its sender has delivered it. Later ones may end with the removed node.
        seen = removed.events("M")
        expect(seen == order[: len(seen)], "the removed node delivered messages that the others did not")
        print(f"The remaining nodes delivered the same {len(order)} messages without a gap.")
