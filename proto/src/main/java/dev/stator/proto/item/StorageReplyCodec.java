package dev.stator.proto.item;

import dev.stator.model.error.OverloadCause;
import dev.stator.model.key.KeyRange;
import dev.stator.model.transaction.Observation;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.log.IndexCountCodec;
import dev.stator.proto.log.OutcomeCodec;
import dev.stator.proto.log.UnreadableMessageException;
import dev.stator.proto.log.Wire;
import dev.stator.proto.vector.VectorCallCodec;
import dev.stator.proto.wire.StorageReplyMessage;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/** Replies of storage nodes as messages. */
public final class StorageReplyCodec {
  private StorageReplyCodec() {}

  public static StorageReplyMessage toMessage(NumberedReply numbered) {
    var message = StorageReplyMessage.newBuilder().setCall(numbered.number());
    var times = numbered.times();
    if (times != null) {
      message
          .setTotalMicros(times.totalMicros())
          .setQueueMicros(times.queueMicros())
          .setRaftMicros(times.raftMicros())
          .setApplyMicros(times.applyMicros());
    }
    switch (numbered.reply()) {
      case StorageReply.Written(var outcome) -> message.setWritten(OutcomeCodec.toMessage(outcome));
      case StorageReply.Found found -> message.setFound(toMessage(found));
      case StorageReply.FoundMany found -> message.setFoundMany(toMessage(found));
      case StorageReply.Ranged(var page) -> message.setRanged(RangeCodec.toMessage(page));
      case StorageReply.Counted counted -> message.setCounted(toMessage(counted));
      case StorageReply.Observed(var observation) -> message.setObserved(toMessage(observation));
      case StorageReply.ReplicaRows rows ->
          message.setReplicaRows(ReplicaScanCodec.toMessage(rows));
      case StorageReply.Matched(var found) -> message.setMatched(VectorCallCodec.toMessage(found));
      case StorageReply.VectorStatus(var status) ->
          message.setVectorStatus(VectorCallCodec.toMessage(status));
      case StorageReply.IndexIncomplete() -> message.setIndexIncomplete(true);
      case StorageReply.Unchanged() -> message.setUnchanged(true);
      case StorageReply.Shipped() -> message.setShipped(true);
      case StorageReply.Shards shards -> message.setShards(ShardCodec.toMessage(shards));
      case StorageReply.Changes(var page) -> message.setChanges(ShardCodec.toMessage(page));
      case StorageReply.Moved(var known) ->
          message.setMoved(
              StorageReplyMessage.Moved.newBuilder()
                  .addAllKnown(known.stream().map(ClusterCodec::encode).toList()));
      case StorageReply.NotLeader(var leader) -> message.setNotLeader(leader == null ? "" : leader);
      case StorageReply.Overloaded(var reason, var cause) ->
          message
              .setOverloaded(true)
              .setOverloadedReason(reason)
              .setOverloadedCause(encodeCause(cause));
      case StorageReply.Unknown(var leader) -> message.setUnknown(leader == null ? "" : leader);
      case StorageReply.NoPartition() -> message.setNoPartition(true);
      case StorageReply.Unavailable(var why) -> message.setUnavailable(why);
      case StorageReply.Throttled(var write, var tableId, var indexId) ->
          message.getThrottledBuilder().setWrite(write).setTableId(tableId).setIndexId(indexId);
    }
    return message.build();
  }

  /** Returns null if the node has reported no times. */
  static @Nullable NodeTimes times(StorageReplyMessage message) {
    return message.getTotalMicros() == 0
        ? null
        : new NodeTimes(
            message.getTotalMicros(),
            message.getQueueMicros(),
            message.getRaftMicros(),
            message.getApplyMicros());
  }

