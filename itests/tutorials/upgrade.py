"""Installs the previous release from the apt repository, and upgrades its cluster under traffic, one node at a time."""

from dataclasses import replace
from pathlib import Path

from machines import JOIN_TOKEN, SKIP_CACHES, Machines
from page import Commands, Step, read_steps
from previous import PREVIOUS_VERSION
from shell import Shell, StepFailed, expect
from traffic import Traffic

INSTALL_PAGE = Path(__file__).resolve().parents[2] / "docs/operating/install.md"
INSTALL = "apt install carousel"

# The command of docs/operating/upgrading.md.
UPGRADE = "apt update && apt install carousel"

RUNNING_VERSION = r"grep -aoP 'carousel/lib/carousel\.launcher-\K[0-9.]*[0-9]' /proc/$(pidof corosync)/cmdline"


def await_all_votes(shell: Shell) -> None:
    votes = "corosync-quorumtool -s | grep -E 'Total votes: +3'"
    shell.tasks.until(f"{shell.name} counts three votes", lambda: shell.attempt(votes).returncode == 0, 0.2)


def on_each_machine(steps: list[Step], command: str) -> Commands:
    """Returns the first block that has the command."""
    for step in steps:
        if isinstance(step, Commands) and command in step.script:
            return replace(step, place="each machine")
    raise StepFailed(f'the page has no block with "{command}"')


def install_previous_release(machines: Machines, steps: list[Step]) -> None:
    """Installs the previous release from the manual's apt repository, and adds the first tutorial's firewall rules."""
    install = on_each_machine(read_steps(INSTALL_PAGE), INSTALL)
    firewall = on_each_machine(steps, "ufw allow")
    machines.perform(Commands("each machine", SKIP_CACHES))
    machines.perform(replace(install, script=install.script.replace(INSTALL, f"{INSTALL}='{PREVIOUS_VERSION}*'")))
    machines.perform(firewall)


def form_cluster(machines: Machines, steps: list[Step]) -> None:
    install_previous_release(machines, steps)
    first, *others = machines.running()
    tokens = JOIN_TOKEN.findall(first.run("carousel cluster init"))
    for shell, token in zip(others, tokens, strict=True):
        shell.run(f"carousel cluster join 192.0.2.1 {token}")
    for shell in machines.running():
        await_all_votes(shell)
        expect(shell.run(RUNNING_VERSION).strip() == PREVIOUS_VERSION, f"{shell.name} runs another release")
        expect(shell.attempt("command -v javac || command -v mvn").returncode != 0, f"{shell.name} has build tools")


def upgrade_cluster(machines: Machines, steps: list[Step]) -> None:
    form_cluster(machines, steps)
    for upgraded in machines.running():
        # The restart disconnects the upgraded node's client, so each round has new clients.
        traffic = machines.traffic = Traffic(machines.hosts, f"traffic-{upgraded.name}")
        traffic.start(machines.running())
        upgraded.run(UPGRADE)
        expect(upgraded.run(RUNNING_VERSION).strip() != PREVIOUS_VERSION, f"{upgraded.name} was not restarted")
        for shell in machines.running():
            await_all_votes(shell)
        traffic.check_after_stop_of(machines.running().index(upgraded) + 1)
        traffic.close()
    traffic = machines.traffic = Traffic(machines.hosts)
    traffic.start(machines.running())
    traffic.await_delivery(traffic.members, 10)
    for shell in machines.running():
        shell.await_output("carousel cluster status --check", lambda output: "CAROUSEL OK" in output, "CAROUSEL OK")
