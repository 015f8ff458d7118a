"""The data and the workloads of most measurements. An order is a nested item of about 1 KB, and reads are strongly consistent."""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from harness import dynamodb
from harness.load import (
    CHOOSE_NEXT,
    CHOOSE_OTHER,
    CHOOSE_RANDOM,
    COLLECTION_ITEMS,
    GROUP,
    KEY,
    RANDOM_HEX,
    Load,
    Request,
)
from harness.processes import progress
from harness.stator import Stator

READ_TABLE, PUT_TABLE, INDEXED_TABLE = "Orders", "WrittenOrders", "IndexedOrders"
BATCH_ITEMS, SCAN_ITEMS = 100, 800
ATTEMPTS = 30  # Servers throttle while other work takes their CPU.
BATCH = [CHOOSE_RANDOM] + [CHOOSE_OTHER] * (BATCH_ITEMS - 1)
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


class Workload(NamedTuple):
    title: str
    table: str
    clients: int  # a multiple of three, so that three servers get the same number
    request: Request
    round_factor: int = 1  # Writes need longer rounds, because followers apply them later.

    def load(self, stator: Stator, keys: int, servers: Sequence[int] = ()) -> Load:
        return Load(stator.endpoint(servers), self.request, self.clients, keys, attempts=ATTEMPTS)


def key(choice: str) -> dict[str, object]:
    return {"pk": choice, "sk": KEY}


def read(title: str, clients: int, items: int, **members: object) -> Workload:
    return Workload(title, READ_TABLE, clients, dynamodb.request(title.split()[0], CITY, items, members))


WORKLOADS = {
    "get": read("GetItem", 33, 1, TableName=READ_TABLE, Key=dynamodb.item(key(CHOOSE_RANDOM)), ConsistentRead=True),
    "put": Workload("PutItem", PUT_TABLE, 63, dynamodb.put(PUT_TABLE, key(CHOOSE_RANDOM) | ORDER), 2),
    "query": read(
        f"Query of {COLLECTION_ITEMS} items",
        9,
        COLLECTION_ITEMS,
        TableName=READ_TABLE,
        Limit=COLLECTION_ITEMS,
        ConsistentRead=True,
        KeyConditionExpression="pk = :pk",
        ExpressionAttributeValues=dynamodb.item({":pk": CHOOSE_RANDOM}),
    ),
    "batch-get": read(
        f"BatchGetItem of {BATCH_ITEMS} items",
        9,
        BATCH_ITEMS,
        RequestItems={READ_TABLE: {"Keys": [dynamodb.item(key(choice)) for choice in BATCH], "ConsistentRead": True}},
    ),
    "indexed-put": Workload("PutItem with two global indexes", INDEXED_TABLE, 63, dynamodb.put(INDEXED_TABLE, key(CHOOSE_RANDOM) | ORDER), 6),
    "scan": read(f"Scan of {SCAN_ITEMS} items", 6, SCAN_ITEMS, TableName=READ_TABLE, Limit=SCAN_ITEMS, ConsistentRead=True),
}


def create_tables(stator: Stator, workloads: Collection[Workload], count: int) -> None:
    """Fills each table, so that every put replaces an item."""
    for table in sorted({workload.table for workload in workloads}):
        progress(f"Writing {count:,} items to {table}")
        indexes = [["customer", "created"], ["state", "created"]] if table == INDEXED_TABLE else []
        dynamodb.create_table(stator.client, table, ["pk", "sk"], indexes)
        dynamodb.fill(stator.endpoint(), table, count, key(CHOOSE_NEXT) | ORDER)
