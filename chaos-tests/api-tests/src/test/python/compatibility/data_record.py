"""Writes a data fixture in two runs of a release: one ends with a clean stop, the other with SIGKILL."""

import contextlib
import os
import re
import signal
from pathlib import Path

from . import (
    archive,
    dataset,
    features,
    identities,
    jobs,
    protection,
    receiver,
    schedules,
    triggers,
    vectors,
)
from .api import Api, parse
from .assertions import Json, expect, expect_equal, wait_until
from .database import DATA, START_COMMANDS, Database, in_canonical_order
from .dataset import order_key
from .processes import Stator

# The fixture's clock starts at 2020-01-01 UTC. By the real clock, its stream records and TTL values are
# already too old, so a check that depends on the real date fails at once instead of years later.
RECORDED_AT = 1_577_836_800
RESTARTED_AT = RECORDED_AT + 12 * 60  # Transaction tokens of the second run are valid for 10 minutes from here.
EXPIRES_AT = RESTARTED_AT + 5 * 60
REOPEN_AT = EXPIRES_AT + 30  # Within the 15 minutes for which the recorded shard iterators are valid.
TAIL_MARKER = "written-after-the-last-flush"


def record(stator: Stator, layout: str, file: Path, mismatched_labels: bool) -> None:
    stator.set_clock(RECORDED_AT)
    server = stator.start(START_COMMANDS[layout])
    if mismatched_labels:
        delay_first_node()
    database = Database(stator, server)
    orders = write_flushed_data(database)
    delivered = add_triggers(database)
    scheduled = schedules.write(database, REOPEN_AT)
    triggers.write(database)
    stored = features.write(database)
    secured = {"identities": identities.write(database.api)} if layout == "secure" else {}
    dimensions = 8 if layout == "secure" else 32  # Encrypted files do not compress.
    documents = vectors.create(database.api, dimensions)
    finished = jobs.write(database)
    documents |= vectors.load(database.api, dimensions)
    protected = protection.write(database)
    database.verify()
    server.stop()

    expect(stator.now() < RESTARTED_AT, "Recording took too long. Repeat it on an idle machine.")
    stator.set_clock(RESTARTED_AT)
    database = Database(stator, stator.start(START_COMMANDS[layout]))
    expect_equal("Orders", in_canonical_order(orders), database.items("Orders"))
    stored["descriptions"] = features.describe(database, stored)
    flushed = store_files()
    features.write_log_tail(database.api)
    finished["bulkPuts"].append(jobs.put_stock(database, "tail"))
    finished["descriptions"] = jobs.describe(database, finished)
    documents = vectors.write_log_tail(database.api, documents)
    vectors.check_items(database.api, documents)
    print("Recall of the vector index:", vectors.recall(database.api, documents))
    orders = write_log_tail(database.api, orders)
    protection.write_log_tail(database)
    expected: Json = read_contents(database) | {"deliveredEvents": delivered, "features": stored} | secured
    expected |= {"jobs": finished, "vectors": documents, "protection": protected, "schedules": scheduled}
    database.server.kill()

    expect_equal("Orders", in_canonical_order(orders), expected["items"]["Orders"])
    expect(stator.now() < EXPIRES_AT, "Recording took so long that items expired. Repeat it on an idle machine.")
    expect_tail_only_in_raft_logs(flushed, encrypted=layout == "secure")
    print("Node id by directory:", node_ids())
    expect(not mismatched_labels or node_ids()["n1"] != "n1", "Process n1 has node id n1")
    archive.pack(file, expected, stator.launcher)


def node_ids() -> dict[str, str]:
    files = sorted(DATA.glob("*/identity"))
    return {file.parent.name: node for file in files for node in re.findall(r"node-id = (\S+)", file.read_text())}


def delay_first_node() -> None:
    """Suspends process n1 until the other nodes have registered. /proc shows only this run's processes."""
    pids = []

    def found() -> bool:
        for file in Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                if re.match(f"[^\0]*/java\0.*{DATA}/n1\0", file.read_text()):
                    pids.append(int(file.parent.name))
        return bool(pids)

    wait_until("process n1 starts", found)
    os.kill(pids[0], signal.SIGSTOP)
    wait_until("two nodes have registered", lambda: len(node_ids()) == 2)
    os.kill(pids[0], signal.SIGCONT)


