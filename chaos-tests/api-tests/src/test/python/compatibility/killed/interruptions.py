"""Operations during which a release is killed. Each proves that it was incomplete, and checks how it ends."""

import json
import os
import re
import signal
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from .. import dataset, jobs
from ..api import Api, request
from ..assertions import Json, expect, expect_equal, wait_until
from ..database import Database, in_canonical_order
from .deployment import Deployment, metrics_port

BULK_INPUT = jobs.OBJECT_STORE / "buckets/bulk/interrupted/records.json"
BULK_ITEMS = 6000  # At the lowest rate limit, they take 18 seconds.


class Interruption(NamedTuple):
    servers: int
    interrupt: Callable[[Deployment, Json], Json]  # It also gets the job that has split Orders.
    check: Callable[[Database, Json], None]


def layout(api: Api) -> dict[str, list[str]]:
    """Returns the nodes of each partition by its ID."""
    partitions = api.status()["partitions"]
    return {str(each["id"]): sorted(replica["node"] for replica in each["replicas"]) for each in partitions}


def scan_order(api: Api) -> list[str]:
    return list(dict.fromkeys(item["customer"]["S"] for item in api.scan("Orders", ConsistentRead=True)))


def interrupt_split(deployment: Deployment, split: Json) -> Json:
    """The parent has given up the range on one replica, and the child does not exist yet."""
    database = deployment.database
    before, customer = layout(database.api), scan_order(database.api)[9]
    deployment.halt_during(f"cluster split {split['child']} --at Orders:{customer}", "SPLIT_WRITTEN")
    return {"before": before}


def check_split(database: Database, recorded: Json) -> None:
    job = finished_job(database)
    expect_equal("state of a split that was committed", "DONE", job["state"])
    expect_layout(database, recorded["before"] | {str(job["child"]): recorded["before"][str(job["partition"])]})


def interrupt_merge(deployment: Deployment, split: Json) -> Json:
    """The left partition has copied rows, and the right one is frozen."""
    before = layout(deployment.database.api)
    deployment.halt_during(f"cluster merge {split['partition']} {split['child']}", "RIGHT_KNOWN_FROZEN")
    return {"before": before}


def check_merge(database: Database, recorded: Json) -> None:
    job = finished_job(database)
    merged = {key: nodes for key, nodes in recorded["before"].items() if key != str(job["right"])}
    expect_layout(database, merged if job["state"] == "DONE" else recorded["before"])


def interrupt_move(deployment: Deployment, split: Json) -> Json:
    """The target has become a voter. The second failpoint keeps any node from reporting the end of the move."""
    before, partition = layout(deployment.database.api), str(split["child"])
    target, source = sorted((deployment.node_id(0), deployment.node_id(3)), key=lambda node: node in before[partition])
    deployment.halt_during(f"cluster move {partition} --from {source} --to {target}", "VOTER_JOINED", "VOTERS_CHANGED")
    return {"before": before}


def check_move(database: Database, recorded: Json) -> None:
    job = finished_job(database)
    expect_equal("state of a move whose target had joined", "DONE", job["state"])
    nodes = {*recorded["before"][str(job["partition"])], job["to"]} - {job["from"]}
    expect_layout(database, recorded["before"] | {str(job["partition"]): sorted(nodes)})


def finished_job(database: Database) -> Json:
    """Waits for the end of all jobs, and returns the last one."""
    found: list[Json] = []

    def finished() -> bool:
        found[:] = sorted(database.admin("cluster jobs")["jobs"], key=lambda job: int(job["job"]))
        return all(job["state"] != "RUNNING" for job in found)

    wait_until("the interrupted job has ended", finished)
    print("The interrupted job:", found[-1])
    return found[-1]


def expect_layout(database: Database, expected: Json) -> None:
    wait_until(f"the partitions are {expected}", lambda: layout(database.api) == expected)


def count_payment(token: str) -> Json:
    """Returns a transaction that changes an order of every customer."""
    add = {"UpdateExpression": "ADD payments :one", "ExpressionAttributeValues": {":one": {"N": "1"}}}
    keys = [dataset.order_key(customer, 1) for customer in dataset.CUSTOMERS]
    actions = [{"Update": {"TableName": "Orders", "Key": key, **add}} for key in keys]
    return {"TransactItems": actions, "ClientRequestToken": token}


def payments(database: Database) -> list[int]:
    return [int(item.get("payments", {"N": 0})["N"]) for item in database.items("Orders") if item["id"]["N"] == "1"]


def has_locks(index: int) -> bool:
    metrics = request(metrics_port(index), "GET", "/metrics").body
    return any(float(value) for value in re.findall(r"(?m)^stator_partition_transaction_locks\S* (\S+)$", metrics))


