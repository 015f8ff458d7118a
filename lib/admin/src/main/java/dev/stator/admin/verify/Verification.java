package dev.stator.admin.verify;

import dev.stator.admin.AdminClient;
import dev.stator.admin.verify.PartitionVerdict.ReplicaAnswer;
import dev.stator.model.cluster.NodeRecord;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.OrderResult;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.rpc.node.NodeClient;
import dev.stator.rpc.node.NodeUnreachableException;
import dev.stator.runtime.retry.Poll;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares the replicas of every partition: its leader puts a Verify entry into the log, each
 * replica takes a digest of its rows at that entry, and the digests must be equal. Writes may go on
 * meanwhile. There is no overall deadline: a replica may take as long as its node keeps reading.
 */
public final class Verification {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);
  private static final long POLL_MILLIS_MIN = 50;
  private static final long POLL_MILLIS_MAX = 1_000;
  private static final int POLLS_PER_REPORT = 5;

  private final AdminClient admin;
  private final Duration timeout;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param timeout how long to wait for a leader, and for a replica that makes no progress
   */
  public Verification(AdminClient admin, Duration timeout) {
    this.admin = admin;
    this.timeout = timeout;
  }

  /** Verifies all partitions concurrently. Returns the verdicts in key order. */
  public List<PartitionVerdict> run() {
    return run(line -> {});
  }

  /** The same, passing a line of progress to {@code onProgress} every few seconds. */
  public List<PartitionVerdict> run(Consumer<String> onProgress) {
    var partitions = admin.image().partitions().values();
    var progress = new VerificationProgress();
    try (var reporting = Executors.newSingleThreadScheduledExecutor();
        var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      var _ =
          reporting.scheduleWithFixedDelay(
              () -> onProgress.accept(progress.line(partitions.size())),
              PROGRESS_INTERVAL.toMillis(),
              PROGRESS_INTERVAL.toMillis(),
              TimeUnit.MILLISECONDS);
      var pending = new ArrayList<Future<PartitionVerdict>>();
      for (var partition : partitions) {
        pending.add(
            executor.submit(() -> {
              var verdict = verify(partition, progress);
              progress.partitionDone();
              return verdict;
            }));
      }
      return pending.stream().map(Verification::get).toList();
    }
  }

  private static <T> T get(Future<T> future) {
    try {
      return future.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  private PartitionVerdict verify(PartitionRecord listed, VerificationProgress progress)
      throws InterruptedException {
    var poll = Poll.of(timeout, Verification::delay);
    String error = "no leader";
    do {
      // The balancer may have moved or merged the partition since it was listed.
      var partition =
          Objects.requireNonNullElse(
              admin.image().partitionOrSurvivor(listed.partitionId()), listed);
      long id = partition.partitionId();
      var leader = leader(id);
      if (leader != null) {
        // A new ID each time: an attempt without an answer may have been committed.
        long verifyId = newVerifyId();
        var order = admin.node(leader, CALL_TIMEOUT).verify(FencingToken.NONE, id, verifyId);
        switch (order.order()) {
          case OrderResult.Done() -> {
            var verdict = compare(partition, verifyId, order.index(), progress);
            if (verdict != null) {
              return verdict;
            }
            error =
                "a replica moved, restarted, installed a snapshot or is busy with other verifications; try again";
          }
          case OrderResult.NotLeader(var known) -> error = "no leader";
          case OrderResult.Working(String step) -> error = step;
          case OrderResult.Refused(String reason) -> error = reason;
          case OrderResult.Impossible(String reason) -> error = reason;
          case OrderResult.Unreachable(String reason) -> error = reason;
        }
      }
    } while (poll.pause());
    return new PartitionVerdict(listed.partitionId(), -1, List.of(), error);
  }

  /** Polls quickly at first, because small partitions finish within milliseconds. */
  private static Duration delay(int attempt) {
    return Duration.ofMillis(
        Math.clamp(attempt * POLL_MILLIS_MIN / 4, POLL_MILLIS_MIN, POLL_MILLIS_MAX));
  }

  private long newVerifyId() {
    return random.nextLong() & Long.MAX_VALUE;
  }

  private @Nullable NodeRecord leader(long partitionId) {
    var snapshot = admin.snapshot();
    String leader = snapshot.servingLeader(partitionId);
    return leader == null ? null : snapshot.image().nodes().get(leader);
  }

  /** Returns null if a replica will never produce this digest, so that a new one is needed. */
  private @Nullable PartitionVerdict compare(
      PartitionRecord partition, long verifyId, long index, VerificationProgress progress) {
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      var pending = new ArrayList<Future<@Nullable ReplicaAnswer>>();
      var lost = new AtomicBoolean();
      for (String nodeId : partition.replicas()) {
        var wait =
            new DigestWait(
                nodeId, partition.partitionId(), index, timeout, progress, System::nanoTime);
        Callable<@Nullable ReplicaAnswer> request = () -> answer(wait, verifyId, lost);
        pending.add(executor.submit(request));
      }
      var answers = pending.stream().map(Verification::get).filter(Objects::nonNull).toList();
      return lost.get() ? null : verdict(partition.partitionId(), index, answers);
    }
  }

  /** If the replicas differ, asks which of them are copies. */
  private PartitionVerdict verdict(long partitionId, long index, List<ReplicaAnswer> answers) {
    var verdict = new PartitionVerdict(partitionId, index, answers, null);
    if (verdict.different().isEmpty()) {
      return verdict;
    }
    var snapshot = admin.snapshot();
    var marked = new ArrayList<ReplicaAnswer>();
    for (var answer : answers) {
      var report = snapshot.replica(answer.nodeId(), partitionId);
      marked.add(
          answer instanceof ReplicaAnswer.Digest own
                  && (report == null || report.progress().unconfirmedCopy())
              ? new ReplicaAnswer.Digest(own.nodeId(), own.index(), own.digest(), own.rows(), true)
              : answer);
    }
    return new PartitionVerdict(partitionId, index, marked, null);
  }

  /**
   * Polls one replica. Returns null once any replica of the partition has {@code lost} its pass.
   */
  private @Nullable ReplicaAnswer answer(DigestWait wait, long verifyId, AtomicBoolean lost)
      throws InterruptedException {
    String nodeId = wait.nodeId();
    String reason = "not in the map";
    for (int poll = 0; !lost.get(); poll++) {
      if (hasLeft(nodeId, wait.partitionId())) {
        lost.set(true);
        return null;
      }
      var node = admin.image().nodes().get(nodeId);
      if (node != null) {
        try {
          var digest = client(node).digestAt(wait.partitionId(), verifyId);
          if (!digest.broken().isEmpty()) {
            return new ReplicaAnswer.Broken(nodeId, digest.broken());
          }
          if (digest.ready()) {
            return new ReplicaAnswer.Digest(nodeId, digest.index(), digest.digest(), digest.rows());
          }
          if (!wait.pending(digest)) {
            lost.set(true);
            return null;
          }
          reason =
              (digest.begun() ? "no progress for " : "not caught up within ")
                  + timeout.toSeconds()
                  + " s";
          var report =
              poll % POLLS_PER_REPORT == 0 ? report(client(node), wait.partitionId()) : null;
          if (report != null && !report.alive() && !hasLeft(nodeId, wait.partitionId())) {
            return new ReplicaAnswer.Broken(nodeId, "stopped: " + report.fault());
          } else if (report != null) {
            wait.applied(report.appliedIndex());
          }
        } catch (NodeUnreachableException e) {
          reason = "unreachable";
        }
      }
      if (wait.timedOut()) {
        return new ReplicaAnswer.Unavailable(nodeId, reason);
      }
      Thread.sleep(delay(poll));
    }
    return null;
  }

  /** Returns whether a move or merge has taken the replica off its node. */
  private boolean hasLeft(String nodeId, long partitionId) {
    var partition = admin.image().partition(partitionId);
    return partition == null || !partition.replicas().contains(nodeId);
  }

  private static @Nullable ReplicaReport report(NodeClient node, long partitionId) {
    return node.status().replicas().stream()
        .filter(replica -> replica.partitionId() == partitionId)
        .findFirst()
        .orElse(null);
  }

  /**
   * Stops the replicas that differ from a majority, so that the control plane rebuilds them.
   * Returns a message for each affected partition.
   */
  public List<String> repair(List<PartitionVerdict> verdicts) {
    var lines = new ArrayList<String>();
    for (var verdict : verdicts) {
      var outvoted = verdict.outvoted();
      for (String nodeId : outvoted) {
        var node = admin.image().nodes().get(nodeId);
        if (node != null) {
          var result =
              client(node)
                  .stopReplica(
                      FencingToken.NONE,
                      verdict.partitionId(),
                      "cluster verify: " + verdict.line());
          lines.add(
              "partition %d: the replica on %s %s"
                  .formatted(
                      verdict.partitionId(),
                      nodeId,
                      result instanceof OrderResult.Done
                          ? "was stopped and will be rebuilt from the other replicas"
                          : "could not be stopped: " + result));
        }
      }
      if (outvoted.isEmpty() && !verdict.different().isEmpty()) {
        lines.add(
            "partition %d: no replica was stopped; --repair only stops readable replicas that differ from a majority, in which unconfirmed copies do not count"
                .formatted(verdict.partitionId()));
      }
    }
    return lines;
  }

  private NodeClient client(NodeRecord node) {
    return admin.node(node, CALL_TIMEOUT);
  }
}
