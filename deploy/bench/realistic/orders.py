"""The data and the requests of the workload, for Stator and for MongoDB. An order is a nested item of about 1 KB."""

from typing import NamedTuple

from systems import stator_request

from realistic import dynamodb, mongodb
from realistic.generator import (
    CHOOSE_NEXT,
    CHOOSE_OTHER,
    CHOOSE_RANDOM,
    COLLECTION,
    COLLECTION_ITEMS,
    GROUP,
    KEY,
    RANDOM_HEX,
    Step,
    System,
)

TABLE, INDEXED_TABLE = "Orders", "IndexedOrders"
COUNT, BATCH_ITEMS, SCAN_ITEMS = 10_000, 100, 800
CITY = "Springfield"  # occurs once in each order, so the generator counts it
ORDER: dict[str, object] = {
    "customer": GROUP,
    "state": GROUP,
    "created": "2026-01-01T10:00:00Z",
    "total": 1234.56,
    "paid": True,
    "version": 7,
    "note": RANDOM_HEX * 16,
    "address": {"name": RANDOM_HEX * 2, "street": RANDOM_HEX * 3, "city": CITY, "zip": "12345", "country": "US"},
    "lines": [
        {"sku": RANDOM_HEX, "title": f"Product {RANDOM_HEX}", "qty": n, "price": round(18.99 + n, 2), "tax": 0.2, "gift": False, "bin": "A-17"}
        for n in range(1, 9)
    ],
}


class Operation(NamedTuple):
    title: str
    clients: int
    warmup_share: float  # of --warmup
    stator: Step
    mongodb: Step


def read(title: str, clients: int, count: int, stator: bytes, **conditions: object) -> Operation:
    marker = CITY.encode()
    return Operation(title, clients, 1 / 6, Step(stator, marker, count), Step(mongodb.find(count, **conditions), marker, count))


def key(choice: str) -> dict[str, object]:
    return dynamodb.item({"pk": choice, "sk": KEY})


BATCH = [CHOOSE_RANDOM] + [CHOOSE_OTHER] * (BATCH_ITEMS - 1)
GET = read("GetItem", 32, 1, dynamodb.request("GetItem", TableName=TABLE, Key=key(CHOOSE_RANDOM), ConsistentRead=True), _id=CHOOSE_RANDOM + KEY)
QUERY = read(
    f"Query of {COLLECTION_ITEMS} items",
    8,
    COLLECTION_ITEMS,
    dynamodb.query(TABLE, CHOOSE_RANDOM, COLLECTION_ITEMS),
    _id={"$gte": CHOOSE_RANDOM, "$lt": COLLECTION + "~"},
)
SCAN = read(f"Scan of {SCAN_ITEMS} items", 4, SCAN_ITEMS, dynamodb.request("Scan", TableName=TABLE, Limit=SCAN_ITEMS, ConsistentRead=True))
BATCH_GET = read(
    f"BatchGetItem of {BATCH_ITEMS} items",
    8,
    BATCH_ITEMS,
    dynamodb.request("BatchGetItem", RequestItems={TABLE: {"Keys": [key(choice) for choice in BATCH], "ConsistentRead": True}}),
    _id={"$in": [choice + KEY for choice in BATCH]},
)
PUT = Operation("PutItem", 32, 1 / 2, dynamodb.put(TABLE, pk=CHOOSE_RANDOM, sk=KEY, **ORDER), mongodb.replace(CHOOSE_RANDOM + KEY, ORDER))
INDEXED_PUT = dynamodb.put(INDEXED_TABLE, pk=CHOOSE_RANDOM, sk=KEY, **ORDER)


def load_mongodb(system: System, count: int) -> None:
    system.run_times(count // BATCH_ITEMS, [mongodb.insert([{"_id": CHOOSE_NEXT + KEY, **ORDER}] * BATCH_ITEMS)], clients=2)


def load_table(system: System, count: int) -> None:
    dynamodb.create_table(system, TABLE, ["pk", "sk"])
    dynamodb.fill(system, TABLE, count, pk=CHOOSE_NEXT, sk=KEY, **ORDER)


def load_indexed_table(system: System, count: int) -> None:
    stream = {"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"}
    dynamodb.create_table(system, INDEXED_TABLE, ["pk", "sk"], [["customer", "created"], ["state", "created"]], StreamSpecification=stream)
    recovery = {"PointInTimeRecoveryEnabled": True}
    stator_request("UpdateContinuousBackups", TableName=INDEXED_TABLE, PointInTimeRecoverySpecification=recovery).send(system.address)
    dynamodb.fill(system, INDEXED_TABLE, count, pk=CHOOSE_NEXT, sk=KEY, **ORDER)
