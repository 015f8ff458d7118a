"""Starts `stator local` or dynalite for a benchmark, and calls it as one client of a test suite."""

import argparse
import json
import os
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
STATOR = os.environ.get("STATOR", str(CHECKOUT / "deploy/bin/stator"))
TIMEOUT_SECONDS = 60
SERVE_DYNALITE = "require('dynalite')({createTableMs: 0, updateTableMs: 0, deleteTableMs: 0}).listen(%d, '127.0.0.1')"


class Client:
    """One connection. It sends each request in one packet, because http.client would add more time than a server takes."""

    def __init__(self, port: int, server_pid: int) -> None:
        self.server_pid = server_pid
        self.socket = socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.responses = self.socket.makefile("rb")
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        self.headers = (
            f"POST / HTTP/1.1\r\nHost: 127.0.0.1:{port}\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Date: {now}\r\n"
            f"Authorization: AWS4-HMAC-SHA256 Credential=test/{now[:8]}/us-east-1/dynamodb/aws4_request, "
            f"SignedHeaders=host, Signature={'0' * 64}\r\n"
        )

    def call(self, operation: str, **request: object) -> Any:
        """Returns the response, or None for ResourceNotFoundException from DescribeTable. Raises for any other error."""
        body = json.dumps(request)
        target = "X-Amz-Target: " + (operation if "." in operation else f"DynamoDB_20120810.{operation}")
        self.socket.sendall(f"{self.headers}{target}\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        status, length = self.responses.readline(), 0
        while line := self.responses.readline().strip():
            if line.lower().startswith(b"content-length:"):
                length = int(line.partition(b":")[2])
        response = self.responses.read(length)
        if b" 200 " in status:
            return json.loads(response)
        if operation == "DescribeTable" and b"ResourceNotFoundException" in response:
            return None
        raise OSError(f"{operation} answered {status.decode().strip() or 'nothing'}: {response.decode()}")

    def await_status(self, table: str, status: str | None) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while ((found := self.call("DescribeTable", TableName=table)) and found["Table"]["TableStatus"]) != status:
            if time.monotonic() > deadline:
                raise TimeoutError(f"table {table} did not become {status or 'deleted'}")

    def create_table(self, table: str) -> None:
        self.call(
            "CreateTable",
            TableName=table,
            BillingMode="PAY_PER_REQUEST",
            KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
            AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "S"}],
        )
        self.await_status(table, "ACTIVE")

    def delete_table(self, table: str) -> None:
        self.call("DeleteTable", TableName=table)
        self.await_status(table, None)

    def put(self, key: str) -> None:
        self.call("PutItem", TableName="Items", Item={"k": {"S": key}, "v": {"S": "x" * 100}})


@contextmanager
def serve(system: str, directory: Path, flags: list[str]) -> Iterator[Client]:
    """Starts a server, and connects as soon as it listens."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    stator = [STATOR, "local", "--in-memory", "--port", str(port), *flags]
    command = stator if system == "stator" else ["node", "-e", SERVE_DYNALITE % port]
    with tempfile.TemporaryFile("w+") as log, subprocess.Popen(command, cwd=directory, stdout=log, stderr=log) as process:
        try:
            deadline = time.monotonic() + TIMEOUT_SECONDS
            while process.poll() is None and time.monotonic() < deadline:
                try:
                    client = Client(port, process.pid)
                except ConnectionRefusedError:
                    time.sleep(0.005)
                    continue
                with client.socket, client.responses:
                    yield client
                return
            log.seek(0)
            raise OSError(f"{command[0]} did not start:\n{log.read()}")
        finally:
            process.terminate()


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)
