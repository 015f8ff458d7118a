package dev.stator.chaos.workload.vector;

import dev.stator.chaos.check.Verdict;
import dev.stator.chaos.check.vector.SearchChecker;
import dev.stator.chaos.check.vector.SearchChecker.Search;
import dev.stator.chaos.check.vector.VectorItem;
import dev.stator.client.CommandFailure;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** Searches a table in which some items never change, while it writes the others. Thread-safe. */
public final class VectorWorkload {
  /** With the changing items, a bucket has fewer items than a filtered search asks for. */
  public static final int STABLE_ITEMS = 12_000;

  private static final int CHANGING_ITEMS = 1_000;
  private static final int SEARCHES_MIN = 200;
  private static final int WRITES_MIN = 100;

  private final List<VectorItem> stable =
      IntStream.range(0, STABLE_ITEMS).mapToObj(key -> new VectorItem(key, 0)).toList();
  private final Set<VectorItem> attempted = ConcurrentHashMap.newKeySet();
  private final SearchChecker checker = new SearchChecker(stable, attempted::contains);
  private final AtomicLong versions = new AtomicLong();
  private final LongAdder writes = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /** Returns the items that must be in the table before the first call. */
  public List<VectorItem> stableItems() {
    return stable;
  }

  public void write(SearchedTable table, Random random) {
    attempt(() -> changeItem(table, random));
  }

  public void search(SearchedTable table, Random random) {
    var search = request(random.nextBoolean(), random.nextInt(Integer.MAX_VALUE));
    attempt(() -> checker.check(search, table.search(search)));
  }

  private void attempt(Runnable request) {
    try {
      request.run();
    } catch (CommandFailure e) {
      failures.increment();
    }
  }

  private static Search request(boolean filtered, int number) {
    var query = new VectorItem(number, -1);
    return filtered ? new Search(query, 100, query.bucket()) : new Search(query, 10, null);
  }

  private void changeItem(SearchedTable table, Random random) {
    int offset = random.nextInt(CHANGING_ITEMS);
    var item = new VectorItem(STABLE_ITEMS + offset, versions.incrementAndGet());
    attempted.add(item);
    switch (random.nextInt(6)) {
      case 0 -> table.delete(item.key());
      case 1 -> table.putAndDelete(item, STABLE_ITEMS + (offset + 1) % CHANGING_ITEMS);
      default -> table.put(item);
    }
    writes.increment();
  }

  /** Judges the searches that ran during the faults. */
  public Verdict duringFaults() {
    return checker.verdict();
  }

  /** Compares a search of every bucket, and unfiltered ones, with the table's current items. */
  public static Verdict compareWithTable(SearchedTable table) {
    try {
      var exact = new SearchChecker(table.scan(), _ -> false);
      for (int bucket = 0; bucket < VectorItem.BUCKETS; bucket++) {
        for (var search : List.of(request(true, bucket), request(false, bucket))) {
          exact.check(search, table.search(search));
        }
      }
      return exact.verdict();
    } catch (CommandFailure e) {
      return new Verdict.Undecided("the table could not be searched: " + e.getMessage());
    }
  }

  /** Returns the number of successful searches. */
  public long searches() {
    return checker.searches();
  }

  public boolean hasCoverage() {
    return checker.searches() >= SEARCHES_MIN && writes.sum() >= WRITES_MIN;
  }

  public String summary() {
    return "%s searches, %s writes, %s failed calls"
        .formatted(checker.searches(), writes, failures);
  }
}
