package dev.stator.chaos.sim.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.file.DurableFile;
import dev.stator.storage.Features;
import dev.stator.storage.merge.CopyKeys;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.split.SplitFeature;
import dev.stator.storage.store.StoreResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The partitions, and the splits and merges that change them. A job has several steps, between
 * which requests are applied.
 */
final class SimulatedCluster implements AutoCloseable {
  /** A file system in memory. Crashes are simulated, so a real fsync would only cost time. */
  private static final Path MEMORY = Path.of("/dev/shm");

  private static final int PARTITIONS_MIN = 3;
  private static final int PARTITIONS_MAX = 5;
  private static final int STEP_MILLIS_MAX = 40;
  private static final int CANCELLED_MERGE_PERCENT = 20;

  private final EventLoop loop;
  private final SimulatedPartition.Host host;
  private final NavigableMap<Bytes, SimulatedPartition> byStart = new TreeMap<>();

  /** Includes merged partitions, which still receive requests from routers with an outdated map. */
  private final List<SimulatedPartition> all = new ArrayList<>();

  private long nextId = 1;
  private boolean jobRuns;

  SimulatedCluster(EventLoop loop, Features features) throws IOException {
    var root =
        Files.isWritable(MEMORY)
            ? Files.createTempDirectory(MEMORY, "stator-sim-")
            : Files.createTempDirectory("stator-sim-");
    this.loop = loop;
    this.host =
        new SimulatedPartition.Host(loop, root, StoreResources.open(64 << 20, 64 << 20), features);
    var first = SimulatedPartition.first(host, nextId++);
    add(first);
    first.execute(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST));
  }

  private void add(SimulatedPartition partition) {
    all.add(partition);
    byStart.put(partition.range().start(), partition);
  }

  /** Returns the current partitions, in key order. */
  List<SimulatedPartition> partitions() {
    return List.copyOf(byStart.values());
  }

  /** Returns a copy of the partition map, by first key. */
  NavigableMap<Bytes, SimulatedPartition> map() {
    return new TreeMap<>(byStart);
  }

  SimulatedPartition partitionOf(Bytes key) {
    return Objects.requireNonNull(byStart.floorEntry(key)).getValue();
  }

  boolean isJobRunning() {
    return jobRuns;
  }

  /**
   * Starts a split at the key or a merge, unless a job is running or a partition is unavailable.
   */
  void startJob(Bytes splitKey) {
    if (jobRuns || !byStart.values().stream().allMatch(SimulatedPartition::isAvailable)) {
      return;
    }
    var partitions = partitions();
    if (partitions.size() >= PARTITIONS_MAX
        || (partitions.size() >= PARTITIONS_MIN && loop.random().nextBoolean())) {
      int left = loop.random().nextInt(partitions.size() - 1);
      merge(partitions.get(left), partitions.get(left + 1));
    } else if (!byStart.containsKey(splitKey)) {
      split(partitionOf(splitKey), splitKey);
    }
  }

  private void split(SimulatedPartition parent, Bytes at) {
    long childId = nextId++;
    var counting = SplitFeature.statsScanner(parent.state()).expect(childId);
    parent.execute(new LogCommand.PrepareSplit(childId, at));
    var count = counting.join();
    runSteps(
        List.of(
            () -> {
              parent.execute(
                  new LogCommand.Split(
                      childId,
                      at,
                      childId,
                      SimulatedPartition.VOTERS,
                      SimulatedPartition.TERM,
                      count.index(),
                      count.tables()));
              var child = parent.bootstrapChild();
              add(child);
              loop.count(child.hasLocks() ? "split with locks" : "split");
            },
            () -> parent.execute(new LogCommand.SplitDone(childId))));
  }

  private void merge(SimulatedPartition left, SimulatedPartition right) {
    var merge = new Merge(nextId++, left, right);
    runSteps(
        List.of(
            merge::begin,
            merge::copyRows,
            merge::freeze,
            merge::copyRows,
            loop.fault(CANCELLED_MERGE_PERCENT) ? merge::cancel : merge::commit));
  }

  private void runSteps(List<Runnable> steps) {
    jobRuns = !steps.isEmpty();
    if (jobRuns) {
      loop.within(
          STEP_MILLIS_MAX,
          () -> {
            steps.getFirst().run();
            runSteps(steps.subList(1, steps.size()));
          });
    }
  }

  /** Copies the right partition once while it serves, and again when it is frozen. */
  private final class Merge {
    private final long jobId;
    private final SimulatedPartition left;
    private final SimulatedPartition right;
    private long copies;

    Merge(long jobId, SimulatedPartition left, SimulatedPartition right) {
      this.jobId = jobId;
      this.left = left;
      this.right = right;
    }

    private MergeSource source() {
      return new MergeSource(right.state());
    }

    void begin() {
      var range = right.range();
      var neighbour =
          new PartitionRecord(
              right.id(),
              range.start(),
              range.end(),
              range.rangeEpoch(),
              SimulatedPartition.VOTERS,
              SimulatedPartition.VOTERS.getFirst(),
              true);
      left.execute(
          new LogCommand.MergeBegin(
              jobId, neighbour, CopyKeys.origins(right.state().features(), source().facts())));
    }

    /** The partitions are so small that each part fits into one command. */
    void copyRows() {
      for (var part : MergeFeature.parts(left.state().store()).values()) {
        left.execute(
            new LogCommand.MergeRows(
                jobId, copies++, source().part(part.start(), part.end(), Integer.MAX_VALUE)));
      }
    }

    void freeze() {
      right.execute(new LogCommand.Freeze(jobId, left.id(), SimulatedPartition.TERM));
    }

    void commit() {
      var facts = source().facts();
      var pages = right.state().features().mergeHooks(MergeHooks.WithPages.class).getFirst();
      long records = 0;
      while (records < facts.outcomes()) {
        var page = source().page(records);
        left.execute(new LogCommand.MergeOutcomes(jobId, copies++, page));
        records += pages.recordsIn(page);
      }
      left.execute(
          new LogCommand.MergeCommit(
              jobId,
              copies,
              PartDigest.over(MergeFeature.parts(left.state().store()).values()),
              facts));
      left.execute(new LogCommand.MergeSettled(jobId));
      byStart.remove(right.range().start());
      loop.count(right.hasLocks() ? "merge with locks" : "merge");
    }

    void cancel() {
      left.execute(new LogCommand.MergeCancel(jobId, "cancelled by the simulation"));
      right.execute(new LogCommand.Unfreeze(jobId));
      left.execute(new LogCommand.MergeSettled(jobId));
      loop.count("cancelled merge");
    }
  }

  @Override
  public void close() throws IOException {
    all.forEach(SimulatedPartition::close);
    host.resources().close();
    DurableFile.delete(host.root());
  }
}
