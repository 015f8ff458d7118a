package dev.stator.router.request.pipeline;

import dev.stator.coordination.transaction.Request;
import dev.stator.coordination.transaction.SinglePartitionCoordinator;
import dev.stator.coordination.transaction.StepFunction;
import dev.stator.coordination.transaction.TransactionResult;
import dev.stator.coordination.transaction.WriteCoordinator;
import dev.stator.coordination.transaction.WriteTransaction;
import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.ConsumedUnits;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.TransactionClient;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.runtime.retry.Backoff;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Executes one write transaction, with a {@link WriteCoordinator} or a {@link
 * SinglePartitionCoordinator} for each attempt. Belongs to the request's thread.
 */
final class TransactionWriter {
  /** The commit protocol of an attempt. */
  enum Protocol {
    ONE_ROUND,
    TWO_ROUNDS,
    TWO_PHASE
  }

  /**
   * The fingerprints of requests without a client token. They record whether an SDK's first attempt
   * or its retry committed.
   */
  private static final Bytes FIRST = Bytes.utf8("first");

  private static final Bytes RETRY = Bytes.utf8("retry");

  /** A server without fsync would release its locks too soon for a test's requests to overlap. */
  private static final Duration STRICT_LOCK_TIME = Duration.ofMillis(10);

  private final TransactionClient client;
  private final RequestContext request;
  private final RequestMemory memory;
  private final List<WritePlan> parts;
  private final List<ItemWrite> writes;
  private final TransactPlan.@Nullable ClientToken token;
  private final BooleanSupplier commitCondition;
  private final boolean needsLocks;
  private final long deadlineNanos;
  private boolean commitConditionFailed;
  private Protocol protocol = Protocol.TWO_PHASE;

  /**
   * Why the router could not send a Claim, a Prepare or an Execute, or check the commit condition.
   * The request fails with this error after its locks are discarded.
   */
  private volatile @Nullable RequestException failure;

  /** The error of the last Prepare or Execute that was throttled. */
  private volatile @Nullable RequestException throttled;

  /** The errors of the capacity limits that throttled the current attempt. */
  private final Queue<RequestException> exceededLimits = new ConcurrentLinkedQueue<>();

  /**
   * @param commitCondition is checked while an attempt holds all its locks. If it is false, the
   *     transaction is cancelled as if the condition of its first part had failed
   */
  TransactionWriter(
      TransactionClient client,
      TransactPlan.Write plan,
      RequestContext request,
      BooleanSupplier commitCondition) {
    this.client = client;
    this.request = request;
    this.memory = request.memory();
    this.parts = plan.parts();
    this.writes = parts.stream().map(ItemWrites::itemWrite).toList();
    this.token = plan.token();
    this.commitCondition = commitCondition;
    this.needsLocks = plan.expected() != null || request.isStrict(StrictRule.CONFLICTS);
    this.deadlineNanos = client.deadlineNanos();
  }

  TransactResult<WriteResult.Applied> write() {
    return translate(token == null ? runWithoutToken() : run(token.text(), token.fingerprint()));
  }

  /** Returns the protocol that last evaluated the writes. */
  Protocol protocol() {
    return protocol;
  }

  /** Returns why a cancellation has throttling reasons, or null if a capacity limit caused them. */
  @Nullable OverloadCause overloadCause() {
    var error = throttled;
    if (error == null) {
      return OverloadCause.NODE_BUSY; // The partition holds too many locks.
    }
    return error.throttlingReasons().isEmpty() ? error.overloadCause() : null;
  }

  /**
   * Deduplicates by the write ID, with the rules of a plain write: a first attempt never receives
   * the result of another request.
   */
  private TransactionResult runWithoutToken() {
    var id = request.writeId(RequestContext.NOT_IN_BATCH);
    if (!(id.attempt() instanceof SdkAttempt.First)) {
      var result = run(generatedToken(id), RETRY);
      return result instanceof TransactionResult.FingerprintMismatch
          ? run(generatedToken(id), FIRST)
          : result;
    }
    var result = run(generatedToken(id), FIRST);
    if (result instanceof TransactionResult.FingerprintMismatch) {
      throw RequestException.validation(
          "This request was not applied: it is a first attempt, but a retry with the same invocation ID and body has"
              + " already been applied. If this is a new transaction, send it with a ClientRequestToken.");
    }
    return result instanceof TransactionResult.Replayed
        ? run(generatedToken(WriteId.random()), FIRST)
        : result;
  }

