package dev.stator.chaos.workload;

import dev.stator.chaos.check.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a few items again and again, so that their rows in local and global indexes come, move and
 * go, while a global index is added and deleted. What the indexes must hold in the end is judged
 * from outside, by comparing them with their table.
 */
public final class IndexWorkload implements Workload<IndexedStore> {
  private static final int ITEMS = 300;
  private static final int GROUPS = 8;
  private static final int RANKS = 20;
  private static final int CALLS_PER_TOGGLE = 30;
  private static final int CALLS_PER_LOCAL_READ = 16;
  private static final Duration CHANGE_MAX = Duration.ofSeconds(60);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(200);

  private final boolean toggles;
  private final OutcomeCounts tally = new OutcomeCounts();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicInteger added = new AtomicInteger();
  private final AtomicInteger deleted = new AtomicInteger();
  private final AtomicInteger lastOwnItem = new AtomicInteger(ITEMS);
  private volatile @Nullable String staleRead;

  public IndexWorkload() {
    this(true);
  }

  /**
   * @param toggles whether an index comes and goes by itself
   */
  public IndexWorkload(boolean toggles) {
    this.toggles = toggles;
  }

  @Override
  public String name() {
    return "index";
  }

  @Override
  public void call(IndexedStore store, int client, Random random) {
    int item = random.nextInt(ITEMS);
    if (toggles && calls.incrementAndGet() % CALLS_PER_TOGGLE == 0) {
      toggle(store);
    } else if (random.nextInt(CALLS_PER_LOCAL_READ) == 0) {
      readOwnWrites(store, random.nextInt(RANKS));
    } else {
      switch (random.nextInt(7)) {
        case 0 -> tally.count(store.delete(item));
        case 1 -> tally.count(store.touch(item, random.nextInt()));
        case 2 -> tally.count(store.clear(item));
        default -> tally.count(store.put(item, some(random, GROUPS), some(random, RANKS)));
      }
    }
  }

  /** Puts and deletes an item that no other client writes. A local index must show both at once. */
  private void readOwnWrites(IndexedStore store, int rank) {
    int item = lastOwnItem.incrementAndGet();
    if (tally.count(store.put(item, -1, rank)) instanceof Answer.Known<Boolean>) {
      expectRanks(store, item, List.of(rank));
      if (tally.count(store.delete(item)) instanceof Answer.Known<Boolean>) {
        expectRanks(store, item, List.of());
      }
    }
  }

  private void expectRanks(IndexedStore store, int item, List<Integer> expected) {
    if (tally.count(store.localRanks(item)) instanceof Answer.Known<List<Integer>>(var ranks)
        && !ranks.equals(expected)) {
      staleRead = "a local index has ranks %s for item %d, not %s".formatted(ranks, item, expected);
    }
  }

  /** Below {@code bound}; now and then negative. */
  private static int some(Random random, int bound) {
    return random.nextInt(bound + 1) - 1;
  }

  private void toggle(IndexedStore store) {
    if (tally.count(store.toggleIndex()) instanceof Answer.Known<IndexToggle>(var what)) {
      switch (what) {
        case ADDED -> added.incrementAndGet();
        case DELETED -> deleted.incrementAndGet();
        case NEITHER -> {}
      }
    }
  }

  /** Faults may have left too little time: then it comes and goes after them. */
  private boolean comeAndGone(IndexedStore store) {
    if (deleted.get() == 0) {
      toggle(store);
    }
    return deleted.get() > 0;
  }

  /** Has the index come that comes and goes, whole; false when that takes too long. */
  public boolean addIndex(IndexedStore store) {
    long before = added.get();
    return awaitSettled(
        store,
        () -> {
          if (added.get() == before) {
            toggle(store);
          }
          return added.get() > before;
        });
  }

  /**
   * An index that is being built is not compared with its table.
   *
   * @param goOn true when nothing is to be done any more
   */
  private static boolean awaitSettled(IndexedStore store, BooleanSupplier goOn) {
    long deadline = System.nanoTime() + CHANGE_MAX.toNanos();
    while (!(goOn.getAsBoolean()
        && store.changing() instanceof Answer.Known<Boolean>(var changing)
        && !changing)) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      LockSupport.parkNanos(LOOK_AGAIN.toNanos());
    }
    return true;
  }

  @Override
  public Verdict judge(IndexedStore store) {
    var stale = staleRead;
    if (stale != null) {
      return new Verdict.Violation(stale);
    }
    long amidFaults = deleted.get();
    if (!awaitSettled(store, () -> !toggles || comeAndGone(store))) {
      return new Verdict.Violation("an index is still coming or going");
    }
    var toggled =
        "an index was deleted %s times, %d of them amid faults; added, as far as is known, %s"
            .formatted(deleted, amidFaults, added);
    // One that was deleted had come, whether or not the answer to that was lost.
    return tally.known() > 0 && (deleted.get() > 0 || !toggles)
        ? new Verdict.Pass(toggled)
        : new Verdict.Undecided("too little to prove anything: " + toggled);
  }

  @Override
  public OutcomeCounts tally() {
    return tally;
  }
}
