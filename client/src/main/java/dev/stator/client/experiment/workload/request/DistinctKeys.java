package dev.stator.client.experiment.workload.request;

import dev.stator.client.experiment.workload.value.Format;
import dev.stator.client.experiment.yaml.YamlValue;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/**
 * Finds items of one batch or transaction that have the same key, which DynamoDB rejects. Only
 * whole keys are compared, so a hot partition key can occur in every item. Immutable.
 */
final class DistinctKeys {
  /**
   * @param shape equal for keys that differ only in their generated values
   */
  record Key(String shape, List<Integer> slots, YamlValue place) {}

  private final List<Key> keys;
  private final Format[] formats;
  private final int[][] slots;

  /** For each key, the previous one with its shape, or -1. */
  private final int[] previous;

  DistinctKeys(List<Key> keys, List<Slots.Slot> all) {
    this.keys = keys;
    formats = all.stream().map(slot -> slot.value().format()).toArray(Format[]::new);
    slots = new int[keys.size()][];
    previous = new int[keys.size()];
    var latest = new HashMap<String, Integer>();
    for (int i = 0; i < slots.length; i++) {
      slots[i] = keys.get(i).slots().stream().mapToInt(Integer::intValue).toArray();
      previous[i] = Objects.requireNonNullElse(latest.put(keys.get(i).shape(), i), -1);
    }
  }

  int count() {
    return slots.length;
  }

  Key key(int index) {
    return keys.get(index);
  }

  /** Returns an earlier key that equals this one, or -1. */
  int duplicateOf(int key, long[] positions) {
    int other = previous[key];
    while (other >= 0 && !equal(slots[key], slots[other], positions)) {
      other = previous[other];
    }
    return other;
  }

  private boolean equal(int[] first, int[] second, long[] positions) {
    for (int i = 0; i < first.length; i++) {
      var format = formats[first[i]];
      if (!format.equals(formats[second[i]])
          || format.identity(positions[first[i]]) != format.identity(positions[second[i]])) {
        return false;
      }
    }
    return true;
  }
}
