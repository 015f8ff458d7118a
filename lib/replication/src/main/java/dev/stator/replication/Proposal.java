package dev.stator.replication;

import org.jspecify.annotations.Nullable;

/** The outcome of proposing a command. */
public sealed interface Proposal<R> {
  /** Applied on this replica, and the lease allows the result to be returned. */
  record Committed<R>(LogPosition position, R result) implements Proposal<R> {}

  /** Definitely not in the log. {@code leader} is the node to try, if known. */
  record NotLeader<R>(@Nullable String leader) implements Proposal<R> {}

  /**
   * Definitely not in the log, because the queue is full, or the command waited too long or was
   * abandoned.
   */
  record Overloaded<R>() implements Proposal<R> {}

  /** It may or may not be applied, now or later. */
  record Unknown<R>(@Nullable String leader) implements Proposal<R> {}
}
