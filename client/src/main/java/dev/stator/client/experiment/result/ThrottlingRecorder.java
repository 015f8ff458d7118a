package dev.stator.client.experiment.result;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Counts one pattern's throttled attempts by cause, with their most frequent keys. Not thread-safe.
 *
 * <p>Only the first attempts of each second are parsed, so that heavy throttling does not slow the
 * generator. The others are counted under the causes of the last parsed one.
 */
final class ThrottlingRecorder {
  private static final int PARSED_PER_SECOND_MAX = 200;
  private static final int CAUSES_MAX = 32;

  /** A key's count is too low by at most this fraction (1/N) of all counted keys. */
  private static final int KEY_COUNTERS = 128;

  private static final Throttling.Cause UNKNOWN = new Throttling.Cause("", Resource.UNKNOWN);

  private final PartitionKeys partitionKeys;
  private final Map<Throttling.Cause, Counts> byCause = new LinkedHashMap<>();
  private List<Counts> latest = List.of();
  private long second = -1;
  private int parsed;

  private static final class Counts {
    final TimeSeriesBuilder attempts = new TimeSeriesBuilder();
    final Map<Throttling.Key, Long> keys = new HashMap<>();
    long sampled;
    long keyed;

    /** Uses the Misra-Gries algorithm, which never overstates a count. */
    void count(Throttling.Key key) {
      if (keys.size() < KEY_COUNTERS || keys.containsKey(key)) {
        keys.merge(key, 1L, Long::sum);
      } else {
        keys.replaceAll((_, count) -> count - 1);
        keys.values().removeIf(count -> count == 0);
      }
    }
  }

  ThrottlingRecorder(PartitionKeys partitionKeys) {
    this.partitionKeys = partitionKeys;
  }

  void add(long elapsedNanos, boolean firstAttempt, String response, Supplier<String> request) {
    if (elapsedNanos / 1_000_000_000 > second) {
      second = elapsedNanos / 1_000_000_000;
      parsed = 0;
    }
    if (parsed < PARSED_PER_SECOND_MAX) {
      parsed++;
      latest = parse(firstAttempt, LenientJson.parse(response), LenientJson.parse(request.get()));
    }
    latest.forEach(counts -> counts.attempts.add(elapsedNanos, 1));
  }

  private List<Counts> parse(boolean countKeys, JsonNode response, JsonNode request) {
    var parts = RequestPart.throttled(request, response);
    var found = new LinkedHashSet<Counts>();
    for (var cause : causes(response, parts)) {
      boolean fits = byCause.size() < CAUSES_MAX || byCause.containsKey(cause);
      var counts = byCause.computeIfAbsent(fits ? cause : UNKNOWN, _ -> new Counts());
      if (found.add(counts) && countKeys && fits) {
        counts.sampled++;
        var keys = keys(cause, parts);
        counts.keyed += keys.isEmpty() ? 0 : 1;
        keys.forEach(counts::count);
      }
    }
    return List.copyOf(found);
  }

  private static List<Throttling.Cause> causes(JsonNode response, List<RequestPart> parts) {
    // DynamoDB's exceptions spell the member in two ways.
    var reasons =
        response.path(
            response.has("throttlingReasons") ? "throttlingReasons" : "ThrottlingReasons");
    if (!reasons.isEmpty()) {
      return reasons
          .valueStream()
          .map(each ->
              new Throttling.Cause(
                  each.path("reason").asText(), Resource.parse(each.path("resource").asText())))
          .toList();
    }
    return parts.isEmpty()
        ? List.of(UNKNOWN)
        : parts.stream().map(part -> new Throttling.Cause("", part.resource())).distinct().toList();
  }

  /** Without a reason, the key of every table and index that the request uses is a candidate. */
  private List<Throttling.Key> keys(Throttling.Cause cause, List<RequestPart> parts) {
    var keys = new LinkedHashSet<Throttling.Key>();
    for (var part : parts) {
      if (!cause.reason().isEmpty()) {
        partitionKeys.keyOf(part, cause.resource()).ifPresent(keys::add);
      } else if (part.resource().equals(cause.resource())) {
        partitionKeys
            .usedBy(part)
            .forEach(resource -> partitionKeys.keyOf(part, resource).ifPresent(keys::add));
      }
    }
    return List.copyOf(keys);
  }

  List<Throttling> result() {
    var results = new ArrayList<Throttling>();
    byCause.forEach((cause, counts) -> {
      var keys = new ArrayList<Throttling.KeyCount>();
      counts.keys.forEach((key, count) -> keys.add(new Throttling.KeyCount(key, count)));
      results.add(
          new Throttling(cause, counts.attempts.build(), counts.sampled, counts.keyed, keys));
    });
    return results;
  }
}
