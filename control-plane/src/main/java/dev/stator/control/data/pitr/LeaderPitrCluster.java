package dev.stator.control.data.pitr;

import dev.stator.archive.capture.MergeChanges;
import dev.stator.archive.cut.Base;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.store.ObjectStore;
import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.data.capture.BaseCopier;
import dev.stator.control.data.capture.Capture;
import dev.stator.control.data.capture.FeedRounds;
import dev.stator.control.data.capture.Round;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.proto.pitr.PitrConsumers;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.runtime.concurrent.Parallel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real cluster, as its control plane leader reaches it. */
final class LeaderPitrCluster implements PitrCluster {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPitrCluster.class);

  private static final int MERGES_MAX = 4;

  private final DataServices services;
  private final FeedRounds rounds;
  private final long startNanos = System.nanoTime();
  private final Semaphore merges = new Semaphore(MERGES_MAX, /* fair= */ true);

  LeaderPitrCluster(DataServices services) {
    this.services = services;
    this.rounds = new FeedRounds(services);
  }

  @Override
  public ClusterImage image() {
    return services.image();
  }

  @Override
  public boolean change(List<PropertyChange> changes) throws IOException, InterruptedException {
    return services.change(changes);
  }

  @Override
  public ObjectStore store() throws IOException {
    return services.stores().archive();
  }

  @Override
  public ArchiveKeys keys() {
    return services.keys();
  }

  @Override
  public ClusterTime time() {
    return services.clock().time();
  }

  @Override
  public long monotonicMillis() {
    return 1 + (System.nanoTime() - startNanos) / 1_000_000;
  }

  @Override
  public long currentVersion(FeedSubscription subscription)
      throws IOException, InterruptedException {
    return rounds.consumers().currentVersion(subscription);
  }

  @Override
  public long register(TableRecord table, String consumer)
      throws IOException, InterruptedException {
    return rounds.consumers().register(table, consumer, /* beforeImages= */ false).version();
  }

  @Override
  public void unregister(int tableId, String consumer) throws IOException, InterruptedException {
    if (image().clusterVersion() >= PitrConsumers.NODES_REMOVE_SINCE_VERSION) {
      rounds.consumers().stopRecording(tableId, consumer);
    } else {
      rounds.consumers().remove(tableId, consumer);
    }
  }

  @Override
  public Base copy(TableRecord table, ArchiveKey key, String prefix)
      throws IOException, InterruptedException {
    return new BaseCopier(services).copy(table, key, prefix, _ -> {});
  }

  @Override
  public Round capture(Capture capture) throws InterruptedException {
    return rounds.attempt(capture);
  }

  @Override
  public void acknowledge(Round round) throws InterruptedException {
    rounds.acknowledge(round);
  }

  @Override
  public List<FileRef> merge(List<MergeChanges> tasks) throws IOException, InterruptedException {
    var nodes = services.tasks();
    var files = new ConcurrentLinkedQueue<FileRef>();
    Parallel.run(
        tasks.size(),
        Math.max(1, nodes.parallelism() / MERGES_MAX),
        i ->
            files.addAll(
                nodes
                    .runAnywhere(MergeChanges.TASK, tasks.get(i), DataTaskClient.Listener.NONE)
                    .files()));
    return List.copyOf(files);
  }

  @Override
  public BackgroundWork startMerge(BackgroundWork.Task task) {
    return start(() -> {
      merges.acquire();
      try {
        task.run();
      } finally {
        merges.release();
      }
    });
  }

  @Override
  public BackgroundWork start(BackgroundWork.Task task) {
    return new ThreadWork(
        Thread.ofVirtual()
            .name("pitr")
            .start(() -> {
              try {
                task.run();
              } catch (InterruptedException e) {
                LOG.debug("Work on a PITR archive was stopped");
              }
            }));
  }

  private record ThreadWork(Thread thread) implements BackgroundWork {
    @Override
    public boolean isRunning() {
      return thread.isAlive();
    }

    @Override
    public void interrupt() {
      thread.interrupt();
    }

    @Override
    public void await(Duration timeout) throws InterruptedException {
      thread.join(timeout);
    }
  }
}
