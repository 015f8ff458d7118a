"""A private network namespace, and a packet delay for some of its loopback ports.

Traffic control redirects the packets of those ports to a TUN device, and a relay process writes them back
when they are due. Unlike netem, this needs no optional queueing discipline. Unlike a TCP proxy, it can be
switched on for the open connections of a warm cluster.
"""

import ctypes
import fcntl
import multiprocessing
import os
import select
import signal
import struct
import subprocess
import time
from collections import deque
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000
PR_SET_PDEATHSIG = 1
DEVICE = "delay0"
PACKET_BYTES_MAX = 1 << 16
LIBC = ctypes.CDLL(None, use_errno=True)
ORIGINAL_NAMESPACE = os.readlink("/proc/self/ns/net")


def enter_namespace() -> None:
    """Moves this process, and the children that it starts later, to a network that has only loopback."""
    user, group = os.geteuid(), os.getegid()
    if not os.access("/dev/net/tun", os.R_OK | os.W_OK):
        raise OSError("the zones section needs access to /dev/net/tun. Select the other sections with --only.")
    if LIBC.unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0:
        reason = os.strerror(ctypes.get_errno())
        raise OSError(f"cannot create a network namespace: {reason}. Run as root, or select sections other than zones.")
    Path("/proc/self/setgroups").write_text("deny")
    Path("/proc/self/uid_map").write_text(f"0 {user} 1")
    Path("/proc/self/gid_map").write_text(f"0 {group} 1")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


def relay(device: int, delay_seconds: float) -> None:
    """Writes each packet back after the delay. The TCP windows of the connections bound the queue."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent ends this process
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    queue: deque[tuple[float, bytes]] = deque()
    while True:
        if select.select([device], [], [], max(0, queue[0][0] - time.monotonic()) if queue else None)[0]:
            with suppress(BlockingIOError):
                while True:
                    queue.append((time.monotonic() + delay_seconds, os.read(device, PACKET_BYTES_MAX)))
        while queue and queue[0][0] <= time.monotonic():
            os.write(device, queue.popleft()[1])


def traffic_control(*commands: str) -> None:
    subprocess.run(["tc", "-batch", "-"], input="\n".join(commands) + "\n", text=True, check=True)


@contextmanager
def delayed(ports: list[int], round_trip_ms: float) -> Iterator[int]:
    """Delays packets to and from the ports by half of the round trip. Yields the relay's process ID."""
    if os.readlink("/proc/self/ns/net") == ORIGINAL_NAMESPACE:
        raise RuntimeError("enter_namespace() must run first, so that the machine's own network stays unchanged")
    with ExitStack() as stack:
        device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        stack.callback(os.close, device)
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI))
        subprocess.run(["ip", "link", "set", DEVICE, "mtu", "65535", "txqueuelen", "10000", "up"], check=True)
        settings = {f"{DEVICE}/route_localnet": 1, f"{DEVICE}/accept_local": 1, f"{DEVICE}/rp_filter": 0, "all/rp_filter": 0}
        for name, value in settings.items():  # accept packets from 127.0.0.1 on the device
            Path("/proc/sys/net/ipv4/conf", name).write_text(str(value))

        process = multiprocessing.get_context("fork").Process(target=relay, args=(device, round_trip_ms / 2000))
        process.start()
        stack.callback(process.join)
        stack.callback(process.kill)
        stack.callback(time.sleep, 0.05 + round_trip_ms / 1000)  # deliver the last packets

        traffic_control("qdisc add dev lo clsact")
        stack.callback(traffic_control, "qdisc del dev lo clsact")
        matches = (f"match ip {end} {port} 0xffff" for port in ports for end in ("sport", "dport"))
        rule = "filter add dev lo egress protocol ip prio 1 u32 {} action mirred egress redirect dev " + DEVICE
        traffic_control(*map(rule.format, matches))
        assert process.pid
        yield process.pid
