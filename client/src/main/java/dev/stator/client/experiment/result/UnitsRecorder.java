package dev.stator.client.experiment.result;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds up the ConsumedCapacity of responses. Not thread-safe.
 *
 * <p>Parsing every response would cost more CPU than sending its request. A pattern's responses
 * have few distinct values of ConsumedCapacity, so each is cut out as text and parsed only once.
 */
final class UnitsRecorder {
  private static final String MEMBER = "\"ConsumedCapacity\"";
  private static final int CACHED_CHARS_MAX = 64 << 10;
  private static final int VALUE_CHARS_MAX = 32 << 10;

  /** Further tables and indexes are counted together. */
  private static final int SERIES_MAX = 128;

  private record SeriesKey(Resource resource, boolean write) {}

  private record Amount(TimeSeriesBuilder series, double units) {}

  private record Value(String json, boolean write) {}

  private final Map<SeriesKey, TimeSeriesBuilder> series = new LinkedHashMap<>();
  private final Map<Value, List<Amount>> cache = new HashMap<>();
  private int cachedChars;

  /** An item can have an attribute of the same name. Its value yields no amounts. */
  void add(long elapsedNanos, boolean write, String response) {
    for (int at = response.indexOf(MEMBER); at >= 0; at = response.indexOf(MEMBER, at + 1)) {
      var amounts = amounts(new Value(valueAfter(response, at + MEMBER.length()), write));
      for (var amount : amounts) {
        amount.series().add(elapsedNanos, amount.units());
      }
      if (!amounts.isEmpty()) {
        return;
      }
    }
  }

  /** Returns the object or array after a member's name. Table names contain no brackets. */
  private static String valueAfter(String json, int from) {
    int depth = 0;
    int start = from;
    for (int at = from; at < Math.min(json.length(), from + VALUE_CHARS_MAX); at++) {
      char next = json.charAt(at);
      if (next == '{' || next == '[') {
        start = depth++ == 0 ? at : start;
      } else if (depth == 0 && next != ':' && next > ' ') {
        break;
      } else if ((next == '}' || next == ']') && --depth == 0) {
        return json.substring(start, at + 1);
      }
    }
    return "";
  }

  private List<Amount> amounts(Value value) {
    var amounts = cache.get(value);
    if (amounts == null) {
      cachedChars += value.json().length();
      if (cachedChars > CACHED_CHARS_MAX) {
        cache.clear();
        cachedChars = value.json().length();
      }
      amounts = new ArrayList<>();
      var parsed = LenientJson.parse(value.json());
      for (var table : parsed.isArray() ? parsed : List.of(parsed)) {
        readTable(table, value.write(), amounts);
      }
      cache.put(value, amounts);
    }
    return amounts;
  }

  private void readTable(JsonNode consumed, boolean write, List<Amount> amounts) {
    if (!consumed.path("TableName").isTextual()) {
      return;
    }
    String table = Resource.parse(consumed.path("TableName").asText()).table();
    int before = amounts.size();
    read(new Resource(table, ""), consumed.path("Table"), write, amounts);
    for (String kind : List.of("GlobalSecondaryIndexes", "LocalSecondaryIndexes")) {
      for (var index : consumed.path(kind).properties()) {
        read(new Resource(table, index.getKey()), index.getValue(), write, amounts);
      }
    }
    if (amounts.size() == before) { // The request asked for TOTAL.
      read(new Resource(table, ""), consumed, write, amounts);
    }
  }

  private void read(Resource resource, JsonNode capacity, boolean write, List<Amount> amounts) {
    double reads = capacity.path("ReadCapacityUnits").asDouble();
    double writes = capacity.path("WriteCapacityUnits").asDouble();
    if (reads + writes > 0) {
      addAmount(new SeriesKey(resource, false), reads, amounts);
      addAmount(new SeriesKey(resource, true), writes, amounts);
    } else {
      addAmount(new SeriesKey(resource, write), capacity.path("CapacityUnits").asDouble(), amounts);
    }
  }

  private void addAmount(SeriesKey key, double units, List<Amount> amounts) {
    if (units > 0 && Double.isFinite(units)) {
      boolean fits = series.size() < SERIES_MAX || series.containsKey(key);
      var kept = fits ? key : new SeriesKey(Resource.UNKNOWN, key.write());
      amounts.add(new Amount(series.computeIfAbsent(kept, _ -> new TimeSeriesBuilder()), units));
    }
  }

  List<ConsumedUnits> result() {
    return series.entrySet().stream()
        .map(each ->
            new ConsumedUnits(
                each.getKey().resource(), each.getKey().write(), each.getValue().build()))
        .toList();
  }
}
