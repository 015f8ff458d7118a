"""Records and checks running triggers with a command and a file, on the table Ledger."""

from pathlib import Path

from .assertions import expect, wait_until
from .database import Database

# These are outside the archive, so a check sees only new deliveries.
DIRECTORIES = [Path("file-trigger"), Path("command-trigger")]
DEAD_LETTERS = Path("dead-letters")


def delivered(key: str) -> list[bool]:
    """Returns for each trigger whether it has delivered a change of an item."""
    return [any(f'"{key}"' in file.read_text() for file in each.rglob("*") if file.is_file()) for each in DIRECTORIES]


def put_and_await_delivery(database: Database, key: str) -> None:
    database.api.call("PutItem", TableName="Ledger", Item={"id": {"S": key}})
    wait_until(f"both triggers have delivered {key}", lambda: all(delivered(key)))


def write(database: Database) -> None:
    files, output = (each.resolve() for each in DIRECTORIES)
    database.admin(f"trigger add Ledger --file {files} --start TRIM_HORIZON")
    database.admin(
        f"trigger add Ledger --command 'mkdir -p {output} && cat >> {output}/batches' --start TRIM_HORIZON"
        f" --retries 3 --dead-letter {DEAD_LETTERS.resolve()}"
    )
    put_and_await_delivery(database, "before-the-upgrade")


def stopped(database: Database) -> list[str]:
    return [each["trigger"] for each in database.admin("trigger list")["triggers"] if each["state"] == "STOPPED"]


def check(database: Database) -> None:
    """On an open cluster, the triggers must wait for their approval, and then deliver what was written meanwhile."""
    if not database.api.admin:
        database.api.call("PutItem", TableName="Ledger", Item={"id": {"S": "before-the-approval"}})
        wait_until("both triggers are stopped", lambda: len(stopped(database)) == len(DIRECTORIES))
        expect(not any(delivered("before-the-approval")), "A trigger has delivered without approval")
        for name in stopped(database):
            database.stator.output(f"trigger approve {name} --yes {database.endpoint_flag}")
        wait_until("the approved triggers have caught up", lambda: all(delivered("before-the-approval")))
    put_and_await_delivery(database, "after-the-upgrade")
    expect(not any(delivered("before-the-upgrade")), "A trigger has delivered a record from before its checkpoint")
