"""CPU time and memory of a cluster's processes."""

import os
import time
from pathlib import Path

QUIET_CORES = 0.3
QUIET_TIMEOUT_SECONDS = 5


def cpu_seconds(pid: int) -> float:
    """Reads the clock that clock_getcpuclockid(3) returns. The 10 ms ticks in /proc are too coarse for idle servers."""
    return time.clock_gettime(~pid << 3 | 2)


class Processes:
    """The process IDs of a cluster by role."""

    def __init__(self, pids: dict[str, list[int]]) -> None:
        self.pids = pids

    def cpu_seconds(self) -> dict[str, float]:
        return {role: sum(map(cpu_seconds, pids)) for role, pids in self.pids.items()}

    def cpu_seconds_since(self, before: dict[str, float]) -> dict[str, float]:
        return {role: seconds - before[role] for role, seconds in self.cpu_seconds().items()}

    def resident_mib(self) -> int:
        pages = (int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pids in self.pids.values() for pid in pids)
        return sum(pages) * os.sysconf("SC_PAGE_SIZE") // 2**20

    def proportional_mib(self) -> int:
        """Unlike resident_mib(), divides each shared page among the processes that map it."""
        lines = (line for pids in self.pids.values() for pid in pids for line in Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines())
        return sum(int(line.split()[1]) for line in lines if line.startswith("Pss:")) // 2**10

    def arguments(self, role: str) -> list[list[str]]:
        return [Path(f"/proc/{pid}/cmdline").read_text().split("\0") for pid in self.pids[role]]

    def await_quiet(self, seconds: int = QUIET_TIMEOUT_SECONDS) -> None:
        """Waits for a limited time for background work, such as compactions, to end."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            before = self.cpu_seconds()
            time.sleep(0.2)
            if sum(self.cpu_seconds_since(before).values()) < QUIET_CORES * 0.2:
                return
