package dev.stator.client.experiment.workload;

import dev.stator.client.experiment.workload.request.CompiledRequest;
import dev.stator.client.experiment.workload.request.RequestReader;
import dev.stator.client.experiment.workload.value.DrawContext;
import dev.stator.client.experiment.workload.value.Share;
import dev.stator.client.experiment.workload.value.Value;
import dev.stator.client.experiment.workload.value.ValueReader;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.table.TableSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The compiled requests of a workload.
 *
 * @param loaded how many numbers of each sequence the data uses
 * @param tables where the file first names each table
 */
public record Requests(
    List<Data> data,
    List<AccessPattern> patterns,
    Map<Value, Long> loaded,
    Map<String, YamlValue> tables) {
  private static final long ITEMS_MAX = 1_000_000_000_000L;
  private static final int PATTERNS_MAX = 100;

  /** A named request, and its share of the operations relative to the other weights. */
  public record AccessPattern(
      String name, double weight, CompiledRequest request, YamlValue place) {}

  /** A slot that takes every position from 0 to {@code size - 1} in turn. */
  public record Loop(int slot, long size) {}

  /** An entry of {@code data}: one PutItem for each combination of its loops, or several. */
  public record Data(CompiledRequest request, List<Loop> loops, long items, YamlValue place) {
    /** Draws the values of one item. */
    public void draw(long item, long[] positions, DrawContext context, RandomGenerator random) {
      for (int slot = 0; slot < request.slotCount(); slot++) {
        long position = loopPosition(slot, item);
        if (position < 0) {
          request.drawSlot(slot, positions, context, random, 0);
        } else {
          positions[slot] = position;
        }
      }
    }

    private long loopPosition(int slot, long item) {
      long rest = item;
      for (var loop : loops) {
        if (loop.slot() == slot) {
          return rest % loop.size();
        }
        rest /= loop.size();
      }
      return -1;
    }
  }

  static Requests read(
      @Nullable YamlValue dataSection,
      YamlValue patternSection,
      Map<String, Value> values,
      Map<String, TableSchema> schemas) {
    var requests =
        new Requests(new ArrayList<>(), new ArrayList<>(), new HashMap<>(), new LinkedHashMap<>());
    for (var entry : dataSection == null ? List.<YamlValue>of() : dataSection.list()) {
      requests.addData(entry, values, schemas);
    }
    patternSection
        .members(_ -> {})
        .forEach((name, pattern) -> requests.addPattern(name, pattern, values, schemas));
    if (requests.patterns.isEmpty() || requests.patterns.size() > PATTERNS_MAX) {
      throw patternSection.error("'patterns' needs from 1 to " + PATTERNS_MAX + " named requests.");
    }
    for (var pattern : requests.patterns) {
      var _ = pattern.request().sample(new DrawContext(0, Share.WHOLE, requests.loaded));
    }
    return requests;
  }

  private CompiledRequest add(RequestReader.Read read) {
    read.tablePlaces().forEach(tables::putIfAbsent);
    return read.request();
  }

  private void addPattern(
      String name, YamlValue pattern, Map<String, Value> values, Map<String, TableSchema> schemas) {
    var keys = new ArrayList<>(List.of("weight"));
    keys.addAll(RequestReader.OPERATIONS.keySet());
    var members = pattern.members(keys);
    var weight = members.remove("weight");
    if (members.size() != 1) {
      throw pattern.error(pattern.subject() + " needs exactly one operation, such as 'GetItem'.");
    }
    members.forEach((operation, body) -> {
      var op = Objects.requireNonNull(RequestReader.OPERATIONS.get(operation));
      var request = add(RequestReader.request(op, body, values, schemas));
      patterns.add(new AccessPattern(name, weight == null ? 1 : weight.weight(), request, body));
    });
  }

  private void addData(
      YamlValue entry, Map<String, Value> values, Map<String, TableSchema> schemas) {
    var members = entry.members(List.of("table", "for-each", "count", "item"));
    var item = entry.require(members, "item");
    var request = add(RequestReader.put(entry.require(members, "table"), item, values, schemas));
    var count = members.get("count");
    var forEach = members.get("for-each");
    long items = count == null ? 1 : count.number(1, ITEMS_MAX);
    var loops = new ArrayList<Loop>();
    var sequences = new ArrayList<>(request.sequences());
    for (var name : forEach == null ? List.<YamlValue>of() : forEach.oneOrMore()) {
      var value = ValueReader.named(values, name.text(), name);
      var loop = loop(request, value, name);
      if (loops.contains(loop)) {
        throw name.error("'for-each' already covers '" + value.name() + "'.");
      }
      if (loop.size() > ITEMS_MAX / items) {
        throw name.error("The entry has more than 10^12 items.");
      }
      items *= loop.size();
      loops.add(loop);
      sequences.remove(value);
    }
    for (var sequence : sequences) {
      loaded.merge(sequence, items, Long::sum);
    }
    data.add(new Data(request, loops, items, item));
  }

  private Loop loop(CompiledRequest request, Value value, YamlValue place) {
    long size = value.size() > 0 ? value.size() : loaded.getOrDefault(value.population(), 0L);
    if (size == 0) {
      throw place.error(
          "'%s' has no fixed number of values, and no earlier entry has used it. Use 'count'."
              .formatted(value.name()));
    }
    int slot = request.slotOf(value);
    if (slot < 0) {
      throw place.error("The item does not use <" + value.name() + ">.");
    }
    return new Loop(slot, size);
  }

  /** Returns the tables that the patterns write to, and with {@code withData} also the data. */
  public Set<String> writtenTables(boolean withData) {
    return Stream.concat(
            data.stream().filter(_ -> withData).map(Data::request),
            patterns.stream().map(AccessPattern::request))
        .filter(request -> request.op().isWrite())
        .flatMap(request -> request.tables().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
