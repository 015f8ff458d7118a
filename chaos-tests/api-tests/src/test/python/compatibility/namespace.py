"""Isolates a run in Linux namespaces.

Raft logs contain the ports of their members, so a fixture opens only on its recorded ports. In a private
network those ports are free, and no other server is reachable. RocksDB writes the host name into SST files,
so the host name is private too. When this process exits, the kernel ends the servers and removes their files.
"""

import os
import shutil
import socket
import subprocess
import sys
import uuid
from pathlib import Path

WORK_DIRECTORY = Path("/dev/shm/stator-compatibility")
EXIT_PREREQUISITE_MISSING = 77
OUTER_NETWORK = "COMPATIBILITY_OUTER_NETWORK"
UNSHARE = ["unshare", "--map-root-user", "--net", "--uts", "--pid", "--mount-proc", "--kill-child"]


def require(available: object, problem: str) -> None:
    if not available:
        print(problem, file=sys.stderr)
        sys.exit(EXIT_PREREQUISITE_MISSING)


def change_boot_id() -> None:
    """Makes the processes of this run see a reboot."""
    boot_id = uuid.uuid4()
    file = WORK_DIRECTORY / f"boot-{boot_id}"
    file.write_text(f"{boot_id}\n")
    subprocess.run(["mount", "--bind", file, "/proc/sys/kernel/random/boot_id"], check=True)


def enter() -> None:
    """Restarts this program in new namespaces. Returns only there, in an empty working directory."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    for program in "unshare", "ip", "mount":
        require(shutil.which(program), f"{program} is missing. Use Linux with util-linux and iproute2.")
    network = os.readlink("/proc/self/ns/net")
    if os.getpid() != 1 or os.environ.get(OUTER_NETWORK, network) == network:
        allowed = subprocess.run([*UNSHARE, "true"], check=False).returncode == 0
        require(allowed, "This user may not create namespaces. Enable user namespaces, or run as root.")
        os.environ[OUTER_NETWORK] = network
        os.execvp("unshare", [*UNSHARE, sys.executable, "-Bu", *sys.argv])
    socket.sethostname("localhost")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    # The size reserves no memory. It only has to exceed the free space that a storage node requires.
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=8g", "tmpfs", WORK_DIRECTORY.parent], check=True)
    WORK_DIRECTORY.mkdir()
    os.chdir(WORK_DIRECTORY)
