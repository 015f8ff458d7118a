"""Starts this build of Stator and the one that --baseline names, each as a cluster or as a single node."""

import os
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from cluster import STATOR, start_stator
from comparison.options import Options
from comparison.processes import Processes
from comparison.results import progress
from comparison.stator_cluster import default_flags, pids_by_role
from systems import free_addresses, poll, stator_request

from realistic.generator import System

THIS, BASELINE = "Stator", "baseline"


def launchers(options: Options) -> dict[str, str]:
    return {THIS: STATOR, BASELINE: options.baseline} if options.baseline else {THIS: STATOR}


class Cluster:
    """A `stator cluster start` that keeps its data over restarts, until the stack is closed."""

    def __init__(self, name: str, launcher: str, options: Options, stack: ExitStack) -> None:
        self.name = name
        self._launcher = launcher
        self._flags = default_flags(options.memory, options.balancer, options.servers) + ([] if options.servers else ["--routers=1"])
        self._directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="stator-bench-"))
        self._running = stack.enter_context(ExitStack())
        self.restart()

    def restart(self) -> None:
        """Returns as soon as the cluster reports that it is ready."""
        self._running.close()
        progress(f"Starting a cluster ({self.name})")
        process, address, pids = start_stator(self._directory, *self._flags, launcher=self._launcher)
        self._running.callback(process.communicate)
        self._running.callback(process.terminate)
        self.system = System(self.name, address, Processes(pids_by_role(pids)))


@contextmanager
def start_single_node(name: str, launcher: str, *flags: str, **variables: str) -> Iterator[tuple[System, Path]]:
    """Runs `stator local --single-node` with the optimizing compiler, which clusters use. Also returns its data directory."""
    progress(f"Starting a single node ({name})")
    (address,) = free_addresses(1)
    environment = {**os.environ, **variables, "STATOR_JAVA_OPTS": "-XX:TieredStopAtLevel=4 " + os.environ.get("STATOR_JAVA_OPTS", "")}
    with tempfile.TemporaryDirectory(prefix="stator-bench-") as directory, ExitStack() as stack:
        data, log_path = Path(directory, "data"), Path(directory, "server.log")
        log = stack.enter_context(log_path.open("a"))
        command = [launcher, "local", "--single-node", f"--data={data}", f"--port={address.partition(':')[2]}", "--metrics-port=0", *flags]
        process = stack.enter_context(subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        stack.callback(process.kill)
        for _ in poll("the node did not start"):
            if process.poll() is not None:
                raise OSError(f"the node exited:\n{log_path.read_text()[-2000:]}")
            with suppress(OSError):  # the node is still starting
                stator_request("ListTables").send(address)
                break
        yield System(name, address, Processes({"local": [process.pid]})), data
