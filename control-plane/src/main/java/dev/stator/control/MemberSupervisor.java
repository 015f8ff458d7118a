package dev.stator.control;

import dev.stator.replication.Faults;
import dev.stator.runtime.diagnostics.SystemError;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a control plane member, and starts it again within the process when its replica has stopped
 * or it must {@link Rejoin}. Opening the replica repairs its log. A full disk is retried without a
 * limit; any other fault that persists fails the liveness check. Thread-safe.
 */
public final class MemberSupervisor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberSupervisor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
  private static final Duration DELAY_MAX = Duration.ofSeconds(5);

  /** The delays between this many attempts add up to about a minute. */
  static final int FAILURES_MAX = 15;

  /** Earlier failures are forgotten after a minute without one. */
  private static final int STABLE_CHECKS = 120;

  /** Starts the member on its data directory. */
  public interface Start {
    ControlPlane run() throws IOException;
  }

  private final ControlPlaneConfig config;
  private final Start start;
  private final BackgroundLoop loop = new BackgroundLoop("member-supervisor", this::check);
  private final Backoff backoff = new Backoff(CHECK_INTERVAL, DELAY_MAX);
  private final CompletableFuture<Void> rejected = new CompletableFuture<>();
  private final CompletableFuture<Void> joined = new CompletableFuture<>();
  private volatile ControlPlane member;
  private volatile @Nullable String stoppedBecause;
  private volatile boolean gaveUp;
  private @Nullable Rejoin rejoin;
  private int failures;
  private int stableChecks;
  private boolean closed;

  /** Starts the member. A failure of this first start is thrown, and not retried. */
  public static MemberSupervisor start(ControlPlaneConfig config, Start start) throws IOException {
    var supervisor = new MemberSupervisor(config, start);
    supervisor.loop.start();
    return supervisor;
  }

  MemberSupervisor(ControlPlaneConfig config, Start start) throws IOException {
    this.config = config;
    this.start = start;
    this.member = start.run();
    forwardOutcome(member);
  }

  private void forwardOutcome(ControlPlane started) {
    started.joined().thenRun(() -> joined.complete(null));
    for (var stage : List.of(started.joined(), started.rejected())) {
      stage.whenComplete((_, failure) -> {
        if (failure != null && started.equals(member) && stoppedBecause == null) {
          rejected.completeExceptionally(failure);
        }
      });
    }
  }

  /** Returns the delay until the next check. */
  synchronized Duration check() {
    if (closed || gaveUp || rejected.isDone()) {
      return DELAY_MAX;
    }
    if (stoppedBecause != null) {
      return restart();
    }
    rejoin = member.rejoin();
    String fault = rejoin == null ? member.fault() : "it must rejoin cluster " + rejoin.clusterId();
    if (fault != null) {
      var delay = failed(fault);
      member.close();
      return delay;
    }
    if (++stableChecks == STABLE_CHECKS) {
      failures = 0;
      backoff.reset();
    }
    return CHECK_INTERVAL;
  }

  private Duration restart() {
    try {
      if (rejoin != null) {
        try (var folder = MemberFolder.open(config)) {
          folder.noteRejoining(rejoin);
        }
        rejoin = null;
      }
      member = start.run();
      stoppedBecause = null;
      forwardOutcome(member);
      LOG.info("Member {} has started again", config.memberId());
      return CHECK_INTERVAL;
    } catch (DamagedFileException e) {
      rejected.completeExceptionally(e);
      return DELAY_MAX;
    } catch (IOException | RuntimeException e) {
      return failed(Faults.describe(e));
    }
  }

  private Duration failed(String fault) {
    if (!fault.equals(stoppedBecause)) {
      LOG.warn("Member {} has stopped and will start again: {}", config.memberId(), fault);
    }
    stoppedBecause = fault;
    stableChecks = 0;
    gaveUp = !SystemError.NO_SPACE.isIn(fault) && ++failures >= FAILURES_MAX;
    return backoff.next();
  }

  /** Returns the member that was started last. It may be closed, so do not keep it. */
  public ControlPlane member() {
    return member;
  }

  /** Completes when the member first opens its log, which may be after a restart. */
  public CompletionStage<Void> joined() {
    return joined.minimalCompletionStage();
  }

  /** Fails if the cluster rejects the member, or its data is damaged and has no other copy. */
  public CompletionStage<Void> rejected() {
    return rejected.minimalCompletionStage();
  }

  /** Returns why the member is waiting to start again, or null if it runs. */
  public @Nullable String stoppedBecause() {
    return stoppedBecause;
  }

  public @Nullable String notReadyBecause() {
    String fault = stoppedBecause;
    return fault == null ? member.notReadyBecause() : "this member has stopped: " + fault;
  }

  /** Returns why the process must be restarted, or null. */
  public @Nullable String notAliveBecause() {
    return gaveUp ? "the metadata replica has stopped; see the log" : member.notAliveBecause();
  }

  /** See {@link ControlPlane#drain}. */
  public void drain(Duration timeout) {
    if (stoppedBecause == null) {
      member.drain(timeout);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    stoppedBecause = "the process is shutting down";
    loop.close();
    member.close();
  }
}
