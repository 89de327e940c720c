"""Types of command-line options. argparse reports their errors with exit status 2."""

import argparse
import re
from pathlib import Path

MAX_SECONDS = 120
MAX_MESSAGE_BYTES = 4 << 20


def count(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f'"{text}" is not a whole number above 0')
    return int(text)


def counts(text: str) -> list[int]:
    return list(dict.fromkeys(map(count, text.split(","))))


def sizes(text: str) -> list[int]:
    if max(counts(text)) > MAX_MESSAGE_BYTES:
        raise argparse.ArgumentTypeError(f"a message can have at most {MAX_MESSAGE_BYTES} bytes")
    return counts(text)


def seconds_or_zero(text: str) -> float:
    if not 0 <= float(text) <= MAX_SECONDS:
        raise argparse.ArgumentTypeError(f"{text} is not between 0 and {MAX_SECONDS} seconds")
    return float(text)


def seconds(text: str) -> float:
    if not 0.1 <= float(text) <= MAX_SECONDS:
        raise argparse.ArgumentTypeError(f"{text} is not between 0.1 and {MAX_SECONDS} seconds")
    return float(text)


def names(text: str) -> list[str]:
    return list(dict.fromkeys(text.lower().split(",")))


def setting(text: str) -> str:
    if not re.fullmatch(r"\w+(\.\w+)+=.+", text):
        raise argparse.ArgumentTypeError(f'"{text}" does not have the form SECTION.KEY=VALUE')
    return text


def directory(text: str) -> Path:
    if not Path(text).is_dir():
        raise argparse.ArgumentTypeError(f"{text} is not a directory")
    return Path(text).resolve()


def add_duration(parser: argparse.ArgumentParser, run_seconds: float, warm_up_seconds: float) -> None:
    add = parser.add_argument
    add("--seconds", type=seconds, default=run_seconds, metavar="S", help="the length of a run (default: %(default)s)")
    add(
        "--warm-up",
        type=seconds_or_zero,
        default=warm_up_seconds,
        metavar="S",
        help="seconds of load before the first round (default: %(default)s)",
    )