  /** Returns a token that is too long to equal a client's. */
  private static String generatedToken(WriteId id) {
    return "generated/" + id.requestId().hex();
  }

  /** Repeats aborted attempts until the deadline. */
  private TransactionResult run(String tokenText, Bytes fingerprint) {
    var ledgerKey =
        TransactionId.ledgerKey(
            request.principal().tokenNamespace(), request.principal().region(), tokenText);
    var backoff = Backoff.ofMillis(10, 500);
    var result = attempt(ledgerKey, fingerprint);
    // Only a client that sent a token expects TransactionInProgressException, and not because of
    // this request's own attempts.
    boolean waitsForToken = token == null || result instanceof TransactionResult.Aborted;
    while (failure == null
        && !commitConditionFailed
        && (result instanceof TransactionResult.Aborted
            || (waitsForToken && result instanceof TransactionResult.InProgress))
        && !memory.isAbandoned()
        && client.pause(backoff.nextWithJitter(), deadlineNanos, request.memory().timeline())) {
      result = attempt(ledgerKey, fingerprint);
    }
    if (failure != null && result instanceof TransactionResult.Aborted) {
      throw failure;
    }
    return result;
  }

  private TransactionResult attempt(Bytes ledgerKey, Bytes fingerprint) {
    exceededLimits.clear();
    var id = new TransactionId(ledgerKey, ThreadLocalRandom.current().nextLong());
    long notAfterMillis = client.notAfterMillis(ledgerKey, writes);
    request.requireNotAbandoned(notAfterMillis);
    if (request.writeId(RequestContext.NOT_IN_BATCH).attempt() instanceof SdkAttempt.Retry) {
      client.requireRetryIsSafe(ledgerKey);
      // The notAfter can also come from a participant that has passed its lead on to the ledger.
      writes.forEach(write -> client.requireRetryIsSafe(write.rowKey()));
    }
    var end =
        coordinator(new WriteTransaction(id, fingerprint, notAfterMillis, writes)).run(this::send);
    end.followUp().forEach(client::sendOnce);
    return end.result();
  }

  private StepFunction<TransactionResult> coordinator(WriteTransaction transaction) {
    var single = needsLocks ? null : client.singlePartitionCoordinator(transaction);
    return single != null ? single : client.writeCoordinator(transaction);
  }

  /** Sends the requests of one step. They are of one kind, except for a Claim after Prepares. */
  private List<@Nullable Outcome> send(List<Request> requests) {
    if (requests.getFirst().command() instanceof TransactionCommand.Execute execute) {
      protocol = execute.id().hasPrefix() ? Protocol.TWO_ROUNDS : Protocol.ONE_ROUND;
      return Collections.<@Nullable Outcome>singletonList(execute(requests.getFirst()));
    }
    if (requests.getFirst().command() instanceof TransactionCommand.Claim) {
      return Collections.<@Nullable Outcome>singletonList(
          client.claim(requests.getFirst(), deadlineNanos, memory, error -> failure = error));
    }
    if (requests.getFirst().command() instanceof TransactionCommand.Prepare) {
      protocol = Protocol.TWO_PHASE;
      try {
        return client.prepare(requests, deadlineNanos, memory, this::recordThrottled);
      } catch (RequestException e) {
        failure = e;
        return Collections.<@Nullable Outcome>nCopies(requests.size(), null);
      }
    }
    if (requests.getFirst().command() instanceof TransactionCommand.Decide decide
        && decide.commit() != null) {
      if (request.isStrict(StrictRule.CONFLICTS)) {
        var _ = client.pause(STRICT_LOCK_TIME, deadlineNanos, memory.timeline());
      }
      return mayCommit() ? commit(decide) : abort(decide.id(), decide.notAfterMillis());
    }
    var outcomes = client.resolve(requests, deadlineNanos, memory);
    for (int i = 0; i < requests.size(); i++) {
      if (requests.get(i).command() instanceof TransactionCommand.Finish(_, var locks, _)
          && outcomes.get(i) instanceof Outcome.Each(var each)) {
        trackGsiWrites(locks, each);
      }
    }
    return outcomes;
  }

