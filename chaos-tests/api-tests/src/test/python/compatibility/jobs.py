"""Records and checks the jobs that version 3 added: bulk puts, filtered exports and cluster backups."""

import json
from pathlib import Path

from . import dataset
from .api import Api
from .assertions import Json, expect, expect_equal, wait_until
from .database import DATA, Database

OBJECT_STORE = DATA / "object-store"
BACKED_UP_TABLES = ["Accounts", "Documents", "Stock"]


def describe_bulk_put(api: Api, arn: str) -> Json:
    return dict(api.call("DescribeBulkOperation", BulkOperationArn=arn)["BulkOperationDescription"])


def start_bulk_put(api: Api, table: str, name: str, **members: int) -> str:
    arn: str = api.call(
        "StartBulkPutItems",
        TableName=table,
        InputS3Configuration={"S3Bucket": "bulk", "S3KeyPrefix": f"{name}/", "InputFormat": "DYNAMODB_JSON"},
        OutputS3Configuration={"S3Bucket": "bulk", "OutputType": ["ERROR", "CONDITION_CHECK_FAILURE"]},
        **members,
    )["BulkOperationDescription"]["BulkOperationArn"]
    return arn


def bulk_put(api: Api, table: str, name: str, records: list[Json]) -> str:
    """Runs a bulk put to its end, and returns its ARN."""
    file = OBJECT_STORE / "buckets/bulk" / name / "records.json"
    file.parent.mkdir(parents=True)
    file.write_text("".join(f"{json.dumps(record)}\n" for record in records))
    arn = start_bulk_put(api, table, name)
    wait_until(f"the bulk put {name} ends", lambda: "COMPLETED" in describe_bulk_put(api, arn)["BulkOperationStatus"])
    file.unlink()
    return arn


def put_stock(database: Database, name: str) -> str:
    """Runs a bulk put with a plain record, a true condition, a false condition and an invalid item."""
    plain, added, skipped = ({"id": {"S": f"{name}-{number}"}} for number in range(3))
    records: list[Json] = [
        {"Item": plain},
        {"Item": added, "ConditionExpression": "attribute_not_exists(id)"},
        {"Item": skipped, "ConditionExpression": "attribute_exists(id)"},
        {"Item": {"id": {"N": "1"}}},
    ]
    arn = bulk_put(database.api, "Stock", name, records)
    written = [item for item in database.items("Stock") if item["id"]["S"].startswith(name)]
    expect_equal(f"items of the bulk put {name}", [plain, added], written)
    return arn


def write(database: Database) -> Json:
    api = database.api
    api.create_table(dataset.STOCK)
    bulk_puts = [put_stock(database, "flushed")]
    export = api.call(
        "ExportTableToPointInTime",
        TableArn=api.describe("Accounts")["TableArn"],
        S3Bucket="exports",
        FilterSpecification={"KeyConditionExpression": "id = :id", "ExpressionAttributeValues": {":id": {"S": "a"}}},
    )["ExportDescription"]["ExportArn"]
    wait_until("the export is complete", lambda: "COMPLETED" in str(api.call("DescribeExport", ExportArn=export)))
    database.admin("backup schedule add whole --cluster --daily 04:00 --keep-for 30d")
    database.admin("cluster backup create")
    items = {table: database.items(table) for table in BACKED_UP_TABLES}
    return {"bulkPuts": bulk_puts, "export": export, "backupItems": items}


def describe(database: Database, recorded: Json) -> Json:
    return {
        "bulkPuts": [describe_bulk_put(database.api, arn) for arn in recorded["bulkPuts"]],
        "export": database.api.call("DescribeExport", ExportArn=recorded["export"]),
        "clusterBackups": database.admin("cluster backup list"),
    }


def check(database: Database, expected: Json, newly_secured: bool) -> None:
    recorded = expected["jobs"]
    expect_equal("jobs", recorded["descriptions"], describe(database, recorded), allow_new_fields=True)
    expect_equal("Stock", expected["items"]["Stock"], database.items("Stock"))
    put_stock(database, "upgraded")
    if newly_secured:
        check_open_backup_is_refused(database)
    else:
        database.admin("cluster backup verify latest")
        check_table_restore(database, recorded)
    if newly_secured or not database.api.admin:
        check_cluster_restore(database, recorded)
    if newly_secured:
        database.admin("cluster backup create")
        database.admin("cluster backup verify latest")


def check_open_backup_is_refused(database: Database) -> None:
    result = database.stator.run(f"cluster backup verify latest {database.endpoint_flag}")
    refused = result.returncode == 1 and "Restore into an open cluster" in result.stderr
    expect(refused, f"A secure cluster must refuse unauthenticated metadata:\n{result.stdout}{result.stderr}")


def check_table_restore(database: Database, recorded: Json) -> None:
    options = " ".join(f"--table {table}={table}.old" for table in recorded["backupItems"])
    database.admin(f"cluster restore --backup latest {options}")
    for table, items in recorded["backupItems"].items():
        database.api.wait_until_active(f"{table}.old")
        expect_equal(f"copy of {table}", items, database.items(f"{table}.old"))


def check_cluster_restore(source: Database, recorded: Json) -> None:
    server = source.stator.start(f"local --data restored --port 8300 --object-store {OBJECT_STORE.resolve()}")
    restored = Database(source.stator, server, Path("restored"))
    restored.admin("cluster restore --backup latest --drill")
    for table, items in recorded["backupItems"].items():
        expect_equal(f"restored {table}", items, restored.items(table))
    server.kill()
