package dev.stator.router.request.routing;

import dev.stator.coordination.transaction.Partitioner;
import dev.stator.coordination.transaction.Request;
import dev.stator.coordination.transaction.SinglePartitionCoordinator;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.TableSchema;
import dev.stator.model.timing.Stage;
import dev.stator.model.transaction.Observation;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.timing.RequestTimeline;
import dev.stator.rpc.node.CallContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of the transaction protocol, with the retries of {@link StorageClient}. The
 * requests of one call run concurrently. Blocks; thread-safe.
 *
 * <p>A null outcome means that the request was given up, and may or may not be applied.
 */
public final class TransactionClient implements Partitioner {
  /** The cluster version that added transactions. */
  private static final int VERSION = 2;

  /** The cluster version from which each Prepare has a deadline by its own partition's clock. */
  private static final int PREPARE_DEADLINES_VERSION = 3;

  private static final CallContext URGENT =
      new CallContext() {
        @Override
        public boolean isUrgent() {
          return true;
        }
      };

  private final StorageClient client;

  public TransactionClient(StorageClient client) {
    this.client = client;
  }

  /** Whether every node knows the protocol. */
  public boolean isSupported() {
    return client.map.get().clusterVersion() >= VERSION;
  }

  /** Rejects a transaction while the cluster may have nodes that do not know the protocol. */
  public void requireClusterVersion() {
    if (!isSupported()) {
      throw RequestException.validation(
          "Transactions need cluster version "
              + VERSION
              + ". Upgrade every process of the cluster, then run 'stator upgrade finalize'.");
    }
  }

  /**
   * Returns the coordinator that runs an attempt without locks, or null if it needs two-phase
   * commit. On an encrypted cluster, its Execute must be {@linkplain
   * TransactionCommand.Execute#isOfOneTable of one table}.
   */
  public @Nullable SinglePartitionCoordinator singlePartitionCoordinator(
      WriteTransaction transaction) {
    var image = client.map.get();
    var writes = transaction.writes();
    if (image.clusterVersion() < TransactionCommand.EXECUTE_VERSION || writes.isEmpty()) {
      return null;
    }
    var first = writes.getFirst();
    boolean encrypted = EncryptionState.isEnabled(image);
    if (encrypted && writes.stream().anyMatch(write -> write.tableId() != first.tableId())) {
      return null;
    }
    return SinglePartitionCoordinator.of(
        transaction,
        client.notAfterMillis(first.rowKey()),
        /* alwaysClaim= */ encrypted,
        this,
        this::writeCoordinator);
  }

  /** Returns the coordinator that runs an attempt with two-phase commit. */
  public WriteCoordinator writeCoordinator(WriteTransaction transaction) {
    return client.map.get().clusterVersion() < TransactionCommand.DECISION_BESIDE_ITEM_VERSION
        ? new WriteCoordinator(transaction, this)
        : WriteCoordinator.of(transaction, client::notAfterMillis, this);
  }

  @Override
  public long partitionOf(Bytes key) {
    var partition = client.locations.image().partitionOf(key);
    return partition == null ? -1 : partition.partitionId();
  }

  @Override
  public boolean isUnresponsive(Bytes key) {
    var partition = client.locations.image().partitionOf(key);
    return partition != null && client.leaders.isDoubted(partition);
  }

  /** Returns the deadline of a request that starts now, in {@link System#nanoTime}. */
  public long deadlineNanos() {
    return client.deadlineNanos();
  }

  /**
   * Returns the notAfter of an attempt that starts now, by the clock of its ledger's partition. In
   * an older cluster, the partitions of its writes must accept it too.
   */
  public long notAfterMillis(Bytes ledgerKey, List<ItemWrite> writes) {
    long notAfterMillis = client.notAfterMillis(ledgerKey);
    if (client.map.get().clusterVersion() < PREPARE_DEADLINES_VERSION) {
      for (var write : writes) {
        notAfterMillis = Math.max(notAfterMillis, client.notAfterMillis(write.rowKey()));
      }
    }
    return notAfterMillis;
  }

  /** See {@link StorageClient#requireRetryIsSafe}. */
  public void requireRetryIsSafe(Bytes key) {
    client.requireRetryIsSafe(key);
  }

  /** Learns the time of a ledger's partition, from its answer to an empty, expired Prepare. */
  public void readLedgerClock(TransactionId id, long deadlineNanos, RequestMemory memory) {
    var expired = new TransactionCommand.Prepare(id, 1, List.of());
    var _ = resolve(List.of(new Request(id.ledgerKey(), expired)), deadlineNanos, memory);
  }

