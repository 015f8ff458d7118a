"""Warms systems up, measures them in alternating rounds, and estimates medians.

The speed of a shared machine changes from second to second. Each round therefore gives every system a short turn in a new
random order, and a ratio is the median of the ratios within the rounds.
"""

import math
import random
import statistics
import time
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import ExitStack, closing
from functools import partial
from typing import NamedTuple, TypeVar

from harness.builds import Build
from harness.load import Load, Sample
from harness.processes import BenchmarkError, Servers, progress
from harness.stator import Configuration, Stator

T = TypeVar("T")
Figures = dict[str, float]  # of one round, by measure
Measures = dict[str, dict[str, list[float]]]  # the figures of all rounds, by measure and system
Scenario = Callable[[Stator], Generator[Figures, None, None]]
SETTLED_JIT_SHARE = 0.03
SETTLED_TURNS = 3
DEFERRED_WORK_PAUSE_SECONDS = 0.1


class Estimate(NamedTuple):
    """A median and its 95% confidence interval. With up to five values, the bounds are their range, which has less confidence."""

    median: float
    low: float
    high: float


def estimate(values: Sequence[float]) -> Estimate:
    """Uses order statistics, so it assumes no distribution: the number of values below the true median is binomial."""
    ordered, count = sorted(values), len(values)
    excluded, outcomes = 0, 1 + count
    while 40 * outcomes <= 2**count:  # at most 2.5% on each side
        excluded += 1
        outcomes += math.comb(count, excluded + 1)
    return Estimate(statistics.median(ordered), ordered[excluded], ordered[-1 - excluded])


def ratio(numerators: Sequence[float], denominators: Sequence[float]) -> Estimate:
    return estimate([a / b for a, b in zip(numerators, denominators, strict=True)])


def describe_rounds(rounds: int) -> str:
    if rounds == 1:
        return "The figures are from one round."
    return f"Figures are medians of {rounds} rounds, with {'their range' if rounds <= 5 else '95% intervals'} in parentheses."


def alternate(turns: Mapping[str, Callable[[], T]], rounds: int) -> dict[str, list[T]]:
    results: dict[str, list[T]] = {name: [] for name in turns}
    for _ in range(rounds):
        for name in random.sample(list(turns), len(turns)):
            results[name].append(turns[name]())
    return results


def by_measure(rounds: Mapping[str, Sequence[Figures]]) -> Measures:
    titles = next(iter(rounds.values()))[0]
    return {title: {system: [figures[title] for figures in each] for system, each in rounds.items()} for title in titles}


def by_system(samples: Mapping[str, Sequence[Sample]], figure: str) -> dict[str, list[float]]:
    """Selects an attribute of Sample."""
    return {system: [getattr(sample, figure) for sample in rounds] for system, rounds in samples.items()}


def repeat_scenario(builds: Mapping[str, Build], configuration: Configuration, scenario: Scenario, rounds: int) -> Measures:
    """Starts each build, and lets them take turns. The scenario prepares its servers, and then yields one round after another."""
    with ExitStack() as stack:
        runs = {name: stack.enter_context(closing(scenario(stack.enter_context(Stator(build, configuration))))) for name, build in builds.items()}
        figures = alternate({name: run.__next__ for name, run in runs.items()}, rounds)
    return by_measure(figures)


def jit_share(samples: Sequence[Sample]) -> float:
    return sum(each.cpu.jit for each in samples) / sum(each.cpu.total for each in samples)


def total_cpu_us(samples: Sequence[Sample]) -> float:
    """Unlike a median, this includes rare work such as collections. It also includes JIT compilation."""
    return sum(each.cpu.total for each in samples) / sum(each.succeeded for each in samples) * 1e6


def require_success(samples: Sequence[Sample], name: str) -> None:
    failed, faults = sum(each.failed for each in samples), sum(each.faults + each.timeouts for each in samples)
    if failed or faults or not any(each.succeeded for each in samples):
        raise BenchmarkError(f"{name}: {failed} requests failed, and {faults} attempts got an error, a wrong response or no response")


def warm_up(systems: Sequence[Sequence[Load]], seconds_max: float) -> None:
    """Runs each system's loads in turns, until compilation has settled in all systems or each has had `seconds_max`.

    All systems get the same number of turns, so that their data and their heaps have the same age.
    """
    loads = max(map(len, systems))
    turn_seconds = min(max(1, loads / 2), seconds_max)
    turns: list[list[list[Sample]]] = [[] for _ in systems]
    while True:
        for system, history in zip(systems, turns, strict=True):
            history.append([load.run(turn_seconds / len(system)) for load in system])
        shares = [jit_share([sample for turn in history[-SETTLED_TURNS:] for sample in turn]) for history in turns]
        seconds = len(turns[0]) * turn_seconds
        settled = max(shares) < SETTLED_JIT_SHARE and len(turns[0]) >= SETTLED_TURNS
        done = settled or seconds >= seconds_max
        if done or len(turns[0]) % 10 == 0:
            state = "Warm" if settled else "Compilation has not settled; raise --warmup" if done else "Warming up"
            progress(f"{state}. After {seconds:g} s each, compilation takes {', '.join(f'{share:.0%}' for share in shares)} of the CPU")
        if done:
            return


def await_deferred_work(servers: Servers, busy_cores: float) -> None:
    """Waits a limited time until the servers use less than half of the CPU that they used under load."""
    for _ in range(30):
        before = servers.cpu()
        time.sleep(DEFERRED_WORK_PAUSE_SECONDS)
        if servers.cpu().since(before).without_jit / DEFERRED_WORK_PAUSE_SECONDS < busy_cores / 2:
            return


def turn(load: Load, seconds: float, deferred_work: bool) -> Sample:
    """With `deferred_work`, the CPU includes what follows the responses, such as index updates."""
    before = load.servers.cpu()
    sample = load.run(seconds)
    if not deferred_work:
        return sample
    await_deferred_work(load.servers, sample.cpu.without_jit / sample.seconds)
    return sample._replace(cpu=load.servers.cpu().since(before))


def compare_loads(title: str, loads: Mapping[str, Load], rounds: int, seconds: float, deferred_work: bool = False) -> dict[str, list[Sample]]:
    """Discards a first round, which reopens connections that have been idle for too long."""
    progress(f"Measuring {title}: {rounds} rounds of {seconds:g} s for each of {', '.join(loads)}")
    turns = {name: partial(turn, load, seconds, deferred_work) for name, load in loads.items()}
    alternate(turns, 1)
    samples = alternate(turns, rounds)
    for name, each in samples.items():
        require_success(each, f"{title}, {name}")
        if throttled := sum(sample.throttled for sample in each):
            progress(f"{name} throttled {throttled:,} attempts, whose CPU is included. Is other work running on this machine?")
    return samples
