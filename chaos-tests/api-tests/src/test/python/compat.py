#!/usr/bin/env python3
"""Records a release's compatibility fixtures, or checks a build against them. See docs/reference/compatibility.md."""

import argparse
import os
from pathlib import Path

from compatibility import data_check, data_record, interface, namespace, regions
from compatibility.killed import fixture as killed
from compatibility.killed.interruptions import INTERRUPTIONS
from compatibility.pins import Pins
from compatibility.processes import Stator

OPTION_LISTER = Path(__file__).resolve().parents[1] / "java/dev/stator/api/compatibility/ClientOptions.java"
KILLED_PARTS = {f"killed-{operation}": operation for operation in INTERRUPTIONS}


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("action", choices=["record", "check"])
    parser.add_argument("part", choices=["local", "cluster", "secure", "regions", *KILLED_PARTS, "interface"])
    parser.add_argument("launcher", type=Path, help="deploy/bin/stator of a built checkout")
    parser.add_argument("fixtures", type=Path, help="directory of one release's fixtures")
    parser.add_argument(
        "--mismatched-labels",
        action="store_true",
        help="with 'record cluster': delay process n1 so that it gets another node id; "
        "only for releases that start their storage nodes concurrently",
    )
    parser.add_argument("--secure", action="store_true", help="with 'check local' or 'check cluster': turn on security")
    arguments = parser.parse_args()
    if not arguments.launcher.is_file() or not os.access(arguments.launcher, os.X_OK):
        parser.error(f"{arguments.launcher} is not an executable file. Give the path of deploy/bin/stator.")
    name = "interface.txt" if arguments.part == "interface" else f"{arguments.part}.tar.xz"
    arguments.file = arguments.fixtures.resolve() / name
    if arguments.action == "record" and arguments.file.exists():
        parser.error(f"{arguments.file} exists. Record each release in a new directory.")
    if arguments.action == "check" and not arguments.file.exists():
        parser.error(f"{arguments.file} does not exist. Give the directory of a recorded release.")
    return arguments


def run(arguments: argparse.Namespace, stator: Stator) -> None:
    file: Path = arguments.file
    file.parent.mkdir(parents=True, exist_ok=True)
    match arguments.action, arguments.part:
        case "record", "interface":
            file.with_name("client-options.txt").write_text(stator.run_java_source(OPTION_LISTER))
            pins = Pins([])
            interface.observe(stator, pins)
            pins.save(file)
        case "check", "interface":
            pins = Pins(file.parents[1].glob(f"*/{file.name}"))  # One run checks the interfaces of all releases.
            interface.observe(stator, pins)
            pins.require_all_observed()
        case "record", "regions":
            regions.record(stator, file)
        case "check", "regions":
            regions.check(stator, file)
        case "record", part if part in KILLED_PARTS:
            killed.record(stator, KILLED_PARTS[part], file)
        case "check", part if part in KILLED_PARTS:
            killed.check(stator, KILLED_PARTS[part], file)
        case "record", layout:
            data_record.record(stator, layout, file, arguments.mismatched_labels)
        case "check", layout:
            data_check.check(stator, layout, file, arguments.secure)


def main() -> None:
    arguments = parse_arguments()
    stator = Stator(arguments.launcher.resolve())
    namespace.enter()
    try:
        run(arguments, stator)
        stator.fail_on_unexpected_exceptions()
    except Exception:
        stator.print_logs()
        raise
    print(f"{arguments.action} {arguments.part}: OK")


if __name__ == "__main__":
    main()
