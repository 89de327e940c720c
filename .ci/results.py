"""Keeps .ci/results, the table of each part's latest result.

Invariant: a row says "passed" only if the part ran to its end and succeeded, and the product code had the row's digest
both before and after the run. Unlike a commit id, the digest survives a rebase and needs no history.
"""

import fcntl
import hashlib
import os
import re
import subprocess
from typing import NamedTuple

from parts import ROOT

TABLE = ".ci/results"
HEADER = "# The latest result of each part. .ci/part writes this file, and \".ci/run --status\" evaluates it.\n"
ROW = "{:<19} {:<7} {:>7}  {:<10}  {:<15}  {}\n"
# Any other file counts as product code, so that a new directory cannot be forgotten.
NOT_PRODUCT = re.compile(
    r"\.ci/|docs/|mkdocs\.yml|cnf/(checks|manual|mutations|released)/|itests/(?!support/)|[^/]*\.md$"
    r"|cnf/commands/(develop|lint|test)\.sh|(?!launcher/distributions/).*/(src/test/|README\.md$)"
    r"|(?!.*/src/).*/spec/"
)


class Result(NamedTuple):
    outcome: str
    seconds: int
    date: str
    commit: str
    product: str

    def has_passed_on(self, product: str) -> bool:
        return self.outcome == "passed" and self.product == product


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True, stderr=subprocess.PIPE)


def current_commit() -> str:
    is_dirty = git("--no-optional-locks", "status", "--porcelain", "--", f":!{TABLE}")
    return git("rev-parse", "HEAD")[:9] + ("-dirty" if is_dirty else "")


def product_digest() -> str:
    """Returns the digest of the product code in the working tree, with uncommitted changes."""
    digest = hashlib.sha256()
    # A new file in the root, such as the log of this run, is no product code.
    names = git("ls-files", "-z") + git("ls-files", "-z", "--others", "--exclude-standard", "--", "*/*")
    for name in sorted(set(names.split("\0"))):
        if not NOT_PRODUCT.match(name) and (ROOT / name).is_file():
            contents = (ROOT / name).read_bytes()
            digest.update(f"{name} {os.access(ROOT / name, os.X_OK)} {len(contents)}\n".encode() + contents)
    return digest.hexdigest()[:12]


def read() -> dict[str, Result]:
    file = ROOT / TABLE
    table = {}
    try:
        lines = file.read_text(encoding="utf-8-sig").splitlines() if file.exists() else []
    except UnicodeError as error:
        raise ValueError(f"{TABLE} is not UTF-8: {error}") from error
    for number, line in enumerate(lines, 1):
        fields = line.lower().split()
        if not fields or fields[0].startswith("#"):
            continue
        if len(fields) != 6 or fields[1] not in ("passed", "failed") or not fields[2].isdecimal():
            raise ValueError(f"{TABLE}:{number}: expected PART passed|failed SECONDS DATE COMMIT PRODUCT, not {line!r}")
        if fields[0] in table:
            raise ValueError(f"{TABLE}:{number}: the part {fields[0]} has two rows. Delete the older one.")
        table[fields[0]] = Result(fields[1], int(fields[2]), *fields[3:])
    return table


def record(name: str, result: Result) -> None:
    """Replaces one row. An interruption leaves the old table or the new one."""
    work = ROOT / ".carousel"
    work.mkdir(exist_ok=True)
    with open(work / "results.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with open(work / "results", "w", encoding="utf-8") as new:
            new.write(HEADER + ROW.format("# PART", "RESULT", "SECONDS", "DATE", "COMMIT", "PRODUCT"))
            new.writelines(ROW.format(part, *row) for part, row in sorted({**read(), name: result}.items()))
            new.flush()
            os.fsync(new.fileno())
        (work / "results").replace(ROOT / TABLE)