def put_orders(api: Api, items: list[Json]) -> list[Json]:
    for item in items:
        api.call("PutItem", TableName="Orders", Item=item)
    return items


def write_round(api: Api, number: int, phase: str) -> list[Json]:
    return put_orders(api, [dataset.order(customer, number, phase) for customer in dataset.CUSTOMERS])


def write_special_items(api: Api, name: str) -> list[Json]:
    for kind, expires_at in ("expiring", EXPIRES_AT), ("lasting", EXPIRES_AT + 86_400):
        api.call("PutItem", TableName="Sessions", Item=dataset.session(f"{kind}-{name}", expires_at))
    typed = dataset.order(name, -1, "all-types") | dataset.ALL_TYPES
    api.call("TransactWriteItems", TransactItems=[{"Put": {"TableName": "Orders", "Item": typed}}], ClientRequestToken=name)
    return [typed, *put_orders(api, [order_key(name, 0) | dataset.LARGE_VALUE])]


def update_and_delete(api: Api, orders: list[Json], number: int) -> list[Json]:
    """Changes the index keys of one order of a round and deletes another. Returns the resulting orders."""
    updated, deleted = (
        next(item for item in orders if item.get("note") == {"S": f"{customer}/{number}"}) for customer in ("c1", "c2")
    )
    api.call("DeleteItem", TableName="Orders", Key=order_key("c2", number))
    values = {":old": updated["phase"], ":new": {"S": "updated"}, ":ten": {"N": "10"}, ":set": {"SS": ["a", "b"]}}
    api.call(
        "UpdateItem",
        TableName="Orders",
        Key=order_key("c1", number),
        ConditionExpression="phase IN (:old) AND (size(note) < :ten OR NOT attribute_exists(note))",
        UpdateExpression="SET phase = :new, price = if_not_exists(price, :ten) + :ten REMOVE note ADD labels :set",
        ExpressionAttributeValues=values,
    )
    price = {"N": str(float(updated["price"]["N"]) + 10)}
    result = order_key("c1", number) | {"phase": values[":new"], "price": price, "labels": values[":set"]}
    return [item for item in orders if item not in (updated, deleted)] + [result]


def split(database: Database, customer: str) -> Json:
    """Splits Orders at a customer. Only the partition that contains the key accepts the command."""
    for partition in database.api.status()["partitions"]:
        command = f"cluster split {partition['id']} --at Orders:{customer} --json {database.endpoint_flag}"
        result = database.stator.run(command)
        if result.returncode == 0:
            return parse(result.stdout)
    raise AssertionError(f"No partition could be split at {customer}")


def write_flushed_data(database: Database) -> list[Json]:
    api = database.api
    api.create_table(dataset.ORDERS)
    api.create_table(dataset.SESSIONS)
    time_to_live = {"Enabled": True, "AttributeName": "expires"}
    api.call("UpdateTimeToLive", TableName="Sessions", TimeToLiveSpecification=time_to_live)
    api.call("PutItem", TableName="Sessions", Item=dataset.session("expired", RECORDED_AT - 1))
    orders = write_round(api, 1, "initial") + write_special_items(api, "flushed")
    api.call(
        "UpdateTable",
        TableName="Orders",
        AttributeDefinitions=dataset.attributes(note="S"),
        GlobalSecondaryIndexUpdates=[{"Create": dataset.index("ByNote", dataset.key_schema("note"), "KEYS_ONLY")}],
    )
    api.wait_until_active("Orders")
    scan_order = list(dict.fromkeys(item["customer"]["S"] for item in api.scan("Orders", ConsistentRead=True)))
    split(database, scan_order[4])
    orders += write_round(api, 2, "after-first-split")
    job = split(database, scan_order[8])
    orders += write_round(api, 3, "after-second-split")
    database.admin(f"cluster merge {job['partition']} {job['child']}")
    orders = update_and_delete(api, orders + write_round(api, 4, "after-merge"), 1)
    wait_until("the expired session is deleted", lambda: len(database.items("Sessions")) == 2)
    database.wait_for_indexes()
    return orders


