package dev.stator.storage.encryption;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.StoreClosedException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link RewritePass}es of a node, one replica at a time. */
final class Reencryptor {
  private static final Logger LOG = LoggerFactory.getLogger(Reencryptor.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Duration RETRY_FIRST = Duration.ofSeconds(2);
  private static final Duration RETRY_LONGEST = Duration.ofMinutes(10);

  /** The last pass of a replica. If it leaves the same work, the next one waits longer. */
  private record Attempt(Object work, Duration delay, long endedNanos) {}

  static final int WAITS_REPORTED_MAX = 5;

  private final EncryptingCodec codec;
  private final BackgroundPacer pacer;
  private final BooleanSupplier diskFull;
  private final Map<PartitionStateMachine, Attempt> attempts = new HashMap<>();
  private final LongAdder rewrittenRows = new LongAdder();

  /** The running pass, and those that wait for a reader's snapshot. */
  private final Map<PartitionStateMachine, RewritePass> passes = new ConcurrentHashMap<>();

  /** Why the work of a partition does not advance. */
  private final Map<Long, String> waits = new ConcurrentSkipListMap<>();

  Reencryptor(EncryptingCodec codec, BooleanSupplier diskFull, BackgroundPacer pacer) {
    this.pacer = pacer;
    this.codec = codec;
    this.diskFull = diskFull;
  }

  /** Runs the passes that are due, and returns the delay until the next round. One thread only. */
  Duration runRound(Collection<OpenReplica> replicas) {
    var running = new LinkedHashMap<Long, PartitionStateMachine>();
    for (var replica : replicas) {
      if (replica.partition().log().status().alive()) {
        running.put(replica.partition().partitionId(), replica.state());
      }
    }
    try {
      runPasses(running);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return PERIOD;
  }

  /**
   * @param replicas by partition ID
   */
  void runPasses(Map<Long, PartitionStateMachine> replicas) throws InterruptedException {
    var states = Set.copyOf(replicas.values());
    attempts.keySet().retainAll(states);
    passes.keySet().stream().filter(state -> !states.contains(state)).forEach(this::abandonPass);
    waits.keySet().retainAll(replicas.keySet());
    for (var replica : replicas.entrySet()) {
      long partitionId = replica.getKey();
      try {
        runIfDue(partitionId, replica.getValue());
      } catch (StoreClosedException | ReplicaEmptyException e) {
        LOG.debug("Re-encryption of partition {} is postponed", partitionId, e);
      } catch (KeyUnavailableException e) {
        waits.put(partitionId, "waits for a key");
      } catch (StoreException e) {
        LOG.warn(
            "Re-encryption of partition {} failed and will be retried: {}",
            partitionId,
            e.getMessage());
        waits.put(partitionId, "failed and will be retried; see the node's log");
      }
    }
  }

  private void runIfDue(long partitionId, PartitionStateMachine state) throws InterruptedException {
    var pass = passOf(state);
    if (!pass.hasWork()) {
      attempts.remove(state);
      waits.remove(partitionId);
      return;
    }
    var merge = MergeFeature.state(state.store());
    if (merge != null && merge.open()) {
      // The tables of the copied rows are known only after the commit.
      abandonPass(state);
      waits.put(partitionId, "waits for a merge");
    } else if (diskFull.getAsBoolean()) {
      waits.put(partitionId, "waits for disk space");
    } else if (passes.containsKey(state) || isRetryDue(state, pass)) {
      run(partitionId, state, pass);
    } else {
      waits.putIfAbsent(partitionId, "has left values under an old key, and will be repeated");
    }
  }

  /** Returns the pass that waits, unless a snapshot has replaced its store. */
  private RewritePass passOf(PartitionStateMachine state) {
    var waiting = passes.get(state);
    if (waiting != null && waiting.isOf(state.store())) {
      return waiting;
    }
    abandonPass(state);
    return new RewritePass(codec, state);
  }

  private void abandonPass(PartitionStateMachine state) {
    var pass = passes.remove(state);
    if (pass != null) {
      pass.abandon();
    }
  }

  private boolean isRetryDue(PartitionStateMachine state, RewritePass pass) {
    var last = attempts.get(state);
    return last == null
        || !last.work.equals(pass.work())
        || System.nanoTime() - last.endedNanos >= last.delay.toNanos();
  }

  private void run(long partitionId, PartitionStateMachine state, RewritePass pass)
      throws InterruptedException {
    var work = pass.work();
    long rewrittenBefore = pass.rewrittenRows();
    if (passes.put(state, pass) == null) {
      waits.remove(partitionId);
    }
    boolean pinned = false;
    try {
      var pacing = pacer.start();
      pinned = !pass.run(() -> pause(pacing));
    } finally {
      rewrittenRows.add(pass.rewrittenRows() - rewrittenBefore);
      if (!pinned) {
        passes.remove(state);
        waits.remove(partitionId);
        recordAttempt(state, work);
      }
    }
    if (pinned) {
      waits.put(partitionId, "waits for a scrub, verification or other long read to end");
    } else if (pass.rewrittenRows() > 0) {
      LOG.info(
          "Encrypted {} rows of partition {} with current keys", pass.rewrittenRows(), partitionId);
    }
  }

  private void recordAttempt(PartitionStateMachine state, Object work) {
    var last = attempts.get(state);
    var delay =
        last != null && last.work.equals(work)
            ? Collections.min(List.of(last.delay.multipliedBy(2), RETRY_LONGEST))
            : RETRY_FIRST;
    attempts.put(state, new Attempt(work, delay, System.nanoTime()));
  }

  private void pause(BackgroundPacer.Work work) throws InterruptedException {
    work.paceStep();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (diskFull.getAsBoolean()) {
      throw new StoreException("the disk is nearly full");
    }
  }

  /** Returns how many rows the unfinished pass of a replica has read, or 0 if it has none. */
  long scannedRows(PartitionStateMachine state) {
    var pass = passes.get(state);
    return pass == null ? 0 : pass.scannedRows();
  }

  /** Returns a sentence for each of the first partitions whose work does not advance. */
  List<String> waits() {
    return waits.entrySet().stream()
        .limit(WAITS_REPORTED_MAX)
        .map(each -> "Re-encryption of partition " + each.getKey() + " " + each.getValue() + ".")
        .toList();
  }

  /** Returns the rows that passes have rewritten since the process started. */
  long rewrittenRows() {
    return rewrittenRows.sum();
  }
}
