package dev.stator.chaos.workload;

import dev.stator.chaos.check.StreamChecker;
import dev.stator.chaos.check.StreamChecker.Change;
import dev.stator.chaos.check.Verdict;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Repeatedly writes a few items, and new items that expire soon, some of which are renewed just as
 * they are due. The stream must hold every change once and in order, and reproduce the table.
 * Records identify TTL deletions: these may remove only items that had expired according to their
 * last record, and every expired item must be gone at the end.
 */
public final class StreamWorkload implements Workload<StreamedStore> {
  /** Where a {@link StreamedStore} keeps when an item expires. */
  static final String EXPIRES = "e";

  private static final int PLAIN_ITEMS = 40;
  private static final String PLAIN = "plain-";
  private static final String LEASE = "lease-";
  private static final String ODD = "odd-";
  private static final int LEASE_SECONDS_MAX = 4;
  private static final int RENEWED_MILLIS_MAX = 1_700;
  private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);
  private static final long FIVE_YEARS_SECONDS = TimeUnit.DAYS.toSeconds(1_826);
  private static final long SKEW_SECONDS_MAX = 60;
  private static final Duration REMOVED_MAX = Duration.ofSeconds(60);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(250);

  private final OutcomeCounts tally = new OutcomeCounts();
  private final AtomicLong last = new AtomicLong();
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
  private final NavigableSet<Lease> leases =
      new ConcurrentSkipListSet<>(
          Comparator.comparingLong(Lease::seconds).thenComparing(Lease::item));

  /** An item that is about to expire. */
  private record Lease(String item, long seconds) {}

  @Override
  public String name() {
    return "stream";
  }

  @Override
  public void call(StreamedStore store, int client, Random random) {
    var plain = PLAIN + random.nextInt(PLAIN_ITEMS);
    switch (random.nextInt(12)) {
      case 0 -> tally.count(store.delete(plain));
      case 1 -> tally.count(store.touch(plain));
      case 2 -> odd(store, random);
      case 3, 4, 5 -> lease(store, random);
      case 6, 7 -> renew(store, random);
      default -> write(plain, null, store);
    }
  }

  private boolean write(String item, @Nullable String expires, StreamedStore store) {
    long token = last.incrementAndGet();
    return acknowledged(tally.count(store.put(item, token, expires)), token);
  }

  private boolean acknowledged(Answer<Boolean> answer, long token) {
    boolean done = answer instanceof Answer.Known<Boolean>(var took) && took;
    if (done) {
      acknowledged.add("N" + token);
    }
    return done;
  }

  private void lease(StreamedStore store, Random random) {
    long seconds = nowSeconds() + 1 + random.nextInt(LEASE_SECONDS_MAX);
    var item = LEASE + last.incrementAndGet();
    if (write(item, "N" + seconds, store)) {
      leases.add(new Lease(item, seconds));
    }
  }

  /**
   * Renews an item that has just expired, so that the renewal races with its deletion. Items that
   * expired earlier are already deleted, and are skipped.
   */
  private void renew(StreamedStore store, Random random) {
    long nowMillis = System.currentTimeMillis();
    leases.headSet(new Lease("", (nowMillis - RENEWED_MILLIS_MAX) / 1_000)).clear();
    long latestSeconds = (nowMillis - random.nextInt(RENEWED_MILLIS_MAX)) / 1_000;
    var lease = leases.lower(new Lease("", latestSeconds + 1));
    if (lease == null || !leases.remove(lease)) {
      lease(store, random);
      return;
    }
    long seconds = nowSeconds() + (random.nextBoolean() ? LEASE_SECONDS_MAX : DAY_SECONDS);
    long token = last.incrementAndGet();
    acknowledged(tally.count(store.renew(lease.item(), token, "N" + seconds)), token);
  }

  /** What expires at once, and what looks as if it did. */
  private void odd(StreamedStore store, Random random) {
    long now = nowSeconds();
    var expires =
        List.of(
            "N" + (now - 60),
            "N" + (now - FIVE_YEARS_SECONDS + DAY_SECONDS),
            "N" + (now - FIVE_YEARS_SECONDS - DAY_SECONDS),
            "N" + now * 1_000,
            "S" + (now - 60),
            "N-" + now,
            "N0");
    write(ODD + last.incrementAndGet(), expires.get(random.nextInt(expires.size())), store);
  }

  private static long nowSeconds() {
    return System.currentTimeMillis() / 1_000;
  }

  @Override
  public Verdict judge(StreamedStore store) {
    long deadline = System.nanoTime() + REMOVED_MAX.toNanos();
    while (true) {
      long now = nowSeconds();
      if (!(store.items() instanceof Answer.Known<Map<String, Map<String, String>>>(var items))) {
        return new Verdict.Undecided("the table could not be read");
      }
      var due = items.values().stream().filter(item -> isDue(item, now - 1)).findAny();
      if (due.isEmpty()) {
        return judge(store, items);
      }
      if (System.nanoTime() - deadline > 0) {
        return new Verdict.Violation("was due and not removed at " + now + ": " + due.get());
      }
      LockSupport.parkNanos(LOOK_AGAIN.toNanos());
    }
  }

  private Verdict judge(StreamedStore store, Map<String, Map<String, String>> items) {
    return switch (store.stream()) {
      case Answer.Failed<List<StreamChecker.Shard>> failed ->
          new Verdict.Undecided("the stream could not be read: " + failed.why());
      case Answer.Known<List<StreamChecker.Shard>>(var shards) -> {
        // What expired between the two readings is in one of them only.
        boolean same =
            store.items() instanceof Answer.Known<Map<String, Map<String, String>>>(var again)
                && again.equals(items);
        yield same
            ? StreamChecker.check(shards, items, List.copyOf(acknowledged), StreamWorkload::mayBe)
            : judge(store);
      }
    };
  }

  /**
   * Only TTL deletes expiring items, when they are due. A record's time can be far in the future
   * after a clock jump, so it is limited to the true time.
   */
  private static boolean mayBe(Change change) {
    if (change.after().isEmpty()) {
      return change.byService()
          ? isDue(change.before(), Math.min(change.seconds(), nowSeconds() + SKEW_SECONDS_MAX))
          : change.item().startsWith(PLAIN);
    }
    return !change.byService();
  }

  private static boolean isDue(Map<String, String> item, long nowSeconds) {
    var expires = item.getOrDefault(EXPIRES, "");
    if (!expires.startsWith("N")) {
      return false;
    }
    long seconds = Long.parseLong(expires.substring(1));
    return seconds > nowSeconds - FIVE_YEARS_SECONDS && seconds > 0 && seconds <= nowSeconds;
  }

  @Override
  public OutcomeCounts tally() {
    return tally;
  }
}
