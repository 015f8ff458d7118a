"""Comparisons of JSON values, and waiting for a condition."""

import time
from collections.abc import Callable
from typing import Any

Json = dict[str, Any]

TIMEOUT_SECONDS = 300  # Only ends a hung run. The start of a secure server alone takes about 20 s of CPU.


def expect(condition: object, problem: str) -> None:
    if not condition:
        raise AssertionError(problem)


def expect_equal(path: str, expected: Any, actual: Any, allow_new_fields: bool = False) -> None:
    """Fails with the path of the first difference."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        missing, added = expected.keys() - actual.keys(), actual.keys() - expected.keys()
        expect(not missing, f"{path}: missing {sorted(missing)}")
        expect(allow_new_fields or not added, f"{path}: unexpected {sorted(added)}")
        for name in expected:
            is_item = name in ("Keys", "OldImage", "NewImage")
            expect_equal(f"{path}.{name}", expected[name], actual[name], allow_new_fields and not is_item)
    elif isinstance(expected, list) and isinstance(actual, list):
        expect(len(expected) == len(actual), f"{path}: expected {len(expected)} elements, found {len(actual)}")
        for index, element in enumerate(expected):
            expect_equal(f"{path}[{index}]", element, actual[index], allow_new_fields)
    else:
        expect(expected == actual, f"{path}: expected {expected!r:.200}, found {actual!r:.200}")


def wait_until(description: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        expect(time.monotonic() < deadline, f"Timed out waiting until {description}")
        time.sleep(0.1)
