"""The time to back up and restore a table, against writing it with BatchWriteItem.

Uses the main configuration, without other load. The object store is a directory, and backups are not paced.
Each round writes a new table, and counts the restored items. Takes about 10 minutes.
"""

import itertools
import time
from collections.abc import Generator, Iterator, Mapping
from functools import partial

from harness import dynamodb, method, orders
from harness.builds import Build
from harness.client import Client
from harness.load import CHOOSE_NEXT
from harness.options import (
    Options,
    Parser,
    add_baseline,
    add_partitions,
    add_servers,
    cluster,
    positive,
)
from harness.processes import BenchmarkError, progress
from harness.results import Table, comparison_table
from harness.stator import Stator

UNPACED = "--set=backup.cpu-percent=100"


def add_options(parser: Parser) -> None:
    add_baseline(parser)
    add_partitions(parser)
    add_servers(parser, warmup=None, items=200_000)
    parser.add_argument("--rounds", type=positive, default=3, metavar="N", help="tables, of which the first meets new servers (default: %(default)s)")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    measures = method.repeat_scenario(builds, cluster(options)._replace(flags=(UNPACED,)), partial(rounds, options), options.rounds)
    setup = (
        f"Measured on {cluster(options)}, with {options.items:,} items of 1 KB, no index, no other load and no warm-up. BatchWriteItem has {dynamodb.FILL_CLIENTS} clients, and the backup starts when they finish. "
        "The object store is a directory on the servers' disk, and backups are not paced. A restore lasts until the table is `ACTIVE`."
    )
    yield comparison_table("backup", f"{setup} {method.describe_rounds(options.rounds)}", measures)


def rounds(options: Options, stator: Stator) -> Generator[method.Figures, None, None]:
    client = stator.client
    for number in itertools.count():
        source, target = f"Source{number}", f"Restored{number}"
        progress(f"Writing, backing up and restoring {options.items:,} items")
        dynamodb.create_table(client, source, ["pk", "sk"])
        written = dynamodb.fill(stator.endpoint(), source, options.items, orders.key(CHOOSE_NEXT) | orders.ORDER)
        started = time.monotonic()
        arn = client.call("CreateBackup", TableName=source, BackupName=source)["BackupDetails"]["BackupArn"]
        for _ in stator.poll("the backup did not finish", seconds=3600):
            if client.call("DescribeBackup", BackupArn=arn)["BackupDescription"]["BackupDetails"]["BackupStatus"] != "CREATING":
                break
        backed_up = time.monotonic()
        client.call("RestoreTableFromBackup", BackupArn=arn, TargetTableName=target)
        dynamodb.await_active(client, target)
        restored = time.monotonic() - backed_up
        if (count := count_items(client, target)) != options.items:
            raise BenchmarkError(f"the restored table has {count} of {options.items} items")
        yield {"BatchWriteItem, s": written, "Backup, s": backed_up - started, "Restore, s": restored, "Restore / BatchWriteItem": restored / written}


def count_items(client: Client, table: str) -> int:
    count = 0
    start: dict[str, object] = {}
    while True:
        page = client.call("Scan", TableName=table, Select="COUNT", ConsistentRead=True, **start)
        count += int(page["Count"])
        if "LastEvaluatedKey" not in page:
            return count
        start["ExclusiveStartKey"] = page["LastEvaluatedKey"]
