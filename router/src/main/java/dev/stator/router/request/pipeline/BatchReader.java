package dev.stator.router.request.pipeline;

import dev.stator.model.capacity.Limits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.routing.GroupedReads;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a BatchGetItem in rounds of concurrent reads, until the response is full or the
 * router is short of memory. Thread-safe.
 *
 * <p>A hundred small items take one round. For large items, a round asks only for as many as the
 * request has memory for. Their size is predicted from the table's last batch. A wrong prediction
 * costs only time, because the router drops a reply that does not fit.
 */
final class BatchReader {
  private static final int ROUND_BYTES = 3 << 20;
  private static final int READ_OVERHEAD_BYTES = 256;

  /** The largest item of the last batch, by hashed table ID, or 0 before the first batch. */
  private final AtomicIntegerArray itemBytesByTable = new AtomicIntegerArray(1024);

  private final StorageClient storage;
  private final DataAccess data;

  BatchReader(StorageClient storage, DataAccess data) {
    this.storage = storage;
    this.data = data;
  }

  /** Exactly one of the components is null. */
  private record Attempt(GetPlan.@Nullable Result found, @Nullable RequestException failure) {}

  /**
   * Returns the result of each key, in order; null for a key that was not processed.
   *
   * @param executePart reads the key at a position separately
   * @param onGroupFailure is called for each key of a grouped call that failed
   * @throws RequestException if no key could be read, or if a retry would not help
   */
  List<GetPlan.@Nullable Result> read(
      List<GetPlan> keys,
      RequestContext request,
      IntFunction<GetPlan.Result> executePart,
      BiConsumer<GetPlan, RequestException> onGroupFailure) {
    var memory = request.memory();
    var results = new ArrayList<GetPlan.@Nullable Result>(keys.size());
    var largestByTable = new HashMap<Integer, Integer>();
    RequestException failure = null;
    long bytes = 0;
    boolean full = false;
    boolean failed = false;
    while (results.size() < keys.size() && !failed && !full) {
      var round = nextRound(memory, keys, results.size(), Limits.BATCH_GET_BYTES_MAX - bytes);
      full = round.isEmpty();
      var answers =
          readRemaining(readTogether(round, request, onGroupFailure), results.size(), executePart);
      for (int i = 0; i < round.size(); i++) {
        var found = answers.get(i).found;
        if (found == null) {
          failure =
              retryable(Objects.requireNonNull(answers.get(i).failure)).withReasonsOf(failure);
          // Keys in other tables or partitions may still have capacity.
          failed |= failure.throttlingReasons().isEmpty();
          results.add(null);
          continue;
        }
        largestByTable.merge(
            slot(round.get(i)), found.itemBytes() + READ_OVERHEAD_BYTES, Math::max);
        boolean fits = bytes + found.itemBytes() <= Limits.BATCH_GET_BYTES_MAX;
        full |= !fits;
        bytes += fits ? found.itemBytes() : 0;
        results.add(fits ? found : null);
      }
      largestByTable.forEach(itemBytesByTable::set);
    }
    if (failure != null && results.stream().allMatch(Objects::isNull)) {
      throw failure;
    }
    results.addAll(Collections.nCopies(keys.size() - results.size(), null));
    return results;
  }

  private static RequestException retryable(RequestException failure) {
    if (!failure.code().retryable()) {
      throw failure;
    }
    return failure;
  }

  /** Without free memory, the first round reads one key and later rounds read none. */
  private List<GetPlan> nextRound(
      RequestMemory memory, List<GetPlan> keys, int from, long roomBytes) {
    int to = from;
    long bytes = 0;
    while (to < keys.size() && bytes <= Math.min(roomBytes, ROUND_BYTES)) {
      int known = itemBytesByTable.get(slot(keys.get(to++)));
      bytes += known == 0 ? Limits.ITEM_BYTES_MAX : known;
    }
    if (!memory.tryReserveAhead(bytes)) {
      to = from == 0 ? 1 : from;
    }
    return keys.subList(from, to);
  }

  private int slot(GetPlan key) {
    return Math.floorMod(key.table().schema().tableId(), itemBytesByTable.length());
  }

  /** Reads from the cache, and with one call for each partition. Unread keys have null. */
  private Attempt[] readTogether(
      List<GetPlan> round,
      RequestContext request,
      BiConsumer<GetPlan, RequestException> onFailure) {
    var answers = new Attempt[round.size()];
    var grouped = new GroupedReads(storage);
    for (int i = 0; i < round.size(); i++) {
      var key = round.get(i);
      if (request.fault(key) != null) {
        continue;
      }
      try {
        var hit = data.getIfCached(key, request);
        if (hit != null) {
          answers[i] = new Attempt(hit, null);
        } else if (data.isPlainRead(key, request)) {
          grouped.add(i, key.table().schema().tableId(), key.rowKey(), key.consistent());
        }
      } catch (RequestException e) {
        answers[i] = new Attempt(null, e);
      }
    }
    grouped.run(
        request.memory(),
        new GroupedReads.Listener() {
          @Override
          public void found(int i, StorageReply.Found found) {
            answers[i] = new Attempt(data.completePlainRead(round.get(i), found), null);
          }

          @Override
          public void failed(int i, RequestException failure) {
            onFailure.accept(round.get(i), failure);
            answers[i] = new Attempt(null, failure);
          }
        });
    return answers;
  }

  /** Starts a thread for each key that has no answer yet. */
  private static List<Attempt> readRemaining(
      Attempt[] answers, int from, IntFunction<GetPlan.Result> executePart) {
    var misses = new ArrayList<Integer>();
    for (int i = 0; i < answers.length; i++) {
      if (answers[i] == null) {
        misses.add(from + i);
      }
    }
    var fetched = readConcurrently(executePart, misses);
    for (int i = 0; i < misses.size(); i++) {
      answers[misses.get(i) - from] = fetched.get(i);
    }
    return List.of(answers);
  }

  private static List<Attempt> readConcurrently(
      IntFunction<GetPlan.Result> executePart, List<Integer> positions) {
    if (positions.size() <= 1) {
      return positions.isEmpty() ? List.of() : List.of(readOne(executePart, positions.getFirst()));
    }
    List<Callable<Attempt>> tasks = new ArrayList<>(positions.size());
    positions.forEach(position -> tasks.add(() -> readOne(executePart, position)));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(tasks).stream().map(Future::resultNow).toList();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "The router is shutting down.");
    }
  }

  private static Attempt readOne(IntFunction<GetPlan.Result> executePart, int position) {
    try {
      return new Attempt(executePart.apply(position), null);
    } catch (RequestException e) {
      return new Attempt(null, e);
    }
  }
}
