"""Delays the disk I/O of servers, with the I/O fault library of the chaos run."""

import struct
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[3] / "chaos-tests/src/main/resources/dev/stator/chaos/fault/disk/io_faults.c"
NORMAL, SLOW_FSYNC, SLOW_READ = 0, 4, 6  # the library's modes
CONTROL_WORDS = struct.Struct("5i")


class IoFaults:
    """Affects the servers that are started with `environment`, on the file system of the temporary directory."""

    def __init__(self, library: Path) -> None:
        self._control = library.with_name("control")
        self._control.write_bytes(bytes(CONTROL_WORDS.size))
        self.environment = {"LD_PRELOAD": str(library), "CHAOS_IO_CONTROL": str(self._control), "CHAOS_IO_DISK": str(library.parent)}

    def set_delay(self, mode: int, millis: int) -> None:
        """Writes in place, because the servers have mapped the file."""
        with self._control.open("r+b") as file:
            file.write(CONTROL_WORDS.pack(mode if millis else NORMAL, millis, 0, 0, 0))

    def delayed_calls(self) -> int:
        """Counts from the last call of set_delay()."""
        return int(CONTROL_WORDS.unpack(self._control.read_bytes())[-1])


@contextmanager
def build_io_faults() -> Iterator[IoFaults]:
    with tempfile.TemporaryDirectory(prefix="stator-bench-io-") as directory:
        library = Path(directory, "io_faults.so")
        subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", str(library), str(SOURCE), "-ldl"], check=True)
        yield IoFaults(library)
