package dev.stator.storage.tablebackup;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.RowFileWriter;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tablebackup.CopyChunk;
import dev.stator.archive.task.DataJobException;
import dev.stator.archive.task.NotLeaderException;
import dev.stator.archive.task.TaskType;
import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.key.RelativeKeys;
import dev.stator.replication.Reading;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.datatask.DataTaskHandler;
import dev.stator.storage.datatask.TaskContext;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.replica.Replicas;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.serving.Partition;
import dev.stator.storage.store.StoreClosedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Copies one chunk of a table on a partition's leader.
 *
 * <p>The caller registers a feed consumer first. A strongly consistent read proves that this
 * replica has applied the registration, so every later snapshot of its store has too. The range and
 * the clock come from the snapshot itself. The chunk is therefore correct even if the partition
 * splits, merges or elects another leader while it is read.
 */
final class CopyChunkHandler implements DataTaskHandler<CopyChunk, CopyChunk.Copied> {
  private static final long CHUNK_HEAP_BYTES = 12 << 20;
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(5);

  private final Replicas replicas;

  CopyChunkHandler(Replicas replicas) {
    this.replicas = replicas;
  }

  @Override
  public TaskType<CopyChunk, CopyChunk.Copied> type() {
    return CopyChunk.TASK;
  }

  @Override
  public BackgroundPacer.Work startWork(CopyChunk request, BackgroundPacer pacer) {
    return BackupTasks.startWork(replicas.map(), pacer);
  }

  @Override
  public CopyChunk.Copied run(CopyChunk request, TaskContext context)
      throws IOException, InterruptedException {
    var partition = leader(request.partitionId());
    var key = context.keys().open(request.key());
    var chunk = read(partition, request, context.work());
    long itemBytes = 0;
    try (var file = new RowFileWriter(context.stores().archive(), request.namePrefix(), key)) {
      for (var stored : chunk.rows()) {
        var row = RowFormat.decode(stored.value());
        file.add(RelativeKeys.of(Bytes.wrap(stored.key())), row.version(), row.item());
        itemBytes += row.size();
        context.advance(1, row.size());
      }
      return new CopyChunk.Copied(
          new Base.Chunk(chunk.range(), chunk.asOf(), file.finish()), itemBytes);
    }
  }

  private Partition leader(long partitionId) throws IOException, InterruptedException {
    var replica = replicas.get(partitionId);
    if (replica == null) {
      throw new NotLeaderException(partitionId, null);
    }
    try {
      var reading =
          replica
              .partition()
              .log()
              .read(() -> true)
              .get(LEASE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (reading instanceof Reading.NotLeader<Boolean>(var leader)) {
        throw new NotLeaderException(partitionId, leader);
      }
      return replica.partition();
    } catch (ExecutionException | TimeoutException e) {
      throw new NotLeaderException(partitionId, null);
    }
  }

  private static ChunkRows read(Partition partition, CopyChunk request, BackgroundPacer.Work work)
      throws IOException {
    var reader = partition.state().reader();
    try (var view = reader.store().view()) {
      // A table leaves the reader before its rows are dropped, so this must follow the snapshot.
      var table = reader.table(request.tableId());
      if (table == null) {
        throw new IOException("Partition " + request.partitionId() + " does not have the table");
      }
      if (!reader.isAccessible(request.tableId())) {
        throw new DataJobException(
            ObjectStoreException.KEY_UNAVAILABLE,
            "The encryption key of table "
                + table.name()
                + " is revoked. See 'stator keys status'.");
      }
      var chunk = ChunkRows.read(view, table, request.range(), CHUNK_HEAP_BYTES, work::pace);
      if (chunk == null) {
        throw new IOException("Partition " + request.partitionId() + " is being split or merged");
      }
      return chunk;
    } catch (StoreClosedException | ReplicaEmptyException | KeyUnavailableException e) {
      throw new IOException(
          "Partition " + request.partitionId() + " cannot be read: " + e.getMessage(), e);
    } catch (StoreException e) {
      partition.state().damaged(e);
      throw new IOException("A replica of partition " + request.partitionId() + " is damaged", e);
    }
  }
}
