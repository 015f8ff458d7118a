package dev.stator.api.vector;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.Await;
import dev.stator.testing.Seeds;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A table with vector indexes, and a copy of its vectors for exact search. Item N has the key N,
 * and N % 100 in the inline filter "bucket". Each index has the name of its distance function.
 */
public final class VectorTable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int DIMENSIONS = 16;
  private static final int CLUSTERS = 20;
  private static final int SEARCHES = 12;

  final String name;
  private final BinaryOperator<String> api;
  private final Map<Integer, float[]> vectors;
  private final Random random = new Random(Seeds.get());

  /**
   * @param api takes an operation and its request, and returns the successful response
   */
  public VectorTable(String name, BinaryOperator<String> api) {
    this(name, api, new HashMap<>());
  }

  private VectorTable(String name, BinaryOperator<String> api, Map<Integer, float[]> vectors) {
    this.name = name;
    this.api = api;
    this.vectors = vectors;
  }

  public static BinaryOperator<String> api(RawClient raw) {
    return (operation, request) -> {
      var answer = raw.call(operation, request);
      assertEquals(200, answer.status(), answer::toString);
      return answer.text();
    };
  }

  /** Returns another table that must have the current items of this one. */
  public VectorTable copy(String otherName) {
    return new VectorTable(otherName, api, new HashMap<>(vectors));
  }

  /** Returns this table through another endpoint, such as its replica in another region. */
  public VectorTable replica(BinaryOperator<String> otherApi) {
    return new VectorTable(name, otherApi, vectors);
  }

  JsonNode request(String operation, String members) {
    try {
      return JSON.readTree(api.apply(operation, "{" + members.replace('\'', '"') + "}"));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  JsonNode call(String operation, String members) {
    return request(
        operation, "'TableName':'" + name + "'" + (members.isEmpty() ? "" : ",") + members);
  }

  static String index(String distance) {
    return """
    {'IndexName':'%s','DistanceFunction':'%1$s','VectorAttribute':{'AttributeName':'v'},'Dimensions':%s,
    'Projection':{'ProjectionType':'KEYS_ONLY'},
    'SearchSchema':[{'AttributeName':'bucket','SearchSchemaElementType':'INLINE_FILTER'}]}
    """
        .formatted(distance, DIMENSIONS);
  }

  public VectorTable create(String... distances) {
    call(
        "CreateTable",
        """
        'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],
        'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'N'},{'AttributeName':'bucket','AttributeType':'N'}],
        'VectorIndexes':[%s]
        """
            .formatted(List.of(distances).stream().map(VectorTable::index).collect(joining(","))));
    return awaitActive();
  }

  VectorTable awaitActive() {
    Await.until(
        name + " is active",
        () -> !call("DescribeTable", "").toString().matches(".*(CREATING|UPDATING).*"));
    return this;
  }

  private float[] randomVector() {
    var center = new Random(1_000_003L * random.nextInt(CLUSTERS));
    var vector = new float[DIMENSIONS];
    for (int i = 0; i < DIMENSIONS; i++) {
      vector[i] = (float) (center.nextGaussian() + 0.5 * random.nextGaussian());
    }
    return vector;
  }

  private static String json(float[] vector) {
    return IntStream.range(0, DIMENSIONS)
        .mapToObj(i -> "{'N':'" + vector[i] + "'}")
        .collect(joining(",", "[", "]"));
  }

  /** Chooses a new vector for an item, and returns its attribute value. */
  private String newVector(int id) {
    vectors.put(id, randomVector());
    return "{'L':" + json(vectors.get(id)) + "}";
  }

  private String newItem(int id) {
    return "'Item':{'id':{'N':'%s'},'bucket':{'N':'%s'},'v':%s}"
        .formatted(id, id % 100, newVector(id));
  }

  private static String key(int id) {
    return "'Key':{'id':{'N':'" + id + "'}}";
  }

  public void put(int from, int to) {
    IntStream.range(from, to)
        .mapToObj(id -> "{'PutRequest':{" + newItem(id) + "}}")
        .gather(Gatherers.windowFixed(25))
        .forEach(batch -> {
          var rest = "{'%s':[%s]}".formatted(name, String.join(",", batch));
          while (rest.length() > 2) {
            rest =
                request("BatchWriteItem", "'RequestItems':" + rest)
                    .path("UnprocessedItems")
                    .toString();
          }
        });
  }

  /** Changes the 8 items from an ID on, with each kind of write. */
  void change(int id) {
    String set =
        ",'UpdateExpression':'SET v = :v, #b = :b','ExpressionAttributeNames':{'#b':'bucket'},'ExpressionAttributeValues':{':v':%s,':b':{'N':'%s'}}";
    call("PutItem", newItem(id));
    call("UpdateItem", key(id + 1) + set.formatted(newVector(id + 1), (id + 1) % 100));
    call("UpdateItem", key(id + 2) + ",'UpdateExpression':'REMOVE v'");
    call("DeleteItem", key(id + 3));
    request(
        "TransactWriteItems",
        "'TransactItems':[{'Put':{'TableName':'%s',%s}},{'Update':{'TableName':'%1$s',%s}},{'Delete':{'TableName':'%1$s',%s}}]"
            .formatted(
                name,
                newItem(id + 4),
                key(id + 5) + set.formatted(newVector(id + 5), (id + 5) % 100),
                key(id + 6)));
    request(
        "ExecuteStatement",
        "'Statement':'DELETE FROM \\'%s\\' WHERE id = %s'".formatted(name, id + 7));
    List.of(id + 2, id + 3, id + 6, id + 7).forEach(vectors::remove);
  }

  /** Lets TTL delete an item, and waits for that. */
  void expire(int id) {
    call(
        "UpdateTimeToLive", "'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'expires'}");
    call(
        "UpdateItem",
        key(id)
            + ",'UpdateExpression':'SET expires = :t','ExpressionAttributeValues':{':t':{'N':'%s'}}"
                .formatted(System.currentTimeMillis() / 1000 - 60));
    Await.until(
        "TTL deletes the item",
        () -> !call("GetItem", key(id) + ",'ConsistentRead':true").has("Item"));
    vectors.remove(id);
  }

  /** Requires that searches reflect all writes now. */
  public void assertSearches(String distance) {
    assertNull(compare(distance));
  }

  /** Waits until searches reflect all writes. */
  public void awaitSearches(String distance) {
    var difference = new AtomicReference<@Nullable String>();
    try {
      Await.until(
          "searches of " + name + " agree with exact search",
          () -> {
            difference.set(compare(distance));
            return difference.get() == null;
          });
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("The last difference: " + difference.get(), e);
    }
  }

  /**
   * Returns the first difference, or null. Results must be distinct matching items in order, with
   * their current scores. Recall must be 0.95, and 1 if no more items match than were asked for.
   */
  private @Nullable String compare(String distance) {
    int found = 0;
    int wanted = 0;
    for (int i = 0; i < SEARCHES; i++) {
      int limit = List.of(100, 50, 8).get(i % 3);
      int topK = limit == 8 ? 100 : 10;
      float[] query = randomVector();
      var exact = exact(distance, query, topK, id -> id % 100 < limit);
      var results = search(distance, query, topK, limit);
      var ids = new HashSet<Integer>();
      double previous = Double.NEGATIVE_INFINITY;
      for (var result : results) {
        int id = result.at("/Item/id/N").asInt();
        double rank = result.get("Score").asDouble() * (distance.equals("DOT_PRODUCT") ? -1 : 1);
        if (!ids.add(id)
            || !vectors.containsKey(id)
            || id % 100 >= limit
            || rank < previous
            || Math.abs(rank - rank(distance, query, vectors.get(id))) > 1e-4) {
          return "wrong result " + result + " in " + results;
        }
        previous = rank;
      }
      if (ids.size() != exact.size()) {
        return ids.size() + " results instead of " + exact.size();
      }
      wanted += exact.size();
      found += (int) exact.stream().filter(ids::contains).count();
    }
    return found >= 0.95 * wanted ? null : "recall of " + found + " in " + wanted;
  }

  private JsonNode search(String index, float[] query, int topK, int bucketLimit) {
    String filter =
        ",'SearchConditionExpression':'#b < :b','ExpressionAttributeNames':{'#b':'bucket'},'ExpressionAttributeValues':{':b':{'N':'%s'}}"
            .formatted(bucketLimit);
    return call(
            "SearchVectors",
            "'IndexName':'%s','TopK':%s,'SearchVector':%s%s"
                .formatted(index, topK, json(query), bucketLimit == 100 ? "" : filter))
        .get("SearchResults");
  }

  private List<Integer> exact(String distance, float[] query, int topK, IntPredicate filter) {
    var ranks = new HashMap<Integer, Double>();
    vectors.forEach((id, vector) -> ranks.put(id, rank(distance, query, vector)));
    return ranks.keySet().stream()
        .filter(filter::test)
        .sorted(Comparator.comparing(ranks::get))
        .limit(topK)
        .toList();
  }

  /** Returns the score, negated if a higher one is better. */
  private static double rank(String distance, float[] left, float[] right) {
    double product = dot(left, right);
    return switch (distance) {
      case "COSINE" -> 1 - product / Math.sqrt(dot(left, left) * dot(right, right));
      case "EUCLIDEAN" -> Math.sqrt(dot(left, left) - 2 * product + dot(right, right));
      default -> -product;
    };
  }

  private static double dot(float[] left, float[] right) {
    double sum = 0;
    for (int i = 0; i < DIMENSIONS; i++) {
      sum += (double) left[i] * right[i];
    }
    return sum;
  }
}
