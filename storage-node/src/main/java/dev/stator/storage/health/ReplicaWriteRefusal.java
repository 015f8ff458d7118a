package dev.stator.storage.health;

import dev.stator.model.error.OverloadCause;
import dev.stator.model.table.TableSchema;
import dev.stator.model.write.ItemWrite;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.replication.DiskNotice;
import dev.stator.storage.serving.WriteRefusal;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Rejects a partition's writes because of this node, a follower's disk, or a refill. */
public final class ReplicaWriteRefusal implements WriteRefusal {
  private final WriteRefusal node;
  private final DiskGuard disk;
  private final Supplier<Map<String, DiskNotice>> followers;
  private final IntFunction<@Nullable TableSchema> tables;
  private final Supplier<List<CopyBack>> copyBacks;

  public ReplicaWriteRefusal(
      WriteRefusal node,
      DiskGuard disk,
      Supplier<Map<String, DiskNotice>> followers,
      IntFunction<@Nullable TableSchema> tables,
      Supplier<List<CopyBack>> copyBacks) {
    this.node = node;
    this.disk = disk;
    this.followers = followers;
    this.tables = tables;
    this.copyBacks = copyBacks;
  }

  @Override
  public @Nullable StorageReply replyTo(Kind kind) {
    var own = node.replyTo(kind);
    if (own != null) {
      return own;
    }
    for (var follower : followers.get().entrySet()) {
      var level = follower.getValue().level();
      boolean exhausted = level == DiskNotice.Level.EXHAUSTED;
      if (exhausted
          || (level == DiskNotice.Level.LOW && (kind == Kind.DATA || kind == Kind.LOAD))) {
        return new StorageReply.Overloaded(
            "The disk of storage node %s is nearly full: its replica of this partition has no room. Delete %s, or add disk space."
                .formatted(follower.getKey(), exhausted ? "tables" : "items or tables"),
            OverloadCause.DISK_FULL);
      }
    }
    return null;
  }

  @Override
  public @Nullable StorageReply replyToCommand(LogCommand.Body body) {
    var reply = streamRefusal(disk.nodeId(), disk.notice(), body);
    for (var follower : followers.get().entrySet()) {
      if (reply == null) {
        reply = streamRefusal(follower.getKey(), follower.getValue(), body);
      }
    }
    return reply != null ? reply : copyBackRefusal(body);
  }

  private @Nullable StorageReply copyBackRefusal(LogCommand.Body body) {
    for (var copy : copyBacks.get()) {
      if (body instanceof ReplicaCommand.Replicate batch && copy.isOutdated(batch)) {
        return new StorageReply.Overloaded(
            "This region has lost items of table %s, and waits for a copy from the other regions."
                .formatted(copy.table().name()));
      }
      for (var write : body.writes()) {
        if (write.tableId() == copy.tableId() && copy.range().contains(write.rowKey())) {
          if (copy.floorsOnly()) {
            return new StorageReply.Overloaded(
                "This region has recovered items of table %s, and accepts no writes to their keys until it has reached the other regions. Write in another region, or try again later."
                    .formatted(copy.table().name()));
          }
          return new StorageReply.Overloaded(
              "This region has lost items of table %s, and accepts no writes to their keys until the other regions have copied them back. Write in another region, or try again later."
                  .formatted(copy.table().name()));
        }
      }
    }
    return null;
  }

  private @Nullable StorageReply streamRefusal(
      String nodeId, DiskNotice notice, LogCommand.Body body) {
    if (notice.heldIds().isEmpty() || !body.addsData() || isDeletion(body)) {
      return null;
    }
    for (int tableId : body.writtenTables().toArray()) {
      var table = notice.heldIds().contains(tableId) ? tables.apply(tableId) : null;
      if (table != null && table.stream() != null) {
        return new StorageReply.Overloaded(
            "The stream of table %s is about to fill the disk of storage node %s. Writes resume when older records expire. To resume now, add disk space, or delete the records with 'stator stream trim %s'."
                .formatted(table.name(), nodeId, table.name()),
            OverloadCause.DISK_FULL);
      }
    }
    return null;
  }

  private static boolean isDeletion(LogCommand.Body body) {
    return body instanceof LogCommand.WriteItem(var write)
        && write.operation() instanceof ItemWrite.Operation.Delete;
  }
}
