"""Writes and checks items whose content follows from their number, so that no copy of the data is needed."""

import base64
import random
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import Any

from systems import BATCH_SIZE, TABLE, poll

from large_data.testbed import Testbed

ITEM_BYTES = 32_000
RANDOM_TEXT = base64.b64encode(random.Random(1).randbytes(48 << 20)).decode()
CONNECTIONS = 6
PUTS_PER_SECOND = 10


def item(number: int) -> dict[str, dict[str, str]]:
    start = number * 2_654_435_761 % (len(RANDOM_TEXT) - ITEM_BYTES)
    value = RANDOM_TEXT[start : start + ITEM_BYTES // 2].ljust(ITEM_BYTES, "x")
    return {"k": {"S": str(number)}, "g": {"S": str(number // 10)}, "v": {"S": value}}


class Dataset:
    """The items with the numbers below `count` have been acknowledged."""

    def __init__(self, testbed: Testbed) -> None:
        self._testbed = testbed
        self.count = 0
        self.errors: list[str] = []

    def _call(self, operation: str, **body: object) -> Any:
        with suppress(TimeoutError):
            for _ in poll(operation):
                try:
                    return self._testbed.call(operation, **body)
                except OSError as error:
                    self.errors.append(str(error))
        raise OSError(f"{operation} kept failing: {self.errors[-1]}")

    def load(self, count: int) -> None:
        def write(connection: int) -> None:
            for first in range(connection * BATCH_SIZE, count, CONNECTIONS * BATCH_SIZE):
                pending = {TABLE: [{"PutRequest": {"Item": item(number)}} for number in range(count)[first : first + BATCH_SIZE]]}
                while pending := self._call("BatchWriteItem", RequestItems=pending)["UnprocessedItems"]:
                    time.sleep(0.05)

        with ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(write, range(CONNECTIONS)))
        self.count = count

    @contextmanager
    def requests(self) -> Iterator[list[float]]:
        """Puts new items and checks random ones until the block ends. Yields the seconds of each put."""
        latencies: list[float] = []
        stop = threading.Event()

        def run() -> None:
            while not stop.is_set():
                start = time.monotonic()
                self._call("PutItem", TableName=TABLE, Item=item(self.count))
                latencies.append(time.monotonic() - start)
                self.count += 1
                expected = item(random.randrange(self.count))
                if self._call("GetItem", TableName=TABLE, Key={"k": expected["k"]}, ConsistentRead=True).get("Item") != expected:
                    raise RuntimeError(f"the item {expected['k']} is missing or wrong")
                stop.wait(start + 1 / PUTS_PER_SECOND - time.monotonic())

        with ThreadPoolExecutor(1) as pool:
            running = pool.submit(run)
            try:
                yield latencies
            finally:
                stop.set()
            running.result()

    def check(self, count: int, attributes: str, **source: object) -> None:
        """Requires that a scan returns the first `count` items, and no wrong or repeated one."""
        seen = bytearray(self.count)

        def scan(segment: int) -> None:
            position: dict[str, object] = {}
            while True:
                page = self._call("Scan", Segment=segment, TotalSegments=CONNECTIONS, **source, **position)
                for found in page["Items"]:
                    number = int(found["k"]["S"])
                    if seen[number] or found != {name: value for name, value in item(number).items() if name in attributes}:
                        raise RuntimeError(f"the item {number} of {source} is wrong or repeated")
                    seen[number] = 1
                if "LastEvaluatedKey" not in page:
                    return
                position = {"ExclusiveStartKey": page["LastEvaluatedKey"]}

        with ThreadPoolExecutor(CONNECTIONS) as pool:
            list(pool.map(scan, range(CONNECTIONS)))
        if missing := seen[:count].count(0):
            raise RuntimeError(f"{source} lacks {missing} of {count} items")
