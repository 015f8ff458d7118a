"""Records and checks what version 4 added: its settings, the metadata backup and the history of events."""

from .api import Api, parse
from .assertions import Json, expect, expect_equal, wait_until
from .database import DATA, Database

METADATA_BACKUP = DATA / "metadata.backup"
SETTINGS = {"balancer.leader-zone": "A", "routing.zone-local-reads": "false", "pitr.default-days": "3"}
LATER_SETTINGS = {"capacity.physical-partitions": "true", "capacity.table-quota": "50000"}


def table_events(api: Api) -> list[int]:
    """Returns the times of the events of Stock. Their text may change."""
    headers = {"Content-Type": "application/json", "X-Stator-Console": "1"}
    response = api.send("POST", "/console/api/history/events", headers, '{"table": "Stock"}')
    expect(response.status == 200, f"events: {response}")
    return [event["millis"] for event in parse(response.body)["events"]]


def write(database: Database) -> Json:
    database.stator.output(f"metadata backup {METADATA_BACKUP} {database.endpoint_flag}")
    events = [] if database.api.admin else table_events(database.api)  # A secure console needs a session.
    expect(events or database.api.admin, "Stock has no events")
    inspected = database.stator.json(f"metadata inspect {METADATA_BACKUP}")
    return {"metadata": inspected, "events": events, "settings": LATER_SETTINGS}


def write_log_tail(database: Database) -> None:
    """Call this after the last table is created, because the default would start to archive a later one."""
    for name, value in (SETTINGS | LATER_SETTINGS).items():
        database.admin(f"cluster settings set {name} {value}")
    database.api.call("DeleteItem", TableName="Stock", Key={"id": {"S": "absent"}})  # Recorded for deduplication.


def check(database: Database, recorded: Json) -> None:
    inspected = database.stator.json(f"metadata inspect {METADATA_BACKUP}")
    expect_equal("metadata backup", recorded["metadata"], inspected, allow_new_fields=True)
    if not database.api.admin:
        wait_until("the events are listed", lambda: set(recorded["events"]) <= set(table_events(database.api)))
    settings = {each["name"]: each["value"] for each in database.admin("cluster settings")["settings"]}
    expect_equal("settings", SETTINGS | recorded.get("settings", {}), settings, allow_new_fields=True)
    database.admin("cluster settings reset pitr.default-days")  # Later checks create tables that need no archive.
