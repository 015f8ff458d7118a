package dev.stator.client.experiment.workload.value;

import dev.stator.client.experiment.bench.keys.Zipfian;
import dev.stator.client.experiment.yaml.YamlValue;
import dev.stator.model.settings.Quantity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the section {@code values}. A value can refer only to earlier ones. */
public final class ValueReader {
  /** The form of a value's name. */
  public static final String NAME = "[A-Za-z][A-Za-z0-9_-]*";

  private static final long NUMBER_MAX = 1_000_000_000_000_000L;
  private static final double DEFAULT_HOT_SHARE = 0.9;
  private static final Map<String, List<String>> OPTIONS = options();

  private final Path directory;
  private final Consumer<String> notes;
  private final Map<String, Value> values = new LinkedHashMap<>();
  private final Map<Path, Value> rows = new HashMap<>();

  private ValueReader(Path directory, Consumer<String> notes) {
    this.directory = directory;
    this.notes = notes;
  }

  private static Map<String, List<String>> options() {
    var options = new LinkedHashMap<String, List<String>>();
    options.put("uniform", List.of("per", "digits", "format"));
    options.put("zipf", List.of("per", "digits", "format"));
    options.put("hot", List.of("share", "every", "per", "digits", "format"));
    options.put("sequence", List.of("digits", "format"));
    options.put("one-of", List.of("per"));
    options.put("time", List.of("offset"));
    options.put("size", List.of("per"));
    options.put("csv", List.of("column"));
    return options;
  }

  /** Returns the values by name. Paths are relative to {@code directory}. */
  public static Map<String, Value> read(YamlValue section, Path directory, Consumer<String> notes) {
    var reader = new ValueReader(directory, notes);
    section
        .members(key -> {
          if (!key.text().matches(NAME)) {
            throw key.error(
                "'%s' is not a name. Use letters, digits, hyphens and underscores, and start with a letter."
                    .formatted(key.text()));
          }
        })
        .forEach((name, definition) -> reader.values.put(name, reader.value(name, definition)));
    return reader.values;
  }

  /** Returns the value with this name, or throws an error at {@code place}. */
  public static Value named(Map<String, Value> values, String name, YamlValue place) {
    var value = values.get(name);
    if (value == null) {
      throw place.error(
          "There is no value '%s'. %s"
              .formatted(
                  name,
                  values.isEmpty()
                      ? "Define it under 'values', before its first use there."
                      : "The values defined so far are "
                          + String.join(", ", values.keySet())
                          + "."));
    }
    return value;
  }

  private Value value(String name, YamlValue definition) {
    var kinds = definition.members(_ -> {}).keySet().stream().filter(OPTIONS::containsKey).toList();
    if (kinds.size() != 1) {
      throw definition.error(
          "%s needs exactly one of %s, such as {uniform: 1000}."
              .formatted(definition.subject(), String.join(", ", OPTIONS.keySet())));
    }
    String kind = kinds.getFirst();
    var keys = new ArrayList<>(List.of(kind));
    keys.addAll(OPTIONS.getOrDefault(kind, List.of()));
    var members = definition.members(keys);
    var argument = definition.require(members, kind);
    return switch (kind) {
      case "sequence" -> {
        var format = numberFormat(name, argument.number(0, NUMBER_MAX), members);
        yield new Value(name, null, 0, new Distribution.Next(), format, null);
      }
      case "one-of" -> oneOf(name, argument, per(members));
      case "time" -> time(name, argument, members.get("offset"));
      case "size" -> filler(name, argument, per(members));
      case "csv" -> column(name, argument, definition.require(members, "column"));
      default -> key(name, kind, argument, members);
    };
  }

  private @Nullable Value per(Map<String, YamlValue> members) {
    var per = members.get("per");
    if (per == null) {
      return null;
    }
    if (members.containsKey("every")) {
      throw per.error("'per' cannot be used with 'every', because the value would change.");
    }
    var source = named(values, per.text(), per);
    if (source.format() instanceof Format.Time) {
      throw per.error("'per' cannot name a time.");
    }
    return source;
  }

  private Value key(String name, String kind, YamlValue argument, Map<String, YamlValue> members) {
    if (argument.text().matches(NAME)) {
      return sharedKey(name, kind, argument, members);
    }
    String example = "a count such as 1000, a range such as 0..9, or the name of a value";
    var range = argument.range(text -> Quantity.parse(text, Map.of()), example);
    long first = argument.text().contains("..") ? range.from() : 1;
    if (first > range.to() || range.to() > NUMBER_MAX) {
      throw argument.error(
          argument.subject() + " must have from 1 to 10^15 numbers, in rising order.");
    }
    long size = range.to() - first + 1;
    var format = numberFormat(name, first, members);
    return new Value(name, null, size, distribution(kind, size, members), format, per(members));
  }

