"""Starts one PostgreSQL server, and encodes its queries."""

import os
import shutil
import signal
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from harness.load import Request
from harness.processes import BenchmarkError, Servers, free_ports, output_of, require

USER = "postgres"  # also in postgres.c


class Postgres(Servers):
    """Its CPU time is not measured, because each connection has a process of its own."""

    stop_signal = signal.SIGQUIT  # also stops those processes

    def launch(self) -> None:
        self._programs = Path(require("initdb", "micromamba create -p DIR -c conda-forge postgresql pgvector, and add DIR/bin to PATH")).resolve().parent
        self.port = free_ports()
        as_user = []
        if os.geteuid() == 0:  # PostgreSQL refuses to run as root.
            shutil.chown(self.directory, "nobody")
            as_user = ["setpriv", "--reuid=nobody", "--pdeathsig=keep"]
        data = self.directory / "data"
        output_of(*as_user, self._programs / "initdb", "-D", data, f"--username={USER}", "--auth=trust", "--no-sync")
        settings = ["listen_addresses=127.0.0.1", f"port={self.port}", "unix_socket_directories=", "max_wal_size=4GB"]
        settings += ["shared_buffers=2GB", "maintenance_work_mem=2GB", "dynamic_shared_memory_type=mmap"]
        self.start("postgres", *as_user, self._programs / "postgres", "-D", data, *(f"--{setting}" for setting in settings))
        for _ in self.poll("PostgreSQL did not start", pause=0.3):
            with suppress(BenchmarkError):  # the server is still starting
                (self.version,) = self.sql("SHOW server_version")
                return

    def sql(self, script: str) -> list[str]:
        file = self.directory / "script.sql"
        file.write_text(script)
        connection = ["--host=127.0.0.1", f"--port={self.port}", f"--username={USER}"]
        return output_of(self._programs / "psql", *connection, "-XqAt", "--set=ON_ERROR_STOP=1", f"--file={file}").splitlines()


def select(queries: Sequence[str], rows: int) -> Request:
    return Request("postgres", {}, [query.encode() for query in queries], f"SELECT {rows}\0".encode())
