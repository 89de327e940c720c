"""Starts a Kubernetes cluster of one machine inside the namespaces of isolation.py, and talks to its API server.

There is no kube-proxy, because headless services need none, and because it would change limits of the whole machine.
"""

import json
import os
import resource
import secrets
import shutil
import socket
import ssl
import subprocess
import urllib.request
from functools import partial
from pathlib import Path
from typing import Any, BinaryIO

import images
from tasks import Failed, Tasks
from waiting import tail

NODE_ADDRESS = "10.63.0.1"
API_SERVER = "https://127.0.0.1:6443"
ETCD = "http://127.0.0.1:2379"
CNI_PLUGINS = Path("/usr/lib/cni")
PAUSE_IMAGE = "localhost/pause:1"
PROGRAMS = ("busybox", "containerd", "coredns", "ctr", "etcd", "ip", "kube-apiserver", "kube-controller-manager",
            "kube-scheduler", "kubectl", "kubelet", "openssl", "runc", str(CNI_PLUGINS / "bridge"))
# With so few addresses, a new pod soon gets one that DNS caches still have for a pod of the other namespace.
POD_ADDRESSES = {"subnet": "10.63.0.0/24", "rangeStart": "10.63.0.10", "rangeEnd": "10.63.0.22"}
SPARE_VOLUMES = 8

Json = dict[str, Any]


