package dev.stator.storage.vector.graph;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.storage.vector.distance.Similarity;
import java.io.IOException;
import java.util.stream.IntStream;
import org.apache.lucene.index.FloatVectorValues;
import org.junit.jupiter.api.Test;

class GraphCheckTest {
  @Test
  void aGraphFailsIfATenthOfItsNodesCannotBeReached() throws IOException {
    var points = IntStream.range(0, 200).mapToObj(i -> new float[] {i}).toList();
    var vectors = FloatVectorValues.fromFloats(points, 1);
    var built = new GraphConstruction(Similarity.EUCLIDEAN, vectors, () -> {}).build();
    assertEquals(GraphSearch.CANDIDATES_MIN, built.width());

    var graph = (HeapGraph) built.graph();
    for (int node = 0; node < graph.size(); node++) {
      var kept = IntStream.of(graph.neighbours(0, node)).filter(other -> other % 10 != 0);
      graph.setNeighbours(0, node, kept.toArray());
    }
    var check = new GraphCheck(graph, Similarity.EUCLIDEAN, vectors, () -> {});
    assertEquals(CheckedGraph.FAILED, check.width());
  }
}
