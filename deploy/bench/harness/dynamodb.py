"""Encodes requests of the DynamoDB API, and creates tables."""

import json
from collections.abc import Mapping, Sequence

from harness.client import TARGET_PREFIX, Client, ResponseError
from harness.load import Endpoint, Load, Request
from harness.processes import poll

BATCH_SIZE = 25
FILL_CLIENTS = 6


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


def request(operation: str, marker: str, markers: int, *bodies: Mapping[str, object]) -> Request:
    encoded = [json.dumps(body, separators=(",", ":")).encode() for body in bodies]
    return Request("http", {"URL_PATH": "/", "TARGET": TARGET_PREFIX + operation}, encoded, marker.encode(), markers)


def put(table: str, values: Mapping[str, object]) -> Request:
    return request("PutItem", "{}", 1, {"TableName": table, "Item": item(values)})


def fill(endpoint: Endpoint, table: str, count: int, values: Mapping[str, object]) -> float:
    """Writes `count` items, which is a multiple of BATCH_SIZE. Returns the seconds that this took."""
    batch = request("BatchWriteItem", '"UnprocessedItems":{}', 1, {"RequestItems": {table: [{"PutRequest": {"Item": item(values)}}] * BATCH_SIZE}})
    with Load(endpoint, batch, clients=FILL_CLIENTS, keys=count, attempts=50) as load:
        return load.run_times(count // BATCH_SIZE).seconds


def key_schema(names: Sequence[str]) -> list[dict[str, str]]:
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ["HASH", "RANGE"], strict=False)]


def create_table(client: Client, table: str, keys: Sequence[str], indexes: Sequence[Sequence[str]] = (), pause: float = 0.1, **more: object) -> None:
    """Key attributes are strings, and global indexes project all attributes."""
    if indexes:
        more["GlobalSecondaryIndexes"] = [{"IndexName": f"by-{each[0]}", "KeySchema": key_schema(each), "Projection": {"ProjectionType": "ALL"}} for each in indexes]
    more.setdefault("AttributeDefinitions", [{"AttributeName": name, "AttributeType": "S"} for name in set(keys).union(*indexes)])
    client.call("CreateTable", TableName=table, BillingMode="PAY_PER_REQUEST", KeySchema=key_schema(keys), **more)
    await_active(client, table, pause)


def await_active(client: Client, table: str, pause: float = 0.1) -> None:
    for _ in poll(f"the table {table} did not become active", seconds=3600, pause=pause):
        if "CREATING" not in str(client.call("DescribeTable", TableName=table)):
            return


def delete_table(client: Client, table: str, pause: float) -> None:
    client.call("DeleteTable", TableName=table)
    try:
        for _ in poll(f"the table {table} was not deleted", pause=pause):
            client.call("DescribeTable", TableName=table)
    except ResponseError as error:
        if "ResourceNotFoundException" not in str(error):
            raise
