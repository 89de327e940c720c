"""Lists what the exploration runs, and how each target is started, repeated and evaluated."""

import re
import shlex
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
JUNIT_CONSOLE = ROOT / "target/junit-platform-console-standalone.jar"


@dataclass(frozen=True)
class Verdict:
    """What the output of one process shows: the number of finished seeds, and those among them that have failed."""

    seeds: int
    failed: list[int]
    # The descriptions of the seeds with a miss that the release criterion allows if it is rare.
    misses: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class RingSimulator:
    """A form of "./carousel simulate"."""

    name: str
    subject: str
    weight: int
    first_batch: int
    options: tuple[str, ...] = ()
    module = "itests/simulator"

    def java_arguments(self, first: int, count: int) -> list[str]:
        main = "carousel.itest.simulator.command.SimulateCommand"
        return [main, *self.options, "--first", str(first), "--seeds", str(count)]

    def repeat(self, seed: int) -> str:
        return shlex.join(["./carousel", "simulate", "--seed", str(seed), *self.options])

    def verdict(self, output: str, is_interrupted: bool = False) -> Verdict:
        failed = sorted(int(seed) for seed in re.findall(r"^seed (\d+): ", output, re.MULTILINE))
        summary = re.search(r"^([\d,]+) seeds from ", output, re.MULTILINE)
        misses = re.findall(r"^miss in seed .*", output, re.MULTILINE)
        return Verdict(int(summary[1].replace(",", "")) if summary else len(failed) + len(misses), failed, misses)


@dataclass(frozen=True)
class SeededTests:
    """Unit tests that take their seeds from the class Seeds. Each is written as CLASS#METHOD, or CLASS for all."""

    name: str
    subject: str
    weight: int
    first_batch: int
    module: str
    package: str
    tests: tuple[str, ...]

    def java_arguments(self, first: int, count: int) -> list[str]:
        launcher = ["org.junit.platform.console.ConsoleLauncher", "execute", "--disable-banner", "--details=summary"]
        selectors = [f"--select-{'method' if '#' in test else 'class'}={self.package}.{test}" for test in self.tests]
        return ["-ea", f"-Dcarousel.firstSeed={first}", f"-Dcarousel.seeds={count}", *launcher, *selectors]

    def repeat(self, seed: int) -> str:
        return f"./carousel explore {self.name} --seed {seed}"

    def verdict(self, output: str, is_interrupted: bool = False) -> Verdict:
        begun, passed = (
            Counter(int(seed) for seed in re.findall(rf"^{word} seed (\d+)$", output, re.MULTILINE))
            for word in ("running", "passed")
        )
        events = re.findall(r"^(running|passed) seed (\d+)$", output, re.MULTILINE)
        if is_interrupted and events and events[-1][0] == "running":
            begun -= Counter([int(events[-1][1])])  # That seed has neither passed nor failed.
        return Verdict(len(begun), sorted(begun - passed))


@dataclass(frozen=True)
class Deployment:
    """A script that injects faults into real processes. Its arguments can contain the fields of command()."""

    name: str
    subject: str
    script: str
    arguments: tuple[str, ...]
    modules: tuple[str, ...] = ()

    def command(self, seed: int, seconds: int, package: str) -> list[str]:
        fields = {"seconds": seconds, "minutes": f"{seconds / 60:.2f}", "package": package}
        return [self.script, *(each.format_map(fields) for each in self.arguments), "--seed", str(seed)]


Simulator = RingSimulator | SeededTests