  /**
   * Pauses between attempts. Returns false, without pausing, if the pause would pass the deadline.
   */
  public boolean pause(Duration pause, long deadlineNanos, RequestTimeline timeline) {
    long startNanos = client.scheduler.nanoTime();
    boolean paused = RetryBackoff.sleep(client.scheduler, pause.toMillis(), deadlineNanos);
    if (paused) {
      timeline.addWait(Stage.CONFLICT, startNanos);
    }
    return paused;
  }

  /**
   * Sends Prepare commands, and the Claim of their attempt if it has one. The outcome of one that a
   * partition throttled is Rejected.
   *
   * @param throttled receives the error behind each such outcome, on any thread
   * @throws RequestException if there is no memory for the commands. None was sent
   */
  public List<@Nullable Outcome> prepare(
      List<Request> requests,
      long deadlineNanos,
      RequestMemory memory,
      BiConsumer<Request, RequestException> throttled) {
    var commands =
        requests.stream()
            .map(request ->
                request.command() instanceof TransactionCommand.Prepare
                    ? request.encode(client.notAfterMillis(request.routingKey()))
                    : request.encode())
            .toList();
    long bytes = commands.stream().mapToLong(Bytes::length).sum();
    memory.use(bytes);
    var calls = new ConcurrentCalls(client.timeouts);
    for (int i = 0; i < requests.size(); i++) {
      calls.start(
          loop(requests.get(i).routingKey(), true, deadlineNanos, memory), write(commands.get(i)));
    }
    var outcomes = unknownOutcomes(requests.size());
    calls.await((i, reply) ->
        outcomes.set(i, prepareOutcome(reply, error -> throttled.accept(requests.get(i), error))));
    memory.release(bytes);
    for (int i = 0; i < requests.size(); i++) {
      client.learnClock(requests.get(i).routingKey(), outcomes.get(i));
    }
    return outcomes;
  }

  private static @Nullable Outcome prepareOutcome(
      Supplier<StorageReply> reply, Consumer<RequestException> throttled) {
    try {
      return outcome(reply.get());
    } catch (RequestException e) {
      if (!e.code().isThrottling()) {
        return null;
      }
      throttled.accept(e);
      return new Outcome.Rejected(e.code(), e.text());
    }
  }

  /**
   * Sends an Execute command. The outcome is Rejected if the partition throttled it. It is
   * Rejected, Expired or Stale only if no copy of the command can take effect.
   *
   * @param throttled receives the error behind a Rejected outcome
   * @throws RequestException if there is no memory for the command, which was not sent
   */
  public @Nullable Outcome execute(
      Request request,
      long deadlineNanos,
      RequestMemory memory,
      Consumer<RequestException> throttled) {
    var command = request.encode();
    memory.use(command.length());
    var loop = loop(request.routingKey(), true, extend(deadlineNanos), memory);
    var outcome = prepareOutcome(() -> loop.run(write(command), true), throttled);
    memory.release(command.length());
    client.learnClock(request.routingKey(), outcome);
    boolean unrecorded =
        outcome instanceof Outcome.Rejected
            || outcome instanceof Outcome.Expired
            || outcome instanceof Outcome.Stale;
    return unrecorded && loop.mayHaveBeenApplied() ? null : outcome;
  }

  /**
   * Sends a Claim command. It starts a transaction, so it is queued like other requests.
   *
   * @param throttled receives the error behind a Rejected outcome
   */
  public @Nullable Outcome claim(
      Request request,
      long deadlineNanos,
      RequestMemory memory,
      Consumer<RequestException> throttled) {
    var loop = loop(request.routingKey(), true, deadlineNanos, memory);
    var outcome = prepareOutcome(() -> loop.run(write(request.encode()), true), throttled);
    client.learnClock(request.routingKey(), outcome);
    return outcome;
  }

  /**
   * Sends the commands that complete a transaction. Other requests wait for the locks that these
   * release, so they get at least half a request timeout after the deadline, are retried when
   * throttled, and are never refused memory. An outcome is Expired only if no copy of its command
   * can take effect.
   */
  public List<@Nullable Outcome> resolve(
      List<Request> requests, long deadlineNanos, RequestMemory memory) {
    long untilNanos = extend(deadlineNanos);
    var calls = new ConcurrentCalls(client.timeouts);
    var loops = new ArrayList<RetryLoop>(requests.size());
    for (var request : requests) {
      loops.add(completionLoop(request, untilNanos, memory));
      calls.start(loops.getLast(), write(request.encode()));
    }
    var outcomes = unknownOutcomes(requests.size());
    calls.await((i, reply) ->
        outcomes.set(i, resolveOutcome(requests.get(i), loops.get(i), reply, untilNanos, memory)));
    return outcomes;
  }

