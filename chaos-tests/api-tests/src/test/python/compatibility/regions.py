"""Records and checks two secure regions with a global table, whose replicas have customer keys."""

import base64
import os
from pathlib import Path

from . import archive, dataset
from .assertions import Json, expect, expect_equal, wait_until
from .data_record import RECORDED_AT
from .database import DATA, Database, in_canonical_order
from .processes import Stator

REGIONS = ["us-east-1", "eu-west-1"]
START_COMMAND = f"local --secure --regions {','.join(REGIONS)}"
TABLE = "Payments"
REOPEN_AT = RECORDED_AT + 5 * 60


def key_file(region: str) -> Path:
    return (DATA / f"{region}.key").resolve()


def start(stator: Stator, flags: str = "") -> list[Database]:
    server = stator.start(f"{START_COMMAND} {flags}")
    first = Database(stator, server)
    return [first, Database(stator, server, port=first.api.port + 1)]


def put(database: Database, key: str, value: str) -> Json:
    item = {"id": {"S": key}, "value": {"S": f"secret-{value}"}}
    database.api.call("PutItem", TableName=TABLE, Item=item)
    return item


def wait_for_items(regions: list[Database], items: list[Json]) -> None:
    expected = in_canonical_order(items)
    wait_until("both regions have all items", lambda: all(each.items(TABLE) == expected for each in regions))


def describe(database: Database) -> Json:
    description = database.api.describe(TABLE)
    return {name: description[name] for name in ("TableId", "TableStatus", "SSEDescription", "Replicas")}


def create_table(regions: list[Database]) -> None:
    for name, region in zip(REGIONS, regions, strict=True):
        key_file(name).touch(0o600)
        key_file(name).write_bytes(base64.b64encode(os.urandom(32)))
        region.stator.output(f"keys add payments --file {key_file(name)} {region.endpoint_flag}")
    encryption = {"Enabled": True, "SSEType": "KMS", "KMSMasterKeyId": "alias/payments"}
    regions[0].api.create_table(dataset.simple_table(TABLE) | {"SSESpecification": encryption})


def add_replica(first: Database, second: Database) -> None:
    create = {"RegionName": REGIONS[1], "KMSMasterKeyId": "alias/payments"}
    first.api.call("UpdateTable", TableName=TABLE, ReplicaUpdates=[{"Create": create}])
    wait_until("the replica exists", lambda: second.api.attempt("DescribeTable", TableName=TABLE).status == 200)

    def active(region: Database) -> bool:
        table = region.api.describe(TABLE)
        return {table["TableStatus"], *(replica["ReplicaStatus"] for replica in table["Replicas"])} == {"ACTIVE"}

    wait_until("the replicas are active", lambda: active(first) and active(second))


def record(stator: Stator, file: Path) -> None:
    """The simulated distance keeps the last writes, among them a conflict, from being replicated before the kill."""
    stator.set_clock(RECORDED_AT)
    first, second = regions = start(stator, "--region-round-trip 1s")
    create_table(regions)
    items = [put(first, "copied", "first")]
    add_replica(first, second)
    items.append(put(second, "replicated", "second"))
    wait_for_items(regions, [*items, put(first, "deleted", "first")])
    descriptions = [describe(region) for region in regions]

    put(first, "conflict", "earlier")
    first.api.call("DeleteItem", TableName=TABLE, Key={"id": {"S": "deleted"}})
    pending = [put(first, "from-first", "first"), put(second, "from-second", "second")]
    items += [*pending, put(second, "conflict", "later")]
    replicated = pending[0] in second.items(TABLE) or pending[1] in first.items(TABLE)
    first.server.kill()
    expect(not replicated, "The last writes were replicated before the kill. Repeat the recording.")
    expect(stator.now() < REOPEN_AT, "Recording took too long. Repeat it on an idle machine.")
    readable = [each for each in DATA.rglob("*") if each.is_file() and b"secret-" in each.read_bytes()]
    expect(not readable, f"Items are not encrypted in {readable}")
    archive.pack(file, {"items": items, "descriptions": descriptions}, stator.launcher)


def check(stator: Stator, file: Path) -> None:
    expected = archive.unpack(file)
    stator.set_clock(REOPEN_AT)
    regions = start(stator)
    wait_for_items(regions, expected["items"])
    expect_equal("tables", expected["descriptions"], [describe(region) for region in regions], allow_new_fields=True)
    for region in regions:
        expect_equal("state of the upgrade", "CURRENT", region.admin("upgrade status")["state"])
    check_revocation(regions[1])
    added = [put(region, f"upgraded-{name}", name) for name, region in zip(REGIONS, regions, strict=True)]
    wait_for_items(regions, expected["items"] + added)
    for region in regions:
        region.verify()


def check_revocation(database: Database) -> None:
    """The table must still depend on its customer key."""
    file = key_file(REGIONS[1])
    hidden = file.rename("hidden.key")
    wait_until("the key is revoked", lambda: database.api.attempt("Scan", TableName=TABLE).status == 400)
    expect_equal("status", "INACCESSIBLE_ENCRYPTION_CREDENTIALS", database.api.describe(TABLE)["TableStatus"])
    hidden.rename(file)
    wait_until("the key has returned", lambda: database.api.attempt("Scan", TableName=TABLE).status == 200)
