package dev.stator.control.core.reconcile.replica;

import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.node.NodeClient.ReplicaDigest;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls one replica for its digest and decides when to give up. Not thread-safe.
 *
 * <p>A node gives the same answer for a replica that has not reached the Verify entry yet and for
 * one that never will begin its pass, so the replica's status is checked until the pass begins.
 */
final class DigestPoller {
  /** How long a replica that has not reached the entry may apply nothing. */
  static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

  /** How long a pass may read nothing. It shares the node's threads with other passes. */
  static final Duration READ_TIMEOUT = Duration.ofMinutes(5);

  /** How long a node that has begun its pass may be unreachable. */
  private static final Duration UNREACHABLE_TIMEOUT = Duration.ofSeconds(30);

  private final long entryIndex;
  private final Supplier<@Nullable ReplicaDigest> digestQuery;
  private final Supplier<@Nullable ReplicaReport> statusQuery;
  private final LongSupplier nanoTime;
  private long appliedIndex = -1;
  private long readBytes = -1;
  private long advancedNanos;
  private long answeredNanos;
  private @Nullable ReplicaDigest digest;
  private boolean failed;

  /**
   * @param entryIndex the log index of the Verify entry
   * @param digestQuery returns null if the node is unreachable
   * @param statusQuery returns null if the node is unreachable or has no such replica
   */
  DigestPoller(
      long entryIndex,
      Supplier<@Nullable ReplicaDigest> digestQuery,
      Supplier<@Nullable ReplicaReport> statusQuery,
      LongSupplier nanoTime) {
    this.entryIndex = entryIndex;
    this.digestQuery = digestQuery;
    this.statusQuery = statusQuery;
    this.nanoTime = nanoTime;
    this.advancedNanos = nanoTime.getAsLong();
    this.answeredNanos = advancedNanos;
  }

  /** Queries the node once, unless the outcome is known. Returns true if it is known now. */
  boolean poll() {
    if (digest == null && !failed) {
      var answer = digestQuery.get();
      if (answer != null && answer.ready()) {
        digest = answer;
      } else {
        failed = !mayStillFinish(answer);
      }
    }
    return digest != null || failed;
  }

  /** Returns the finished digest, or null. */
  @Nullable ReplicaDigest digest() {
    return digest;
  }

  /** Whether the digest is of another entry with the same ID, and so cannot be compared. */
  boolean isOfAnotherEntry() {
    return digest != null && digest.index() != entryIndex;
  }

  boolean failed() {
    return failed;
  }

  private boolean mayStillFinish(@Nullable ReplicaDigest answer) {
    boolean begun = readBytes >= 0;
    if (answer == null) {
      return begun && isWithin(answeredNanos, UNREACHABLE_TIMEOUT);
    }
    answeredNanos = nanoTime.getAsLong();
    if (!answer.begun()) {
      // A replica can pass the entry without a pass, for example by installing a snapshot.
      return !begun && appliedIndex < entryIndex && isApplying();
    }
    if (answer.readBytes() > readBytes) {
      readBytes = answer.readBytes();
      advancedNanos = answeredNanos;
    }
    return isWithin(advancedNanos, READ_TIMEOUT);
  }

  private boolean isApplying() {
    var status = statusQuery.get();
    if (status == null || !status.alive()) {
      return false;
    }
    if (status.appliedIndex() > appliedIndex) {
      appliedIndex = status.appliedIndex();
      advancedNanos = nanoTime.getAsLong();
    }
    return isWithin(advancedNanos, APPLY_TIMEOUT);
  }

  private boolean isWithin(long sinceNanos, Duration timeout) {
    return nanoTime.getAsLong() - sinceNanos < timeout.toNanos();
  }
}
