package dev.stator.chaos.sim.transaction;

import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.PartitionCore;

/** Plants the bugs of {@link TransactionBug} that concern transactions within one partition. */
final class ExecuteBugs {
  private static final Outcome NOT_COMMITTED = new Outcome.Decided(null);

  private ExecuteBugs() {}

  static void partialExecute(PartitionCore core, CommandTable commands) {
    commands.intercept(
        TransactionCommand.Execute.class,
        (command, execute, entry, next) -> {
          var outcome = next.apply(command, entry);
          if (outcome instanceof Outcome.Each(var each)
              && !each.stream().allMatch(Outcome.Applied.class::isInstance)) {
            for (int i = 0; i < each.size(); i++) {
              if (each.get(i) instanceof Outcome.Applied) {
                core.itemWrites().apply(execute.writes().get(i), entry);
              }
            }
          }
          return outcome;
        });
  }

  static void abortedExecuteRepeated(PartitionCore core, CommandTable commands) {
    commands.intercept(
        TransactionCommand.Execute.class,
        (command, execute, entry, next) -> {
          var outcome = next.apply(command, entry);
          var other =
              new TransactionCommand.Execute(
                  new TransactionId(execute.id().ledgerKey(), entry.clock()),
                  execute.notAfterMillis(),
                  execute.fingerprint(),
                  execute.writes());
          return outcome.equals(NOT_COMMITTED) ? next.apply(LogCommand.of(other), entry) : outcome;
        });
  }

  static void claimNotStored(PartitionCore core, CommandTable commands) {
    commands.intercept(
        TransactionCommand.Claim.class, (_, claim, _, _) -> new Outcome.Claimed(claim.claim()));
  }

  /** The ledger does not store an abort whose deadline has passed. */
  static void claimantNotAborted(PartitionCore core, CommandTable commands) {
    commands.intercept(
        TransactionCommand.Decide.class,
        (command, decide, entry, next) ->
            next.apply(
                resolvesClaim(decide)
                    ? LogCommand.of(new TransactionCommand.Decide(decide.id(), 0, null))
                    : command,
                entry));
  }

  static void committedClaimReleased(PartitionCore core, CommandTable commands) {
    commands.intercept(
        TransactionCommand.Decide.class,
        (command, decide, entry, next) -> {
          var outcome = next.apply(command, entry);
          return resolvesClaim(decide)
                  && outcome instanceof Outcome.Decided(var winner)
                  && winner != null
                  && winner.locks().isEmpty()
              ? NOT_COMMITTED
              : outcome;
        });
  }

  static void claimIgnoredByCommit(PartitionCore core, CommandTable commands) {
    commands.intercept(
        TransactionCommand.Decide.class,
        (command, decide, entry, next) -> {
          var outcome = next.apply(command, entry);
          return outcome instanceof Outcome.Claimed && decide.commit() != null
              ? new Outcome.Decided(decide.commit())
              : outcome;
        });
  }

  private static boolean resolvesClaim(TransactionCommand.Decide decide) {
    return decide.id().hasPrefix() && decide.commit() == null;
  }
}
