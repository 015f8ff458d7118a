package dev.stator.storage.serving;

import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.replication.ReplicatedLog;
import dev.stator.storage.partition.FeatureSet;
import dev.stator.storage.partition.LockUsage;
import dev.stator.storage.partition.Refusals;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Throttles prepares while the partition has too many locks, including those of the prepares that
 * are not applied yet. The leader decides this before it proposes, because the locks of one table
 * must not decide how a command of another is applied. Thread-safe.
 */
final class LockAdmission {
  private final ReplicatedLog<Outcome> log;
  private final FeatureSet features;
  private final AtomicLong proposedBytes = new AtomicLong();

  LockAdmission(ReplicatedLog<Outcome> log, FeatureSet features) {
    this.log = log;
    this.features = features;
  }

  CompletableFuture<StorageReply> admit(
      TransactionCommand.Prepare prepare, Supplier<CompletableFuture<StorageReply>> proposal) {
    long bytes = 0;
    for (ItemWrite write : prepare.writes()) {
      bytes += LockUsage.bytesOf(write.rowKey());
    }
    long reserved = bytes;
    CompletableFuture<StorageReply> reply;
    try {
      long usedBytes = proposedBytes.getAndAdd(bytes) + features.get(LockUsage.class).lockBytes();
      reply =
          usedBytes < LockUsage.BYTES_MAX
              ? proposal.get()
              : CompletableFuture.completedFuture(throttled(prepare));
    } catch (RuntimeException e) {
      proposedBytes.addAndGet(-reserved);
      throw e;
    }
    return reply.whenComplete((_, _) -> proposedBytes.addAndGet(-reserved));
  }

  private StorageReply throttled(TransactionCommand.Prepare prepare) {
    var status = log.status();
    return status.role().equals("LEADER")
        ? new StorageReply.Written(
            new Outcome.Each(Collections.nCopies(prepare.writes().size(), Refusals.TOO_MANY_LOCKS)))
        : new StorageReply.NotLeader(status.leader());
  }
}
