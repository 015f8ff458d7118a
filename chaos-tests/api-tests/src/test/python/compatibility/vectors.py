"""Records and checks a vector index that has a graph, on the table Documents."""

import math
import random

from . import dataset, jobs
from .api import Api
from .assertions import Json, expect, expect_equal, wait_until
from .database import DATA

Vectors = dict[str, list[int]]

TABLE = "Documents"
UNIQUE_ITEMS = 4000  # With the zeros and duplicates, more than the 4,096 entries that a graph needs.
ZEROS = 30
DUPLICATES = 150
REPLICAS = 3
TOP_K = 10
RECALL_MIN = 0.95


def item(name: str, vector: list[int]) -> Json:
    """The items with a name instead of a number have the filter attribute."""
    kind = {} if name.isdigit() else {"kind": {"S": name.split("-")[0]}}
    return {"id": {"S": name}, "v": {"L": [{"N": str(value)} for value in vector]}, **kind}


def random_vector(seed: str, dimensions: int) -> list[int]:
    return random.Random(seed).choices(range(-9, 10), k=dimensions)


def put(api: Api, name: str, dimensions: int) -> Vectors:
    vector = random_vector(name, dimensions)
    api.call("PutItem", TableName=TABLE, Item=item(name, vector))
    return {name: vector}


def create(api: Api, dimensions: int) -> Vectors:
    index = {
        "IndexName": "ByVector",
        "VectorAttribute": {"AttributeName": "v"},
        "Dimensions": dimensions,
        "DistanceFunction": "EUCLIDEAN",
        "SearchSchema": [{"AttributeName": "kind", "SearchSchemaElementType": "INLINE_FILTER"}],
        "Projection": {"ProjectionType": "KEYS_ONLY"},
    }
    keys = {"AttributeDefinitions": dataset.attributes(id="S", kind="S"), "KeySchema": dataset.key_schema("id")}
    api.create_table({"TableName": TABLE, "BillingMode": "PAY_PER_REQUEST", "VectorIndexes": [index], **keys})
    return put(api, "first", dimensions)


def load(api: Api, dimensions: int) -> Vectors:
    """Writes items until every replica builds a graph. Only a segment with a graph has a separate .vex file."""
    vectors = {f"zero-{number}": [0] * dimensions for number in range(ZEROS)}
    vectors |= {f"duplicate-{number}": random_vector("duplicate", dimensions) for number in range(DUPLICATES)}
    vectors |= {str(number): random_vector(str(number), dimensions) for number in range(UNIQUE_ITEMS)}
    jobs.bulk_put(api, TABLE, "load", [{"Item": item(name, vector)} for name, vector in vectors.items()])

    def finished_graphs() -> int:
        graphs = DATA.glob("*/partitions/*/vectors/**/*.vex")
        return sum(file.with_name(f"_{file.stem.split('_')[1]}.si").exists() for file in graphs)

    wait_until("every replica has a graph", lambda: finished_graphs() >= REPLICAS)
    return vectors


def write_log_tail(api: Api, vectors: Vectors) -> Vectors:
    """Deletes and replaces entries of the graph, and adds one. Returns the resulting vectors."""
    deleted = ["0", "zero-0", "duplicate-0"]
    for name in deleted:
        api.call("DeleteItem", TableName=TABLE, Key={"id": {"S": name}})
    replacement = [-value for value in vectors["1"]]
    api.call("TransactWriteItems", TransactItems=[{"Put": {"TableName": TABLE, "Item": item("1", replacement)}}])
    kept = {name: vector for name, vector in vectors.items() if name not in deleted}
    return kept | {"1": replacement} | put(api, "tail", len(replacement))


def search(api: Api, vectors: Vectors, query: list[int], **members: object) -> list[str]:
    """Returns the names of the results, after checking their scores."""
    request = {"TableName": TABLE, "IndexName": "ByVector", "SearchVector": item("0", query)["v"]["L"], "TopK": TOP_K}
    results = api.call("SearchVectors", **(request | members))["SearchResults"]
    scores = {result["Item"]["id"]["S"]: result["Score"] for result in results}
    for name, score in scores.items():
        expect(math.isclose(score, math.dist(query, vectors[name]), abs_tol=0.001), f"{name} has the score {score}")
    return list(scores)


def recall(api: Api, vectors: Vectors, earlier: Vectors | None = None) -> float:
    """Returns the share of the results that are as near as those of an exact search.

    A lagging replica may return deleted items of `earlier`. They count as misses.
    """
    queries = [vectors[str(number)] for number in range(1, 31)]
    found = 0
    for query in queries:
        limit = sorted(math.dist(query, vector) for vector in vectors.values())[TOP_K - 1]
        names = search(api, earlier or vectors, query)
        found += sum(name in vectors and math.dist(query, vectors[name]) <= limit + 1e-6 for name in names)
    return found / (TOP_K * len(queries))


def check_items(api: Api, vectors: Vectors) -> None:
    stored = {each["id"]["S"]: each for each in api.scan(TABLE, ConsistentRead=True, Limit=1000)}
    expect_equal(TABLE, {name: item(name, vector) for name, vector in vectors.items()}, stored)


def check(api: Api, recorded: Vectors) -> None:
    check_items(api, recorded)
    vectors = recorded | put(api, "upgraded", len(recorded["first"]))
    kinds = ["first", "zero", "tail", "upgraded"]
    members = {
        "TopK": 100,
        "SearchConditionExpression": f"kind IN ({', '.join(f':{kind}' for kind in kinds)})",
        "ExpressionAttributeValues": {f":{kind}": {"S": kind} for kind in kinds},
    }
    names = {name for name in vectors if name.split("-")[0] in kinds}
    wait_until("a filter finds old and new items", lambda: set(search(api, vectors, vectors["1"], **members)) == names)
    for name in names - set(kinds):  # Zeros are near to every query, and would hide a low recall.
        api.call("DeleteItem", TableName=TABLE, Key={"id": {"S": name}})
    left = names & set(kinds)
    wait_until("the zeros are gone", lambda: set(search(api, vectors, vectors["1"], **members)) == left)
    remaining = {name: vector for name, vector in vectors.items() if any(vector)}
    wait_until(f"the recall is at least {RECALL_MIN}", lambda: recall(api, remaining, vectors) >= RECALL_MIN)
