"""The scenario: the manual's manifests in two namespaces, the faults, and the checks after each round."""

import os
import re
import socket
import subprocess
from collections import Counter
from collections.abc import Mapping
from pathlib import Path

import images
from cluster import NODE_ADDRESS, Cluster, Json
from driver import Fault, Kind
from history import History, Progress, View
from tasks import Failed, Tasks

NAMESPACES = ("shop", "staging")
VOTERS = 3
SIZES = (5, 4, 3)
AUDIT_PORT = 9000
# A rollout replaces one pod at a time, and each can wait for the caches of both CoreDNS and the JVM.
RECOVERY_SECONDS_PER_POD = 100
# This is longer than the three failures after which a liveness probe restarts a pod.
MINORITY_SECONDS = 45


def without_volumes(manifests: str) -> str:
    """Turns the page's manifests into those of an application that keeps its locks in memory."""
    edits = {
        r"  volumeClaimTemplates:\n(    .*\n)+": "",
        r" +- \{name: data, mountPath.*\n": "",
        r"( +- )\{name: CAROUSEL_DATADIRECTORY.*": (
            r'\1{name: CAROUSEL_INMEMORY, value: "true"}\n\1{name: CAROUSEL_AUTOCONTINUEAFTERLOSS, value: "true"}'
        ),
    }
    for pattern, replacement in edits.items():
        manifests, count = re.subn(pattern, replacement, manifests)
        if count != 1:
            raise Failed(f"the page's manifest matches {pattern} {count} times, expected once")
    return manifests


