package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.internals.RatisField;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/** Lengthens the timeouts of a division while it is a candidate or a leader. Thread-safe. */
public final class DivisionTimeouts implements DivisionProperties {
  private final RaftServer.Division division;
  private final DivisionProperties original;
  private final LongSupplier candidateExtraNanos;
  private final LongSupplier leaderExtraNanos;

  /** Ratis reads the minimum and then the maximum, which must not have fallen below it. */
  private volatile long latestCandidateExtraNanos;

  private DivisionTimeouts(
      RaftServer.Division division,
      LongSupplier candidateExtraNanos,
      LongSupplier leaderExtraNanos) {
    this.division = division;
    this.original = division.properties();
    this.candidateExtraNanos = candidateExtraNanos;
    this.leaderExtraNanos = leaderExtraNanos;
  }

  /** Call before the division's election timer starts. */
  public static void install(
      RaftServer.Division division,
      LongSupplier candidateExtraNanos,
      LongSupplier leaderExtraNanos) {
    RatisField.DIVISION_PROPERTIES.set(
        division, new DivisionTimeouts(division, candidateExtraNanos, leaderExtraNanos));
  }

  /** Ends the use of Ratis's separate timeout for a first election, which cannot be lengthened. */
  public static void endFirstElection(RaftServer.Division division) {
    ((RaftServerImpl) division).setFirstElection("voted");
  }

  /** A leader's minimum stays unchanged, because it sets the heartbeat interval. */
  @Override
  public TimeDuration minRpcTimeout() {
    if (!division.getInfo().isCandidate()) {
      return original.minRpcTimeout();
    }
    long extraNanos = candidateExtraNanos.getAsLong();
    latestCandidateExtraNanos = extraNanos;
    return extended(original.minRpcTimeout(), extraNanos);
  }

  @Override
  public TimeDuration maxRpcTimeout() {
    var info = division.getInfo();
    if (info.isCandidate()) {
      return extended(original.maxRpcTimeout(), latestCandidateExtraNanos);
    }
    return info.isLeader()
        ? extended(original.maxRpcTimeout(), leaderExtraNanos.getAsLong())
        : original.maxRpcTimeout();
  }

  private static TimeDuration extended(TimeDuration timeout, long extraNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(extraNanos);
    return millis > 0 ? timeout.add(millis, TimeUnit.MILLISECONDS) : timeout;
  }

  @Override
  public TimeDuration rpcSleepTime() {
    return original.rpcSleepTime();
  }

  @Override
  public TimeDuration rpcSlownessTimeout() {
    return original.rpcSlownessTimeout();
  }
}