class Cluster:
    def __init__(self, tasks: Tasks, work: Path, logs: Path) -> None:
        self._tasks = tasks
        self._work = work
        self._logs = logs
        self._token = secrets.token_hex(16)
        self._certificate = work / "certificate.pem"
        self._key = work / "key.pem"
        self._kubeconfig = work / "kubeconfig"
        self._opener = urllib.request.build_opener()
        self._daemons: dict[str, subprocess.Popen[bytes]] = {}
        self._pod_logs: dict[Path, BinaryIO] = {}

    def start(self, dns_ttl_seconds: int) -> None:
        socket.sethostname("machine")
        for command in ("link set lo up", "link add pods up type bridge", f"address add {NODE_ADDRESS}/24 dev pods"):
            subprocess.run(["ip", *command.split()], check=True)
        self._tasks.start(self._supervise)
        self._create_credentials()
        self._start_containerd()
        self._start_control_plane()
        self._start_kubelet()
        self._start_dns(dns_ttl_seconds)
        self._tasks.until("the machine is ready for pods", self._is_schedulable, 0.5)
        self._tasks.node_logs.clear()  # From here on, the daemons' lines would bury those of the pods.

    def _write(self, name: str, content: str | Json) -> Path:
        file = self._work / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(content if isinstance(content, str) else json.dumps(content))
        return file

    def _spawn(self, program: str, **options: object) -> None:
        arguments = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        with (self._logs / f"{program}.log").open("w") as log:
            self._daemons[program] = subprocess.Popen([program, *arguments], stdout=log, stderr=log, cwd=self._work)
        self._tasks.node_logs[program] = partial(tail, Path(log.name))

    def _supervise(self) -> None:
        """Notices a daemon's exit, and opens each pod's log before the kubelet deletes it."""
        while True:
            for name, daemon in list(self._daemons.items()):
                if daemon.poll() is not None:
                    raise Failed(f"{name} has exited with status {daemon.returncode}")
            try:
                for file in set(Path("/var/log/pods").glob("*/*/*.log")) - set(self._pod_logs):
                    self._pod_logs[file] = file.open("rb")
                    pod = file.parent.parent.name.rpartition("_")[0]  # A successor differs only in the omitted UID.
                    self._tasks.node_logs[pod] = partial(tail, Path(f"/proc/self/fd/{self._pod_logs[file].fileno()}"))
            except FileNotFoundError:
                pass  # A pod was deleted during the search, and the next one finds the others.
            self._tasks.sleep(0.5)

    def save_pod_logs(self) -> None:
        for file, content in list(self._pod_logs.items()):
            with (self._logs / f"{file.parent.parent.name}-{file.name}").open("wb") as copy:
                shutil.copyfileobj(content, copy)

    def _create_credentials(self) -> None:
        """One certificate and one administrator's token serve all components, which only this namespace can reach."""
        request = "req -x509 -nodes -newkey rsa:2048 -subj /CN=machine -addext subjectAltName=IP:127.0.0.1".split()
        files = ["-out", str(self._certificate), "-keyout", str(self._key)]
        subprocess.run(["openssl", *request, *files], check=True, capture_output=True)
        server = {"server": API_SERVER, "certificate-authority": str(self._certificate)}
        self._write(self._kubeconfig.name, {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": {"token": self._token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        })
        tls = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self._certificate))
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), tls)
        self._opener.addheaders = [("Authorization", f"Bearer {self._token}")]

    def _start_containerd(self) -> None:
        bridge = {"type": "bridge", "bridge": "pods", "ipam": {"type": "host-local", "ranges": [[POD_ADDRESSES]]}}
        network = self._write("cni/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [bridge]})
        # The disabled plugin would create /opt/containerd. The three switches allow a run inside a container.
        self._spawn("containerd", config=self._write("containerd.toml", f"""
            version = 2
            disabled_plugins = ["io.containerd.internal.v1.opt"]
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "{PAUSE_IMAGE}"
            cni = {{ bin_dir = "{CNI_PLUGINS}", conf_dir = "{network.parent}" }}
            disable_apparmor = true
            disable_hugetlb_controller = true
            restrict_oom_score_adj = true
            """))
        self._tasks.until("containerd listens", Path("/run/containerd/containerd.sock").exists)
        busybox = Path(shutil.which("busybox") or "busybox")
        images.load(self._work, PAUSE_IMAGE, {"/sleep": busybox}, ["/sleep", "31536000"], [])

    def _start_control_plane(self) -> None:
        self._spawn("etcd", data_dir="/run/etcd", listen_client_urls=ETCD, advertise_client_urls=ETCD,
                    listen_peer_urls="http://127.0.0.1:2380")
        self._spawn(
            "kube-apiserver",
            etcd_servers=ETCD,
            advertise_address=NODE_ADDRESS,
            service_cluster_ip_range="10.63.1.0/24",
            tls_cert_file=self._certificate,
            tls_private_key_file=self._key,
            token_auth_file=self._write("tokens", f"{self._token},test,test,system:masters\n"),
            authorization_mode="RBAC",
            service_account_issuer=API_SERVER,
            service_account_key_file=self._certificate,
            service_account_signing_key_file=self._key,
        )
        self._tasks.until("the API server is ready", self._is_api_ready, 0.5)
        client: Json = {"kubeconfig": self._kubeconfig, "leader_elect": "false", "secure_port": 0}
        self._spawn("kube-scheduler", **client)
        self._spawn("kube-controller-manager", **client, root_ca_file=self._certificate,
                    service_account_private_key_file=self._key, flex_volume_plugin_dir=self._work / "plugins")

    def _is_api_ready(self) -> bool:
        try:
            self._opener.open(f"{API_SERVER}/readyz", timeout=30).close()
        except OSError:
            return False
        return True

    def _start_kubelet(self) -> None:
        configuration = self._write("kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "enableServer": False,
            "cgroupDriver": "cgroupfs",
            "clusterDNS": [NODE_ADDRESS],
            "clusterDomain": "cluster.local",
            "resolvConf": "",
            "volumePluginDir": str(self._work / "plugins"),
            "makeIPTablesUtilChains": False,
            # The test must not depend on the host's swap, free disk space or privileges.
            "failSwapOn": False,
            "evictionHard": {"memory.available": "1Mi"},
            "imageGCHighThresholdPercent": 100,
            "oomScoreAdj": 0,
            "maxOpenFiles": resource.getrlimit(resource.RLIMIT_NOFILE)[1],
        })
        self._spawn("kubelet", config=configuration, kubeconfig=self._kubeconfig, node_ip=NODE_ADDRESS)

    def _start_dns(self, ttl_seconds: int) -> None:
        self._spawn("coredns", conf=self._write("Corefile", f"""
            . {{
                bind {NODE_ADDRESS}
                cache {ttl_seconds}
                kubernetes cluster.local in-addr.arpa {{
                    kubeconfig {self._kubeconfig} test
                    ttl {ttl_seconds}
                }}
            }}
            """))

    def _is_schedulable(self) -> bool:
        nodes = self.items("/api/v1/nodes")
        return bool(nodes) and not nodes[0]["spec"].get("taints")

    def items(self, path: str) -> list[Json]:
        """Lists objects. Polling with kubectl would cost more CPU time than the pods."""
        with self._opener.open(API_SERVER + path, timeout=60) as response:
            return list(json.load(response)["items"])

    def kubectl(self, *arguments: str, text: str = "") -> None:
        variables = {**os.environ, "KUBECONFIG": str(self._kubeconfig), "KUBECACHEDIR": str(self._work / "cache")}
        run = subprocess.run(["kubectl", *arguments], input=text, env=variables, capture_output=True, text=True)
        if run.returncode != 0:
            raise Failed(f"kubectl {' '.join(arguments)}: {run.stderr}")

    def provide_volumes(self) -> None:
        """Keeps some empty volumes available, instead of a provisioner. No volume is used twice."""
        volumes = self.items("/api/v1/persistentvolumes")
        spare = sum("claimRef" not in volume["spec"] for volume in volumes)
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["machine"]}]}
        added = []
        for number in range(len(volumes), len(volumes) + SPARE_VOLUMES - spare):
            directory = self._work / f"volume-{number}"
            directory.mkdir()
            added.append({
                "apiVersion": "v1",
                "kind": "PersistentVolume",
                "metadata": {"name": directory.name},
                "spec": {
                    "accessModes": ["ReadWriteOnce"],
                    "capacity": {"storage": "1Gi"},
                    "local": {"path": str(directory)},
                    "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
                },
            })
        if added:
            self.kubectl("create", "--validate=false", "--filename=-", text="\n".join(map(json.dumps, added)))
