"""Runs the load generators: wrk for HTTP, and grpc_load.c for etcd's gRPC API."""

import itertools
import json
import resource
import subprocess
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple, TypeVar

from systems import Request

from comparison.options import Options
from comparison.processes import Processes
from comparison.results import Results, Sample, progress

SOURCES = Path(__file__).resolve().parent
UNIQUE_PREFIX = "%010d%010d"  # the generators start each value with the run's ID and a counter
UNIQUE_PREFIX_LENGTH = 20
RUN_IDS = itertools.count(1)
T = TypeVar("T")


class Workload(NamedTuple):
    """Uniformly random puts or strongly consistent gets. Without a rate, each client sends as fast as it can."""

    operation: str
    clients: int
    value_bytes: int = 100
    rate: int = 0

    @property
    def title(self) -> str:
        size = "" if self.value_bytes == 100 else f", {self.value_bytes // 1000} KB"
        pace = "fixed rate" if self.rate else f"{self.clients} client{'s' * (self.clients > 1)}"
        return f"{'put' if self.operation == 'put' else 'strong read'}{size}, {pace}"


PUTS = Workload("put", 64)
MANY_PUTS = Workload("put", 256)
READS = Workload("get", 64)
SINGLE_PUTS = Workload("put", 1)


class Endpoint(NamedTuple):
    """One API of a running cluster. `command` returns the generator's command for a workload, seconds and keys."""

    name: str
    processes: Processes
    command: Callable[[Workload, int, int], list[str]]

    def measure(self, workload: Workload, seconds: int, keys: int) -> Sample:
        return run_generator(self.command(workload, seconds, keys), f"{self.name} ({workload.title})", self.processes)


def run_generator(command: list[str], name: str, processes: Processes, until_quiet: bool = False) -> Sample:
    """With `until_quiet`, the servers' CPU includes the work that follows the responses, such as index updates."""
    generator_before, jit_before, servers_before = child_cpu_seconds(), processes.jit_seconds(), processes.cpu_seconds()
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise OSError(f"the load generator failed against {name}:\n{done.stdout}{done.stderr}")
    if until_quiet:
        processes.await_quiet()
    generator, servers = child_cpu_seconds() - generator_before, processes.cpu_seconds_since(servers_before)
    report = json.loads(done.stdout.splitlines()[-1])
    succeeded = report["succeeded"]
    if succeeded == 0:
        raise OSError(f"no request to {name} succeeded:\n{done.stdout}{done.stderr}")
    if done.stderr:
        progress(f"{name}: {done.stderr.strip()}")
    return Sample(
        per_second=succeeded / report["micros"] * 1e6,
        cpu_us_by_role={role: cpu / succeeded * 1e6 for role, cpu in servers.items()},
        generator_cpu_us=generator / succeeded * 1e6,
        p50_ms=report["p50"] / 1e3,
        p99_ms=report["p99"] / 1e3,
        errors=report["errors"],
        jit_cpu_us=(processes.jit_seconds() - jit_before) / succeeded * 1e6,
    )


def child_cpu_seconds() -> float:
    """Returns the CPU time of the child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def wrk_command(address: str, request: Request, padding: int, workload: Workload, seconds: int, keys: int) -> list[str]:
    """The request's body is a template for load.lua, whose %s takes `padding` random letters."""
    options = ["-t1", f"-c{workload.clients}", f"-d{seconds}s", "--timeout=10s", f"--script={SOURCES / 'load.lua'}"]
    headers = [f"--header={name}: {value}" for name, value in request.headers.items()]
    arguments = [request.body, request.expected, keys, next(RUN_IDS), padding, workload.rate]
    return ["wrk", *options, *headers, f"http://{address}{request.path}", "--", *map(str, arguments)]


def build_grpc_generator(directory: Path) -> Path:
    program = directory / "grpc_load"
    command = ["cc", "-O2", "-Wall", "-Wextra", "-o", str(program), str(SOURCES / "grpc_load.c"), "-lnghttp2"]
    if subprocess.run(command, check=False).returncode != 0:
        raise OSError("grpc_load.c did not compile. Install its library (apt-get install libnghttp2-dev).")
    return program


def alternating(candidates: Sequence[T], rounds: int) -> list[T]:
    """Lists each candidate once per round, and reverses their order in every other round."""
    return [each for number in range(rounds) for each in candidates[:: -1 if number % 2 else 1]]


def alternate(
    endpoints: Sequence[Endpoint], workload: Workload, keys: int, options: Options, results: Results
) -> dict[str, list[Sample]]:
    """Measures the endpoints in alternating rounds."""
    samples: dict[str, list[Sample]] = {endpoint.name: [] for endpoint in endpoints}
    for endpoint in alternating(endpoints, options.rounds):
        samples[endpoint.name].append(endpoint.measure(workload, options.seconds, keys))
        results.add_sample(workload.title, endpoint.name, samples[endpoint.name][-1])
        endpoint.processes.await_quiet()  # its compactions would slow down the next endpoint
    return samples


def ratios(figure: str, numerators: Sequence[Sample], denominators: Sequence[Sample]) -> list[float]:
    """Divides an attribute of Sample within each round."""
    return [getattr(a, figure) / getattr(b, figure) for a, b in zip(numerators, denominators, strict=True)]