  /**
   * @throws UnreadableMessageException when the reply is of a kind that this version does not know
   */
  public static StorageReply fromMessage(StorageReplyMessage message) {
    return switch (message.getReplyCase()) {
      case WRITTEN -> new StorageReply.Written(OutcomeCodec.fromMessage(message.getWritten()));
      case FOUND -> fromMessage(message.getFound());
      case FOUND_MANY -> fromMessage(message.getFoundMany());
      case RANGED -> new StorageReply.Ranged(RangeCodec.fromMessage(message.getRanged()));
      case COUNTED -> {
        var counted = message.getCounted();
        yield new StorageReply.Counted(
            counted.getItems(),
            counted.getBytes(),
            IndexCountCodec.fromMessages(counted.getIndexesList()),
            new KeyRange(
                Wire.bytes(counted.getStart()),
                counted.hasEnd() ? Wire.bytes(counted.getEnd()) : null));
      }
      case OBSERVED -> new StorageReply.Observed(fromMessage(message.getObserved()));
      case REPLICA_ROWS -> ReplicaScanCodec.fromMessage(message.getReplicaRows());
      case MATCHED -> new StorageReply.Matched(VectorCallCodec.fromMessage(message.getMatched()));
      case VECTOR_STATUS ->
          new StorageReply.VectorStatus(VectorCallCodec.fromMessage(message.getVectorStatus()));
      case INDEX_INCOMPLETE -> new StorageReply.IndexIncomplete();
      case UNCHANGED -> new StorageReply.Unchanged();
      case SHIPPED -> new StorageReply.Shipped();
      case MOVED ->
          new StorageReply.Moved(
              message.getMoved().getKnownList().stream().map(ClusterCodec::decode).toList());
      case SHARDS -> ShardCodec.fromMessage(message.getShards());
      case CHANGES -> new StorageReply.Changes(ShardCodec.fromMessage(message.getChanges()));
      case NOT_LEADER -> new StorageReply.NotLeader(emptyToNull(message.getNotLeader()));
      case OVERLOADED ->
          new StorageReply.Overloaded(
              message.getOverloadedReason(), decodeCause(message.getOverloadedCause()));
      case UNKNOWN -> new StorageReply.Unknown(emptyToNull(message.getUnknown()));
      case NO_PARTITION -> new StorageReply.NoPartition();
      case UNAVAILABLE -> new StorageReply.Unavailable(message.getUnavailable());
      case THROTTLED -> {
        var throttled = message.getThrottled();
        yield new StorageReply.Throttled(
            throttled.getWrite(), throttled.getTableId(), throttled.getIndexId());
      }
      case REPLY_NOT_SET ->
          throw new UnreadableMessageException("The kind of reply is unknown to this version");
    };
  }

  private static StorageReplyMessage.Found toMessage(StorageReply.Found found) {
    var message =
        StorageReplyMessage.Found.newBuilder().setSize(found.size()).setVersion(found.version());
    var item = found.item();
    if (item != null) {
      message.setItem(Wire.string(item));
    }
    return message.build();
  }

  private static StorageReply.Found fromMessage(StorageReplyMessage.Found message) {
    return new StorageReply.Found(
        message.hasItem() ? Wire.bytes(message.getItem()) : null,
        message.getSize(),
        message.getVersion());
  }

  private static StorageReplyMessage.FoundMany toMessage(StorageReply.FoundMany found) {
    var message = StorageReplyMessage.FoundMany.newBuilder();
    for (var result : found.results()) {
      message.addPositions(result.position()).addResults(toMessage(result.found()));
    }
    return message.build();
  }

  private static StorageReply.FoundMany fromMessage(StorageReplyMessage.FoundMany message) {
    if (message.getPositionsCount() != message.getResultsCount()) {
      throw new UnreadableMessageException("The reply needs one position for each result");
    }
    var results = new ArrayList<StorageReply.FoundMany.Result>(message.getResultsCount());
    for (int i = 0; i < message.getResultsCount(); i++) {
      results.add(
          new StorageReply.FoundMany.Result(
              message.getPositions(i), fromMessage(message.getResults(i))));
    }
    return new StorageReply.FoundMany(results);
  }

  private static StorageReplyMessage.Counted toMessage(StorageReply.Counted counted) {
    var message =
        StorageReplyMessage.Counted.newBuilder()
            .setItems(counted.items())
            .setBytes(counted.bytes())
            .addAllIndexes(IndexCountCodec.toMessages(counted.indexes()))
            .setStart(Wire.string(counted.range().start()));
    var end = counted.range().end();
    if (end != null) {
      message.setEnd(Wire.string(end));
    }
    return message.build();
  }

  private static StorageReplyMessage.Observed toMessage(Observation seen) {
    var message =
        StorageReplyMessage.Observed.newBuilder()
            .setSize(seen.size())
            .setChangedAt(seen.changedAt())
            .setAsOf(seen.asOf())
            .setLocked(seen.locked());
    var item = seen.item();
    return (item == null ? message : message.setItem(Wire.string(item))).build();
  }

  private static Observation fromMessage(StorageReplyMessage.Observed message) {
    return new Observation(
        message.hasItem() ? Wire.bytes(message.getItem()) : null,
        message.getSize(),
        message.getChangedAt(),
        message.getAsOf(),
        message.getLocked());
  }

  private static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }

  private static StorageReplyMessage.OverloadCause encodeCause(OverloadCause cause) {
    return switch (cause) {
      case NODE_BUSY, ROUTER_MEMORY, ROUTER_BUSY -> StorageReplyMessage.OverloadCause.NODE_BUSY;
      case INDEX_LAG -> StorageReplyMessage.OverloadCause.INDEX_LAG;
      case DISK_FULL -> StorageReplyMessage.OverloadCause.DISK_FULL;
    };
  }

  private static OverloadCause decodeCause(StorageReplyMessage.OverloadCause cause) {
    return switch (cause) {
      case NODE_BUSY, UNRECOGNIZED -> OverloadCause.NODE_BUSY;
      case INDEX_LAG -> OverloadCause.INDEX_LAG;
      case DISK_FULL -> OverloadCause.DISK_FULL;
    };
  }
}