def interrupt_transaction(deployment: Deployment, split: Json) -> Json:
    """One partition has locked its items, and the leader of the other is suspended."""
    database = deployment.database
    for partition, index in (split["partition"], 0), (split["child"], 2):
        database.admin(f"cluster transfer {partition} --to {deployment.node_id(index)}")
    database.api.call("TransactWriteItems", **count_payment("complete"))  # The router now knows the leaders.
    wait_until("no item is locked", lambda: not has_locks(0))
    with ThreadPoolExecutor(1) as pool:
        deployment.servers[2].send(signal.SIGSTOP)
        reply = pool.submit(database.api.send_operation, "TransactWriteItems", count_payment("interrupted"))
        wait_until("the transaction has locks", lambda: has_locks(0) or reply.done())
        deployment.servers[1].send(signal.SIGSTOP)  # Without a majority, no lock can be released.
        locked = has_locks(0)
        deployment.kill()
        expect(locked and reply.exception(), "The transaction ended before the kill. Repeat the recording.")
    return {}


def check_transaction(database: Database, _: Json) -> None:
    found = set(payments(database))
    expect(found in ({1}, {2}), f"The transaction must change all items or none, but the payments are {found}")

    def repeated() -> bool:
        return database.api.attempt("TransactWriteItems", **count_payment("interrupted")).status == 200

    wait_until("the locks are released and a retry succeeds", repeated)
    database.api.call("TransactWriteItems", **count_payment("complete"))
    expect_equal("payments after a retry of each transaction", [2] * len(dataset.CUSTOMERS), payments(database))


def bulk_items() -> list[Json]:
    return [{"id": {"S": str(number)}, "filler": {"S": "x" * 3000}} for number in range(BULK_ITEMS)]


def write_bulk_input() -> None:
    """The input is not archived. Its size and time identify it, so they are the same in every run."""
    BULK_INPUT.parent.mkdir(parents=True, exist_ok=True)
    BULK_INPUT.write_text("".join(f"{json.dumps({'Item': item})}\n" for item in bulk_items()))
    os.utime(BULK_INPUT, (0, 1_000_000_000))


def interrupt_bulk_put(deployment: Deployment, _: Json) -> Json:
    """Some records are written, and a client has deleted one of them."""
    api = deployment.database.api
    api.create_table(dataset.STOCK)
    write_bulk_input()
    arn = jobs.start_bulk_put(api, "Stock", "interrupted", MaxWriteRequestUnits=1024)
    wait_until("the bulk put reports progress", lambda: jobs.describe_bulk_put(api, arn)["ProcessedItemCount"] > 0)
    written = api.scan("Stock", ConsistentRead=True, ProjectionExpression="id", Limit=1000)
    deleted = max(written, key=lambda key: int(key["id"]["S"]))  # The most likely to be after the checkpoint.
    api.call("DeleteItem", TableName="Stock", Key=deleted)
    status = jobs.describe_bulk_put(api, arn)["BulkOperationStatus"]
    deployment.kill()
    expect(status == "IN_PROGRESS" and len(written) < BULK_ITEMS * 0.75, "The bulk put was nearly complete")
    print(f"The bulk put had written {len(written)} of {BULK_ITEMS} items.")
    BULK_INPUT.unlink()
    return {"arn": arn, "deleted": deleted["id"]}


def check_bulk_put(database: Database, recorded: Json) -> None:
    api, arn = database.api, recorded["arn"]
    wait_until("the bulk put ends", lambda: jobs.describe_bulk_put(api, arn)["BulkOperationStatus"] != "IN_PROGRESS")
    counts = {"BulkOperationStatus": "COMPLETED", "ProcessedItemCount": BULK_ITEMS, "FailedItemCount": 0}
    expect_equal("bulk put", counts, jobs.describe_bulk_put(api, arn), allow_new_fields=True)
    items = in_canonical_order([item for item in bulk_items() if item["id"] != recorded["deleted"]])
    expect_equal("Stock", items, in_canonical_order(api.scan("Stock", ConsistentRead=True, Limit=1000)))
    jobs.put_stock(database, "upgraded")


# `stator local` is one process, so a failpoint kills all its replicas at once. It has no spare node for a move.
INTERRUPTIONS = {
    "split": Interruption(0, interrupt_split, check_split),
    "merge": Interruption(0, interrupt_merge, check_merge),
    "bulk-put": Interruption(0, interrupt_bulk_put, check_bulk_put),
    "move": Interruption(4, interrupt_move, check_move),
    "transaction": Interruption(3, interrupt_transaction, check_transaction),
}
