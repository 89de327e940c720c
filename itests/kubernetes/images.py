"""Builds container images from this machine's files, because the cluster has no registry and no route to one."""

import hashlib
import io
import json
import platform
import re
import shutil
import subprocess
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
# Pods start hundreds of times in a run, so these options save CPU time at the start.
JAVA_OPTIONS = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx192m")
CLASS_ARCHIVE = "orders.jsa"


def load(work: Path, name: str, files: Mapping[str, Path], command: Sequence[str], variables: Sequence[str]) -> None:
    """Gives containerd an image with one layer. The files are keyed by their paths in the image."""
    layer = work / "layer.tar"
    with tarfile.open(layer, "w", dereference=True, format=tarfile.GNU_FORMAT) as archive:
        for target, source in files.items():
            archive.add(source, target.lstrip("/"), filter=readable)
    with layer.open("rb") as content:
        digest = hashlib.file_digest(content, "sha256").hexdigest()
    documents = {
        "manifest.json": [{"Config": "image.json", "RepoTags": [name], "Layers": [layer.name]}],
        "image.json": {
            "os": "linux",
            "architecture": ARCHITECTURES[platform.machine()],
            "config": {"Entrypoint": command, "Env": variables, "WorkingDir": "/app"},
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{digest}"]},
        },
    }
    image = work / "image.tar"
    with tarfile.open(image, "w") as archive:
        archive.add(layer, layer.name)
        for file, document in documents.items():
            text = json.dumps(document).encode()
            entry = tarfile.TarInfo(file)
            entry.size = len(text)
            archive.addfile(entry, io.BytesIO(text))
    subprocess.run(["ctr", "--namespace", "k8s.io", "images", "import", image], check=True, stdout=subprocess.DEVNULL)
    layer.unlink()
    image.unlink()


def readable(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.mode |= 0o555
    return entry


def java_home() -> Path:
    return Path(shutil.which("java") or "java").resolve().parent.parent


def runtime_files() -> dict[str, Path]:
    """Returns the files of this machine's Java runtime, and of the system libraries that it and Netty link."""
    home = java_home()
    files = [home / "bin/java"]
    files += [file for part in ("conf", "lib") for file in (home / part).rglob("*") if file.is_file()]
    files = [file for file in files if file.name not in ("src.zip", "ct.sym", "classes_nocoops.jsa")]
    programs = [home / name for name in ("bin/java", "lib/server/libjvm.so", "lib/libnet.so", "lib/libzip.so")]
    linked = subprocess.run(["ldd", *programs], check=True, capture_output=True, text=True).stdout
    system = {Path(path) for path in re.findall(r"\s(/\S+) \(0x", linked) if not path.startswith(str(home))}
    libc = next(path for path in system if path.name.startswith("libc."))
    system |= {libc.with_name(name) for name in ("libdl.so.2", "libpthread.so.0", "librt.so.1")}
    return {str(file): file for file in [*files, *sorted(system)]}


def archive_classes(sample: Path) -> None:
    """Starts the sample once as a cluster of one, and stores the classes that it loads, unless that is up to date."""
    archive = sample / CLASS_ARCHIVE
    inputs = [sample / "orders.jar", java_home() / "lib/modules", *(sample / "lib").iterdir()]
    if archive.exists() and all(file.stat().st_ctime < archive.stat().st_ctime for file in inputs):
        return
    # Outside a pod, the JVM would find the host's covered cgroup mounts, and fail to read its limits.
    options = [f"-XX:ArchiveClassesAtExit={CLASS_ARCHIVE}", "-XX:-UseContainerSupport"]
    options.append("-Dspring.context.exit=onRefresh")
    command = [str(java_home() / "bin/java"), *JAVA_OPTIONS, *options, "-jar", "orders.jar"]
    properties = ["--carousel.members=127.0.0.1", "--carousel.in-memory=true"]
    run = subprocess.run([*command, *properties], cwd=sample, capture_output=True, text=True)
    if run.returncode != 0:
        archive.unlink(missing_ok=True)
        raise RuntimeError(f"The sample does not start:\n{run.stdout}{run.stderr}")


def load_sample(work: Path, name: str, sample: Path, variables: Sequence[str]) -> None:
    archive_classes(sample)
    files = runtime_files() | {f"/app/{file}": sample / file for file in ("orders.jar", "lib", CLASS_ARCHIVE)}
    java = [str(java_home() / "bin/java"), *JAVA_OPTIONS, f"-XX:SharedArchiveFile={CLASS_ARCHIVE}"]
    load(work, name, files, [*java, "-jar", "orders.jar"], variables)
