"""Opens a data fixture, compares it with its expected contents, and then writes to it."""

from pathlib import Path

from . import (
    archive,
    dataset,
    features,
    identities,
    jobs,
    protection,
    schedules,
    triggers,
    vectors,
)
from .api import Api
from .assertions import Json, expect, expect_equal, wait_until
from .database import START_COMMANDS, Database, in_canonical_order
from .processes import Stator
from .receiver import Receiver


def check(stator: Stator, layout: str, file: Path, secure: bool) -> None:
    expected = archive.unpack(file)
    stator.set_clock(expected["reopenAt"])
    receiver = Receiver()
    database = Database(stator, stator.start(START_COMMANDS[layout] + (" --secure" if secure else "")))
    expect_equal("security", secure or layout == "secure", database.api.admin is not None)
    expect_equal("endpoint port", expected["port"], database.api.port)
    expect_equal("metadata", expected["metadata"], database.metadata(), allow_new_fields=True)
    expect_equal("state of the upgrade", "CURRENT", database.admin("upgrade status")["state"])
    if secure:  # The fixture's backups are from before it was secured.
        database.admin("cluster settings set backup.restore-unencrypted true")
    check_items(database, expected)
    check_indexes(database, expected)
    check_stream(database.api, expected)
    if "protection" in expected:
        protection.check(database, expected["protection"])
    if "features" in expected:
        features.check(database, expected, same_caller=not secure)
    if "schedules" in expected:
        schedules.check(database, expected["schedules"])
        triggers.check(database)
    if "identities" in expected:
        identities.check(database.api, expected["identities"])
        if "unsafePolicies" in expected["identities"]:
            identities.check_unsafe_policies(database, expected["identities"])
    if "jobs" in expected:
        jobs.check(database, expected, newly_secured=secure)
    if "vectors" in expected:
        vectors.check(database.api, expected["vectors"])
    check_time_to_live(database, expected)
    orders = check_new_writes(database, expected)
    check_trigger(database.api, receiver, expected)
    database.verify()
    if layout != "cluster":  # The directory now has files of both builds, and must open again.
        database.server.stop()
        database = Database(stator, stator.start(START_COMMANDS[layout]))
        expect_equal("Orders after a restart", orders, database.items("Orders"))


def check_items(database: Database, expected: Json) -> None:
    """Reads by key as well, because a Scan does not notice a changed key encoding or hash function."""
    api = database.api
    for table in "Orders", "Blobs":
        expect_equal(table, expected["items"][table], database.items(table))
        names = [key["AttributeName"] for key in api.describe(table)["KeySchema"]]
        for item in expected["items"][table]:
            key = {name: item[name] for name in names}
            found = api.call("GetItem", TableName=table, Key=key, ConsistentRead=True)
            expect_equal(f"{table} {key}", item, found.get("Item"))
    wait_until("ItemCount is correct", lambda: api.describe("Orders")["ItemCount"] == len(expected["items"]["Orders"]))


def check_indexes(database: Database, expected: Json) -> None:
    expect_equal("index rows", expected["indexRows"], database.wait_for_indexes())

    def query_matches(index: str, attribute: str, value: str) -> bool:
        page = database.api.call(
            "Query",
            TableName="Orders",
            IndexName=index,
            KeyConditionExpression=f"{attribute} = :value",
            ExpressionAttributeValues={":value": {"S": value}},
        )
        rows = [row for row in expected["indexRows"][index] if row[attribute]["S"] == value]
        return bool(rows) and sorted(rows, key=lambda row: float(row["price"]["N"])) == page["Items"]

    wait_until("a Query of the LSI returns its rows in order", lambda: query_matches("ByPrice", "customer", "c1"))
    wait_until("a Query of the GSI returns its rows in order", lambda: query_matches("ByPhase", "phase", "updated"))


