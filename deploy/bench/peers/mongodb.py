"""Starts a MongoDB replica set of three members, and encodes its requests."""

import socket
import struct
from collections.abc import Mapping
from contextlib import suppress

from harness.load import OPERATION_NUMBER, SESSION_ID, Request
from harness.processes import Servers, free_ports, output_of, require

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


def request(marker: bytes, markers: int, **command: object) -> Request:
    return Request("mongodb", {}, [message("bench", **command)], marker, markers)


def insert(collection: str, documents: list[dict[str, object]]) -> Request:
    return request(element("n", len(documents)), 1, insert=collection, documents=documents, writeConcern=MAJORITY)


def replace(collection: str, key: str, fields: Mapping[str, object]) -> Request:
    """A retryable write, as MongoDB's drivers send by default."""
    session = {"lsid": {"id": SESSION_ID * 2}, "txnNumber": int.from_bytes(OPERATION_NUMBER, "little")}
    updates = [{"q": {"_id": key}, "u": fields, "upsert": True}]
    return request(element("nModified", 1), 1, update=collection, updates=updates, writeConcern=MAJORITY, **session)


def find(collection: str, marker: str, count: int, **conditions: object) -> Request:
    # A batch size would keep a lookup of one document off MongoDB's fastest path.
    batch = {"batchSize": count} if count > 1 else {}
    return request(marker.encode(), count, find=collection, filter=conditions, limit=count, singleBatch=True, **batch)


def admin(port: int, **command: object) -> bytes:
    """Returns the encoded response, or nothing while the member is starting."""
    with suppress(ConnectionError), socket.create_connection(("127.0.0.1", port), 120) as connection, connection.makefile("rb") as responses:
        connection.sendall(message("admin", **command))
        return responses.read(max(0, int.from_bytes(responses.read(4), "little") - 4))
    return b""


class MongoDb(Servers):
    """Has default settings. Only the first member can become primary."""

    def launch(self) -> None:
        program = require("mongod", "micromamba create -p DIR -c conda-forge mongodb, and add DIR/bin to PATH")
        self.version = output_of(program, "--version").split()[2].removeprefix("v")
        self.primary_port, *_ = ports = [free_ports() for _ in range(3)]
        for port in ports:
            data = self.directory / str(port)
            data.mkdir()
            self.start(f"mongod{port}", program, "--replSet=bench", f"--dbpath={data}", "--bind_ip=127.0.0.1", f"--port={port}", "--nounixsocket")
        members = [{"_id": number, "host": f"127.0.0.1:{port}", "priority": int(number == 0)} for number, port in enumerate(ports)]
        for _attempt in self.poll("MongoDB did not form a replica set", pause=0.3):
            first, *others = (admin(port, hello=1) for port in ports)
            if b"setName" not in first:
                admin(self.primary_port, replSetInitiate={"_id": "bench", "members": members})
            elif all(element("secondary", True) in each for each in others):
                if element("isWritablePrimary", True) in first:
                    return
                admin(self.primary_port, replSetStepUp=1)  # saves the election timeout
