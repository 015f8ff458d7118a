package dev.stator.replication.replica;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.replication.Proposal;
import dev.stator.replication.ProposalOptions;
import dev.stator.runtime.admission.AdmissionQueue;
import dev.stator.runtime.admission.Cost;
import dev.stator.runtime.admission.Priority;
import java.util.concurrent.CompletableFuture;

/** A command that waits for its log entry. */
final class QueuedCommand<R> extends AdmissionQueue.Entry {
  private static final ProposalOptions INTERNAL =
      new ProposalOptions("", Priority.BACKGROUND, 0, () -> false);

  final long term;
  final byte[] command;
  final boolean background;
  final int group;
  final ProposalOptions options;

  /** Whether it keeps its order with other such commands, instead of being queued fairly. */
  final boolean ordered;

  final CompletableFuture<Proposal<R>> future = new CompletableFuture<>();

  /** The number of entries that had been applied when it was queued. */
  long round;

  private QueuedCommand(
      long term,
      byte[] command,
      boolean background,
      int group,
      ProposalOptions options,
      boolean ordered) {
    super(options.tenant(), options.priority(), Cost.CALL + options.bytes());
    this.term = term;
    this.command = command;
    this.background = background;
    this.group = group;
    this.options = options;
    this.ordered = ordered;
  }

  static <R> QueuedCommand<R> internal(long term, byte[] command, boolean background) {
    return new QueuedCommand<>(term, command, background, 0, INTERNAL, true);
  }

  /** A command in a group has been in an entry before, so it does not wait for another turn. */
  static <R> QueuedCommand<R> ofClient(byte[] command, int group, ProposalOptions options) {
    return new QueuedCommand<>(ANY_TERM, command, false, group, options, group != 0);
  }

  boolean isControl() {
    return options.priority() == Priority.CONTROL;
  }

  boolean isAbandoned() {
    return !isControl() && options.abandoned().getAsBoolean();
  }

  @Override
  public boolean isAbandoned(long nowNanos) {
    return isAbandoned();
  }
}
