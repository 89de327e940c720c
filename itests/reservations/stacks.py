"""The kinds of storage under the singleton's mount. LVM is set up with the manual's own commands and files."""

import re
from pathlib import Path
from typing import NamedTuple

from iscsi import MULTIPATH_DEVICE, IscsiServers

MANUAL = Path(__file__).resolve().parents[2] / "docs/features/shared-disks.md"
VOLUME = "/dev/shop/data"


def block_of_manual(text: str) -> str:
    """Returns the block of code that contains a text."""
    blocks: list[str] = re.findall(r"^```\w*\n(.*?)^```", MANUAL.read_text(), re.MULTILINE | re.DOTALL)
    return next(block for block in blocks if text in block)


class Stack(NamedTuple):
    file_system: str = "ext4"
    path_count: int = 2
    has_volume: bool = False

    def disk(self) -> str:
        return MULTIPATH_DEVICE if self.path_count > 1 else "/dev/sda"

    def device(self) -> str:
        return VOLUME if self.has_volume else self.disk()

    def checker(self) -> str:
        return "e2fsck -f" if self.file_system == "ext4" else "xfs_repair"

    def files(self) -> dict[str, str]:
        """Returns the units that differ from those of the default stack."""
        if self == DEFAULT_STACK:
            return {}
        mount = f"[Mount]\nWhat={self.device()}\nWhere=/srv/store\nType={self.file_system}\n"
        activation = {"/etc/systemd/system/activate-volume.service": block_of_manual("ExecStop=")}
        return {"/etc/systemd/system/srv-store.mount": mount} | (activation if self.has_volume else {})

    def create_volume(self, storage: IscsiServers) -> None:
        commands = block_of_manual("vgcreate").replace("/dev/sdb", self.disk()).replace("100G", "304M")
        storage.servers["server1"].run(commands.replace("mkfs.ext4", f"mkfs.{self.file_system}"))


DEFAULT_STACK = Stack()
