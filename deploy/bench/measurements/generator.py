"""The cost of `stator workload run`, against that of `stator bench put`.

Both send 100-byte puts at the same rate on 64 connections to one server, in turns. CPU is that of the whole command in the
second half of its load. Memory is the live heap after a full collection, early and late in the load. The exit code is 1 if
the workload needs more than 1.5 times the CPU, or if its heap grows by more than 1 MiB. Takes about seven minutes.
"""

import re
import statistics
from collections.abc import Iterator, Mapping
from functools import partial
from pathlib import Path

from harness import method
from harness.builds import Build
from harness.options import Options, Parser, add_rate, add_rounds
from harness.processes import BenchmarkError, Servers, output_of, progress
from harness.results import Table, comparison_table
from harness.stator import Configuration, Stator

CPU, GROWTH = "CPU for each request, µs", "Growth of the live heap, KiB"
CPU_RATIO_MAX = 1.5
GROWTH_KIB_MAX = 1024
PROGRESS_LINE = re.compile(r"^\s*(\d+) s\s+([\d,]+)/s", re.MULTILINE)
WORKLOAD = """
values:
  key: {{uniform: 100000, digits: 15}}
  version: {{sequence: 1, digits: 12}}
  filler: {{size: 68}}
patterns:
  put:
    PutItem: {{TableName: Puts, Item: {{pk: k<key>, s: <version>, v: <filler>}}}}
stages: [{{rate: {rate}, for: {seconds}s}}]
"""


def add_options(parser: Parser) -> None:
    add_rate(parser, 3000, "puts")
    add_rounds(parser, 3, 60, "length of each load")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    longer = round(options.seconds) + 120  # The command must still run for the last heap measurement.
    with Stator(builds["Stator"], Configuration(1, 1, False, "2g")) as stator:
        file = stator.directory / "put.yaml"
        file.write_text(WORKLOAD.format(rate=options.rate, seconds=longer))
        launcher, common = stator.build.launcher, ["--conns=64", f"--endpoint=127.0.0.1:{stator.ports[0]}"]
        bench: list[object] = [launcher, "bench", "put", "--table=Puts", "--warmup=0", *common]
        output_of(*bench, "--seconds=1", "--rate=10")  # creates the table
        commands: dict[str, list[object]] = {
            "workload file": [launcher, "workload", "run", file, "--yes", *common],
            "built-in put": [*bench, f"--rate={options.rate}", f"--seconds={longer}"],
        }
        measures = method.by_measure(method.alternate({name: partial(measure_command, each, options.seconds) for name, each in commands.items()}, options.rounds))
    conditions = f"Each command offers {options.rate:,} puts of 100 bytes per second for {options.seconds:g} s. {method.describe_rounds(options.rounds)}"
    yield comparison_table("generator", conditions, measures)
    if method.ratio(*measures[CPU].values()).median > CPU_RATIO_MAX or statistics.median(measures[GROWTH]["workload file"]) > GROWTH_KIB_MAX:
        raise BenchmarkError(f"the workload file needs more than {CPU_RATIO_MAX} times the CPU, or its heap grows by more than {GROWTH_KIB_MAX} KiB")


def measure_command(command: list[object], seconds: float) -> method.Figures:
    """The collections are outside the period in which CPU is measured."""

    def await_line(second: float) -> list[tuple[int, int]]:
        """Returns the second and the rate of each progress line, once one has reached `second`."""
        for _ in running.poll("the load did not progress", seconds + 300, pause=0.05):
            lines = [(int(at), int(rate.replace(",", ""))) for at, rate in PROGRESS_LINE.findall(process.log.read_text())]
            if lines and lines[-1][0] >= second:
                break
        return lines

    progress(f"Running stator {command[1]}")
    with Servers() as running:
        process = running.start("load", *command)
        await_line(seconds / 4)
        early_heap = live_heap_kib(process.pid)
        first, _ = await_line(max(seconds / 2, await_line(0)[-1][0] + 1))[-1]
        before = process.cpu()
        lines = [line for line in await_line(max(seconds, first + 1)) if line[0] > first]
        cpu = process.cpu().since(before).total
        late_heap = live_heap_kib(process.pid)
    rate = statistics.mean(each for _, each in lines)
    if not rate:
        raise BenchmarkError("no request succeeded. Choose a lower --rate.")
    return {"Requests per second": rate, CPU: cpu / (rate * (lines[-1][0] - first)) * 1e6, "Live heap, KiB": late_heap, GROWTH: late_heap - early_heap}


def live_heap_kib(pid: int) -> float:
    jcmd = Path(f"/proc/{pid}/exe").resolve().with_name("jcmd")
    return int(output_of(jcmd, pid, "GC.class_histogram").split()[-1]) / 1024
