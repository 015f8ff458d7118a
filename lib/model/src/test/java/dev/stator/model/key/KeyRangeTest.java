package dev.stator.model.key;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.testing.Seeds;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeyRangeTest {
  private static final int PAIRS = 5_000;
  private static final int KEYS = 12;

  private static Bytes key(int value) {
    return Bytes.wrap(new byte[] {(byte) value});
  }

  private static KeyRange range(Random random) {
    int start = random.nextInt(KEYS - 1);
    int length = 1 + random.nextInt(KEYS);
    return new KeyRange(key(start), start + length >= KEYS ? null : key(start + length));
  }

  @Test
  void aRangeLessAnotherHasTheKeysThatOnlyItHas() {
    var random = new Random(Seeds.get());
    for (int i = 0; i < PAIRS; i++) {
      var one = range(random);
      var other = range(random);
      var rest = one.minus(other);
      for (int value = 0; value <= KEYS; value++) {
        var key = key(value);
        boolean expected = one.contains(key) && !other.contains(key);
        long found = rest.stream().filter(range -> range.contains(key)).count();
        assertEquals(expected ? 1 : 0, found, one + " less " + other);
      }
      assertTrue(rest.stream().noneMatch(KeyRange::isEmpty), one + " less " + other);
    }
  }

  /** The map has gaps and empty ranges. */
  @Test
  void aRangeLookupAgreesWithAScanAndVisitsAtMostOneOtherValue() {
    var random = new Random(Seeds.get());
    for (int i = 0; i < PAIRS; i++) {
      var byStart = new TreeMap<Bytes, KeyRange>();
      for (int start = random.nextInt(3); start < KEYS; ) {
        int end = start + random.nextInt(3);
        byStart.put(key(start), new KeyRange(key(start), end >= KEYS ? null : key(end)));
        start = end + random.nextInt(2);
      }
      var point = key(random.nextInt(KEYS));
      var range = i % 10 == 0 ? new KeyRange(point, point) : range(random);
      var visits = new AtomicInteger();
      var found =
          range.overlapping(
              byStart,
              value -> {
                visits.incrementAndGet();
                return value;
              });
      assertEquals(byStart.values().stream().filter(range::overlaps).toList(), found);
      assertTrue(visits.get() <= found.size() + 1, visits + " visits for " + found);
    }
  }
}
