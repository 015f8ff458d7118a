package org.apache.ratis.server.impl;

import dev.stator.replication.ratis.internals.RatisField;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.TimeDuration;

/** Lengthens a division's election timeout while it is a candidate. Thread-safe. */
public final class CandidateTimeouts implements DivisionProperties {
  private final RaftServer.Division division;
  private final DivisionProperties original;
  private final LongSupplier extraNanos;

  private CandidateTimeouts(RaftServer.Division division, LongSupplier extraNanos) {
    this.division = division;
    this.original = division.properties();
    this.extraNanos = extraNanos;
  }

  /** Call before the division's election timer starts. */
  public static void install(RaftServer.Division division, LongSupplier extraNanos) {
    RatisField.DIVISION_PROPERTIES.set(division, new CandidateTimeouts(division, extraNanos));
  }

  /** Ends the use of Ratis's separate timeout for a first election, which cannot be lengthened. */
  public static void endFirstElection(RaftServer.Division division) {
    ((RaftServerImpl) division).setFirstElection("voted");
  }

  @Override
  public TimeDuration minRpcTimeout() {
    return extended(original.minRpcTimeout());
  }

  @Override
  public TimeDuration maxRpcTimeout() {
    return extended(original.maxRpcTimeout());
  }

  private TimeDuration extended(TimeDuration timeout) {
    long extra = extraNanos.getAsLong();
    return extra > 0 && division.getInfo().isCandidate()
        ? timeout.add(TimeUnit.NANOSECONDS.toMillis(extra), TimeUnit.MILLISECONDS)
        : timeout;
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
