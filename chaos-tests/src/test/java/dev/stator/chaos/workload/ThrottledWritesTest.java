package dev.stator.chaos.workload;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.check.Verdict;
import dev.stator.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each workload finds a write that takes effect although it was throttled. */
class ThrottledWritesTest {
  @ParameterizedTest
  @CsvSource({
    "register, write",
    "register, compareAndSet",
    "set, write",
    "counter, increment",
    "scan, insert",
    "scan, delete"
  })
  void anAppliedThrottledWriteIsAViolation(String workload, String method) {
    assertInstanceOf(Verdict.Pass.class, run(workload, new ThrottlingStore(method, false)));
    assertInstanceOf(Verdict.Violation.class, run(workload, new ThrottlingStore(method, true)));
  }

  private static Verdict run(String workload, ThrottlingStore store) {
    return switch (workload) {
      case "register" -> run(new RegisterWorkload(1, 400, 6), store);
      case "set" -> run(new SetWorkload(), store);
      case "counter" -> run(new CounterWorkload(), store);
      default -> run(new ScanWorkload(), store);
    };
  }

  private static <S> Verdict run(Workload<S> workload, S store) {
    var random = new Random(Seeds.get());
    for (int i = 0; i < 1_000; i++) {
      workload.call(store, 0, random);
    }
    assertTrue(workload.tally().throttled() > 0);
    return workload.judge(store);
  }

  /** Throttles every third call of one method, and may apply it nevertheless. */
  private static final class ThrottlingStore implements NumberStore, EntryStore {
    private final Map<String, Long> numbers = new ConcurrentHashMap<>();
    private final TreeSet<Long> entries = new TreeSet<>();
    private final String throttledMethod;
    private final boolean appliesThrottled;
    private int calls;

    ThrottlingStore(String throttledMethod, boolean appliesThrottled) {
      this.throttledMethod = throttledMethod;
      this.appliesThrottled = appliesThrottled;
    }

    private <T> Answer<T> apply(String method, Supplier<T> write) {
      if (!method.equals(throttledMethod) || ++calls % 3 != 0) {
        return new Answer.Known<>(write.get());
      }
      if (appliesThrottled) {
        var _ = write.get();
      }
      return new Answer.NotApplied<>(Answer.Reason.THROTTLED, "throttled");
    }

    @Override
    public Answer<Long> read(String key) {
      return new Answer.Known<>(numbers.getOrDefault(key, 0L));
    }

    @Override
    public Answer<Long> write(String key, long value) {
      return apply("write", () -> numbers.compute(key, (_, _) -> value));
    }

    @Override
    public Answer<Boolean> compareAndSet(String key, long expected, long value) {
      numbers.putIfAbsent(key, 0L);
      return apply("compareAndSet", () -> numbers.replace(key, expected, value));
    }

    @Override
    public Answer<Long> increment(String key) {
      return apply("increment", () -> numbers.merge(key, 1L, Long::sum));
    }

    @Override
    public Answer<Boolean> insert(long entry) {
      return apply("insert", () -> entries.add(entry));
    }

    @Override
    public Answer<Boolean> delete(long entry) {
      return apply("delete", () -> entries.remove(entry));
    }

    @Override
    public Answer<Page> scan(int segment, int segments, int limit, @Nullable String after) {
      var found = entries.stream().filter(entry -> entry % segments == segment);
      return new Answer.Known<>(new Page(found.toList(), null));
    }

    @Override
    public Answer<Page> query(int list, boolean forward, int limit, @Nullable String after) {
      return select(List.of(list), forward, limit, after);
    }

    @Override
    public Answer<Page> select(
        List<Integer> lists, boolean forward, int limit, @Nullable String after) {
      var found =
          (forward ? entries : entries.reversed())
              .stream()
                  .filter(entry -> lists.isEmpty() || lists.contains(EntryStore.listOf(entry)));
      return new Answer.Known<>(new Page(found.toList(), null));
    }
  }
}
