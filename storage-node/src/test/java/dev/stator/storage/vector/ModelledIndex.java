package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.VectorIndex;
import dev.stator.storage.vector.distance.Similarity;
import dev.stator.storage.vector.index.IndexEntry;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.storage.vector.index.Segment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/** The files of an index without a replica, and a model that gives the exact results. */
final class ModelledIndex implements AutoCloseable {
  /** The means over some searches. */
  record Measured(double recall, double comparisons) {}

  final IndexFiles files;

  /** The prepared vector of each item. */
  final Map<Integer, float[]> model = new HashMap<>();

  private final Similarity similarity;

  ModelledIndex(Path path, int dimensions, DistanceFunction distance) throws IOException {
    var definition =
        new VectorIndex(
            1, "near", "v", dimensions, distance, IndexProjection.ALL, null, List.of(), false);
    this.files = IndexFiles.open(path, definition, null);
    this.similarity = Similarity.of(distance);
  }

  void put(int item, float[] vector) throws IOException {
    model.put(item, similarity.prepare(vector));
    files.put(new IndexEntry(Bytes.utf8("k" + item), item, 1, vector, Map.of()));
  }

  void delete(int item) throws IOException {
    model.remove(item);
    files.delete(Bytes.utf8("k" + item));
  }

  /** Merges all segments into one graph. */
  void merge() throws IOException {
    files.refresh();
    files.merge(all -> new Segment.Merge(all, true));
  }

  /** Any of several tied items counts as a right result. */
  Measured search(List<float[]> queries, int topK) throws IOException {
    files.refresh();
    double right = 0;
    double comparisons = 0;
    try (var snapshot = files.snapshot()) {
      for (float[] query : queries) {
        var candidates = snapshot.nearest(query, 64, null, null);
        var found = new ArrayList<float[]>();
        candidates.take(
            entry -> found.add(model.get((int) entry.fingerprint())) && found.size() < topK);
        float[] target = similarity.prepare(query);
        float worst = worstExactScore(target, topK);
        right +=
            (double)
                found.stream().filter(each -> similarity.between(target, each) >= worst).count();
        comparisons += (double) candidates.examinedBytes() / query.length / Float.BYTES;
      }
    }
    return new Measured(right / topK / queries.size(), comparisons / queries.size());
  }

  private float worstExactScore(float[] target, int topK) {
    var best = new PriorityQueue<Float>();
    for (float[] vector : model.values()) {
      float score = similarity.between(target, vector);
      if (best.size() < topK || score > best.element()) {
        best.add(score);
        if (best.size() > topK) {
          best.remove();
        }
      }
    }
    return best.element();
  }

  @Override
  public void close() {
    files.close();
  }
}
