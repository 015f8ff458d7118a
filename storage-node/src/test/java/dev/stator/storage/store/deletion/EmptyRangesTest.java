package dev.stator.storage.store.deletion;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Interleaves the steps of one writer and several scans, on a model of the store. */
class EmptyRangesTest {
  private static final int KEYS = 24;

  private final Random random = new Random(Seeds.get());
  private final EmptyRanges ranges = new EmptyRanges();
  private final TreeSet<Bytes> rows = new TreeSet<>();
  private int skips;

  private static Bytes key(int number) {
    return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
  }

  @Test
  void noSeekSkipsARowOfItsSnapshot() {
    var threads = Stream.generate(ArrayDeque<Runnable>::new).limit(4).toList();
    for (int step = 0; step < 300_000; step++) {
      int thread = random.nextInt(threads.size());
      var steps = threads.get(thread);
      if (steps.isEmpty()) {
        steps.addAll(thread == 0 ? beginWrite() : beginScan());
      } else {
        steps.remove().run();
      }
    }
    assertTrue(skips > 1_000, "skips: " + skips);
  }

  private List<Runnable> beginWrite() {
    var puts = random.ints(random.nextInt(3), 0, KEYS).mapToObj(EmptyRangesTest::key).toList();
    ranges.beginWrite(puts.stream().map(Bytes::toArray).toList());
    Runnable write =
        () -> {
          rows.removeIf(_ -> random.nextInt(3) == 0);
          rows.addAll(puts);
        };
    return List.of(write, ranges::endWrite);
  }

  private List<Runnable> beginScan() {
    int from = random.nextInt(KEYS);
    var start = key(from);
    var end = key(random.nextInt(from, KEYS + 1));
    var seek = ranges.beginSeek(start, end);
    if (seek == null) {
      return List.of(() -> ranges.track(start, end));
    }
    var snapshot = new TreeSet<Bytes>();
    Runnable check =
        () -> {
          var target = Bytes.wrap(seek.target());
          assertEquals(Set.of(), snapshot.headSet(target));
          assertTrue(start.compareTo(target) <= 0 && target.compareTo(end) <= 0);
          skips += target.equals(start) ? 0 : 1;
        };
    return List.of(
        () -> snapshot.addAll(rows.subSet(start, end)),
        check,
        () -> seek.found(snapshot.isEmpty() ? null : snapshot.first().toArray()),
        seek::close);
  }

  @Test
  void rangesAreForgottenAtTheSizeLimit() {
    assertFalse(
        IntStream.range(0, EmptyRanges.BYTES_MAX / 64)
            .allMatch(i -> ranges.track(key(i), key(i + 1))));
    assertNull(ranges.beginSeek(key(0), key(1)));
  }
}
