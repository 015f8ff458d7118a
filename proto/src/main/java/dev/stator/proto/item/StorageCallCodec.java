package dev.stator.proto.item;

import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.UnreadableMessageException;
import dev.stator.proto.log.Wire;
import dev.stator.proto.vector.VectorCallCodec;
import dev.stator.proto.wire.StorageCallMessage;
import dev.stator.proto.wire.StorageCallMessage.AwaitShippedCall;
import dev.stator.proto.wire.StorageCallMessage.CountCall;
import dev.stator.proto.wire.StorageCallMessage.GetCall;
import org.jspecify.annotations.Nullable;

/** Calls to storage nodes as messages. */
public final class StorageCallCodec {
  private StorageCallCodec() {}

  public static StorageCallMessage toMessage(long number, StorageCall call) {
    return toMessage(new NumberedCall(number, call));
  }

  static StorageCallMessage toMessage(NumberedCall numbered) {
    var message =
        StorageCallMessage.newBuilder()
            .setCall(numbered.number())
            .setPartitionId(numbered.call().partitionId())
            .setTimeoutMillis(numbered.timeoutMillis())
            .setUrgent(numbered.urgent());
    var voter = numbered.voterTerm();
    if (voter != null) {
      message.setVoter(voter.nodeId()).setVoterTerm(voter.term());
    }
    setBody(message, numbered.call());
    return message.build();
  }

  private static void setBody(StorageCallMessage.Builder message, StorageCall call) {
    switch (call) {
      case StorageCall.Write(var partitionId, var command) ->
          message.setWrite(Wire.string(command));
      case StorageCall.Get(var partitionId, var tableId, var rowKey, var consistent) ->
          message.setGet(
              GetCall.newBuilder()
                  .setTableId(tableId)
                  .setRowKey(Wire.string(rowKey))
                  .setConsistent(consistent));
      case StorageCall.GetMany(_, var tableId, var rowKeys, var consistent) -> {
        var get = message.getGetManyBuilder().setTableId(tableId).setConsistent(consistent);
        rowKeys.forEach(rowKey -> get.addRowKeys(Wire.string(rowKey)));
      }
      case StorageCall.Range(_, var read, var check) -> {
        message.setRange(RangeCodec.encode(read));
        if (check != null) {
          message
              .getVersionCheckBuilder()
              .setIndex(check.version().index())
              .setDigest(check.version().digest())
              .setConfirmed(check.confirmed());
        }
      }
      case StorageCall.Count(var partitionId, var tableId, var from) ->
          message.setCount(CountCall.newBuilder().setTableId(tableId).setFrom(Wire.string(from)));
      case StorageCall.AwaitShipped await -> message.setAwaitShipped(toMessage(await));
      case StorageCall.Observe(var _, var rowKey, var withItem) ->
          message.getObserveBuilder().setRowKey(Wire.string(rowKey)).setWithItem(withItem);
      case StorageCall.Shards shards -> message.setShards(ShardCodec.toMessage(shards));
      case StorageCall.Changes changes -> message.setChanges(ShardCodec.toMessage(changes));
      case StorageCall.ReplicaScan scan -> message.setReplicaScan(ReplicaScanCodec.toMessage(scan));
      case StorageCall.SearchVectors(_, var search) ->
          message.setSearchVectors(VectorCallCodec.toMessage(search).toByteString());
      case StorageCall.VectorStatus(_, var tableId, var indexId, var from) ->
          message.setVectorStatus(VectorCallCodec.statusCall(tableId, indexId, from));
      case StorageCall.Limited(var inner) -> setBody(message.setLimited(true), inner);
    }
  }

  private static AwaitShippedCall toMessage(StorageCall.AwaitShipped await) {
    var message =
        AwaitShippedCall.newBuilder()
            .setStart(Wire.string(await.range().start()))
            .setVersion(await.version());
    var end = await.range().end();
    if (end != null) {
      message.setEnd(Wire.string(end));
    }
    return message.build();
  }

  /**
   * @throws UnreadableMessageException when the call is of a kind that this version does not know
   */
  public static StorageCall fromMessage(StorageCallMessage message) {
    var call = body(message);
    return message.getLimited() ? new StorageCall.Limited(call) : call;
  }

  private static StorageCall.@Nullable VersionCheck versionCheck(StorageCallMessage message) {
    var check = message.getVersionCheck();
    return message.hasVersionCheck()
        ? new StorageCall.VersionCheck(
            new ReplicaVersion(check.getIndex(), check.getDigest()), check.getConfirmed())
        : null;
  }

  private static StorageCall body(StorageCallMessage message) {
    return switch (message.getBodyCase()) {
      case WRITE -> new StorageCall.Write(message.getPartitionId(), Wire.bytes(message.getWrite()));
      case GET -> {
        var get = message.getGet();
        yield new StorageCall.Get(
            message.getPartitionId(),
            get.getTableId(),
            Wire.bytes(get.getRowKey()),
            get.getConsistent());
      }
      case GET_MANY -> {
        var get = message.getGetMany();
        yield new StorageCall.GetMany(
            message.getPartitionId(),
            get.getTableId(),
            get.getRowKeysList().stream().map(Wire::bytes).toList(),
            get.getConsistent());
      }
      case RANGE ->
          new StorageCall.Range(
              message.getPartitionId(),
              RangeCodec.decode(message.getRange()),
              versionCheck(message));
      case COUNT ->
          new StorageCall.Count(
              message.getPartitionId(),
              message.getCount().getTableId(),
              Wire.bytes(message.getCount().getFrom()));
      case AWAIT_SHIPPED -> {
        var await = message.getAwaitShipped();
        yield new StorageCall.AwaitShipped(
            message.getPartitionId(),
            new KeyRange(
                Wire.bytes(await.getStart()), await.hasEnd() ? Wire.bytes(await.getEnd()) : null),
            await.getVersion());
      }
      case OBSERVE ->
          new StorageCall.Observe(
              message.getPartitionId(),
              Wire.bytes(message.getObserve().getRowKey()),
              message.getObserve().getWithItem());
      case SHARDS -> ShardCodec.fromMessage(message.getPartitionId(), message.getShards());
      case CHANGES -> ShardCodec.fromMessage(message.getPartitionId(), message.getChanges());
      case REPLICA_SCAN ->
          ReplicaScanCodec.fromMessage(message.getPartitionId(), message.getReplicaScan());
      case SEARCH_VECTORS ->
          new StorageCall.SearchVectors(
              message.getPartitionId(), VectorCallCodec.decodeSearch(message.getSearchVectors()));
      case VECTOR_STATUS -> {
        var call = message.getVectorStatus();
        yield new StorageCall.VectorStatus(
            message.getPartitionId(),
            call.getTableId(),
            call.getIndexId(),
            Wire.bytes(call.getFrom()));
      }
      case BODY_NOT_SET ->
          throw new UnreadableMessageException("The kind of call is unknown to this version");
    };
  }
}
