package dev.stator.control.data.capture;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.CopyChunk;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.TaskFailures;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.RelativeKeys;
import dev.stator.model.table.TableSchema;
import dev.stator.rpc.node.DataTaskClient;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.retry.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Copies a live table to a {@link Base}. Partitions are copied in parallel, each chunk by chunk.
 * Every chunk is requested from the partition that holds its first key at that moment, so the copy
 * follows splits, merges and failovers.
 */
public final class BaseCopier {
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(2);

  private final DataServices services;

  public BaseCopier(DataServices services) {
    this.services = services;
  }

  /**
   * Blocks until the base is complete, and retries tasks that fail. Call it after the feed consumer
   * has been registered.
   *
   * @param prefix ends with a slash, and belongs to one registration. A call with the same prefix
   *     resumes the copy.
   * @param progress called from any thread, and last with the base's items and their size
   * @throws DataJobException if the table is deleted or its key is revoked
   */
  public Base copy(TableRecord table, ArchiveKey key, String prefix, Consumer<JobProgress> progress)
      throws IOException, InterruptedException {
    var copied =
        CopiedChunks.load(
            services.stores().archive(),
            services.keys().open(key),
            prefix,
            services.image().clusterVersion());
    progress.accept(copied.progress());
    var ranges = divide(services.image(), table.schema(), copied.gaps());
    var copy = new Copy(table, key, prefix, copied, progress);
    // Two tasks for each node keep it busy, and leave its queue short for other jobs.
    Parallel.run(
        ranges.size(),
        services.tasks().parallelism() / 2,
        index -> copy.copyRange(ranges.get(index)));
    progress.accept(copied.progress());
    var base = copied.base();
    base.requireComplete();
    return base;
  }

  /** Cuts the gaps at the boundaries of the partitions. */
  static List<KeyRange> divide(ClusterImage image, TableSchema schema, List<KeyRange> gaps) {
    var starts = new TreeSet<Bytes>();
    for (var partition : image.partitions().values()) {
      RelativeKeys.relativeRanges(schema, partition.range())
          .forEach(range -> starts.add(range.start()));
    }
    var ranges = new ArrayList<KeyRange>();
    for (var gap : gaps) {
      var from = gap.start();
      for (var next = starts.higher(from);
          next != null && gap.contains(next);
          next = starts.higher(next)) {
        ranges.add(new KeyRange(from, next));
        from = next;
      }
      ranges.add(new KeyRange(from, gap.end()));
    }
    return ranges;
  }

  /** One call of {@link #copy}. */
  private final class Copy {
    private final TableRecord table;
    private final ArchiveKey key;
    private final String prefix;
    private final CopiedChunks copied;
    private final Consumer<JobProgress> progress;
    private final AtomicLong savedNanos = new AtomicLong(System.nanoTime());

    Copy(
        TableRecord table,
        ArchiveKey key,
        String prefix,
        CopiedChunks copied,
        Consumer<JobProgress> progress) {
      this.table = table;
      this.key = key;
      this.prefix = prefix;
      this.copied = copied;
      this.progress = progress;
    }

    void copyRange(KeyRange range) throws IOException, InterruptedException {
      var backoff = Backoff.ofMillis(50, 5_000);
      var rest = List.of(range);
      while (!rest.isEmpty()) {
        try {
          var result = copyChunk(rest.getFirst());
          copied.add(result);
          rest = rest.getFirst().minus(result.chunk().range());
          backoff.reset();
          progress.accept(copied.progress());
          copied.writePages();
          checkpointIfDue();
        } catch (ObjectStoreException e) {
          throw e;
        } catch (IOException e) {
          progress.accept(copied.progress().waitingFor(TaskFailures.describe(e)));
          Thread.sleep(backoff.nextWithJitter());
        }
      }
    }

    private CopyChunk.Copied copyChunk(KeyRange range) throws IOException, InterruptedException {
      var image = services.image();
      var current = image.table(table.account(), table.region(), table.name());
      if (current == null || !current.tableUuid().equals(table.tableUuid())) {
        throw new DataJobException(
            ErrorCode.TABLE_NOT_FOUND.wireName(),
            "The table " + table.name() + " was deleted while it was being copied.");
      }
      var partition = image.partitionOf(RelativeKeys.rowKey(table.schema(), range.start()));
      if (partition == null) {
        throw new IOException("No partition holds a key of table " + table.name());
      }
      var request =
          new CopyChunk(
              partition.partitionId(), table.schema().tableId(), range, key, prefix + "chunk");
      return services
          .tasks()
          .runOnLeader(partition, CopyChunk.TASK, request, DataTaskClient.Listener.NONE);
    }

    private void checkpointIfDue() throws IOException {
      long saved = savedNanos.get();
      long now = System.nanoTime();
      if (now - saved >= CHECKPOINT_INTERVAL.toNanos() && savedNanos.compareAndSet(saved, now)) {
        copied.save();
      }
    }
  }
}
