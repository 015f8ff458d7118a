package dev.stator.chaos.region;

import static dev.stator.chaos.region.ReplicatedTable.NAME;

import dev.stator.chaos.check.region.RegionWrite;
import dev.stator.testing.Await;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ReturnValue;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/**
 * One client per region, which puts and deletes the same few keys as the others. The keys in use
 * change with time, so the final table shows the winners of many conflicts. Some writes return to
 * older keys, whose tombstones may be gone.
 */
final class ConflictingWrites {
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final int WRITES_PER_KEY = 6;
  private static final int KEYS_IN_USE = 5;

  private final Queue<RegionWrite> history = new ConcurrentLinkedQueue<>();
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong acknowledged = new AtomicLong();
  private final List<Thread> clients = new ArrayList<>();
  private volatile boolean running;

  void start(List<ChaosRegion> regions, Random random) {
    running = true;
    for (var region : regions) {
      var own = new Random(random.nextLong());
      clients.add(Thread.ofPlatform().start(() -> run(region, own)));
    }
  }

  private void run(ChaosRegion region, Random random) {
    while (running) {
      long newest = acknowledged.get() / WRITES_PER_KEY + KEYS_IN_USE;
      var key = "k" + (newest - random.nextLong(random.nextInt(20) == 0 ? newest : KEYS_IN_USE));
      int choice = random.nextInt(20);
      if (choice < 7) {
        delete(region, key);
      } else if (choice < 8) {
        putInTransaction(region, key);
      } else {
        put(region, key, 0);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /** Returns whether the write was acknowledged. */
  boolean put(ChaosRegion region, String key, int paddingBytes) {
    long value = values.incrementAndGet();
    var item = ReplicatedTable.item(key, value, paddingBytes);
    return record(
        region,
        key,
        value,
        () ->
            region
                .client
                .putItem(put -> put.tableName(NAME).item(item).returnValues(ReturnValue.ALL_OLD))
                .attributes());
  }

  private void delete(ChaosRegion region, String key) {
    record(
        region,
        key,
        null,
        () ->
            region
                .client
                .deleteItem(delete ->
                    delete
                        .tableName(NAME)
                        .key(ReplicatedTable.key(key))
                        .returnValues(ReturnValue.ALL_OLD))
                .attributes());
  }

  private void putInTransaction(ChaosRegion region, String key) {
    long value = values.incrementAndGet();
    var action =
        TransactWriteItem.builder()
            .put(put -> put.tableName(NAME).item(ReplicatedTable.item(key, value, 0)))
            .build();
    record(
        region,
        key,
        value,
        () -> {
          region.client.transactWriteItems(request -> request.transactItems(action));
          return null;
        });
  }

  /**
   * @param call returns the replaced item; null for a transaction, which may get its stamp after
   *     the response
   */
  private boolean record(
      ChaosRegion region,
      String key,
      @Nullable Long value,
      Supplier<@Nullable Map<String, AttributeValue>> call) {
    long invoked = System.currentTimeMillis();
    try {
      var old = call.get();
      long completed = old == null ? RegionWrite.NEVER : System.currentTimeMillis();
      var replaced = old == null || old.isEmpty() ? null : Long.valueOf(old.get("n").n());
      history.add(new RegionWrite(region.name, key, value, true, invoked, completed, replaced));
      acknowledged.incrementAndGet();
      return true;
    } catch (SdkException e) {
      boolean rejected = e instanceof DynamoDbException error && error.statusCode() == 400;
      if (!rejected && !isConnectionRefused(e)) {
        history.add(
            new RegionWrite(region.name, key, value, false, invoked, RegionWrite.NEVER, null));
      }
      return false;
    }
  }

  private static boolean isConnectionRefused(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof ConnectException || isConnectionRefused(failure.getCause()));
  }

  /** Waits until this many further writes are acknowledged. */
  void await(int writes) {
    long target = acknowledged.get() + writes;
    Await.until(writes + " more writes are acknowledged", () -> acknowledged.get() >= target);
  }

  List<RegionWrite> history() {
    return List.copyOf(history);
  }

  /** Waits for the calls in progress. The clients can be started again. */
  void stop() {
    running = false;
    Await.until("the clients stop", () -> clients.stream().noneMatch(Thread::isAlive));
    clients.clear();
  }
}
