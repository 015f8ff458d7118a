"""Records and checks backup schedules with the backups that they made, on a pre-split table."""

from . import dataset
from .api import Api
from .assertions import Json, expect, expect_equal, wait_until
from .database import Database

LEDGER = dataset.simple_table("Ledger") | {
    "BillingMode": "PROVISIONED",
    "ProvisionedThroughput": {"ReadCapacityUnits": 100, "WriteCapacityUnits": 2000},
    "StreamSpecification": {"StreamEnabled": True, "StreamViewType": "KEYS_ONLY"},
}
DELETED_TABLE = "Drafts"
FREQUENT_MINUTES = 14  # The second run is due after the recording, and before the fixture is opened.
SCHEDULES = {
    "frequent": f"--every {FREQUENT_MINUTES}m --keep 1 --table Ledger",
    "rare": f"--every 6h --keep 8 --keep-for 30d --table Ledger --table {DELETED_TABLE}",
    "removed": "--every 6h --keep 1 --table Ledger",
}


def backups(api: Api) -> dict[str, str]:
    """Returns the names of the complete backups of both tables by ARN."""
    return {
        each["BackupArn"]: each["BackupName"]
        for each in api.call("ListBackups", BackupType="ALL")["BackupSummaries"]
        if each["TableName"] in ("Ledger", DELETED_TABLE) and each["BackupStatus"] == "AVAILABLE"
    }


def write(database: Database, reopen_at: int) -> Json:
    api = database.api
    partitions = len(api.status()["partitions"])
    api.create_table(LEDGER)
    wait_until("Ledger is pre-split", lambda: len(api.status()["partitions"]) > partitions)
    api.create_table(dataset.simple_table(DELETED_TABLE))
    items = [{"id": {"S": name}} for name in "abcdef"]
    for table in "Ledger", DELETED_TABLE:
        api.call("BatchWriteItem", RequestItems={table: [{"PutRequest": {"Item": item}} for item in items]})
    for name, options in SCHEDULES.items():
        database.admin(f"backup schedule add {name} {options}")
    expect(api.clock() + FREQUENT_MINUTES * 60 < reopen_at, "Recording took too long. Repeat it on an idle machine.")
    api.call("CreateBackup", TableName="Ledger", BackupName="frequent-on-demand")
    wait_until("the backups are available", lambda: len(backups(api)) == 5)
    database.admin("backup schedule remove removed")
    api.call("DeleteTable", TableName=DELETED_TABLE)
    wait_until("the table is deleted", lambda: DELETED_TABLE not in api.call("ListTables")["TableNames"])
    return {"backups": backups(api), "items": items}


def check(database: Database, recorded: Json) -> None:
    """The schedule that is due must replace its own backup, and all other backups must stay."""
    api = database.api
    replaced = next(arn for arn, name in recorded["backups"].items() if name.startswith("frequent-2020"))
    wait_until("the schedule has replaced its backup", lambda: replaced not in backups(api))
    found = backups(api)
    kept = {arn: name for arn, name in recorded["backups"].items() if arn != replaced}
    expect_equal("kept backups", kept, found, allow_new_fields=True)
    expect_equal("new backups", ["frequent"], [name.split("-")[0] for arn, name in found.items() if arn not in kept])
    arn = next(arn for arn in kept if f"table/{DELETED_TABLE}/" in arn)
    api.call("RestoreTableFromBackup", BackupArn=arn, TargetTableName="Undeleted")
    api.wait_until_active("Undeleted")
    expect_equal("the deleted table's backup", recorded["items"], database.items("Undeleted"))