# A weight is the target's share of the time. The first batch is short, and shows how many seeds fit into a turn.
SIMULATORS: tuple[Simulator, ...] = (
    RingSimulator("links", "the ring on knet, with the lease, quorum and singletons", 8, 2, ("--links",)),
    RingSimulator("ring", "the ring on a faulty network, without knet", 2, 20),
    RingSimulator("satellites", "a ring with satellites", 1, 8, ("--satellites", "8", "--minutes", "0.4")),
    SeededTests(
        "raft", "Raft with crashes, disk faults and membership changes", 4, 20,
        "bundles/coordination", "carousel.blocks.internal.raft",
        (
            "FaultSimulationTest#keepsInvariantsUnderCombinedFaults",
            "FaultSimulationTest#recoversFromAnInterruptedBootstrapOrContinuation",
        ),
    ),
    SeededTests(
        "locks", "locks, maps, transactions and restores", 2, 3,
        "bundles/coordination", "carousel.blocks",
        (
            "TransferSimulationTest#fencedTransfersKeepTheSumDuringFaultsAndRestores",
            "DistributedLockTest#tokensAreUniqueAndNoTicketIsLeftUnderRandomPartitions",
            "DistributedMapTest#exceptionsTellTheTruthUnderRandomPartitions",
        ),
    ),
    SeededTests(
        "storage", "Raft's files after a power loss or an error at each operation", 1, 10,
        "bundles/coordination", "carousel.blocks.internal.storage",
        (
            "DiskStoreCrashTest#keepsSyncedDataAfterPowerLossAtEveryOperation",
            "DiskStoreCrashTest#staysFailedAndReopensAfterAnErrorAtEveryOperation",
        ),
    ),
    SeededTests(
        "members", "the member lists of embedded nodes", 1, 50,
        "launcher/embedded", "carousel.embedded.internal.members",
        ("MemberSimulationTest#eachClusterKeepsOneServingStateAndItsOwnMembers",),
    ),
    SeededTests(
        "cluster", "configuration changes", 2, 20,
        "bundles/cluster-config", "carousel.cluster.internal.protocol",
        (
            "CrashSimulationTest#convergesAfterCrashesPartitionsDiskFailuresAndConcurrentChanges",
            "CrashSimulationTest#leavesAtMostOneQuorateSideInRandomHistoriesWithUnequalVotes",
        ),
    ),
    SeededTests(
        "singletons", "the placement of singletons, and maintenance modes", 2, 10,
        "services/sam", "carousel.service.sam.internal.singleton.placement",
        (
            "PlacementTest#neverRunsTwoInstancesAndTokensRise",
            "PlacementTest#neverRunsTwoInstancesAndObeysCompletedMaintenanceRequests",
            "PlacementTest#neverStartsBeforeTheWatchdogHasResetANodeThatKeepsItsMount",
        ),
    ),
    SeededTests(
        "floating", "the owners of floating addresses", 2, 5,
        "services/maglev", "carousel.service.maglev.internal.floating",
        (
            "OwnerElectionTest#agreesOnOneOwnerAndAlwaysRecoversUnderRandomFaults",
            "OwnershipTest#settlesOnOneOwnerAndFewProbesUnderRandomFaults",
            "ReachabilityTest#addressAlwaysSettlesOnOneOwnerThatReachesGatewayIfAnyNodeDoes",
        ),
    ),
    SeededTests(
        "balancers", "the state that load balancers share", 1, 5,
        "services/maglev", "carousel.service.maglev.internal.common.control",
        ("RandomFaultsTest#balancersOfEachPartitionAgreeAndRecover",),
    ),
    SeededTests(
        "parents", "the parents' roster of satellites", 1, 100,
        "services/satellite/parent", "carousel.service.satellite.internal.roster",
        ("ParentGroupTest#rostersOfAPartitionAgreeAfterRandomFailures",),
    ),
    SeededTests(
        "groups", "process groups", 1, 1000,
        "services/cpg", "carousel.service.cpg.internal",
        ("CpgPropertyTest#membersInSamePartitionSeeSameEvents",),
    ),
    SeededTests(
        "quorum", "the rules of votequorum", 1, 50,
        "services/quorum", "carousel.service.quorum.internal",
        ("VotequorumPropertyTest",),
    ),
)  # fmt: skip

# The scripts stop after a number of faults or a time, whichever comes first.
UNLIMITED = "1000000"
DEPLOYMENTS = (
    Deployment(
        "database", "PostgreSQL on a shared disk",
        "itests/deployment/run", ("{package}", "--faults", UNLIMITED, "--seconds", "{seconds}"),
    ),
    Deployment(
        "keepalived", "floating addresses, compared with keepalived",
        "itests/deployment/compare-keepalived",
        ("launcher/distributions/full/target/node", "--faults", UNLIMITED, "--seconds", "{seconds}"),
    ),
    Deployment(
        "kubernetes", "a StatefulSet on Kubernetes",
        "itests/kubernetes/run", ("--steps", UNLIMITED, "--seconds", "{seconds}"), ("samples/kubernetes",),
    ),
    Deployment(
        "consistency", "the history of five JVMs with locks and maps",
        "itests/consistency/run", ("--minutes", "{minutes}"), ("itests/system",),
    ),
)  # fmt: skip
