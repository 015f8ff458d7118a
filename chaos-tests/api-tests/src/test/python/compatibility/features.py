"""Records and checks the stored features that version 2 added, on the table Accounts."""

import json
import math

from . import dataset
from .api import Api
from .assertions import Json, expect_equal, wait_until
from .database import Database, without

SCALED = {"ServiceNamespace": "dynamodb"}
TARGET = SCALED | {"ResourceId": "table/Accounts", "ScalableDimension": "dynamodb:table:ReadCapacityUnits"}


def deposit(api: Api, token: str) -> None:
    """Adds to two balances in a transaction that includes every partition of Orders."""
    add = {"UpdateExpression": "ADD balance :one", "ExpressionAttributeValues": {":one": {"N": "1"}}}
    exists = {"TableName": "Orders", "ConditionExpression": "attribute_exists(id)"}
    actions: list[Json] = [{"Update": {"TableName": "Accounts", "Key": {"id": {"S": name}}, **add}} for name in "ab"]
    actions += [{"ConditionCheck": {"Key": dataset.order_key(name, 4), **exists}} for name in dataset.CUSTOMERS]
    api.call("TransactWriteItems", TransactItems=actions, ClientRequestToken=token)


def recovery_window(api: Api) -> Json:
    description = api.call("DescribeContinuousBackups", TableName="Accounts")["ContinuousBackupsDescription"]
    return dict(description["PointInTimeRecoveryDescription"])


def wait_until_archived(api: Api) -> int:
    """Returns a restorable time that is after every write so far."""
    time = math.ceil(api.clock()) + 1
    wait_until("the writes are archived", lambda: recovery_window(api).get("LatestRestorableDateTime", 0) >= time)
    return time


def configure(database: Database, arn: str) -> None:
    api = database.api
    database.admin("cluster settings set balancer.node-timeout 17m")
    database.admin("backup schedule add nightly --daily 03:00 --keep-for 30d --table Accounts")
    deny = {"Effect": "Deny", "Principal": "*", "Action": "dynamodb:DeleteItem", "Resource": arn}
    api.call("PutResourcePolicy", ResourceArn=arn, Policy=json.dumps({"Version": "2012-10-17", "Statement": [deny]}))
    api.call("UpdateContributorInsights", TableName="Accounts", ContributorInsightsAction="ENABLE")
    api.call("RegisterScalableTarget", MinCapacity=5, MaxCapacity=50, **TARGET)
    metric = {"PredefinedMetricType": "DynamoDBReadCapacityUtilization"}
    api.call(
        "PutScalingPolicy",
        PolicyName="reads",
        PolicyType="TargetTrackingScaling",
        TargetTrackingScalingPolicyConfiguration={"TargetValue": 70, "PredefinedMetricSpecification": metric},
        **TARGET,
    )


def write(database: Database) -> Json:
    """Returns the backup, the export and a restorable time, with the items that a restore must produce."""
    api = database.api
    api.create_table(dataset.ACCOUNTS)
    arn = api.describe("Accounts")["TableArn"]
    configure(database, arn)
    deposit(api, "before-the-backup")
    backup = api.call("CreateBackup", TableName="Accounts", BackupName="first")["BackupDetails"]["BackupArn"]
    wait_until("the backup is available", lambda: "AVAILABLE" in str(api.call("DescribeBackup", BackupArn=backup)))
    recorded = {"backup": backup, "backupItems": database.items("Accounts")}
    recovery = {"PointInTimeRecoveryEnabled": True, "RecoveryPeriodInDays": 7}
    api.call("UpdateContinuousBackups", TableName="Accounts", PointInTimeRecoverySpecification=recovery)
    wait_until("the first base is complete", lambda: "EarliestRestorableDateTime" in recovery_window(api))
    deposit(api, "after-the-base")
    recorded |= {"restoreTime": wait_until_archived(api), "restoreItems": database.items("Accounts")}
    export = api.call("ExportTableToPointInTime", TableArn=arn, S3Bucket="exports")["ExportDescription"]["ExportArn"]
    wait_until("the export is complete", lambda: "COMPLETED" in str(api.call("DescribeExport", ExportArn=export)))
    return recorded | {"export": export}


def write_log_tail(api: Api) -> None:
    deposit(api, "in-the-log-tail")


def describe(database: Database, recorded: Json) -> Json:
    api = database.api
    settings = database.admin("cluster settings")["settings"]
    schedules = database.admin("backup schedule list")
    schedules["schedules"] = [each for each in schedules["schedules"] if each["name"] != "frequent"]  # It runs again.
    return {
        "setting": next(each["value"] for each in settings if each["name"] == "balancer.node-timeout"),
        "schedules": schedules,
        "policy": api.call("GetResourcePolicy", ResourceArn=api.describe("Accounts")["TableArn"]),
        "insights": api.call("DescribeContributorInsights", TableName="Accounts"),
        "scalableTargets": api.call("DescribeScalableTargets", **SCALED),
        "scalingPolicies": api.call("DescribeScalingPolicies", **SCALED),
        "backup": api.call("DescribeBackup", BackupArn=recorded["backup"]),
        "export": api.call("DescribeExport", ExportArn=recorded["export"]),
        "recovery": without({"EarliestRestorableDateTime", "LatestRestorableDateTime"}, recovery_window(api)),
    }


def check(database: Database, expected: Json, same_caller: bool) -> None:
    api, recorded = database.api, expected["features"]
    if same_caller:  # A transaction token belongs to its caller.
        write_log_tail(api)
    else:  # The cluster was just secured, so the archive begins a new base with a key.
        wait_until_archived(api)
    expect_equal("Accounts after a repeated transaction", expected["items"]["Accounts"], database.items("Accounts"))
    deposit(api, "after-the-upgrade")
    expect_equal("features", recorded["descriptions"], describe(database, recorded), allow_new_fields=True)
    api.call("RestoreTableFromBackup", BackupArn=recorded["backup"], TargetTableName="FromBackup")
    for table, time in ("BeforeUpgrade", recorded["restoreTime"]), ("AfterUpgrade", wait_until_archived(api)):
        api.call("RestoreTableToPointInTime", SourceTableName="Accounts", TargetTableName=table, RestoreDateTime=time)
    restored = {
        "FromBackup": recorded["backupItems"],
        "BeforeUpgrade": recorded["restoreItems"],
        "AfterUpgrade": database.items("Accounts"),
    }
    for table, items in restored.items():
        api.wait_until_active(table)
        expect_equal(table, items, database.items(table))
