"""HTTP requests, polling and loading for the benchmark scripts."""

import http.client
import json
import socket
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from typing import Any, NamedTuple

START_TIMEOUT_SECONDS = 60
BATCH_SIZE = 25
TABLE = "Compare"


class Request(NamedTuple):
    """An HTTP POST. A correct response contains the text `expected`."""

    path: str
    headers: dict[str, str]
    body: str
    expected: str

    def send(self, address: str) -> Any:
        with closing(http.client.HTTPConnection(address, timeout=30)) as connection:
            connection.request("POST", self.path, self.body.encode(), self.headers)
            response = connection.getresponse()
            text = response.read().decode()
        if response.status != 200:
            raise OSError(f"{address}{self.path} answered {response.status}: {text}")
        return json.loads(text)


def poll(failure: str, seconds: int = START_TIMEOUT_SECONDS, pause: float = 0.1) -> Iterator[None]:
    """Yields after each pause, and raises once the seconds have passed."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        yield
        time.sleep(pause)
    raise TimeoutError(f"{failure} within {seconds} s")


def load(keys: int, write_batch: Callable[[range], None], batch_size: int = BATCH_SIZE) -> None:
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(write_batch, (range(keys)[first : first + batch_size] for first in range(0, keys, batch_size))))


def stator_request(operation: str, expected: str = "{", **body: object) -> Request:
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {
        "Content-Type": "application/x-amz-json-1.0",
        "X-Amz-Target": f"DynamoDB_20120810.{operation}",
        "X-Amz-Date": now,
        "Authorization": f"AWS4-HMAC-SHA256 Credential=test/{now[:8]}/us-east-1/dynamodb/aws4_request, "
        f"SignedHeaders=host, Signature={'0' * 64}",
    }
    return Request("/", headers, json.dumps(body), expected)


def create_table(address: str) -> None:
    stator_request(
        "CreateTable",
        TableName=TABLE,
        BillingMode="PAY_PER_REQUEST",
        KeySchema=[{"AttributeName": "k", "KeyType": "HASH"}],
        AttributeDefinitions=[{"AttributeName": "k", "AttributeType": "S"}],
    ).send(address)
    for _ in poll("the table did not become active"):
        if stator_request("DescribeTable", TableName=TABLE).send(address)["Table"]["TableStatus"] == "ACTIVE":
            return


def free_addresses(count: int) -> list[str]:
    with ExitStack() as stack:
        sockets = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        addresses = [f"127.0.0.1:{each.getsockname()[1]}" for each in sockets]
    return addresses
