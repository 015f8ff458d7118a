"""Recall and speed of vector search, optionally against PostgreSQL with pgvector.

Stator runs three open servers with one partition, and clients address all three. PostgreSQL is one server with pgvector's
default HNSW index, and gets the lowest ef_search that reaches Stator's recall. Both receive each vector as text.
Takes about 15 minutes. Needs numpy, and for --pgvector the initdb of a PostgreSQL with pgvector on PATH.
"""

import importlib.util
import json
import time
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from typing import TYPE_CHECKING

from harness import dynamodb, method
from harness.builds import Build
from harness.client import ResponseError
from harness.load import Endpoint, Load
from harness.options import Options, Parser, add_rounds, add_servers, positive
from harness.processes import BenchmarkError, progress
from harness.results import Table, comparison_table
from harness.stator import Configuration, Stator
from peers.postgres import Postgres, select

if TYPE_CHECKING or importlib.util.find_spec("numpy"):  # The other measurements work without numpy.
    from harness.vectors import TOP_K, Dataset, numbers, recall

TABLE, INDEX = "Vectors", "nearest"
CLIENTS = 9
RECALL_TOLERANCE = 0.002
EF_SEARCHES = (10, 12, 15, 20, 25, 30, 40, 50, 60, 80, 100, 130, 160, 200, 300, 400, 600, 1000)
INDEX_TIMEOUT_SECONDS = 3600
IDLE_CORES = 0.5


def add_options(parser: Parser) -> None:
    parser.add_argument("--pgvector", action="store_true", help="also measure PostgreSQL with pgvector")
    parser.add_argument("--dimensions", type=positive, default=128, metavar="N", help="of each vector (default: %(default)s)")
    add_servers(parser, warmup=120, secure=None, items=100_000)
    add_rounds(parser, 40, 0.25)
    parser.set_defaults(memory="4g")


def measure(options: Options, builds: Mapping[str, Build]) -> Iterator[Table]:
    if not importlib.util.find_spec("numpy"):
        raise BenchmarkError("numpy is not installed. Install it: apt-get install python3-numpy")
    data = Dataset(options.items, options.dimensions, seed=1)
    exact = data.exact()
    searches = [{"TableName": TABLE, "IndexName": INDEX, "TopK": TOP_K, "SearchVector": [{"N": str(each)} for each in numbers(query)]} for query in data.queries]
    configuration = Configuration(3, 1, False, options.memory)
    setup = f"Measured on {configuration}, with {options.items:,} synthetic vectors of {options.dimensions} dimensions, and no concurrent writes. A search returns {TOP_K} keys, and has no filter."
    with ExitStack() as stack:
        postgres = stack.enter_context(Postgres()) if options.pgvector else None
        if postgres:
            postgres.sql("CREATE EXTENSION vector")  # Fails before Stator is loaded if pgvector is missing.
        stator = stack.enter_context(Stator(builds["Stator"], configuration))
        create_table(stator, options.dimensions)
        write(stator, data, range(data.items))
        recalls = {"Stator": [recall(search(stator, searches), exact)]}
        loads = {"Stator": stack.enter_context(Load(stator.endpoint(), dynamodb.request("SearchVectors", '"Score"', TOP_K, *searches), CLIENTS, 1))}
        if postgres:
            queries, reached, description = prepare_pgvector(postgres, data, exact, recalls["Stator"][0])
            recalls["pgvector"] = [reached]
            loads["pgvector"] = stack.enter_context(Load(Endpoint(postgres, [postgres.port]), select(queries, TOP_K), CLIENTS, 1))
            setup += f" {description}"
        method.warm_up([[loads["Stator"]]], options.warmup)
        samples = method.compare_loads("searches", {**loads, "control": list(loads.values())[-1]}, options.rounds, options.seconds)
        speed = {"Searches per second": method.by_system(samples, "per_second"), "p50, ms": method.by_system(samples, "p50_ms")}
        reached_by = " and ".join(f"{each:.3f} for {system}" for system, (each,) in recalls.items())
        load = f"{CLIENTS} clients repeat {len(searches)} queries in turns of {options.seconds:g} s, at all servers. Recall is {reached_by}."
        yield comparison_table("vectors", f"{setup} {load} {method.describe_rounds(options.rounds)}", speed)
        write(stator, data, data.add_edge_cases())
        changed = f"After a fifth of the items get zeros, duplicates, near-duplicates or other lengths, Stator's recall is {recall(search(stator, searches), data.exact()):.3f}."
        yield comparison_table("vector-recall", f"{setup} {changed}", {f"Recall@{TOP_K} of {len(exact)} queries": recalls})


