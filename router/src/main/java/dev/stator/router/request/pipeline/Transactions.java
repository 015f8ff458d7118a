package dev.stator.router.request.pipeline;

import dev.stator.model.write.SdkAttempt;
import dev.stator.router.request.capacity.CapacityLimiter;
import dev.stator.router.request.history.RequestKind;
import dev.stator.router.request.history.TrafficRecorder;
import dev.stator.router.request.pipeline.TransactionWriter.Protocol;
import dev.stator.router.request.plan.CancellationReason;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.DataResult;
import dev.stator.router.request.plan.GetPlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.TransactResult;
import dev.stator.router.request.plan.WriteResult;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.routing.TransactionClient;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes transactions and counts their commits and the reasons of their cancellations.
 * Thread-safe.
 */
final class Transactions {
  private final StorageClient storage;
  private final CapacityLimiter limiter;
  private final InjectedFaults faults;
  private final TransactionClient client;
  private final TransactionReader reader;
  private final TrafficRecorder traffic;
  private final OverloadThrottles throttles;
  private final Counter cancellations;
  private final Map<Protocol, Counter.Child> commits = new EnumMap<>(Protocol.class);

  Transactions(
      StorageClient storage,
      CapacityLimiter limiter,
      InjectedFaults faults,
      TrafficRecorder traffic,
      OverloadThrottles throttles,
      CollectorRegistry registry) {
    this.storage = storage;
    this.limiter = limiter;
    this.faults = faults;
    this.traffic = traffic;
    this.throttles = throttles;
    this.client = new TransactionClient(storage);
    this.reader = new TransactionReader(client);
    this.cancellations =
        Counter.build(
                "stator_router_transaction_cancellations",
                "Cancelled transactions, counted once for each distinct reason code")
            .labelNames("reason")
            .register(registry);
    Stream.of(
            CancellationReason.Code.CONDITIONAL_CHECK_FAILED,
            CancellationReason.Code.TRANSACTION_CONFLICT)
        .forEach(code -> cancellations.labels(code.wireName()));
    var byProtocol =
        Counter.build("stator_router_transaction_commits", "Committed write transactions")
            .labelNames("protocol")
            .register(registry);
    for (var protocol : Protocol.values()) {
      commits.put(protocol, byProtocol.labels(protocol.name().toLowerCase(Locale.ROOT)));
    }
  }

  TransactResult<GetPlan.Result> read(TransactPlan.Get plan, RequestContext request) {
    request.kind(RequestKind.READ);
    client.requireClusterVersion();
    var capacity = new TransactionCapacity(limiter, plan.parts());
    boolean enforced = capacity.isEnforced();
    TransactResult<GetPlan.Result> result = faults.cancellation(plan.parts(), request);
    if (result == null && enforced) {
      result = capacity.check();
    }
    if (result == null) {
      var firstRound = enforced ? capacity.limitedClient(storage) : client;
      result = capacity.charge(() -> reader.read(plan.parts(), firstRound, request));
    }
    return record(plan.parts(), result, request);
  }

  /**
   * @param reads authorizes and executes the read of the plan's expected item
   */
  TransactResult<WriteResult.Applied> write(
      TransactPlan.Write plan, RequestContext request, Function<GetPlan, GetPlan.Result> reads) {
    request.kind(RequestKind.WRITE);
    client.requireClusterVersion();
    var capacity = new TransactionCapacity(limiter, plan.parts());
    // SDKs do not retry a cancellation, so their retry follows an attempt that may still commit.
    boolean mayCancel =
        !(request.writeId(RequestContext.NOT_IN_BATCH).attempt() instanceof SdkAttempt.Retry);
    boolean enforced = mayCancel && capacity.isEnforced();
    TransactResult<WriteResult.Applied> cancelled =
        mayCancel ? faults.cancellation(plan.parts(), request) : null;
    if (cancelled == null && enforced) {
      cancelled = capacity.check();
    }
    if (cancelled != null) {
      var replayed = replay(plan.token(), request);
      return record(
          plan.parts(), replayed == null ? cancelled : capacity.charge(() -> replayed), request);
    }
    var expected = plan.expected();
    var writer =
        new TransactionWriter(
            enforced ? capacity.limitedClient(storage) : client,
            plan,
            request,
            () -> expected == null || expected.matches(reads.apply(expected.read())));
    var result = capacity.charge(() -> writeAndCountOverload(plan, writer, request));
    if (result instanceof TransactResult.Completed<WriteResult.Applied>(_, var wrote) && wrote) {
      Objects.requireNonNull(commits.get(writer.protocol())).inc();
    }
    request.kind(RequestKind.WRITE); // the read of an expected item has replaced it
    return record(plan.parts(), result, request);
  }

  /** {@link CapacityLimiter} counts the writes that a capacity limit throttles. */
  private TransactResult<WriteResult.Applied> writeAndCountOverload(
      TransactPlan.Write plan, TransactionWriter writer, RequestContext request) {
    var result = writer.write();
    var cause = writer.overloadCause();
    if (cause != null
        && result instanceof TransactResult.Cancelled<WriteResult.Applied>(var reasons)) {
      for (int i = 0; i < reasons.size(); i++) {
        if (reasons.get(i).isThrottling()) {
          throttles.record(plan.parts().get(i).table(), "", true, cause, request);
        }
      }
    }
    return result;
  }

  TransactResult<?> cancel(TransactPlan.Invalid<?> plan, RequestContext request) {
    var replayed = replay(plan.token(), request);
    if (replayed != null) {
      return replayed;
    }
    count(plan.result().reasons());
    return plan.result();
  }

  /** Returns the result of a token that has committed, which must not be reported as cancelled. */
  private @Nullable TransactResult<WriteResult.Applied> replay(
      TransactPlan.@Nullable ClientToken token, RequestContext request) {
    if (token == null || !client.isSupported()) {
      return null;
    }
    var plan = new TransactPlan.Write(List.of(), token);
    var result = new TransactionWriter(client, plan, request, () -> true).write();
    return result instanceof TransactResult.Completed<?> ? result : null;
  }

  private <R extends DataResult> TransactResult<R> record(
      List<? extends DataPlan<?>> parts, TransactResult<R> result, RequestContext request) {
    switch (result) {
      case TransactResult.Completed<R>(var results, var wrote) -> {
        for (int i = 0; i < parts.size(); i++) {
          account(request.usage(parts.get(i).table()), results.get(i), wrote);
          traffic.consumed(parts.get(i), results.get(i), wrote);
        }
      }
      case TransactResult.Cancelled<R>(var reasons) -> {
        count(reasons);
        for (int i = 0; i < parts.size(); i++) {
          if (reasons.get(i).code() == CancellationReason.Code.TRANSACTION_CONFLICT) {
            request.usage(parts.get(i).table()).conflicted();
          } else if (reasons.get(i).isThrottling()) {
            request.usage(parts.get(i).table()).markThrottled();
            request.markThrottleCounted();
          }
        }
      }
    }
    return result;
  }

  private static void account(TableUsage usage, DataResult result, boolean wrote) {
    if (wrote) {
      usage.consumedWrite(result.units().total());
    } else {
      usage.consumedRead(result.units().total());
    }
    if (result instanceof GetPlan.Result get && get.item() != null) {
      usage.returned(1);
    }
  }

  private void count(List<CancellationReason> reasons) {
    reasons.stream()
        .map(CancellationReason::code)
        .filter(code -> code != CancellationReason.Code.NONE)
        .distinct()
        .forEach(code -> cancellations.labels(code.wireName()).inc());
  }
}