  private void recordThrottled(Request sent, RequestException error) {
    if (sent.command() instanceof TransactionCommand.Claim) {
      failure = error;
    } else {
      throttled = error;
      if (!error.throttlingReasons().isEmpty()) {
        exceededLimits.add(error);
      }
    }
  }

  private @Nullable Outcome execute(Request request) {
    Outcome outcome;
    try {
      outcome =
          client.execute(request, deadlineNanos, memory, error -> recordThrottled(request, error));
    } catch (RequestException e) {
      failure = e;
      return new Outcome.Decided(null); // Nothing was sent, so the attempt cannot commit.
    }
    if (outcome instanceof Outcome.Each(var each)
        && each.stream().allMatch(Outcome.Applied.class::isInstance)) {
      for (int i = 0; i < parts.size(); i++) {
        client.finished(parts.get(i).table().schema(), parts.get(i).rowKey(), each.get(i));
      }
    }
    return outcome;
  }

  private List<@Nullable Outcome> commit(TransactionCommand.Decide decide) {
    var outcomes =
        client.resolve(
            List.of(new Request(decide.id().ledgerKey(), decide)), deadlineNanos, memory);
    if (outcomes.getFirst() instanceof Outcome.Expired) {
      // No copy of the commit can take effect, so the ledger need not remember the abort.
      return abort(decide.id(), 0);
    }
    if (outcomes.getFirst() instanceof Outcome.Decided(var winner) && winner == null) {
      // The ledger's clock may lead, and would then abort the next attempt too.
      client.readLedgerClock(decide.id(), deadlineNanos, memory);
    }
    return outcomes;
  }

  private List<@Nullable Outcome> abort(TransactionId id, long notAfterMillis) {
    return send(
        List.of(
            new Request(id.ledgerKey(), new TransactionCommand.Decide(id, notAfterMillis, null))));
  }

  private boolean mayCommit() {
    try {
      commitConditionFailed = !commitCondition.getAsBoolean();
      return !commitConditionFailed;
    } catch (RequestException e) {
      failure = e;
      return false;
    }
  }

  private void trackGsiWrites(List<LockRef> locks, List<Outcome> outcomes) {
    for (var part : parts) {
      var schema = part.table().schema();
      for (int i = 0; schema.hasGlobalIndexes() && i < locks.size(); i++) {
        if (locks.get(i).rowKey().equals(part.rowKey())) {
          client.finished(schema, part.rowKey(), outcomes.get(i));
        }
      }
    }
  }

  private TransactResult<WriteResult.Applied> translate(TransactionResult result) {
    return switch (result) {
      case TransactionResult.Committed(var outcomes) ->
          new TransactResult.Completed<>(
              IntStream.range(0, parts.size())
                  .mapToObj(i -> committed(parts.get(i), outcomes.get(i)))
                  .toList(),
              true);
      case TransactionResult.Replayed(var sizes) ->
          new TransactResult.Completed<>(
              sizes.stream().map(TransactionWriter::replayed).toList(), false);
      case TransactionResult.Cancelled(var outcomes) -> cancelled(outcomes);
      case TransactionResult.FingerprintMismatch() ->
          throw new RequestException(
              ErrorCode.IDEMPOTENT_PARAMETER_MISMATCH,
              "The request uses the same client token as a previous, but non-identical request.");
      case TransactionResult.InProgress() when token != null ->
          throw new RequestException(
              ErrorCode.TRANSACTION_IN_PROGRESS,
              "The transaction with the given request token is already in progress.");
      case TransactionResult.Aborted _ when commitConditionFailed ->
          TransactResult.Cancelled.by(0, CancellationReason.conditionFailed(null), parts.size());
      case TransactionResult.Aborted _ when isUnderOverload() ->
          throw RequestException.overloaded(
              OverloadCause.NODE_BUSY,
              "The transaction was aborted because its partitions are busy. Try again later.");
      case TransactionResult.Aborted(var why) ->
          throw new RequestException(
              ErrorCode.INTERNAL_SERVER_ERROR,
              "The transaction was aborted and can be retried: " + why);
      case TransactionResult.InProgress _, TransactionResult.Unknown _ ->
          throw new RequestException(
              ErrorCode.INTERNAL_SERVER_ERROR,
              "Whether the transaction took effect is unknown. Retry it with the same ClientRequestToken.");
    };
  }

