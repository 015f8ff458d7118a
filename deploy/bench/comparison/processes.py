"""CPU time and memory of a cluster's processes."""

import http.client
import os
import re
import time
from contextlib import closing, suppress
from pathlib import Path

QUIET_CORES = 0.3
QUIET_TIMEOUT_SECONDS = 5


def flag(pid: int, name: str) -> str:
    arguments = Path(f"/proc/{pid}/cmdline").read_text().split("\0")
    return arguments[arguments.index(name) + 1]


def api_address(pid: int) -> str:
    return "127.0.0.1:" + flag(pid, "--port")


def cpu_seconds(pid: int) -> float:
    """Reads the clock that clock_getcpuclockid(3) returns. The 10 ms ticks in /proc are too coarse for idle servers."""
    return time.clock_gettime(~pid << 3 | 2)


class Processes:
    """The process IDs of a cluster by role."""

    def __init__(self, pids: dict[str, list[int]]) -> None:
        self.pids = pids
        self._compiler_times: dict[Path, str] = {}

    def cpu_seconds(self) -> dict[str, float]:
        return {role: sum(map(cpu_seconds, pids)) for role, pids in self.pids.items()}

    def cpu_seconds_since(self, before: dict[str, float]) -> dict[str, float]:
        return {role: seconds - before[role] for role, seconds in self.cpu_seconds().items()}

    def thread_files(self, thread_name: str, file: str) -> dict[Path, str]:
        """Reads a file in /proc for each thread whose name contains `thread_name`."""
        contents = {}
        for thread in (each for pids in self.pids.values() for pid in pids for each in Path(f"/proc/{pid}/task").iterdir()):
            with suppress(FileNotFoundError, ProcessLookupError):  # the thread has ended
                if thread_name in (thread / "comm").read_text():
                    contents[thread] = (thread / file).read_text()
        return contents

    def jit_seconds(self) -> float:
        """Returns the CPU time of the JIT compilers. A thread that has ended counts with its last known time."""
        self._compiler_times |= self.thread_files("CompilerThre", "schedstat")
        return sum(int(times.split()[0]) for times in self._compiler_times.values()) / 1e9

    def resident_mib(self) -> int:
        pages = (int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pids in self.pids.values() for pid in pids)
        return sum(pages) * os.sysconf("SC_PAGE_SIZE") // 2**20

    def proportional_mib(self) -> int:
        """Unlike resident_mib(), divides each shared page among the processes that map it."""
        lines = (line for pids in self.pids.values() for pid in pids for line in Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines())
        return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) // 2**10

    def running(self, role: str) -> list[int]:
        """Returns the processes that run a role, alone or as `stator server`."""
        return self.pids.get("server") or self.pids[role]

    def arguments(self, role: str) -> list[list[str]]:
        return [Path(f"/proc/{pid}/cmdline").read_text().split("\0") for pid in self.running(role)]

    def metric(self, name: str) -> dict[tuple[int, str], float]:
        """Returns a metric of the replicas, by process ID and partition."""
        values = {}
        for pid in self.running("storage-node"):
            with closing(http.client.HTTPConnection("127.0.0.1", int(flag(pid, "--metrics-port")), timeout=30)) as connection:
                connection.request("GET", "/metrics")
                text = connection.getresponse().read().decode()
            for partition, value in re.findall(rf'^stator_{name}{{.*partition="(\w+)".*}} (\S+)$', text, re.MULTILINE):
                values[pid, partition] = float(value)
        return values

    def await_quiet(self, seconds: int = QUIET_TIMEOUT_SECONDS) -> None:
        """Waits for a limited time for background work, such as compactions, to end."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            before = self.cpu_seconds()
            time.sleep(0.2)
            if sum(self.cpu_seconds_since(before).values()) < QUIET_CORES * 0.2:
                return
