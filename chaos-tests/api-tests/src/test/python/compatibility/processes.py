"""Runs the commands and servers of one Stator build."""

import contextlib
import itertools
import json
import os
import shlex
import signal
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from . import namespace
from .assertions import TIMEOUT_SECONDS, Json, expect


@dataclass
class Server:
    """A background command that leads its own process group."""

    process: subprocess.Popen[bytes]
    log: Path

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def expect_running(self) -> None:
        expect(self.process.poll() is None, f"{self.process.args!r} exited:\n{self.output()}")

    def exit_code(self) -> int:
        return self.process.wait(TIMEOUT_SECONDS)

    def stop(self) -> int:
        self.process.terminate()
        return self.exit_code()

    def send(self, number: signal.Signals) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, number)

    def kill(self) -> None:
        """Sends SIGKILL to the group. This program is PID 1, so it also reaps the orphaned children."""
        self.send(signal.SIGKILL)
        self.exit_code()
        with contextlib.suppress(ChildProcessError):
            while True:
                os.waitpid(-self.process.pid, 0)


class Stator:
    """A launcher, with an environment that has none of the user's AWS or Stator settings."""

    def __init__(self, launcher: Path) -> None:
        self.launcher = launcher
        self.log_numbers = itertools.count()
        self.clock_offset_seconds = 0
        work = namespace.WORK_DIRECTORY
        self.environment = {name: os.environ[name] for name in ("PATH", "HOME", "JAVA_HOME") if name in os.environ} | {
            "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "test",
            "AWS_EC2_METADATA_DISABLED": "true",
            "LANG": "C.UTF-8",
            "XDG_RUNTIME_DIR": str(work),
            "XDG_STATE_HOME": str(work / "state"),
            "STATOR_RUN_DIR": str(work / "run"),  # Concurrent checks use the same ports in other namespaces.
            "STATOR_NO_BUILD": "1",
            "STATOR_MEMORY": "small",
            "STATOR_BALANCER": "false",
            "STATOR_CONNECT_TIMEOUT": "60s",  # For TLS handshakes on an overloaded machine.
            "STATOR_JAVA_OPTS": "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining "
            f"-XX:ArchiveRelocationMode=0 -XX:-UsePerfData -Djava.io.tmpdir={work} -Duser.home={work}",
        }

    def set_clock(self, epoch_seconds: int) -> None:
        """Shifts the wall clock of all processes started later. The clock keeps running."""
        libraries = [*Path("/usr").glob("lib*/*/libfaketimeMT.so.1"), *Path("/usr/lib").glob("*/*/libfaketimeMT.so.1")]
        namespace.require(libraries, "libfaketime is missing. Install it: apt-get install libfaketime")
        namespace.change_boot_id()  # Within one boot, servers would detect the jump and hold back TTL deletions.
        self.clock_offset_seconds = epoch_seconds - int(time.time())
        self.environment |= {
            "LD_PRELOAD": str(libraries[0]),
            "FAKETIME": f"{self.clock_offset_seconds:+}",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
            "FAKETIME_FORCE_MONOTONIC_FIX": "0",
            "NO_FAKE_STAT": "1",
        }

    def now(self) -> float:
        return time.time() + self.clock_offset_seconds

    def start(self, arguments: str) -> Server:
        print(f"stator {arguments} &")
        log = Path(f"{next(self.log_numbers)}-{arguments.split()[0]}.log")
        command = [str(self.launcher), *shlex.split(arguments)]
        with log.open("wb") as out:
            # Not a new session: Linux can give a whole session as little CPU as one thread of another test.
            process = subprocess.Popen(
                command,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                preexec_fn=os.setpgrp,  # noqa: PLW1509 (it takes no lock, and process_group needs Python 3.11)
            )
        return Server(process, log)

    def run(self, arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
        print(f"stator {arguments}")
        return subprocess.run(
            [self.launcher, *shlex.split(arguments)],
            env=self.environment | variables,
            capture_output=True,
            encoding="utf-8",
            timeout=TIMEOUT_SECONDS,
            check=False,
        )

    def output(self, arguments: str) -> str:
        """Runs a command that must succeed."""
        result = self.run(arguments)
        expect(result.returncode == 0, f"stator {arguments} failed:\n{result.stdout}{result.stderr}")
        return result.stdout

    def json(self, arguments: str) -> Json:
        return dict(json.loads(self.output(f"{arguments} --json")))

    def run_java_source(self, source: Path) -> str:
        """Runs a single-file Java program against the jars of this build."""
        script = '. "$0/find-jdk" && exec "$JAVA_HOME/bin/java" -cp "$0/../target/stator/lib/*" "$1"'
        return subprocess.check_output(["bash", "-c", script, self.launcher.parent, source], text=True)

    def logs(self) -> list[Path]:
        return sorted([*Path().glob("*.log"), *Path().glob("*/logs/*.log")])

    def fail_on_unexpected_exceptions(self) -> None:
        for log in self.logs():
            _, report, rest = log.read_text(errors="replace").partition("Unexpected exception in the task ")
            expect(not report, f"{log}: {report}{rest:.3000}")

    def print_logs(self) -> None:
        for log in self.logs():
            print(f"--- end of {log}", *log.read_text(errors="replace").splitlines()[-12:], sep="\n")
