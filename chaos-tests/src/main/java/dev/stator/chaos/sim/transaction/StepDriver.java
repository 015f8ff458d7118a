package dev.stator.chaos.sim.transaction;

import dev.stator.coordination.transaction.Request;
import dev.stator.coordination.transaction.Step;
import dev.stator.coordination.transaction.StepFunction;
import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.partition.Refusals;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs step functions. The process that runs one can crash before, during or after the requests of
 * any step, and before it returns.
 */
final class StepDriver {
  private static final int REFUSED_PERCENT = 3;
  private static final List<Outcome> REFUSALS =
      List.of(new Outcome.Rejected(ErrorCode.THROTTLING, "Overloaded"), Refusals.NEEDS_UPGRADE);

  private final EventLoop loop;
  private final String role;
  private final int crashPercent;
  private final int entryItemBytesMax;

  /**
   * @param role names the process in the counts of crashes
   * @param entryItemBytesMax a small limit makes partitions skip items, which the step function
   *     must send again
   */
  StepDriver(EventLoop loop, String role, int crashPercent, int entryItemBytesMax) {
    this.loop = loop;
    this.role = role;
    this.crashPercent = crashPercent;
    this.entryItemBytesMax = entryItemBytesMax;
  }

  /** Continues with the function's result, which is empty after a crash. */
  <R> void run(StepFunction<R> function, SimulatedRouter router, Consumer<Optional<R>> then) {
    advance(function, function.start(), router, then);
  }

  private <R> void advance(
      StepFunction<R> function, Step<R> step, SimulatedRouter router, Consumer<Optional<R>> then) {
    if (loop.fault(crashPercent)) {
      loop.count(
          role
              + " crash "
              + (step instanceof Step.Send<R>(var requests)
                  ? sendSome(requests, router)
                  : "before return"));
      then.accept(Optional.empty());
      return;
    }
    switch (step) {
      case Step.Send<R>(var requests)
          when requests.getFirst().command() instanceof TransactionCommand.Execute ->
          execute(
              requests.getFirst(),
              router,
              outcome ->
                  advance(
                      function, function.next(Collections.singletonList(outcome)), router, then));
      case Step.Send<R>(var requests) ->
          router.<Outcome>callAll(
              requests.stream().map(Request::routingKey).toList(),
              i -> handler(requests.get(i)),
              outcomes -> {
                countClaim(requests.getLast().command(), outcomes.getLast());
                if (requests.size() > 1
                    && requests.getLast().command() instanceof TransactionCommand.Claim) {
                  loop.count(
                      outcomes.getLast() == null ? "locks without a claim" : "Claim with Prepare");
                }
                advance(function, function.next(outcomes), router, then);
              });
      case Step.Return<R>(var result, var followUp) -> {
        followUp.forEach(request -> router.sendOnce(request.routingKey(), handler(request)));
        then.accept(Optional.of(result));
      }
    }
  }

  /**
   * Like a router, reports an outcome that the partition has not recorded only for the one copy of
   * a command. Some commands are refused before they reach the log.
   */
  private void execute(Request request, SimulatedRouter router, Consumer<@Nullable Outcome> then) {
    var proposing = handler(request);
    router.<Outcome>call(
        request.routingKey(),
        (partition, responder) -> {
          if (loop.fault(REFUSED_PERCENT)) {
            responder.respond(loop.pick(REFUSALS));
          } else {
            proposing.handle(partition, responder);
          }
        },
        reply -> {
          var outcome = reply.response();
          boolean unrecorded =
              outcome instanceof Outcome.Expired
                  || outcome instanceof Outcome.Stale
                  || outcome instanceof Outcome.Rejected;
          if (outcome instanceof Outcome.Each(var each)) {
            var form = isOneRound(request) ? " in one round" : " in two rounds";
            loop.count(
                (each.getFirst() instanceof Outcome.Moved
                        ? "fallback"
                        : each.stream().allMatch(Outcome.Applied.class::isInstance)
                            ? "commit"
                            : "cancellation")
                    + form);
          } else if (outcome != null) {
            loop.count("Execute answered " + outcome.getClass().getSimpleName());
          }
          then.accept(unrecorded && reply.repeated() ? null : outcome);
        });
  }

  /** Counts the ways in which an attempt meets the claim of another. */
  private void countClaim(TransactionCommand command, @Nullable Outcome outcome) {
    if (outcome instanceof Outcome.Claimed(var holder)
        && !(command instanceof TransactionCommand.Claim(_, var own) && own.equals(holder))) {
      loop.count(role + " " + command.getClass().getSimpleName() + " met a claim");
    } else if (command instanceof TransactionCommand.Decide(var id, _, var commit)
        && id.hasPrefix()
        && outcome instanceof Outcome.Decided(var winner)) {
      loop.count(
          winner == null
              ? "claimant aborted"
              : commit == null ? "claimant had committed" : "commit beside an item");
    }
  }

  private static boolean isOneRound(Request request) {
    return !((TransactionCommand.Execute) request.command()).id().hasPrefix();
  }

  /** Sends a random subset of a step's requests, and returns the name of that crash point. */
  private String sendSome(List<Request> requests, SimulatedRouter router) {
    int sent = 0;
    for (var request : requests) {
      if (loop.random().nextBoolean()) {
        router.sendOnce(request.routingKey(), handler(request));
        sent++;
      }
    }
    return (sent == 0 ? "before " : sent < requests.size() ? "during " : "after ")
        + requests.getFirst().command().getClass().getSimpleName();
  }

  private SimulatedRouter.Handler<Outcome> handler(Request request) {
    return SimulatedRouter.proposing(
        new LogCommand(
            Bytes.EMPTY, 0, 0, SdkAttempt.UNKNOWN, entryItemBytesMax, request.command()));
  }
}
