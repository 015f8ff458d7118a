"""Tests the harness without a database: python3 -m unittest discover -s deploy/bench -p '*_test.py'"""

import json
import os
import socket
import tempfile
import threading
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import cast
from unittest import mock

from harness import dynamodb, manual, method, processes
from harness.builds import find_build, with_aot_cache
from harness.load import CHOOSE_NEXT, KEY, Endpoint, Load, Sample
from harness.processes import BenchmarkError, Cpu, Servers
from harness.results import (
    Result,
    comparison_table,
    format_cell,
    read_results,
    write_results,
)
from measurements.requests import with_control

RESULT = Result("1.0", "compare x", "Conditions.", ["Measure", "Stator"], [["Rate", "12"], ["Empty", ""]])
CORRECT = (200, '{"Item":1}')
THROTTLED = (400, '{"__type":"ThrottlingException"}')


def sample(cpu: Cpu, succeeded: int = 10, faults: int = 0) -> Sample:
    return Sample(1, cpu, 0, succeeded, succeeded, 0, 0, 0, 0, faults, 0, 1, 1, 1, 1)


class CompilingSystem:
    """Stands in for a Load whose servers compile during a number of turns."""

    def __init__(self, compiling_turns: int) -> None:
        self.compiling_turns, self.turns = compiling_turns, 0

    def run(self, _seconds: float) -> Sample:
        self.turns += 1
        return sample(Cpu(1, 0.5 if self.turns <= self.compiling_turns else 0.01))


class MethodTest(unittest.TestCase):
    def test_a_build_gets_as_many_turns_as_a_baseline_that_is_also_the_control(self) -> None:
        turns = with_control({"Stator": "new", "baseline": "old"})
        self.assertEqual("old", turns["control"])
        self.assertEqual(["new", "new", "old", "old"], sorted(turns.values()))
        self.assertEqual({"Stator": "new", "control": "new"}, with_control({"Stator": "new"}))
        separate = {"Stator": "new", "baseline": "old", "control": "other"}
        self.assertEqual(separate, with_control(separate))

    def test_intervals_use_the_ranks_of_the_sign_test(self) -> None:
        for count, low, high in ((1, 1, 1), (5, 1, 5), (8, 1, 8), (9, 2, 8), (20, 6, 15), (100, 40, 61)):
            self.assertEqual(((count + 1) / 2, low, high), method.estimate(range(count, 0, -1)))

    def test_a_ratio_pairs_the_rounds(self) -> None:
        self.assertEqual((2, 0.5, 3), method.ratio([2, 30, 50], [1, 10, 100]))

    def test_each_round_has_every_system_in_a_changing_order(self) -> None:
        order: list[str] = []
        method.alternate({"a": lambda: order.append("a"), "b": lambda: order.append("b")}, 100)
        self.assertEqual({("a", "b"), ("b", "a")}, set(zip(order[::2], order[1::2], strict=True)))

    def test_all_systems_warm_up_until_the_slowest_has_settled(self) -> None:
        for seconds_max, turns in ((100, 5 + method.SETTLED_TURNS), (4, 4)):
            systems = [CompilingSystem(0), CompilingSystem(5)]
            method.warm_up([[cast(Load, each)] for each in systems], seconds_max)
            self.assertEqual([turns, turns], [each.turns for each in systems])

    def test_only_the_total_includes_compilation(self) -> None:
        self.assertEqual(200_000, sample(Cpu(3, 1)).cpu_us)
        self.assertEqual(100_000, method.total_cpu_us([sample(Cpu(3, 1)), sample(Cpu(1, 0), succeeded=30)]))

    def test_a_wrong_response_fails_the_run_although_its_retry_succeeded(self) -> None:
        with self.assertRaisesRegex(BenchmarkError, "1 attempts"):
            method.require_success([sample(Cpu(1, 0), faults=1)], "get")


class ResultsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_control_is_compared_with_the_baseline(self) -> None:
        table = comparison_table("x", "", {"CPU": {"Stator": [300, 500], "baseline": [200, 200], "control": [210, 210]}})
        self.assertEqual(["Measure", "Stator", "Baseline", "Stator / baseline", "Control / baseline"], table.columns)
        self.assertEqual(["CPU", "400", "200", "2.00 (1.50 to 2.50)", "1.050"], list(map(format_cell, table.rows[0])))

    def test_results_survive_the_file(self) -> None:
        write_results(self.directory / "results.json", {"x": RESULT, "y": RESULT})
        self.assertEqual({"x": RESULT, "y": RESULT}, read_results(self.directory / "results.json"))

    def test_an_edited_figure_makes_its_page_outdated(self) -> None:
        page = self.directory / "page.md"
        page.write_text("Before\n<!-- results: x -->\n<!-- end of results -->\nAfter\n")
        text = manual.outdated_pages([page], {"x": RESULT})[page]
        self.assertRegex(text, r"(?s)^Before\n.*\| Rate \| 12 \|.*Conditions\..*1\.0.*compare x.*\nAfter\n$")
        page.write_text(text)
        self.assertEqual({}, manual.outdated_pages([page], {"x": RESULT}))
        page.write_text(text.replace("12", "13"))
        self.assertEqual({page: text}, manual.outdated_pages([page], {"x": RESULT}))
        with self.assertRaisesRegex(BenchmarkError, "no page shows y"):
            manual.outdated_pages([page], {"x": RESULT, "y": RESULT})
        with self.assertRaisesRegex(BenchmarkError, "has no result"):
            manual.outdated_pages([page], {})

    def test_a_copy_is_trained_again_only_after_the_build_changes(self) -> None:
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.directory / "cache")))
        launcher, jar, trainings = (self.directory / name for name in ("build/bin/stator", "build/lib/a.jar", "trainings"))
        for file in (launcher, jar):
            file.parent.mkdir(parents=True)
        launcher.write_text(f'#!/bin/sh\necho 1.0\n[ "$1" != train ] || echo | tee -a {trainings} >"${{0%/*}}/../stator.aot"\n')
        launcher.chmod(0o755)
        build = find_build(self.directory / "build")
        for content, expected in (("old", 1), ("", 1), ("changed", 2)):
            if content:
                jar.write_text(content)
            self.assertTrue(with_aot_cache(build).has_aot_cache)
            self.assertEqual(expected, len(trainings.read_text()))
        self.assertFalse(build.has_aot_cache)


class PortsTest(unittest.TestCase):
    def test_a_chosen_port_is_claimed_before_a_server_binds_it(self) -> None:
        first = processes.free_ports()
        with socket.socket(type=socket.SOCK_DGRAM) as claim, self.assertRaises(OSError):
            claim.bind(("127.0.0.1", first))
        processes.UNUSED_PORT_BLOCKS.append(first)
        self.assertNotEqual(first, processes.free_ports())
        socket.create_server(("127.0.0.1", first)).close()


@contextmanager
def load_on_fake_server(responses: list[tuple[int, str]], keys: list[str]) -> Iterator[Load]:
    """The server sends the responses in order, and adds each request's key to `keys`."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self) -> None:
            keys.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["Key"])
            status, body = responses.pop(0)
            self.wfile.write(f"HTTP/1.1 {status} X\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server, Servers() as servers:
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            request = dynamodb.request("GetItem", '"Item"', 1, {"Key": CHOOSE_NEXT + KEY})
            with Load(Endpoint(servers, [server.server_port]), request, 1, 1, attempts=3) as load:
                yield load
        finally:
            server.shutdown()


class GeneratorTest(unittest.TestCase):
    def test_a_throttled_request_is_sent_again_unchanged(self) -> None:
        keys: list[str] = []
        with load_on_fake_server([CORRECT, THROTTLED, CORRECT], keys) as load:
            result = load.run_times(2)
        self.assertEqual((2, 1, 0), (result.succeeded, result.throttled, result.faults))
        self.assertEqual(["0000000000000000", "0000000000000001", "0000000000000001"], keys)

    def test_an_error_and_a_missing_item_are_faults(self) -> None:
        with load_on_fake_server([(500, CORRECT[1]), (200, "{}"), CORRECT], []) as load:
            self.assertEqual(2, load.run_times(1).faults)

    def test_a_large_response_of_another_size_is_searched(self) -> None:
        padding = " " * 300_000
        with load_on_fake_server([(200, padding + CORRECT[1]), (200, padding + "{}"), CORRECT], []) as load:
            self.assertEqual(1, load.run_times(2).faults)

    def test_an_operation_fails_after_its_last_attempt(self) -> None:
        with load_on_fake_server([THROTTLED] * 3 + [CORRECT], []) as load, self.assertRaisesRegex(BenchmarkError, "only 0 of 1"):
            load.run_times(1)
