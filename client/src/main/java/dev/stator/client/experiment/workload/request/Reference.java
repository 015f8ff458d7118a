package dev.stator.client.experiment.workload.request;

import dev.stator.client.experiment.workload.value.Value;
import dev.stator.client.experiment.yaml.YamlValue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One use of a value in a request.
 *
 * @param variant 1, or the n of {@code <name#n>}
 * @param copy the repeated entry that contains it, or null
 */
record Reference(Value value, int variant, @Nullable Copy copy, YamlValue place) {
  /**
   * One copy of an entry with {@code repeat}.
   *
   * @param varied the values that each copy draws; null for those that only repeated entries use
   */
  record Copy(int index, @Nullable Set<Value> varied) {}

  Reference to(Value other) {
    return new Reference(other, variant, copy, place);
  }
}