  /** Reads a value that draws from the population of another. */
  private Value sharedKey(
      String name, String kind, YamlValue argument, Map<String, YamlValue> members) {
    var other = named(values, argument.text(), argument);
    if (other.format() instanceof Format.Time) {
      throw argument.error("'" + other.name() + "' is a time, which has no keys to choose from.");
    }
    if (members.containsKey("digits") || members.containsKey("format")) {
      throw argument.error(
          "Remove 'digits' and 'format'. The value has those of '" + other.name() + "'.");
    }
    if (other.size() == 0 && (members.containsKey("per") || members.containsKey("every"))) {
      throw argument.error("'per' and 'every' cannot be used with a sequence, because it grows.");
    }
    var distribution = distribution(kind, other.size(), members);
    return new Value(
        name, other.population(), other.size(), distribution, other.format(), per(members));
  }

  private static Distribution distribution(String kind, long size, Map<String, YamlValue> members) {
    var share = members.get("share");
    var every = members.get("every");
    return switch (kind) {
      case "uniform" -> new Distribution.Uniform();
      case "zipf" -> new Distribution.Zipf(size == 0 ? null : new Zipfian(size));
      default ->
          new Distribution.Hot(
              share == null ? DEFAULT_HOT_SHARE : share(share),
              every == null ? Long.MAX_VALUE : every.positiveDuration().toNanos());
    };
  }

  private static double share(YamlValue value) {
    if (!value.text().endsWith("%") || value.weight() > 100) {
      throw value.error(
          "'share' must be a percentage up to 100%, such as 50%, not '" + value.text() + "'.");
    }
    return value.weight() / 100;
  }

  private static Format numberFormat(String name, long first, Map<String, YamlValue> members) {
    var digits = members.get("digits");
    var format = members.get("format");
    if (format == null) {
      return new Format.Decimal(first, digits == null ? 1 : (int) digits.number(1, 38));
    }
    if (!format.text().equalsIgnoreCase("uuid") || digits != null) {
      throw format.error("'format' must be uuid, and cannot be used with 'digits'.");
    }
    return new Format.Uuid(first, name.hashCode());
  }

  private static Value oneOf(String name, YamlValue argument, @Nullable Value per) {
    var texts = new ArrayList<String>();
    var weights = new ArrayList<Double>();
    if (argument.isMapping()) {
      argument
          .members(_ -> {})
          .forEach((text, weight) -> {
            texts.add(text);
            weights.add(weight.weight());
          });
    } else {
      argument.list().forEach(entry -> texts.add(entry.text()));
      weights.addAll(Collections.nCopies(texts.size(), 1.0));
    }
    if (texts.isEmpty()) {
      throw argument.error(
          "'one-of' needs a list such as [A, B], or weights such as {A: 9, B: 1}.");
    }
    var distribution = new Distribution.Weighted(new Weights(weights));
    return new Value(name, null, texts.size(), distribution, new Format.Texts(texts), per);
  }

  private static Value time(String name, YamlValue argument, @Nullable YamlValue offset) {
    var format =
        Stream.of(Format.Time.values())
            .filter(form -> form.name().equalsIgnoreCase(argument.text()))
            .findFirst()
            .orElseThrow(
                () -> argument.error("'time' must be iso, minute, hour, date, seconds or millis."));
    long millis = offset == null ? 0 : offsetMillis(offset);
    return new Value(name, null, 0, new Distribution.Clock(millis), format, null);
  }

  private static long offsetMillis(YamlValue offset) {
    long limit = Duration.ofDays(3_650).toMillis();
    return Quantity.millis(offset.text())
        .filter(
            millis -> offset.text().matches(".*[a-zA-Z]") && millis >= -limit && millis <= limit)
        .orElseThrow(() ->
            offset.error(
                "'offset' must be a time with a unit, such as 30d or -1h, of at most 3650d."));
  }

  private static Value filler(String name, YamlValue argument, @Nullable Value per) {
    var range =
        argument.range(Quantity::bytes, "a size such as 500 or 2KiB, or a range such as 100..900");
    if (range.from() > range.to() || range.to() > Format.Filler.BYTES_MAX) {
      throw argument.error("'size' must be at most 400KiB, and a range must rise.");
    }
    var format = new Format.Filler((int) range.from(), (int) range.to());
    return new Value(
        name, null, range.to() - range.from() + 1, new Distribution.Uniform(), format, per);
  }

  /** The columns of a file depend on one unnamed value, so that a request uses a single row. */
  private Value column(String name, YamlValue argument, YamlValue column) {
    Path file = argument.existingPath(directory);
    var cells = CsvCells.read(file, column.text(), column, notes);
    var format = new Format.Texts(cells);
    var row =
        rows.computeIfAbsent(
            file,
            _ -> new Value(name, null, cells.size(), new Distribution.Uniform(), format, null));
    if (row.size() != cells.size()) {
      throw column.error(file + " has another number of rows for the value '" + row.name() + "'.");
    }
    return new Value(name, row, cells.size(), new Distribution.Column(), format, row);
  }
}
