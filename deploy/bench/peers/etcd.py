"""Starts three etcd members, and encodes requests for their JSON gateway and their gRPC API."""

import json
import struct
from contextlib import suppress
from typing import Any

from harness.client import Client
from harness.load import KEY, RANDOM_HEX, Request
from harness.processes import Servers, free_ports, require

QUOTA_BYTES = 32 << 30  # etcd keeps every revision, so a long run would exceed its default of 2 GiB
VALUE_END = "last"
VALUE = RANDOM_HEX * 12 + VALUE_END  # 100 bytes


class Etcd(Servers):
    """Has etcd's default settings, which include fsync and linearizable reads, except for a larger storage quota."""

    def launch(self) -> None:
        program = require("etcd", "apt-get install etcd-server")
        self.ports = [free_ports() for _ in range(3)]
        members = ",".join(f"m{port}=http://127.0.0.1:{port + 1}" for port in self.ports)
        for port in self.ports:
            client, peer = f"http://127.0.0.1:{port}", f"http://127.0.0.1:{port + 1}"
            urls = [f"--listen-client-urls={client}", f"--advertise-client-urls={client}", f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
            self.start(f"etcd{port}", program, f"--name=m{port}", *urls, f"--initial-cluster={members}", f"--quota-backend-bytes={QUOTA_BYTES}")
        self.version = status(self.leader_port())["version"]

    def leader_port(self) -> int:
        leaders: list[int] = []
        for _ in self.poll("etcd elected no leader"):
            with suppress(OSError):  # a member is still starting
                leaders = [port for port in self.ports if (each := status(port)).get("leader") == each["header"]["member_id"]]
            if leaders:
                break
        return leaders[0]


def status(port: int) -> Any:
    return json.loads(Client(port).send("/v3/maintenance/status", b"{}"))


def gateway_request(operation: str, choice: str) -> Request:
    """The gateway takes base64. Hexadecimal digits are valid base64, so the generator encodes nothing."""
    if operation == "get":
        return Request("http", {"URL_PATH": "/v3/kv/range", "TARGET": ""}, [json.dumps({"key": choice + KEY}).encode()], b'"kvs"')
    body = {"key": choice + KEY, "value": RANDOM_HEX * 16 + "AAAAAA=="}  # 100 bytes
    return Request("http", {"URL_PATH": "/v3/kv/put", "TARGET": ""}, [json.dumps(body).encode()], b'"revision"')


def grpc_request(operation: str, choice: str) -> Request:
    """A RangeRequest and a PutRequest both have the key in field 1. A short response starts with four zero bytes."""
    fields, method, marker = ([choice + KEY], "Range", VALUE_END.encode()) if operation == "get" else ([choice + KEY, VALUE], "Put", bytes(4))
    message = b"".join(bytes([number << 3 | 2, len(text)]) + text.encode() for number, text in enumerate(fields, 1))
    return Request("grpc", {"URL_PATH": f"/etcdserverpb.KV/{method}"}, [struct.pack(">BI", 0, len(message)) + message], marker)
