package dev.stator.storage.scrub;

import dev.stator.model.settings.ScrubSettings;
import dev.stator.rpc.map.VersionFile;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.runtime.concurrent.Throttle;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.storage.feature.FeatureService;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.OpenReplica;
import dev.stator.storage.replica.ReplicaMetrics;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.StoreClosedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's scrub reads under one rate limit. The control plane starts the passes over the
 * stores. The node reads its Raft logs and small files on its own schedule, which begins at its
 * start, because opening them checks them too.
 */
public final class NodeScrubber implements FeatureService {
  private static final Logger LOG = LoggerFactory.getLogger(NodeScrubber.class);
  private static final Duration TICK = Duration.ofSeconds(1);

  private final Replicas replicas;
  private final VersionFile directory;
  private final BackgroundPacer pacer;
  private final Throttle throttle;
  private final LongConsumer passPacing;
  private final ExecutorService passes =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("scrub").daemon().factory());
  private final BackgroundLoop loop = new BackgroundLoop("scrub-files", this::readFilesIfDue);
  private long filesReadNanos = System.nanoTime();

  public NodeScrubber(Replicas replicas, VersionFile directory, BackgroundPacer pacer) {
    this.pacer = pacer;
    this.replicas = replicas;
    this.directory = directory;
    this.throttle = new Throttle(() -> ScrubSettings.BYTES_PER_SECOND.get(replicas.map()));
    this.passPacing = newPacing();
  }

  /** Call this before the replica applies its first entry. */
  public void attach(PartitionStateMachine state) {
    state.verifications().scrubWith(passes, passPacing);
  }

  /** Returns what one thread calls with the bytes of each step. */
  private LongConsumer newPacing() {
    var work = pacer.start();
    return bytes -> {
      work.endStep();
      throttle.pass(bytes);
      work.awaitDue(() -> false);
    };
  }

  @Override
  public void start() {
    loop.start();
  }

  private Duration readFilesIfDue() {
    if (ScrubSettings.areFilesDue(
        replicas.map(), Duration.ofNanos(System.nanoTime() - filesReadNanos))) {
      filesReadNanos = System.nanoTime();
      try {
        var _ = directory.repairFiles();
      } catch (IOException e) {
        LOG.error("The scrub cannot repair a file. Check the disk", e);
      }
      replicas.all().forEach(this::readFiles);
    }
    return TICK;
  }

  private void readFiles(OpenReplica replica) {
    var log = replica.partition().log();
    if (Thread.currentThread().isInterrupted() || !log.status().alive()) {
      return;
    }
    try {
      log.scrub(newPacing());
      replica.state().store().checkFiles();
    } catch (StoreClosedException | ReplicaEmptyException e) {
      // The replica is being opened or closed.
    } catch (StoreException e) {
      replica.state().damaged(e);
    }
  }

  @Override
  public void collectMetrics(ReplicaMetrics metrics) {
    metrics.nodeCounter(
        "stator_node_scrub_read_bytes",
        "Bytes of rows and files that the scrub has read",
        (double) throttle.passedBytes());
  }

  @Override
  public void close() {
    loop.close();
    passes.shutdownNow();
  }
}