class OrdersScenario:
    def __init__(self, tasks: Tasks, cluster: Cluster, page: Path, allows_losses: bool) -> None:
        self.histories = {namespace: History(namespace) for namespace in NAMESPACES}
        self._tasks = tasks
        self._cluster = cluster
        self._allows_losses = allows_losses
        self._manifests = "---\n".join(re.findall(r"^```yaml\n(.*?)^```", page.read_text(), re.DOTALL | re.MULTILINE))
        self._sizes = dict.fromkeys(NAMESPACES, VOTERS)
        # How often the test has killed the process of each pod, by the pod's unique id.
        self._kills: Counter[str] = Counter()
        # The faults of the current round in each namespace.
        self._faults: dict[str, list[Fault]] = {namespace: [] for namespace in NAMESPACES}

    def start(self, work: Path, sample: Path, logs: Path) -> None:
        self._tasks.start(lambda: self._receive_events(logs / "events.log"))
        image = re.findall(r"image: (\S+)", self._manifests)[0]
        images.load_sample(work, image, sample, [f"AUDIT_HOST={NODE_ADDRESS}"])
        self._cluster.provide_volumes()
        # Both namespaces have the same cluster name and the same key, so neither keeps their pods apart.
        key = work / "authkey"
        key.write_bytes(os.urandom(256))
        for namespace in NAMESPACES:
            self._cluster.kubectl("create", "namespace", namespace)
            self._kubectl(namespace, "create", "secret", "generic", "orders-key", f"--from-file={key}")
            is_durable = self.histories[namespace].is_durable
            manifests = self._manifests if is_durable else without_volumes(self._manifests)
            self._cluster.kubectl("apply", "--filename=-", text=re.sub(r"\bshop\b", namespace, manifests))
        self.recover()
        for namespace in NAMESPACES:
            for pod in self._pods(namespace):
                self._check_restricted(pod)

    def _receive_events(self, file: Path) -> None:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as receiver, file.open("w", buffering=1) as log:
            receiver.bind((NODE_ADDRESS, AUDIT_PORT))
            while True:
                line = receiver.recv(1024).decode()
                print(line, file=log)
                kind, service, node, *fields = line.split()
                self.histories[service.split(".")[1]].add(kind, int(node), fields)

    def _kubectl(self, namespace: str, *arguments: str) -> None:
        self._cluster.kubectl(f"--namespace={namespace}", *arguments)

    def _pods(self, namespace: str) -> list[Json]:
        return self._cluster.items(f"/api/v1/namespaces/{namespace}/pods")

    @staticmethod
    def _container(pod: Json) -> Json:
        return dict(pod["status"].get("containerStatuses", [{}])[0])

    def _container_id(self, pod: Json) -> str:
        return str(self._container(pod).get("containerID", "")).removeprefix("containerd://")

    def _process_id(self, pod: Json) -> int:
        tasks = subprocess.check_output(["ctr", "--namespace", "k8s.io", "tasks", "list"], text=True)
        return int(re.findall(rf"{self._container_id(pod)}\s+(\d+)", tasks)[0])

    def _check_restricted(self, pod: Json) -> None:
        """Asks the kernel, so that the test does not pass if the manual's manifest loses its restrictions."""
        process = Path("/proc") / str(self._process_id(pod))
        is_root = re.search(r"^Uid:\s+0\s", (process / "status").read_text(), re.MULTILINE)
        is_read_only = re.search(r"^\S+ / \S+ ro,", (process / "mounts").read_text(), re.MULTILINE)
        if is_root or not is_read_only:
            raise Failed(f"{pod['metadata']['name']} runs as root, or can write to its root file system")

    # ---- Faults

    def kinds(self) -> list[Kind]:
        sets = ("shop", "shop", "staging")
        pods = ("shop-0", "shop-1", "shop-2", "shop-last", "staging-0", "staging-last")
        return [
            Kind("rollout", self._roll_out, sets),
            Kind("scale", self._scale, sets, weight=4, group="size"),
            Kind("scale-to-zero", self._scale_to_zero, sets, weight=1, group="size"),
            Kind("delete", self._delete, pods),
            Kind("force-delete", self._force_delete, pods, weight=3),
            Kind("kill", self._kill, pods),
            # Two lost volumes can lose acknowledged writes, after which the cluster rightly waits for an operator.
            Kind("lose-volume", self._lose_volume, pods, weight=3, group="volume"),
            Kind("break", self._break, ("shop-0", "shop-1", "shop-2"), weight=0),
            Kind("lose-majority", self._lose_majority, sets, weight=0, group="size"),
        ]

    def roles(self) -> Mapping[str, str]:
        roles = {}
        for namespace, size in self._sizes.items():
            roles[namespace] = f"{namespace}/orders"
            roles[f"{namespace}-last"] = f"{namespace}/orders-{size - 1}"
            roles |= {f"{namespace}-{ordinal}": f"{namespace}/orders-{ordinal}" for ordinal in range(VOTERS)}
        return roles

    def _begin(self, fault: Fault) -> tuple[str, str]:
        namespace, name = fault.host.split("/")
        self._faults[namespace].append(fault)
        return namespace, name

    def _roll_out(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        # This is what "rollout restart" does, but that command fails if it is repeated within a second.
        patch = f'{{"spec": {{"template": {{"metadata": {{"annotations": {{"rollout": "{os.urandom(8).hex()}"}}}}}}}}}}'
        self._kubectl(namespace, "patch", "statefulset", name, f"--patch={patch}")

    def _scale(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        self._sizes[namespace] = fault.choose([size for size in SIZES if size != self._sizes[namespace]])
        self._kubectl(namespace, "scale", "statefulset", name, f"--replicas={self._sizes[namespace]}")

    def _scale_to_zero(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        self._kubectl(namespace, "scale", "statefulset", name, "--replicas=0")
        self._tasks.until(f"{namespace} has no pods", lambda: not self._pods(namespace), 0.5)
        self._kubectl(namespace, "scale", "statefulset", name, f"--replicas={self._sizes[namespace]}")

    def _delete(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        self._kubectl(namespace, "delete", "pod", name, "--ignore-not-found", "--wait=false")

    def _force_delete(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        self._kubectl(namespace, "delete", "pod", name, "--ignore-not-found", "--force", "--wait=false")

    def _kill(self, fault: Fault) -> None:
        """The kubelet restarts the container with the same address, volume and process id."""
        namespace, name = self._begin(fault)
        for pod in self._pods(namespace):
            if pod["metadata"]["name"] == name and self._container_id(pod):
                self._kills[pod["metadata"]["uid"]] += 1
                # The command fails if another fault has already ended the container.
                command = ["ctr", "--namespace", "k8s.io", "tasks", "kill", "--signal=KILL", self._container_id(pod)]
                subprocess.run(command, check=False, capture_output=True)

    def _lose_volume(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        force = fault.choose(["--force=false", "--force=true"])
        self._kubectl(namespace, "delete", "pvc", f"data-{name}", "--ignore-not-found", "--wait=false")
        self._kubectl(namespace, "delete", "pod", name, "--ignore-not-found", "--wait=false", force)

    def _break(self, fault: Fault) -> None:
        """Makes the process's writes fail. It keeps running, so only the liveness probe can restart it."""
        namespace, name = self._begin(fault)
        (pod,) = (each for each in self._pods(namespace) if each["metadata"]["name"] == name)
        self._kills[pod["metadata"]["uid"]] += 1
        # Only the process's own user may lower its limits without a further capability.
        user = pod["spec"]["securityContext"]
        command = ["prlimit", f"--pid={self._process_id(pod)}", "--fsize=0"]
        subprocess.run(command, check=True, user=user["runAsUser"], group=user["runAsGroup"])

        def has_restarted() -> bool:
            return self._container_id(pod) not in map(self._container_id, self._pods(namespace))

        self._tasks.until(f"{name} has been restarted", has_restarted, 1, 2 * RECOVERY_SECONDS_PER_POD)

    def _lose_majority(self, fault: Fault) -> None:
        namespace, name = self._begin(fault)
        self._kubectl(namespace, "scale", "statefulset", name, "--replicas=1")
        self._tasks.until(f"{namespace} has one pod", lambda: len(self._pods(namespace)) == 1, 0.5)
        self._tasks.sleep(MINORITY_SECONDS)
        self._kubectl(namespace, "scale", "statefulset", name, f"--replicas={self._sizes[namespace]}")

    # ---- Checks

    def recover(self) -> None:
        for namespace in NAMESPACES:
            self._await_service(namespace)
        for namespace, history in self.histories.items():
            history.check()
            self._check_losses(namespace)
            self._faults[namespace].clear()
        if set.intersection(*(history.states for history in self.histories.values())):
            raise Failed("both namespaces serve the same state")
        self._cluster.provide_volumes()

    def _await_service(self, namespace: str) -> None:
        """Waits until the same processes have been ready before and after each of them has done all of its work."""
        history = self.histories[namespace]
        nodes = set(range(1, self._sizes[namespace] + 1))
        healthy = View(VOTERS, VOTERS, len(nodes), has_conflict=False)
        containers: list[str] = []

        def is_serving() -> bool:
            nonlocal containers
            before, containers = containers, self._settled_containers(namespace)
            if not containers or containers != before:
                history.progress = Progress()
                return False
            progress = history.progress
            return (progress.invoicing >= nodes and progress.keeping_mailbox >= nodes
                    and all(progress.views.get(node) == healthy for node in nodes))

        try:
            self._tasks.until(f"all pods of {namespace} work", is_serving, 1, RECOVERY_SECONDS_PER_POD * len(nodes))
        except Failed:
            history.check()
            for pod in self._pods(namespace):
                self._tasks.log(f"{pod['metadata']['name']} {pod['status'].get('podIP')} {self._container(pod)}")
            self._tasks.log(f"expected {healthy} from each pod, and got {history.progress}")
            raise

    def _settled_containers(self, namespace: str) -> list[str]:
        """Returns the ids of the containers, or none unless all pods are current and ready."""
        (statefulset,) = self._cluster.items(f"/apis/apps/v1/namespaces/{namespace}/statefulsets")
        status, pods = statefulset["status"], self._pods(namespace)
        for pod in pods:
            if self._container(pod).get("restartCount", 0) > self._kills[pod["metadata"]["uid"]]:
                raise Failed(f"the application in {namespace}/{pod['metadata']['name']} has exited by itself")
        claims = self._cluster.items(f"/api/v1/namespaces/{namespace}/persistentvolumeclaims")
        is_settled = (
            status.get("observedGeneration") == statefulset["metadata"]["generation"]
            and status.get("updatedReplicas") == len(pods) == self._sizes[namespace]
            and all(self._container(pod).get("ready") for pod in pods)
            and not any("deletionTimestamp" in item["metadata"] for item in pods + claims)
        )
        return [self._container_id(pod) for pod in pods] if is_settled else []

    def _check_losses(self, namespace: str) -> None:
        """One fault leaves a majority, so no running pod may lose its lock. Nor may a fault of the other namespace."""
        losses, faults = self.histories[namespace].take_losses(), self._faults[namespace]
        costs_locks = any(fault.kind.name in ("scale-to-zero", "lose-majority", "break") for fault in faults)
        if losses and len(faults) <= 1 and not costs_locks:
            finding = f"the nodes {losses} of {namespace} lost their locks although a majority was running"
            if not self._allows_losses:
                raise Failed(finding)
            self._tasks.log(f"  allowed: {finding}")