def add_triggers(database: Database) -> list[str]:
    """Adds a trigger with a checkpoint after the last record, and a paused one. Returns the delivered events."""
    destination = receiver.Receiver()
    database.admin(f"trigger add Orders --http {receiver.URL} --start TRIM_HORIZON --batch-size 7")
    paused = database.admin(
        """trigger add Sessions --command 'exit 0' --filter '{"eventName": ["REMOVE"]}' --batch-window 2"""
        " --retries 3 --max-record-age 3600 --bisect --report-failures --timeout 11"
    )
    database.admin(f"trigger pause {paused['trigger']}")
    events = database.api.event_ids("Orders")
    wait_until("the trigger has delivered every record", lambda: set(destination.event_ids()) == events)
    records = database.api.records_by_shard("Orders")

    def checkpointed() -> bool:
        positions = {shard["shard"]: shard["next"] for shard in database.admin("trigger list")["triggers"][0]["shards"]}
        return all(
            int(positions.get(shard["ShardId"], 0)) > int(records[shard["ShardId"]][-1]["dynamodb"]["SequenceNumber"])
            for shard in database.api.stream("Orders")["Shards"]
            if "EndingSequenceNumber" not in shard["SequenceNumberRange"]
        )

    wait_until("the trigger's checkpoint is stored", checkpointed)
    destination.close()  # Later records stay undelivered.
    return sorted(events)


def write_log_tail(api: Api, orders: list[Json]) -> list[Json]:
    api.call(
        "TagResource", ResourceArn=api.describe("Orders")["TableArn"], Tags=[{"Key": "tail", "Value": TAIL_MARKER}]
    )
    api.create_table(dataset.BLOBS)
    blobs = [{"id": {"N": n}, "part": {"B": dataset.binary(0, b)}} for n in ("-2.5", "0", "1000") for b in (0, 255)]
    api.call("BatchWriteItem", RequestItems={"Blobs": [{"PutRequest": {"Item": blob}} for blob in blobs]})
    return update_and_delete(api, orders, 2) + write_special_items(api, "tail") + write_round(api, 5, TAIL_MARKER)


def read_contents(database: Database) -> Json:
    api = database.api
    tables = [table for table in api.call("ListTables")["TableNames"] if table != vectors.TABLE]
    return {
        "reopenAt": REOPEN_AT,
        "port": api.port,
        "items": {table: database.items(table) for table in tables},
        "indexRows": database.wait_for_indexes(),
        "records": {table: api.records_by_shard(table) for table in ("Orders", "Sessions")},
        "shardIterators": api.shard_iterators("Orders"),
        "metadata": database.metadata(),
    }


def store_files() -> dict[Path, bytes]:
    """Reads every SST file and RocksDB write-ahead log."""
    return {file: file.read_bytes() for file in DATA.glob("*/partitions/**/*") if file.suffix in (".sst", ".log")}


def expect_tail_only_in_raft_logs(flushed: dict[Path, bytes], encrypted: bool) -> None:
    """SST files are compressed, so a search cannot prove absence. They must be unchanged instead."""
    stores = store_files()
    expect(any(file.suffix == ".sst" for file in stores), "No data was flushed")
    expect(stores.items() <= flushed.items(), "A store changed while the tail was written. Repeat the recording.")
    marked = [file for file in DATA.rglob("*") if file.is_file() and TAIL_MARKER.encode() in file.read_bytes()]
    logs = [file for file in marked if file.name.startswith("log_")]
    # Routers and nodes cache the cluster map, which includes the tag. Cluster backups archive its changes.
    others = [file for file in marked if file not in logs and "map" not in file.name]
    others = [file for file in others if "cluster-backups" not in file.parts]
    expect(not others, f"The tail is also in {others}")
    readable = 1 if encrypted else 4  # The control plane, and three nodes unless they encrypt their logs.
    expect(len({file.parts[1] for file in logs}) == readable, f"{readable} processes must have the tail: {logs}")
    print(f"The tail is in {len(logs)} Raft log segments; all {len(stores)} store files are unchanged.")
