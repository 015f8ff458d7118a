"""Records and checks the directories of a release that was killed during an operation."""

from pathlib import Path

from .. import archive, dataset
from ..assertions import Json, expect, expect_equal, wait_until
from ..data_record import RECORDED_AT, split, write_round
from ..database import Database, in_canonical_order, without
from ..processes import Stator
from .deployment import Deployment
from .interruptions import (
    INTERRUPTIONS,
    count_payment,
    payments,
    scan_order,
    write_bulk_input,
)

REOPEN_AT = RECORDED_AT + 5 * 60  # Transaction tokens are still valid.


def stream_records(database: Database) -> list[Json]:
    shards = database.api.records_by_shard("Orders")
    return sorted((record for records in shards.values() for record in records), key=lambda each: str(each["eventID"]))


def record(stator: Stator, operation: str, file: Path) -> None:
    interruption = INTERRUPTIONS[operation]
    stator.set_clock(RECORDED_AT)
    deployment = Deployment(stator, interruption.servers, with_failpoints=True)
    database = deployment.database
    database.api.create_table(dataset.ORDERS)
    orders = write_round(database.api, 1, "initial")
    job = split(database, scan_order(database.api)[6])
    orders += write_round(database.api, 2, "after-the-split")
    expected: Json = {"orders": in_canonical_order(orders), "records": stream_records(database)}
    expected["operation"] = interruption.interrupt(deployment, job)
    expect(stator.now() < REOPEN_AT, "Recording took too long. Repeat it on an idle machine.")
    archive.pack(file, expected, stator.launcher)


def check(stator: Stator, operation: str, file: Path) -> None:
    interruption = INTERRUPTIONS[operation]
    expected = archive.unpack(file)
    if operation == "bulk-put":
        write_bulk_input()
    stator.set_clock(REOPEN_AT)
    database = Deployment(stator, interruption.servers, with_failpoints=False).database
    interruption.check(database, expected["operation"])
    check_contents(database, expected)
    if interruption.servers:  # `stator local` finalizes when it starts.
        database.admin("upgrade finalize")
    wait_until("the upgrade is complete", lambda: database.admin("upgrade status")["state"] == "CURRENT")
    check_features(database, expected)
    database.verify()


def check_contents(database: Database, expected: Json) -> None:
    """Only transactions change the recorded orders. Each change must have one stream record."""
    orders = database.items("Orders")
    expect_equal("Orders", expected["orders"], in_canonical_order(without({"payments"}, orders)))
    database.wait_for_indexes()
    records = stream_records(database)
    inserts = [record for record in records if record["eventName"] == "INSERT"]
    expect_equal("stream", expected["records"], inserts, allow_new_fields=True)
    expect_equal("records of transactions", sum(payments(database)), len(records) - len(inserts))


def check_features(database: Database, expected: Json) -> None:
    """Splits and merges the partitions that the interrupted operation has left, and writes to all of them."""
    job = split(database, scan_order(database.api)[10])
    before = payments(database)
    database.api.call("TransactWriteItems", **count_payment("after-the-upgrade"))
    database.admin(f"cluster merge {job['partition']} {job['child']}")
    expect_equal("payments", [count + 1 for count in before], payments(database))
    check_contents(database, expected)
