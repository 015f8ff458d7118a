"""What the comparisons of this folder share: a cluster of separate processes, and runs of the generator against it."""
import contextlib
import http.client
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time

BIN = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "bin")
STATOR = os.environ.get("STATOR", os.path.join(BIN, "stator"))
os.environ.setdefault("STATOR_BALANCER", "false")


def start_stator(folder: str, *more: object, launcher: str = STATOR) -> "tuple[subprocess.Popen[str], str, dict[str, str]]":
    process = subprocess.Popen(
        [launcher, "cluster", "start", "--dir", folder] + [str(each) for each in more], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    servers, routers, output = {}, [], []
    try:
        for line in process.stdout:
            output.append(line)
            found = re.match(r"\s+(\w+)\s+(control-plane|storage-node|router|server)\s+(\S+)\s+pid (\d+)", line)
            if found:
                servers[found[1]] = found[4]
                if found[2] in ("router", "server"):
                    routers.append(found[3])
            if "Ctrl-C" in line:
                return process, routers[0], servers
    except KeyboardInterrupt:
        process.terminate()
        process.wait()
        raise
    sys.exit("the cluster did not start:\n" + "".join(output[-20:]))


@contextlib.contextmanager
def throw_away_cluster(*more, launcher=STATOR):
    """Its folder, a router's address, and its processes by name."""
    folder = tempfile.mkdtemp(prefix="stator-bench-")
    try:
        process, endpoint, servers = start_stator(folder, *more, launcher=launcher)
        try:
            yield folder, endpoint, servers
        finally:
            process.terminate()
            process.wait()
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def admin(folder, *command):
    """What a command of `stator cluster` answers."""
    done = subprocess.run([STATOR, "cluster", *map(str, command), "--json", "--dir", folder], capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(done.stdout + done.stderr)
    return json.loads(done.stdout)


def call(endpoint, operation, body):
    connection = http.client.HTTPConnection(endpoint, timeout=30)
    signature = "AWS4-HMAC-SHA256 Credential=a/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=" + "0" * 64
    connection.request("POST", "/", json.dumps(body), {
        "X-Amz-Target": "DynamoDB_20120810." + operation, "Content-Type": "application/x-amz-json-1.0",
        "X-Amz-Date": time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), "Authorization": signature})
    answer = connection.getresponse()
    text = answer.read().decode()
    if answer.status != 200:
        sys.exit(text)
    return json.loads(text)


def run(endpoint, servers, workload, connections, warmup, seconds, *more):
    """Runs the generator and returns its report."""
    command = [STATOR, "bench", workload, "--json", "--endpoint", endpoint, "--conns", str(connections), "--warmup",
               str(warmup), "--seconds", str(seconds)] + [str(each) for each in more]
    for name, pid in servers.items():
        command += ["--server-pid", "%s=%s" % (name, pid)]
    done = subprocess.run(command, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(done.stdout + done.stderr)
    return json.loads(done.stdout)


def figures(report):
    return (report["operationsPerSecond"], report["cpuMicrosPerOperation"]["servers"], report["latencyMicros"]["p50"] / 1e3,
            report["latencyMicros"]["p99"] / 1e3)


def shown(values):
    return "%.*f (%.*f-%.*f)" % tuple(
        x for value in (statistics.median(values), min(values), max(values)) for x in (0 if value >= 100 else 2, value))