  /** Leaves half a request timeout for learning an outcome, however long the earlier steps took. */
  private long extend(long deadlineNanos) {
    long nowNanos = client.scheduler.nanoTime();
    long halfNanos = TimeUnit.MILLISECONDS.toNanos(client.limits.deadlineMillis()) / 2;
    return nowNanos + Math.max(deadlineNanos - nowNanos, halfNanos);
  }

  private @Nullable Outcome resolveOutcome(
      Request request,
      RetryLoop firstLoop,
      Supplier<StorageReply> first,
      long untilNanos,
      RequestMemory memory) {
    var backoff = new RetryBackoff(client, untilNanos);
    var reply = first;
    var loops = new ArrayList<>(List.of(firstLoop));
    while (true) {
      try {
        var outcome = outcome(reply.get());
        if (outcome instanceof Outcome.Expired) {
          boolean learned = client.learnClock(request.routingKey(), outcome);
          return learned && loops.stream().noneMatch(RetryLoop::mayHaveBeenApplied)
              ? outcome
              : null;
        }
        // Stale means that the leader has not raised its partition to the cluster version yet.
        if (!(outcome instanceof Outcome.Stale) || !backoff.pause(false)) {
          return outcome;
        }
      } catch (RequestException e) {
        if (e.code() != ErrorCode.THROTTLING || !backoff.pause(false)) {
          return null;
        }
      }
      var next = completionLoop(request, untilNanos, memory);
      loops.add(next);
      reply = () -> next.run(write(request.encode()), true);
    }
  }

  /** Sends the last command of a transaction once, without waiting. */
  public void sendOnce(Request request) {
    var partition = client.locations.image().partitionOf(request.routingKey());
    if (partition != null) {
      var exchange = client.exchanges.with(client.leaders.of(partition));
      if (exchange != null) {
        var _ =
            exchange.call(new StorageCall.Write(partition.partitionId(), request.encode()), URGENT);
      }
    }
  }

  /**
   * In local mode, makes the next read of the table's global indexes wait for the outcome of an
   * item in a Finish or an Execute.
   */
  public void finished(TableSchema schema, Bytes rowKey, Outcome outcome) {
    client.trackGsiWrite(schema, rowKey, outcome);
  }

  /**
   * The observations of one round, in the order of their keys.
   *
   * @param onePartition whether one partition made all of them
   */
  public record Round(List<Observation> observations, boolean onePartition) {}

  /**
   * Observes each key at its partition's leader.
   *
   * @param itemBytesMax items are requested only while those received are smaller than this in
   *     total. 0 requests none
   * @param first whether this is the request's first round
   * @throws RequestException if a partition is overloaded or unavailable
   */
  public Round observe(
      List<Bytes> rowKeys,
      long itemBytesMax,
      boolean first,
      long deadlineNanos,
      RequestMemory memory) {
    var received = new AtomicLong();
    Set<Long> asked = ConcurrentHashMap.newKeySet();
    var calls = new ConcurrentCalls(client.timeouts);
    for (var key : rowKeys) {
      calls.start(
          loop(key, false, deadlineNanos, memory).withPurpose(RetryLoop.Purpose.ofReadStep(first)),
          partitionId -> {
            asked.add(partitionId);
            return new StorageCall.Observe(partitionId, key, received.get() < itemBytesMax);
          });
    }
    var observations = new Observation[rowKeys.size()];
    calls.await((i, reply) -> {
      var answer = reply.get();
      if (answer instanceof StorageReply.Written(Outcome.Rejected(var error, var message))) {
        throw new RequestException(error, message);
      }
      if (!(answer instanceof StorageReply.Observed(var observation))) {
        throw new RequestException(
            ErrorCode.INTERNAL_SERVER_ERROR,
            "A transactional read got the reply of another request");
      }
      received.addAndGet(observation.size());
      observations[i] = observation;
    });
    return new Round(List.of(observations), asked.size() == 1);
  }

  /** Returns a list of nulls, in which several threads can set distinct elements. */
  private static List<@Nullable Outcome> unknownOutcomes(int count) {
    return Arrays.<@Nullable Outcome>asList(new Outcome[count]);
  }

  private RetryLoop loop(Bytes key, boolean write, long deadlineNanos, RequestMemory memory) {
    return new RetryLoop(client, image -> image.partitionOf(key), write, deadlineNanos, memory);
  }

  private RetryLoop completionLoop(Request request, long deadlineNanos, RequestMemory memory) {
    return loop(request.routingKey(), true, deadlineNanos, memory)
        .withPurpose(RetryLoop.Purpose.COMPLETION);
  }

  private static LongFunction<StorageCall> write(Bytes command) {
    return partitionId -> new StorageCall.Write(partitionId, command);
  }

  private static @Nullable Outcome outcome(StorageReply reply) {
    return reply instanceof StorageReply.Written(var outcome) ? outcome : null;
  }
}
