"""Start time and first requests of `stator local`, against another build or dynalite.

Each round starts a new process of each system, and measures it without a warm-up, as one client of a test suite sees it.
Stator runs as `stator local --single-node --in-memory`. A round takes about 5 seconds for each system, including the control.
To compare only the start, which is quicker:

  compare local --start-only --rounds 20 --baseline DIR
"""

import json
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path

from harness import dynamodb, method
from harness.builds import CHECKOUT, Build
from harness.client import Client
from harness.load import CHOOSE_NEXT, KEY, Endpoint, Load
from harness.options import Options, Parser, add_baseline, positive
from harness.processes import Servers, free_ports, progress, require
from harness.results import Table, comparison_table

SERVE_DYNALITE = "require(process.argv[1])({createTableMs: 0, updateTableMs: 0, deleteTableMs: 0}).listen(Number(process.argv[2]), '127.0.0.1')"
TABLE = "Items"


def add_options(parser: Parser) -> None:
    add = parser.add_argument
    add_baseline(parser)
    add("--dynalite", action="store_true", help="also measure dynalite, in memory and without table delays; needs Node.js and npm")
    add("--start-only", action="store_true", help="stop each process after its first item")
    add("--three-nodes", action="store_true", help="leave out --single-node")
    add("--rounds", type=positive, default=10, metavar="N", help="starts of each system (default: %(default)s)")
    add("--tables", type=positive, default=50, metavar="N", help="tables to create and delete in each round (default: %(default)s)")
    add("--puts", type=positive, default=3000, metavar="N", help="puts of 100 bytes in each round (default: %(default)s)")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    flags = ["--in-memory"] if options.three_nodes else ["--single-node", "--in-memory"]
    commands: dict[str, list[object]] = {name: [build.launcher, "local", *flags, "--port"] for name, build in builds.items()}
    setup = f"Stator runs as `stator local {' '.join(flags)}`, {'with' if builds['Stator'].has_aot_cache else 'without'} an AOT cache."
    if options.dynalite:
        node, module = require("node", "apt-get install nodejs npm"), install_dynalite()
        commands["dynalite"] = [node, "-e", SERVE_DYNALITE, module]
        setup += f" dynalite {json.loads((module / 'package.json').read_text())['version']} runs in memory, without its delays for creating and deleting tables."
    commands["control"] = list(commands.values())[-1]
    progress(f"Starting each of {', '.join(commands)} {options.rounds} times")
    rounds = method.alternate({name: partial(measure_process, command, options) for name, command in commands.items()}, options.rounds)
    load = "" if options.start_only else f" One client sends {options.puts:,} puts of 100 bytes, then creates and deletes {options.tables} tables, without a warm-up. A round reports the median time of each."
    conditions = f"{setup}{load} {method.describe_rounds(options.rounds)}"
    yield comparison_table("local-start" if options.start_only else "local", conditions, method.by_measure(rounds))


def measure_process(command: list[object], options: Options) -> dict[str, float]:
    client = Client(free_ports())
    with Servers() as servers:
        servers.stop_signal = signal.SIGTERM  # so that Stator deletes its data in /dev/shm
        launched = time.monotonic()
        servers.start("server", *command, client.port, STATOR_RUN_DIR=f"{servers.directory}/run")
        for _ in servers.poll("the server did not answer", pause=0.005):
            with suppress(OSError):  # the server is still starting
                socket.create_connection(("127.0.0.1", client.port)).close()  # takes less CPU from the server than a failed call
                client.call("ListTables")
                break
        figures = {"Launch to first answer, ms": (time.monotonic() - launched) * 1e3}
        create_table(client, TABLE)
        client.call("PutItem", TableName=TABLE, Item=dynamodb.item({"k": "first"}))
        figures["Launch to first item in a new table, ms"] = (time.monotonic() - launched) * 1e3
        figures["Server CPU until then, ms"] = servers.cpu().total * 1e3
        figures["Resident memory then, MiB"] = servers.resident_mib()
        if not options.start_only:
            with Load(Endpoint(servers, [client.port]), dynamodb.put(TABLE, {"k": CHOOSE_NEXT + KEY, "v": "x" * 100}), 1, 1) as load:
                figures["PutItem, ms"] = load.run_times(options.puts).p50_ms
            figures["CreateTable until `ACTIVE`, ms"] = median_ms(partial(create_table, client), options.tables)
            figures["DeleteTable until gone, ms"] = median_ms(partial(dynamodb.delete_table, client, pause=0), options.tables)
    return figures


def create_table(client: Client, table: str) -> None:
    keys = {"KeySchema": dynamodb.key_schema(["k"]), "AttributeDefinitions": [{"AttributeName": "k", "AttributeType": "S"}]}
    client.call("CreateTable", TableName=table, BillingMode="PAY_PER_REQUEST", **keys)
    dynamodb.await_active(client, table, pause=0)


def median_ms(action: Callable[[str], None], count: int) -> float:
    durations = []
    for number in range(count):
        started = time.monotonic()
        action(f"table-{number}")
        durations.append(time.monotonic() - started)
    return statistics.median(durations) * 1e3


def install_dynalite() -> Path:
    """Installs the version that api-tests pins, and returns the module's directory."""
    source, home = CHECKOUT / "chaos-tests/api-tests/src/test/resources/dynalite", CHECKOUT / "chaos-tests/api-tests/target/dynalite"
    installed = home / "node_modules/.installed-lock.json"
    if not installed.exists() or installed.read_bytes() != (source / "package-lock.json").read_bytes():
        progress("Installing dynalite")
        shutil.copytree(source, home, dirs_exist_ok=True)
        command = [require("npm", "apt-get install npm"), "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund"]
        subprocess.run(command, cwd=home, stdout=sys.stderr, check=True)
        shutil.copy(source / "package-lock.json", installed)
    return home / "node_modules/dynalite"
