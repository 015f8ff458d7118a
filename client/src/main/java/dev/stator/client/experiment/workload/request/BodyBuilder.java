package dev.stator.client.experiment.workload.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.stator.client.CommandFailure;
import dev.stator.client.experiment.bench.driver.Op;
import dev.stator.client.experiment.yaml.YamlValue;
import java.util.ArrayList;
import java.util.List;

/** Collects the JSON of a request as literal text with gaps, and the keys of its items. */
final class BodyBuilder {
  private static final int CHARS_MAX = 16 << 20;
  private static final int GAPS_MAX = 10_000;

  /** The key of an item: its table and literal text, and the references in it. */
  private record Key(String shape, List<Reference> references, YamlValue place) {}

  private final YamlValue place;
  private final StringBuilder pending = new StringBuilder();
  private final List<byte[]> literals = new ArrayList<>();
  private final List<Integer> gaps = new ArrayList<>();
  private final List<Reference> references = new ArrayList<>();
  private final List<Key> keys = new ArrayList<>();
  private long chars;

  BodyBuilder(YamlValue place) {
    this.place = place;
  }

  /** Appends JSON. */
  void json(String json) {
    pending.append(json);
    chars += json.length();
    if (chars > CHARS_MAX || gaps.size() > GAPS_MAX) {
      throw tooLarge();
    }
  }

  private CommandFailure tooLarge() {
    return place.error("The request has more than 16 MiB or 10,000 generated values.");
  }

  /** Appends a part of a string's content. */
  void escaped(String text) {
    json(new String(JsonStringEncoder.getInstance().quoteAsString(text)));
  }

  void string(String text) {
    json("\"");
    escaped(text);
    json("\"");
  }

  /** Appends a comma, unless an object or array has just begun. */
  void separate() {
    char last = pending.charAt(pending.length() - 1);
    json(last == '{' || last == '[' ? "" : ",");
  }

  void name(String name) {
    separate();
    string(name);
    json(":");
  }

  void reference(Reference reference) {
    gap(references.size());
    references.add(reference);
    chars += reference.value().format().bytesMax();
  }

  /** Appends the index of a reference, or a marker of {@link CompiledRequest}. */
  void gap(int content) {
    literals.add(pending.toString().getBytes(UTF_8));
    pending.setLength(0);
    gaps.add(content);
  }

  List<Reference> references() {
    return references;
  }

  void key(String shape, List<Reference> keyReferences, YamlValue item) {
    keys.add(new Key(shape, keyReferences, item));
  }

  CompiledRequest build(Op op, List<String> tables) {
    literals.add(pending.toString().getBytes(UTF_8));
    var slots = new Slots(references);
    int[] contents =
        gaps.stream().mapToInt(gap -> gap < 0 ? gap : slots.of(references.get(gap))).toArray();
    var itemKeys =
        keys.stream()
            .map(key ->
                new DistinctKeys.Key(
                    key.shape(), key.references().stream().map(slots::of).toList(), key.place()))
            .toList();
    return new CompiledRequest(op, tables, literals, contents, slots.all(), itemKeys);
  }
}
