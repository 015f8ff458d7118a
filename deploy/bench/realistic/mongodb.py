"""Starts a MongoDB replica set of three members, and encodes its requests."""

import socket
import struct
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from comparison.processes import Processes
from systems import free_addresses, poll

from realistic.generator import OPERATION_NUMBER, SESSION_ID, Step, System

OP_MSG = 2013
MAJORITY = {"w": "majority", "j": True}


def element(name: str, value: object) -> bytes:
    """Encodes a BSON element. Bytes are a UUID."""
    match value:
        case bool():
            kind, content = 0x08, bytes([value])
        case int():
            kind, content = (0x10, struct.pack("<i", value)) if value < 2**31 else (0x12, struct.pack("<q", value))
        case float():
            kind, content = 0x01, struct.pack("<d", value)
        case str():
            kind, content = 0x02, struct.pack("<i", len(value) + 1) + value.encode("ascii") + b"\0"
        case bytes():
            kind, content = 0x05, struct.pack("<ib", len(value), 4) + value
        case list():
            kind, content = 0x04, document({str(index): each for index, each in enumerate(value)})
        case dict():
            kind, content = 0x03, document(value)
        case _:
            raise TypeError(f"cannot encode {value!r}")
    return bytes([kind]) + name.encode() + b"\0" + content


def document(fields: Mapping[str, object]) -> bytes:
    content = b"".join(element(name, value) for name, value in fields.items())
    return struct.pack("<i", len(content) + 5) + content + b"\0"


def message(database: str, **command: object) -> bytes:
    body = bytes(5) + document({**command, "$db": database})  # no flags, and one section
    return struct.pack("<4i", len(body) + 16, 1, 0, OP_MSG) + body


def insert(documents: list[dict[str, object]]) -> Step:
    return Step(message("bench", insert="orders", documents=documents, writeConcern=MAJORITY), element("n", len(documents)))


def replace(key: str, fields: Mapping[str, object]) -> Step:
    """A retryable write, as MongoDB's drivers send by default."""
    session = {"lsid": {"id": SESSION_ID * 2}, "txnNumber": int.from_bytes(OPERATION_NUMBER, "little")}
    updates = [{"q": {"_id": key}, "u": fields, "upsert": True}]
    return Step(message("bench", update="orders", updates=updates, writeConcern=MAJORITY, **session), element("nModified", 1))


def find(count: int, **conditions: object) -> bytes:
    # A batch size would keep a lookup of one document off MongoDB's fastest path.
    batch = {"batchSize": count} if count > 1 else {}
    return message("bench", find="orders", filter=conditions, limit=count, singleBatch=True, **batch)


def admin(address: str, **command: object) -> bytes:
    """Returns the encoded response, or nothing while the member is starting."""
    host, _, port = address.partition(":")
    with suppress(ConnectionError), socket.create_connection((host, int(port)), 30) as connection, connection.makefile("rb") as responses:
        connection.sendall(message("admin", **command))
        return responses.read(max(0, int.from_bytes(responses.read(4), "little") - 4))
    return b""


def version() -> str:
    return subprocess.run(["mongod", "--version"], capture_output=True, text=True, check=True).stdout.split()[2].removeprefix("v")


@contextmanager
def start_replica_set() -> Iterator[System]:
    """Runs three members with default settings. Only the first can become primary, and it receives the requests."""
    addresses = free_addresses(3)
    with tempfile.TemporaryDirectory(prefix="stator-bench-mongodb-") as directory, ExitStack() as stack:
        log_path = Path(directory, "mongod.log")
        log = stack.enter_context(log_path.open("a"))
        members = []
        for address in addresses:
            listener = ["--bind_ip=127.0.0.1", f"--port={address.partition(':')[2]}", "--nounixsocket"]
            command = ["mongod", "--replSet=bench", f"--dbpath={tempfile.mkdtemp(dir=directory)}", *listener]
            members.append(stack.enter_context(subprocess.Popen(command, stdout=log, stderr=log)))
            stack.callback(members[-1].kill)
        hosts = [{"_id": number, "host": address, "priority": int(number == 0)} for number, address in enumerate(addresses)]
        for _ in poll("MongoDB did not form a replica set", pause=0.3):
            if any(member.poll() is not None for member in members):
                raise OSError(f"mongod exited:\n{log_path.read_text()[-2000:]}")
            first, *others = (admin(address, hello=1) for address in addresses)
            if b"setName" not in first:
                admin(addresses[0], replSetInitiate={"_id": "bench", "members": hosts})
            elif all(element("secondary", True) in each for each in others):
                if element("isWritablePrimary", True) in first:
                    break
                admin(addresses[0], replSetStepUp=1)  # saves the election timeout
        yield System("MongoDB", addresses[0], Processes({"mongod": [member.pid for member in members]}))