def create_table(stator: Stator, dimensions: int) -> None:
    index = {"IndexName": INDEX, "VectorAttribute": {"AttributeName": "v"}, "Dimensions": dimensions, "DistanceFunction": "COSINE", "Projection": {"ProjectionType": "KEYS_ONLY"}}
    dynamodb.create_table(stator.client, TABLE, ["k"], VectorIndexes=[index])


def write(stator: Stator, data: "Dataset", keys: Sequence[int]) -> None:
    """Returns once the index is built and the servers are idle."""

    def write_batch(first: int) -> None:
        items = (dynamodb.item({"k": str(key), "v": numbers(data.vectors[key])}) for key in keys[first : first + dynamodb.BATCH_SIZE])
        pending = {TABLE: [{"PutRequest": {"Item": item}} for item in items]}
        for _ in stator.poll("a batch was not written", INDEX_TIMEOUT_SECONDS):
            try:
                pending = stator.client.call("BatchWriteItem", RequestItems=pending)["UnprocessedItems"]
            except ResponseError as error:
                if not any(name in str(error) for name in ("Throttling", "ThroughputExceeded", "ServiceUnavailable")):
                    raise
            if not pending:
                return

    progress(f"Writing {len(keys):,} vectors")
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(write_batch, range(0, len(keys), dynamodb.BATCH_SIZE)))
    for _ in stator.poll("the servers did not become idle", INDEX_TIMEOUT_SECONDS):
        before = stator.cpu()
        time.sleep(2)
        if stator.cpu().since(before).without_jit / 2 < IDLE_CORES and not any(map(stator.total, ("vector_queued_items", "vector_graph_builds"))):
            return


def search(stator: Stator, searches: Sequence[Mapping[str, object]]) -> list[set[int]]:
    return [{int(result["Item"]["k"]["S"]) for result in stator.client.call("SearchVectors", **each)["SearchResults"]} for each in searches]


def prepare_pgvector(postgres: Postgres, data: "Dataset", exact: Sequence[set[int]], target: float) -> tuple[list[str], float, str]:
    """Loads the data and sets ef_search. Returns the queries, their recall, and a sentence for the results."""
    progress("Loading PostgreSQL")
    rows = postgres.directory / "rows.tsv"
    with rows.open("w") as file:
        file.writelines(f"{key}\t{numbers(vector)}\n" for key, vector in enumerate(data.vectors))
    (version,) = postgres.sql(f"""
        CREATE TABLE items (k integer PRIMARY KEY, v vector({data.dimensions}) STORAGE PLAIN);
        \\copy items FROM '{rows}'
        CREATE INDEX ON items USING hnsw (v vector_cosine_ops);
        VACUUM ANALYZE items;
        CHECKPOINT;
        SELECT extversion FROM pg_extension WHERE extname = 'vector';""")
    queries = [f"SELECT k, v <=> '{numbers(query)}' AS score FROM items ORDER BY score LIMIT {TOP_K}" for query in data.queries]
    for ef_search in EF_SEARCHES:
        postgres.sql(f"LOAD 'vector'; ALTER DATABASE postgres SET hnsw.ef_search = {ef_search};")
        lines = postgres.sql("".join(f"SELECT to_json(array_agg(k)) FROM ({query}) AS nearest;\n" for query in queries))
        reached = recall([set(json.loads(line)) for line in lines], exact)
        if reached >= target - RECALL_TOLERANCE:
            break
    return queries, reached, f"PostgreSQL {postgres.version} with pgvector {version} is one server, with ef_search {ef_search} and without prepared statements."
