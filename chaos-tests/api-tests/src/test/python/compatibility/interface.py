"""Uses a build as scripts and monitoring systems do, and notes its exit codes, JSON fields, routes and metrics."""

import json
from concurrent.futures import ThreadPoolExecutor

from . import dataset
from .api import Api, request
from .assertions import Json, expect, wait_until
from .database import Database
from .pins import Pins, json_fields, metrics
from .processes import Server, Stator
from .roles import Roles

ROUTER_PORT = 8000  # The default of the client commands.
ENDPOINT = f"--endpoint 127.0.0.1:{ROUTER_PORT}"
ROUTER_REQUESTS: list[tuple[str, str, Json]] = [
    ("GET", "/", {}),
    ("GET", "/", {"Accept": "text/html"}),
    ("HEAD", "/", {}),
    ("GET", "/metrics", {}),
    ("GET", "/console/status.json", {}),
    ("OPTIONS", "/", {"Origin": "http://localhost", "Access-Control-Request-Method": "POST"}),
]
STATUS_COMMANDS = ["upgrade status", "cluster settings", "cluster members", "cluster balancer status"]
LOCAL_COMMANDS = [  # These need an object store.
    ("cluster backup create", ""),
    ("cluster backup list", ""),
    ("cluster backup verify", "latest"),
    ("cluster backup delete", "latest"),
    ("backup schedule add", "whole --cluster --daily 04:00 --keep-for 30d"),
    ("backup schedule list", ""),
    ("backup schedule remove", "whole"),
    ("backup create", "Orders"),
    ("backup list", ""),
    ("fault set", "latency --table Other --operations GetItem --delay 1ms --access-key other --count 5"),
    ("fault list", ""),
    ("fault clear", ""),
]
EXIT_CODE_COMMANDS = [
    "--version",
    "demo --help",
    "local -h",
    "no-such-command",
    "local --no-such-flag",
    "control-plane --config missing.conf",
    "storage-node --control-plane 127.0.0.1:7100",
    f"router --control-plane 127.0.0.1:7100 --port {ROUTER_PORT}",  # The port is in use.
    "server --az A",
    "cluster start --nodes 1",
    "cluster status --dir missing",
    "cluster status --endpoint 127.0.0.1:9",
    "cluster split 99",
    "trigger pause not-a-trigger",
    f"stream tail Missing {ENDPOINT}",
]


def observe(stator: Stator, pins: Pins) -> None:
    scenario = Scenario(stator, pins)
    control_plane, nodes, router = scenario.start_cluster()
    with ThreadPoolExecutor(2) as pool:  # These steps need no storage node of the cluster.
        steps = [
            pool.submit(scenario.observe_local),
            pool.submit(scenario.observe_exit_codes, EXIT_CODE_COMMANDS),
            pool.submit(scenario.observe_remaining_settings),
            pool.submit(scenario.roles.observe_declared_settings),
        ]
        scenario.observe_cluster(control_plane, nodes, router)
        for step in steps:
            step.result()
    pins.add("router", [f"exit {router.stop()} after SIGTERM"])


def modify_order(api: Api) -> None:
    for phase in "open", "closed":
        api.call("PutItem", TableName="Orders", Item=dataset.order("c1", 1, phase))


