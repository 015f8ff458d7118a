"""Seeded, clustered vectors, and their exact nearest neighbours by cosine distance."""

import importlib
from collections.abc import Sequence
from typing import Any

numpy: Any = importlib.import_module("numpy")  # The type checker does not need it.

TOP_K = 10
QUERIES = 100
CLUSTERS = 256
LATENT_DIMENSIONS = 32
REPEATED_VECTORS = 20
CHUNK_ROWS = 20_000
SCALE = 10_000


class Dataset:
    """Like embeddings, the vectors have unit length and far fewer degrees of freedom than dimensions.

    Each is a point of a Gaussian mixture in 32 dimensions, projected at random, with 10% of noise and four decimals.
    Item N has the key N.
    """

    def __init__(self, items: int, dimensions: int, seed: int) -> None:
        self.items, self.dimensions = items, dimensions
        self._random = numpy.random.default_rng(seed)
        self._centers = self._random.standard_normal((CLUSTERS, LATENT_DIMENSIONS))
        self._projection = self._random.standard_normal((LATENT_DIMENSIONS, dimensions)) / LATENT_DIMENSIONS**0.5
        self.vectors = self.draw(items)
        self.queries = self.draw(QUERIES)

    def draw(self, count: int) -> Any:
        """Returns new vectors, multiplied by SCALE."""
        rows = numpy.empty((count, self.dimensions), dtype=numpy.int16)
        for first in range(0, count, CHUNK_ROWS):
            size = min(CHUNK_ROWS, count - first)
            centers = self._centers[self._random.integers(CLUSTERS, size=size)]
            points = (centers + 0.7 * self._random.standard_normal((size, LATENT_DIMENSIONS))) @ self._projection
            points += 0.1 * self._random.standard_normal(points.shape)
            rows[first : first + size] = numpy.rint(SCALE * unit(points))
        return rows

    def add_edge_cases(self) -> Sequence[int]:
        """Gives 5% of the items each zeros, duplicates, near-duplicates and mixed lengths, and returns their keys."""
        count = self.items // 20
        keys = self._random.permutation(self.items)[: 4 * count]
        zeros, duplicates, near, scaled = keys.reshape(4, count)
        self.vectors[zeros] = 0
        for group in (duplicates, near):
            self.vectors[group] = self.draw(REPEATED_VECTORS)[self._random.integers(REPEATED_VECTORS, size=count)]
        noise = self._random.integers(-10, 11, size=(count, self.dimensions))
        self.vectors[near] = numpy.clip(self.vectors[near] + noise, -SCALE, SCALE)
        self.vectors[scaled] = numpy.rint(self.vectors[scaled] * self._random.uniform(0.1, 1, size=(count, 1)))
        return list(map(int, keys))

    def exact(self) -> list[set[int]]:
        """Returns the nearest keys for each query, with all that tie for the last place."""
        keys = numpy.arange(self.items)
        queries = unit(self.queries)
        chunks = (keys[first : first + CHUNK_ROWS] for first in range(0, len(keys), CHUNK_ROWS))
        similarities = numpy.hstack([(queries @ unit(self.vectors[chunk]).T).astype(numpy.float32) for chunk in chunks])
        return [set(map(int, keys[row >= numpy.sort(row)[-TOP_K]])) for row in similarities]


def unit(rows: Any) -> Any:
    floats = rows.astype(numpy.float64)
    return floats / numpy.maximum(numpy.linalg.norm(floats, axis=1, keepdims=True), 1e-30)


def numbers(vector: Any) -> list[float]:
    return list((vector / SCALE).tolist())


def recall(found: Sequence[set[int]], exact: Sequence[set[int]]) -> float:
    return sum(len(a & b) for a, b in zip(found, exact, strict=True)) / (TOP_K * len(exact))
