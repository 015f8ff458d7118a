package dev.stator.client.experiment.bench.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.bench.driver.RequestTemplate;
import dev.stator.client.experiment.bench.driver.Result;
import dev.stator.client.experiment.bench.driver.Work;
import dev.stator.client.experiment.bench.driver.WorkerOperation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** Searches a vector index, with requests that are encoded in advance and sent in turn. */
public final class VectorSearches implements Work {
  private static final int DIMENSIONS = 128;
  private static final int REQUESTS = 1_000;

  /** The size of an item as a write is charged: the names, the key and the vector. */
  public static final int ITEM_BYTES = 2 + 9 + 16 + 4 * DIMENSIONS;

  /** Like embeddings, the vectors vary in few directions. Fully random ones index poorly. */
  private static final int INDEPENDENT_DIMENSIONS = 16;

  private final List<String> requests;
  private final AtomicLong searches = new AtomicLong();

  public VectorSearches(String table, int topK) {
    String start = "{\"TableName\":\"" + table + "\",\"IndexName\":\"Vectors\",\"TopK\":" + topK;
    requests =
        LongStream.range(-REQUESTS, 0)
            .mapToObj(seed -> start + ",\"SearchVector\":" + vector(seed) + "}")
            .toList();
  }

  /** Adds the index to a CreateTable request. */
  public static void addIndex(ObjectNode request) {
    var index = request.putArray("VectorIndexes").addObject();
    index
        .put("IndexName", "Vectors")
        .put("Dimensions", DIMENSIONS)
        .put("DistanceFunction", "COSINE");
    index.putObject("VectorAttribute").put("AttributeName", "embedding");
    index.putObject("Projection").put("ProjectionType", "ALL");
  }

  /** Returns the PutItem request of an initial item. */
  public static String putRequest(String table, long key) {
    return "{\"TableName\":\"%s\",\"Item\":{\"pk\":{\"S\":\"%s\"},\"embedding\":{\"L\":%s}}}"
        .formatted(table, RequestTemplate.partitionKey(key), vector(key));
  }

  private static String vector(long seed) {
    int[] values = new SplittableRandom(seed).ints(INDEPENDENT_DIMENSIONS, -999, 1_000).toArray();
    var json = new StringJoiner(",", "[", "]");
    for (int i = 0; i < DIMENSIONS; i++) {
      json.add("{\"N\":\"" + values[i % values.length] + "\"}");
    }
    return json.toString();
  }

  @Override
  public boolean next(int worker, WorkerOperation operation) {
    operation.set(Op.SEARCH_VECTORS, 0, 0);
    operation.body = requests.get(Math.floorMod(searches.getAndIncrement(), REQUESTS));
    return true;
  }

  @Override
  public void done(int worker, WorkerOperation operation, Result result, Answer answer) {}
}
