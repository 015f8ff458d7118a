"""A running cluster, and what clients can read from it."""

import json
import re
from pathlib import Path
from typing import Any

from .api import Api
from .assertions import Json, wait_until
from .processes import Server, Stator
from .signing import Administrator

DATA = Path("stator-data")  # The default of `stator local`.
START_COMMANDS = {"local": "local", "secure": "local --secure", "cluster": f"cluster start --dir {DATA}"}
ESTIMATES = {"ItemCount", "TableSizeBytes", "IndexSizeBytes"}
TRIGGER_PROGRESS = {"router", "token", "lagMillis", "delivered", "note", "lastError", "lastErrorMillis", "shards"}


def without(names: set[str], value: Any) -> Any:
    """Removes the named fields at every depth."""
    return json.loads(json.dumps(value), object_hook=lambda part: {k: v for k, v in part.items() if k not in names})


def in_canonical_order(values: list[Json]) -> list[Json]:
    return sorted(values, key=lambda value: json.dumps(value, sort_keys=True))


class Database:
    def __init__(self, stator: Stator, server: Server, directory: Path = DATA, port: int | None = None) -> None:
        """Without a port, waits until the server prints its example AWS CLI command, which means that it is ready."""

        def ports() -> list[str]:
            server.expect_running()
            return re.findall(r"(?:--endpoint-url |AWS_ENDPOINT_URL=)https?://\S+:(\d+)\s", server.output())

        if port is None:
            wait_until("the server prints its endpoint", ports)
            port = int(ports()[0])
        self.stator = stator
        self.server = server
        keys = directory / "security"
        self.api = Api(port, stator.now, Administrator(keys / "admin") if keys.exists() else None)
        self.endpoint_flag = f"--endpoint 127.0.0.1:{self.api.port}"
        if self.api.admin:
            self.endpoint_flag = f"--endpoint https://127.0.0.1:{self.api.port} --security-dir {keys}"
            stator.environment |= {"AWS_ACCESS_KEY_ID": self.api.admin.key_id}
            stator.environment |= {"AWS_SECRET_ACCESS_KEY": self.api.admin.secret}

    def admin(self, command: str) -> Json:
        return self.stator.json(f"{command} {self.endpoint_flag}")

    def verify(self) -> None:
        self.stator.output(f"cluster verify {self.endpoint_flag}")
        self.stator.output(f"cluster verify --indexes {self.endpoint_flag}")

    def items(self, table: str) -> list[Json]:
        return in_canonical_order(self.api.scan(table, ConsistentRead=True))

    def index_rows(self, index: str) -> list[Json]:
        return in_canonical_order(self.api.scan("Orders", IndexName=index))

    def wait_for_indexes(self) -> dict[str, list[Json]]:
        """Waits until each index of Orders has exactly the rows that the items imply, and returns them."""
        table, items = self.api.describe("Orders"), self.items("Orders")
        rows = {}
        for index in table["LocalSecondaryIndexes"] + table["GlobalSecondaryIndexes"]:
            keys = {key["AttributeName"] for key in table["KeySchema"] + index["KeySchema"]}
            projected = [item for item in items if keys <= item.keys()]
            if index["Projection"]["ProjectionType"] != "ALL":
                names = keys.union(index["Projection"].get("NonKeyAttributes", []))
                projected = [{name: item[name] for name in names & item.keys()} for item in projected]
            rows[index["IndexName"]] = in_canonical_order(projected)
        wait_until("the indexes match the items", lambda: rows == {name: self.index_rows(name) for name in rows})
        return rows

    def metadata(self) -> Json:
        status = self.api.status()
        return {
            "clusterId": status["clusterId"],
            "nodes": [{name: node[name] for name in ("id", "az")} for node in status["nodes"]],
            "partitions": [{name: part[name] for name in ("id", "start", "end")} for part in status["partitions"]],
            "tables": [self.table_metadata(table) for table in self.api.call("ListTables")["TableNames"]],
            "jobs": without({"what", "progress", "why"}, self.admin("cluster jobs")["jobs"]),
            "triggers": [
                without(TRIGGER_PROGRESS | {"state"}, trigger) | {"paused": trigger["state"] in ("PAUSING", "PAUSED")}
                for trigger in self.admin("trigger list")["triggers"]
            ],
        }

    def table_metadata(self, table: str) -> Json:
        description = self.api.describe(table)
        return {
            "description": without(ESTIMATES, description),
            "tags": in_canonical_order(
                self.api.call("ListTagsOfResource", ResourceArn=description["TableArn"])["Tags"]
            ),
            "timeToLive": self.api.call("DescribeTimeToLive", TableName=table),
            "stream": self.api.stream(table) if "LatestStreamArn" in description else None,
        }
