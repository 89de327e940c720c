"""Reads the list of CI's parts, and finds the part that runs an integration test."""

import re
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[1]
TESTS = "itests/system/src/test/java/carousel/itests/"


class Part(NamedTuple):
    kind: str
    alias: str
    paths: tuple[str, ...]


def read_parts() -> dict[str, Part]:
    lines = (ROOT / ".ci/parts").read_text(encoding="utf-8").splitlines()
    return {
        name: Part(kind, alias, tuple(path if "/" in path else f"{TESTS}{path}/" for path in paths))
        for name, kind, alias, *paths in (line.split() for line in lines if line.strip() and not line.startswith("#"))
    }


PARTS = read_parts()


def of_kind(*kinds: str) -> list[str]:
    return [name for name, part in PARTS.items() if part.kind in kinds]


def find(text: str) -> str:
    """Returns the name of the part with this name or number."""
    wanted = text.strip().lower()
    for name, part in PARTS.items():
        if wanted == name or wanted == part.alias != "-":
            return name
    raise ValueError(f'No part is named "{text}". The parts are: {", ".join(PARTS)}.')


def topics_in(source: str) -> set[str]:
    return {re.sub(r"\B([A-Z])", r"-\1", name).lower() for name in re.findall(r"@Soak\.(\w+)", source)}


def parts_of_test(file: Path, method: str) -> set[str]:
    source = file.read_text(encoding="utf-8")
    annotations = "".join(
        source.partition(declaration)[0].rpartition("\n\n")[2] for declaration in (f"class {file.stem} ", f" {method}(")
    )
    if topics_in(annotations):
        return topics_in(annotations)
    if "@Essential" in annotations or "@Category(Essential.class)" in annotations:
        return {"test"}
    return {name for name in of_kind("packages") if str(file.relative_to(ROOT)).startswith(PARTS[name].paths)}


def of_guarantees() -> set[str]:
    """Returns the parts that run the integration tests of the guarantees."""
    page = (ROOT / "docs/operating/guarantees.md").read_text(encoding="utf-8")
    return {
        part
        for name, method in re.findall(r"`(\w+IT)#(\w+)`", page)
        for file in (ROOT / TESTS).rglob(f"{name}.java")
        for part in parts_of_test(file, method)
    }