def check_stream(api: Api, expected: Json) -> None:
    expect_equal("records added by the upgrade", [], new_records(api, "Orders", expected))
    resumed = {shard: api.read_shard(iterator) for shard, iterator in expected["shardIterators"].items()}
    expect_equal("records from saved iterators", expected["records"]["Orders"], resumed, allow_new_fields=True)


def new_records(api: Api, table: str, expected: Json) -> list[Json]:
    """Checks that every shard begins with its recorded records, and returns the records after them."""
    shards = api.records_by_shard(table)
    expect_equal(f"shards of {table}", sorted(expected["records"][table]), sorted(shards))
    added = []
    for shard, recorded in expected["records"][table].items():
        expect_equal(f"{table} {shard}", recorded, shards[shard][: len(recorded)], allow_new_fields=True)
        numbers = [int(record["dynamodb"]["SequenceNumber"]) for record in shards[shard]]
        expect_equal(f"sequence numbers of {shard}", sorted(set(numbers)), numbers)
        added += shards[shard][len(recorded) :]
    return added


def check_time_to_live(database: Database, expected: Json) -> None:
    now = expected["reopenAt"]
    new = dataset.session("new", now - 1)
    database.api.call("PutItem", TableName="Sessions", Item=new)
    due = [item for item in expected["items"]["Sessions"] if int(item["expires"]["N"]) < now]
    lasting = [item for item in expected["items"]["Sessions"] if item not in due]
    expect(due and lasting, "The fixture must have expired and unexpired sessions")
    wait_until("TTL has deleted the expired sessions", lambda: len(database.items("Sessions")) <= len(lasting))
    expect_equal("Sessions", lasting, database.items("Sessions"))
    records = new_records(database.api, "Sessions", expected)
    deleted = [record["dynamodb"]["OldImage"] for record in records if "userIdentity" in record]
    expect_equal("TTL deletions in the stream", in_canonical_order([*due, new]), in_canonical_order(deleted))


def check_new_writes(database: Database, expected: Json) -> list[Json]:
    """Inserts, replaces and deletes an order of each customer, and returns all orders."""
    api = database.api
    orders = list(expected["items"]["Orders"])
    for customer in dataset.CUSTOMERS:
        inserted, replacement = dataset.order(customer, 6, "upgraded"), dataset.order(customer, 3, "upgraded")
        api.call("PutItem", TableName="Orders", Item=inserted, ConditionExpression="attribute_not_exists(id)")
        replaced = api.call("PutItem", TableName="Orders", Item=replacement, ReturnValues="ALL_OLD")
        deleted = api.call("DeleteItem", TableName="Orders", Key=dataset.order_key(customer, 5), ReturnValues="ALL_OLD")
        orders = [item for item in orders if item not in (replaced["Attributes"], deleted["Attributes"])]
        orders += [inserted, replacement]
    orders = in_canonical_order(orders)
    expect_equal("Orders after new writes", orders, database.items("Orders"))
    events = [record["eventName"] for record in new_records(api, "Orders", expected)]
    expect_equal("new records", ["INSERT", "MODIFY", "REMOVE"] * len(dataset.CUSTOMERS), events)
    database.wait_for_indexes()

    api.create_table(dataset.ORDERS | {"TableName": "NewTable"})
    api.call("PutItem", TableName="NewTable", Item=inserted)
    expect_equal("NewTable", [inserted], database.items("NewTable"))
    return orders


def check_trigger(api: Api, receiver: Receiver, expected: Json) -> None:
    """The trigger must deliver every record after its checkpoint in shard order, and none before it."""
    pending = api.event_ids("Orders") - set(expected["deliveredEvents"])
    wait_until("the trigger has delivered the pending records", lambda: pending <= set(receiver.event_ids()))
    for shard, records in api.records_by_shard("Orders").items():
        events = [record["eventID"] for record in records]
        delivered = [event for event in receiver.event_ids() if event in events]
        expect_equal(f"deliveries from {shard}", [event for event in events if event in pending], delivered)
