"""The tables and items that a fixture contains."""

import base64

from .assertions import Json


def key_schema(*names: str) -> list[Json]:
    return [{"AttributeName": name, "KeyType": kind} for name, kind in zip(names, ("HASH", "RANGE"), strict=False)]


def attributes(**types: str) -> list[Json]:
    return [{"AttributeName": name, "AttributeType": kind} for name, kind in types.items()]


def index(name: str, keys: list[Json], projection: str, **members: list[str]) -> Json:
    return {"IndexName": name, "KeySchema": keys, "Projection": {"ProjectionType": projection, **members}}


def binary(*values: int) -> str:
    return base64.b64encode(bytes(values)).decode()


def simple_table(name: str) -> Json:
    keys = {"AttributeDefinitions": attributes(id="S"), "KeySchema": key_schema("id")}
    return {"TableName": name, **keys, "BillingMode": "PAY_PER_REQUEST"}


ORDERS: Json = {
    "TableName": "Orders",
    "AttributeDefinitions": attributes(customer="S", id="N", price="N", phase="S"),
    "KeySchema": key_schema("customer", "id"),
    "LocalSecondaryIndexes": [index("ByPrice", key_schema("customer", "price"), "INCLUDE", NonKeyAttributes=["note"])],
    "GlobalSecondaryIndexes": [index("ByPhase", key_schema("phase", "price"), "ALL")],
    "StreamSpecification": {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"},
    "BillingMode": "PAY_PER_REQUEST",
    "DeletionProtectionEnabled": True,
    "Tags": [{"Key": "team", "Value": "billing"}, {"Key": "empty", "Value": ""}],
}
SESSIONS: Json = {
    "TableName": "Sessions",
    "AttributeDefinitions": attributes(id="S"),
    "KeySchema": key_schema("id"),
    "StreamSpecification": {"StreamEnabled": True, "StreamViewType": "OLD_IMAGE"},
    "BillingMode": "PAY_PER_REQUEST",
}
BLOBS: Json = {
    "TableName": "Blobs",
    "AttributeDefinitions": attributes(id="N", part="B"),
    "KeySchema": key_schema("id", "part"),
    "ProvisionedThroughput": {"ReadCapacityUnits": 7, "WriteCapacityUnits": 3},
}
ACCOUNTS: Json = {
    "TableName": "Accounts",
    "AttributeDefinitions": attributes(id="S"),
    "KeySchema": key_schema("id"),
    "ProvisionedThroughput": {"ReadCapacityUnits": 5, "WriteCapacityUnits": 5},
    "SSESpecification": {"Enabled": True},
}
STOCK = simple_table("Stock")
ALL_TYPES: Json = {
    "string": {"S": "Zürich \0 東京 \U0001f600"},
    "emptyString": {"S": ""},
    "number": {"N": "-1234567890123456789.0123456789012345678"},
    "binary": {"B": binary(*range(256))},
    "emptyBinary": {"B": ""},
    "true": {"BOOL": True},
    "false": {"BOOL": False},
    "null": {"NULL": True},
    "strings": {"SS": ["a", "é"]},
    "numbers": {"NS": ["-1", "0", "2.5"]},
    "binaries": {"BS": [binary(0), binary(1, 255)]},
    "list": {"L": [{"N": "1"}, {"L": []}, {"M": {}}]},
    "map": {"M": {"größe": {"M": {"values": {"L": [{"S": "nested"}]}}}}},
}
LARGE_VALUE: Json = {"payload": {"S": "".join(f"{number % 997:03}," for number in range(100_000))}}
CUSTOMERS = [f"c{number}" for number in range(12)]


def order_key(customer: str, number: int) -> Json:
    return {"customer": {"S": customer}, "id": {"N": str(number)}}


def order(customer: str, number: int, phase: str) -> Json:
    values = {"price": {"N": f"{3 - number}.25"}, "phase": {"S": phase}, "note": {"S": f"{customer}/{number}"}}
    return order_key(customer, number) | values


def session(name: str, expires_at: int) -> Json:
    return {"id": {"S": name}, "expires": {"N": str(expires_at)}}