  /** Recovery aborts an attempt whose Prepare commands wait long in queues. */
  private boolean isUnderOverload() {
    var permit = memory.permit();
    return permit != null && (permit.isUnderOverload() || permit.isAbandoned());
  }

  /** The item is charged twice, and its index rows once. */
  private static WriteResult.Applied committed(WritePlan plan, Outcome.Applied applied) {
    var indexes = applied.indexes();
    double units = CapacityUnits.transactionalWrite(applied.units());
    return new WriteResult.Applied(
        null,
        applied.version(),
        indexes == null ? 0 : indexes.collectionBytes(),
        applied.sizeAfter(),
        ConsumedUnits.of(units, plan.table().schema(), indexes));
  }

  private static WriteResult.Applied replayed(int itemBytes) {
    return new WriteResult.Applied(
        null, 0, 0, itemBytes, ConsumedUnits.of(CapacityUnits.transactionalRead(itemBytes)));
  }

  /** As in DynamoDB, the first validation error hides all other reasons. */
  private TransactResult<WriteResult.Applied> cancelled(List<Outcome> outcomes) {
    var reasons =
        IntStream.range(0, outcomes.size())
            .mapToObj(i -> ownReason(parts.get(i), reason(outcomes.get(i))))
            .toList();
    for (int i = 0; i < reasons.size(); i++) {
      if (reasons.get(i).code() == CancellationReason.Code.VALIDATION_ERROR) {
        return TransactResult.Cancelled.by(i, reasons.get(i), reasons.size());
      }
    }
    return new TransactResult.Cancelled<>(reasons);
  }

  /**
   * A throttled command can have actions of several tables. Only the table over its limit is named.
   */
  private CancellationReason ownReason(WritePlan part, CancellationReason reason) {
    if (!reason.isThrottling() || exceededLimits.isEmpty() || overloadCause() != null) {
      return reason;
    }
    return exceededLimits.stream()
        .filter(error -> TransactionCapacity.concerns(error, part))
        .findFirst()
        .map(error -> CancellationReason.throttled(error.code(), error.text()))
        .orElse(CancellationReason.NONE);
  }

  /**
   * @throws RequestException for an error that has no reason code, such as a table that was deleted
   */
  private static CancellationReason reason(Outcome outcome) {
    if (outcome instanceof Outcome.ConditionFailed(var existing, _, _)) {
      return CancellationReason.conditionFailed(existing);
    }
    if (!(outcome instanceof Outcome.Rejected rejected)) {
      return CancellationReason.NONE;
    }
    var message = rejected.message();
    return switch (rejected.error()) {
      case TRANSACTION_CONFLICT -> CancellationReason.CONFLICT;
      case VALIDATION -> CancellationReason.invalid(message);
      case THROTTLING, PROVISIONED_THROUGHPUT_EXCEEDED ->
          CancellationReason.throttled(rejected.error(), message);
      case ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED ->
          new CancellationReason(
              CancellationReason.Code.ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED,
              "Collection size exceeded",
              null);
      default -> throw new RequestException(rejected.error(), message);
    };
  }
}
