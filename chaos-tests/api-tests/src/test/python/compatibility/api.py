"""A DynamoDB client for a loopback port. It returns the wire JSON, so no SDK version affects a fixture."""

import contextlib
import http.client
import json
import select
import ssl
import time
from collections.abc import Callable
from typing import Any, NamedTuple

from .assertions import TIMEOUT_SECONDS, Json, expect, wait_until
from .signing import Administrator

ATTEMPTS = 4
STREAM_OPERATIONS = {"ListStreams", "DescribeStream", "GetShardIterator", "GetRecords"}
SCALING_OPERATIONS = {"RegisterScalableTarget", "DescribeScalableTargets", "PutScalingPolicy", "DescribeScalingPolicies"}


class Response(NamedTuple):
    status: int
    media_type: str
    body: str


def exchange(
    connection: http.client.HTTPConnection, method: str, path: str, headers: Json | None, body: str | None
) -> Response:
    try:
        connection.request(method, path, body, headers or {})
        reply = connection.getresponse()
        return Response(reply.status, reply.getheader("Content-Type", "").split(";")[0], reply.read().decode())
    except Exception:
        connection.close()
        raise


def request(port: int, method: str, path: str, headers: Json | None = None, body: str | None = None) -> Response:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS)) as connection:
        return exchange(connection, method, path, headers, body)


def parse(text: str | bytes) -> Json:
    """Parses JSON and sorts the members of sets, whose order is unspecified."""

    def sort_sets(value: Json) -> Json:
        return {name: sorted(member) if name in ("SS", "NS", "BS") else member for name, member in value.items()}

    return dict(json.loads(text, object_hook=sort_sets))


class Api:
    def __init__(self, port: int, clock: Callable[[], float] = time.time, admin: Administrator | None = None) -> None:
        self.port = port
        self.clock = clock
        self.admin = admin
        self.connection: http.client.HTTPSConnection | None = None

    def secure_connection(self, tls: ssl.SSLContext) -> http.client.HTTPSConnection:
        """Reuses one connection, because a TLS handshake costs the server far more than a request."""
        if self.connection is None:
            self.connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=TIMEOUT_SECONDS, context=tls)
        elif self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()  # The server has closed it. The next request connects again.
        return self.connection

    def date(self) -> str:
        return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(self.clock()))

    def send(
        self, method: str, path: str, headers: dict[str, str], body: str | None = None, service: str = "dynamodb"
    ) -> Response:
        """Sends the headers as they are to an open router, and with a valid signature to a secure one."""
        if not self.admin:
            return request(self.port, method, path, headers, body)
        headers = headers | {"Host": f"127.0.0.1:{self.port}", "X-Amz-Date": self.date()}
        headers.pop("Authorization", None)
        headers["Authorization"] = self.admin.authorization(method, path, headers, body or "", service)
        return exchange(self.secure_connection(self.admin.tls), method, path, headers, body)

    def call(self, operation: str, **members: Any) -> Json:
        """Like an SDK, repeats a request that is throttled or gets ServiceUnavailable."""
        for _ in range(ATTEMPTS):
            response = self.attempt(operation, **members)
            if response.status != http.client.SERVICE_UNAVAILABLE:
                break
        expect(response.status == 200, f"{operation} {members!r:.200}: {response}")
        return parse(response.body or "{}")

    def attempt(self, operation: str, **members: Any) -> Response:
        """Repeats the request while it is throttled, which happens if the server gets too little CPU."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while True:
            response = self.send_operation(operation, members)
            throttled = response.status == http.client.BAD_REQUEST and "#ThrottlingException" in response.body
            if not throttled or time.monotonic() >= deadline:
                return response
            time.sleep(0.1)

    def send_operation(self, operation: str, members: Json) -> Response:
        target = "DynamoDBStreams_20120810" if operation in STREAM_OPERATIONS else "DynamoDB_20120810"
        service, protocol = "dynamodb", "1.0"
        if operation in SCALING_OPERATIONS:
            target, service, protocol = "AnyScaleFrontendService", "application-autoscaling", "1.1"
        date = self.date()
        headers = {
            "Content-Type": f"application/x-amz-json-{protocol}",
            "X-Amz-Target": f"{target}.{operation}",
            "X-Amz-Date": date,
            "Authorization": f"AWS4-HMAC-SHA256 Credential=test/{date[:8]}/us-east-1/{service}/aws4_request, "
            f"SignedHeaders=host;x-amz-date;x-amz-target, Signature={'0' * 64}",
        }
        return self.send("POST", "/", headers, json.dumps(members), service)

    def status(self) -> Json:
        return parse(self.send("GET", "/console/status.json", {}).body)

    def describe(self, table: str) -> Json:
        return dict(self.call("DescribeTable", TableName=table)["Table"])

    def wait_until_active(self, table: str) -> None:
        def active() -> bool:
            description = self.describe(table)
            indexes = description.get("GlobalSecondaryIndexes", [])
            return {description["TableStatus"], *(index["IndexStatus"] for index in indexes)} == {"ACTIVE"}

        wait_until(f"{table} is active", active)

    def create_table(self, definition: Json) -> None:
        self.call("CreateTable", **definition)
        self.wait_until_active(definition["TableName"])

    def scan(self, table: str, **members: Any) -> list[Json]:
        items: list[Json] = []
        while True:
            page = self.call("Scan", TableName=table, **({"Limit": 25} | members))
            items += page["Items"]
            if "LastEvaluatedKey" not in page:
                return items
            members["ExclusiveStartKey"] = page["LastEvaluatedKey"]

    def stream(self, table: str) -> Json:
        arn = self.describe(table)["LatestStreamArn"]
        return dict(self.call("DescribeStream", StreamArn=arn)["StreamDescription"])

    def shard_iterators(self, table: str) -> dict[str, str]:
        stream = self.stream(table)
        start = {"StreamArn": stream["StreamArn"], "ShardIteratorType": "TRIM_HORIZON"}
        shards = [shard["ShardId"] for shard in stream["Shards"]]
        return {shard: self.call("GetShardIterator", ShardId=shard, **start)["ShardIterator"] for shard in shards}

    def read_shard(self, iterator: str | None) -> list[Json]:
        records: list[Json] = []
        while iterator:
            page = self.call("GetRecords", ShardIterator=iterator)
            records += page["Records"]
            iterator = page.get("NextShardIterator") if page["Records"] else None
        return records

    def records_by_shard(self, table: str) -> dict[str, list[Json]]:
        return {shard: self.read_shard(iterator) for shard, iterator in self.shard_iterators(table).items()}

    def event_ids(self, table: str) -> set[str]:
        return {record["eventID"] for records in self.records_by_shard(table).values() for record in records}