class Scenario:
    def __init__(self, stator: Stator, pins: Pins) -> None:
        self.stator = stator
        self.pins = pins
        self.roles = Roles(stator, pins)
        self.api = Api(ROUTER_PORT)

    def command(self, subject: str, arguments: str = "", case: str = "", **variables: str) -> Json:
        """Runs a command with --json, and notes its exit code and fields."""
        result = self.stator.run(f"{subject} {arguments} --json", **variables)
        expect(result.stdout.startswith("{"), f"stator {subject} printed no JSON:\n{result.stdout}{result.stderr}")
        output: Json = json.loads(result.stdout)
        self.pins.add(f"stator {subject} --json{case}", [f"exit {result.returncode}", *json_fields(output)])
        return output

    def start_cluster(self) -> tuple[Server, list[Server], Server]:
        start = self.roles.start
        member = "raft-port=7101 service-port=7100 members=c1=127.0.0.1:7101:7100"
        control_plane = start("control-plane", "config key", f"data=c metrics-port=7102 rejoin=false {member}")
        nodes = [
            start("storage-node", "flag", "data=a az=A service-port=7200 raft-port=7201 metrics-port=7202 reads=lease"),
            start(
                "storage-node",
                "config key",
                "data=b az=B service-port=7300 raft-port=7301 metrics-port=7302 reads=quorum",
            ),
        ]
        router = start("router", "flag", f"data=r port={ROUTER_PORT} metrics-port=8002")
        for server in control_plane, *nodes, router:
            self.roles.wait_for("/ready", server)
        wait_until(
            "the partition has a leader", lambda: any(each["leader"] for each in self.api.status()["partitions"])
        )
        self.api.create_table(dataset.ORDERS)
        return control_plane, nodes, router

    def observe_cluster(self, control_plane: Server, nodes: list[Server], router: Server) -> None:
        self.pins.add("router", [f"table ARN {self.api.describe('Orders')['TableArn']}"])
        self.observe_triggers()
        self.observe_router_routes("router", self.api)
        self.observe_metrics_port("control-plane", control_plane)
        self.observe_metrics_port("storage-node", *nodes)
        self.observe_metrics_port("router", router)
        for action in "pause", "resume", "remove":
            self.command(f"trigger {action}", "t1")
        for subject in STATUS_COMMANDS:
            self.command(subject)
        self.observe_doctor()
        self.observe_bench(router)
        self.observe_exit_codes([f"load --items 20 --workers 2 --verify {ENDPOINT}"])
        self.observe_jobs(nodes)

    def observe_exit_codes(self, commands: list[str]) -> None:
        for arguments in commands:
            self.pins.add(f"stator {arguments}", [f"exit {self.stator.run(arguments).returncode}"])

    def observe_doctor(self) -> None:
        """The exit code and the findings depend on the machine. There is always a finding, if only a passed check."""
        report = json.loads(self.stator.run("doctor --json").stdout)
        self.pins.add("stator doctor --json", json_fields(report))

    def observe_triggers(self) -> None:
        """Makes every trigger metric appear: t1 delivers and filters; t2 fails until its records are trimmed."""
        pattern = json.dumps({"dynamodb": {"NewImage": {"phase": {"S": ["open"]}}}})
        self.command("trigger add", f"Orders --file changes --filter '{pattern}'")
        self.command("trigger add", "Orders --http http://127.0.0.1:9/ --batch-size 1 --dead-letter failed")
        counters = ["batches", "changes", "filtered", "failures", "changes_given_up", "trims"]

        def complete() -> bool:
            modify_order(self.api)
            text = request(ROUTER_PORT, "GET", "/metrics").body
            missing = {name for name in counters if f"stator_trigger_{name}_total{{" not in text}
            if missing and missing <= {"changes_given_up", "trims"}:  # Undelivered records do not expire.
                self.stator.output("stream trim Orders --accept-data-loss")
            return not missing

        wait_until(f"the trigger counters {counters} have samples", complete)
        self.command("trigger list")

    def observe_stream_tail(self, api: Api) -> None:
        api.create_table(dataset.ORDERS)
        modify_order(api)
        tail = self.stator.start(f"stream tail Orders --json --from-start --endpoint 127.0.0.1:{api.port}")

        def records() -> list[str]:
            tail.expect_running()
            return [line for line in tail.output().split("\n")[:-1] if line.startswith("{")]

        wait_until("stream tail prints two records", lambda: len(records()) == 2)
        self.pins.add("stator stream tail --json", json_fields(json.loads(records()[1])))
        tail.kill()

    def observe_bench(self, router: Server) -> None:
        """Conditional report fields need --check and a scan workload."""
        flags = f"--conns 1 --keys 10 --warmup 0 {ENDPOINT} --server-pid router={router.process.pid}"
        self.command("bench put", f"--check --seconds 0.5 {flags}")
        # The scan rate is reported only if a scan completes, so the run is extended until one does.
        for seconds in 0.5, 5, 50:
            if self.command("bench scan", f"--seconds {seconds} {flags}")["operations"] > 10:
                break

    def observe_jobs(self, nodes: list[Server]) -> None:
        status = self.command("cluster status", "--control-plane 127.0.0.1:7100")
        self.pins.add("storage-node", (f"zone {node['az']} at {node['address']}" for node in status["nodes"]))
        partition = status["partitions"][0]["partition"]
        empty, used = (node["node"] for node in sorted(status["nodes"], key=lambda node: int(node["replicas"])))
        self.command("cluster transfer", f"{partition} --to {used}")
        child = self.command("cluster split", f"{partition} --at 80000000")["child"]
        self.command("cluster merge", f"{partition} {child}")
        self.command("cluster drain", empty)
        self.command("cluster drain --undo", empty)
        self.command("cluster move", f"{partition} --from {used} --to {empty}")
        self.command("cluster jobs", STATOR_CONTROL_PLANE="127.0.0.1:7100")
        for node in nodes:
            node.kill()
        self.command("cluster split --no-wait", str(partition))
        self.command("cluster status", case=" (nodes down)")

    def observe_remaining_settings(self) -> None:
        start = self.roles.start
        members = ",".join(f"c{n}=127.0.0.1:74{n}1:74{n}0" for n in (1, 2, 3))
        ports = "service-port=7410 raft-port=7411 metrics-port=7412"
        rejoining = start("control-plane", "flag", f"data=c2 {ports} members={members} rejoin")
        router = start("router", "config key", "data=r2 port=8100 metrics-port=8102")
        self.roles.wait_for("/health", rejoining)
        self.pins.add("control-plane", [f"GET /ready without a quorum: {request(7412, 'GET', '/ready').status}"])
        self.roles.wait_for("/ready", router)
        Api(8100).call("ListTables")
        rejoining.kill()
        for source, data in ("flag", "s1"), ("config key", "s2"):
            server = start("server", source, f"data={data} port=8500 metrics-port=7502")
            self.roles.wait_for("/health", server)
            self.pins.add("server", [f"GET /ready without its peers: {request(7502, 'GET', '/ready').status}"])
            server.kill()
        router.kill()
        for number, source in enumerate(["flag", "config key"]):
            node = start("storage-node", source, f"data=replacement{number} az=A replaces=n99")
            self.pins.add("storage-node", [f"exit {node.exit_code()} when the {source} replaces names no node"])

    def observe_local(self) -> None:
        server = self.roles.start("local", "flag", "port=8200 metrics-port=8202 in-memory lag=real lab")
        self.observe_stream_tail(Database(self.stator, server).api)
        self.observe_router_routes("local", Api(8200))
        self.observe_metrics_port("local", server)
        for subject, arguments in LOCAL_COMMANDS:
            self.command(subject, f"{arguments} --endpoint 127.0.0.1:8200")
        self.observe_exit_codes(["metadata backup metadata.backup --endpoint 127.0.0.1:8200"])
        self.command("metadata inspect", "metadata.backup")
        server.kill()
        for source, own in ("flag", "data=l1"), ("config key", "data=l2 in-memory=false"):
            server = self.roles.start("local", source, f"port=8200 metrics-port=8202 lag=none {own}")
            self.roles.wait_for("/health", server)
            server.kill()

    def observe_route(self, subject: str, port: int, method: str, path: str, headers: Json) -> None:
        response = request(port, method, path, headers)
        route = " ".join([method, path, *headers])
        self.pins.add(subject, (f"{route}: {fact}" for fact in (response.status, response.media_type) if fact))

    def observe_router_routes(self, role: str, api: Api) -> None:
        for method, path, headers in ROUTER_REQUESTS:
            self.observe_route(f"{role} API port", api.port, method, path, headers)
        self.pins.poll(f"{role} status.json", lambda: json_fields(api.status()))

    def observe_metrics_port(self, role: str, *servers: Server) -> None:
        ports = [self.roles.metrics_port(server) for server in servers]
        self.roles.wait_for("/ready", servers[0])
        for path in "/metrics", "/health", "/ready":
            self.observe_route(f"{role} metrics port", ports[0], "GET", path, {})
        self.pins.poll(f"{role} metrics", lambda: metrics("".join(request(p, "GET", "/metrics").body for p in ports)))
