"""Encodes requests of the DynamoDB API for the generator, and creates tables."""

import json
from collections.abc import Mapping, Sequence

from systems import BATCH_SIZE, poll, stator_request

from realistic.generator import Step, System


def attribute_value(value: object) -> dict[str, object]:
    match value:
        case bool():
            return {"BOOL": value}
        case str():
            return {"S": value}
        case list():
            return {"L": [attribute_value(each) for each in value]}
        case dict():
            return {"M": item(value)}
    return {"N": str(value)}


def item(values: Mapping[str, object]) -> dict[str, object]:
    return {name: attribute_value(value) for name, value in values.items()}


def request(operation: str, **members: object) -> bytes:
    body = json.dumps(members, separators=(",", ":"))
    headers = {"Host": "127.0.0.1", **stator_request(operation).headers, "Content-Length": str(len(body))}
    return "\r\n".join(["POST / HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items()), "", body]).encode()


def put(table: str, **values: object) -> Step:
    return Step(request("PutItem", TableName=table, Item=item(values)), b"{}")


def query(table: str, partition_key: str, limit: int) -> bytes:
    condition = {"KeyConditionExpression": "pk = :pk", "ExpressionAttributeValues": item({":pk": partition_key})}
    return request("Query", TableName=table, Limit=limit, ConsistentRead=True, **condition)


def fill(system: System, table: str, count: int, **values: object) -> None:
    """Writes at least `count` items."""
    batch = request("BatchWriteItem", RequestItems={table: [{"PutRequest": {"Item": item(values)}}] * BATCH_SIZE})
    system.run_times((count + BATCH_SIZE - 1) // BATCH_SIZE, [Step(batch, b'"UnprocessedItems":{}')], clients=2)


def key_schema(names: Sequence[str]) -> list[dict[str, str]]:
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ["HASH", "RANGE"])]


def create_table(system: System, table: str, keys: Sequence[str], indexes: Sequence[Sequence[str]] = (), **more: object) -> None:
    if indexes:
        more["GlobalSecondaryIndexes"] = [
            {"IndexName": f"by-{each[0]}", "KeySchema": key_schema(each), "Projection": {"ProjectionType": "ALL"}} for each in indexes
        ]
    more["AttributeDefinitions"] = [{"AttributeName": name, "AttributeType": "S"} for name in set(keys).union(*indexes)]
    stator_request("CreateTable", "{", TableName=table, BillingMode="PAY_PER_REQUEST", KeySchema=key_schema(keys), **more).send(system.address)
    for _ in poll(f"the table {table} did not become active"):
        if stator_request("DescribeTable", TableName=table).send(system.address)["Table"]["TableStatus"] == "ACTIVE":
            return
