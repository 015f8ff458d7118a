package dev.stator.proto.log;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordIds;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.expression.UpdateExpression.Form;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.ItemWrite.Operation;
import dev.stator.model.write.ItemWrite.Returns;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.wire.Command;
import dev.stator.proto.wire.DropTableCommand;
import dev.stator.proto.wire.ItemWriteCommand;
import dev.stator.proto.wire.RecordIdsMessage;
import dev.stator.proto.wire.SetTableCommand;
import dev.stator.proto.wire.TrimReceiptsCommand;
import dev.stator.proto.wire.UpdateOperation;
import dev.stator.proto.wire.VerifyCommand;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes commands. The proposer encodes a command once, and the log stores those bytes
 * unchanged. Decoded commands alias the bytes.
 */
public final class CommandCodec {
  private CommandCodec() {}

  public static Bytes encode(LogCommand command) {
    return Wire.encode(toMessage(command));
  }

  /**
   * Returns null if the encoding would exceed {@link LogCommand#BYTES_MAX}. That is known before
   * anything is allocated: an expression can repeat a large value hundreds of times.
   */
  public static @Nullable Bytes encodeIfSmallEnough(LogCommand command) {
    var message = toMessage(command);
    int bytes = message.getSerializedSize(); // negative after an overflow
    return bytes < 0 || bytes > LogCommand.BYTES_MAX ? null : Wire.encode(message);
  }

  private static Command.Builder envelope(LogCommand command) {
    var message = Command.newBuilder();
    if (!command.requestId().isEmpty()) {
      message.setRequestId(Wire.string(command.requestId()));
    }
    message.setNotAfterMillis(command.notAfterMillis()).setRangeEpoch(command.rangeEpoch());
    message.setEntryItemBytesMax(command.entryItemBytesMax());
    switch (command.attempt()) {
      case SdkAttempt.First(var nonce) -> message.setFirstAttemptNonce(nonce);
      case SdkAttempt.Retry() -> message.setRetry(true);
      case SdkAttempt.Unknown() -> {}
    }
    var ids = command.recordIds();
    if (ids != null) {
      message
          .getRecordIdsBuilder()
          .setJobNumber(ids.jobNumber())
          .addAllNumbers(ids.numbers())
          .setKeepsOldImages(ids.keepsOldImages());
    }
    return message;
  }

  private static Command toMessage(LogCommand command) {
    var message = envelope(command);
    switch (command.body()) {
      case LogCommand.WriteItem(var write) -> message.setItemWrite(toMessage(write));
      case LogCommand.SetTable(var schema, var mapVersion, var timedShardIds) ->
          message.setSetTable(
              SetTableCommand.newBuilder()
                  .setSchema(SchemaCodec.toMessage(schema))
                  .setMapVersion(mapVersion)
                  .setTimedShardIds(timedShardIds));
      case LogCommand.DropTable(var tableId, var mapVersion) ->
          message.setDropTable(
              DropTableCommand.newBuilder().setTableId(tableId).setMapVersion(mapVersion));
      case LogCommand.RaiseSemanticsVersion(var version) ->
          message.getRaiseSemanticsVersionBuilder().setVersion(version);
      case LogCommand.SetTableAccess(var tableId, var accessible, var mapVersion) ->
          message
              .getSetTableAccessBuilder()
              .setTableId(tableId)
              .setAccessible(accessible)
              .setMapVersion(mapVersion);
      case ReplicaCommand replica -> message.setReplica(ReplicaCommandCodec.toMessage(replica));
      case TransactionCommand step -> message.setTransaction(TransactionCodec.toMessage(step));
      case LogCommand.StopOutvoted(var nodeId) -> message.setStopOutvoted(nodeId);
      case LogCommand.Verify(var verifyId) ->
          message.setVerify(VerifyCommand.newBuilder().setVerifyId(verifyId));
      case LogCommand.PrepareSplit(var jobId, var at) ->
          message.getPrepareSplitBuilder().setJobId(jobId).setAt(Wire.string(at));
      case LogCommand.Split split -> message.setSplit(SplitCodec.toMessage(split));
      case LogCommand.SplitDone(var childId) -> message.getSplitDoneBuilder().setChildId(childId);
      case LogCommand.CancelSplit(var childId) ->
          message.getCancelSplitBuilder().setChildId(childId);
      case LogCommand.MergeBegin begin -> message.setAdoptBegin(MergeCodec.toMessage(begin));
      case LogCommand.MergeRows rows -> message.setAdoptRows(MergeCodec.toMessage(rows));
      case LogCommand.MergeOutcomes(var jobId, var n, var outcomes) ->
          message
              .getAdoptOutcomesBuilder()
              .setJobId(jobId)
              .setN(n)
              .setOutcomes(Wire.string(outcomes));
      case LogCommand.MergeCommit adopt -> message.setAdopt(MergeCodec.toMessage(adopt));
      case LogCommand.MergeCancel cancel -> message.setAdoptCancel(MergeCodec.toMessage(cancel));
      case LogCommand.MergeSettled(var jobId) -> message.getAdoptSettledBuilder().setJobId(jobId);
      case LogCommand.Freeze(var jobId, var survivorId, var fencedTerm) ->
          message
              .getFreezeBuilder()
              .setJobId(jobId)
              .setSurvivorId(survivorId)
              .setFencedTerm(fencedTerm);
      case LogCommand.Unfreeze(var jobId) -> message.getUnfreezeBuilder().setJobId(jobId);
      case LogCommand.Retire retire -> message.setRetire(MergeCodec.toMessage(retire));
      case LogCommand.Expire expire -> message.setExpire(ExpiryCodec.toMessage(expire));
      case LogCommand.ListExpiries(var tableId, var rows, var bytes) ->
          message.getListExpiriesBuilder().setTableId(tableId).setRows(rows).setBytes(bytes);
      case LogCommand.SkipSequenceNumbers(var entries) -> message.setSkipSequenceNumbers(entries);
      case LogCommand.TrimStreams trim -> message.setTrimStreams(StreamCodec.toMessage(trim));
      case LogCommand.RollShards roll -> message.setRollShards(StreamCodec.toMessage(roll));
      case LogCommand.RaiseShardFloor(var tableId, var label, var floor) ->
          message.getRaiseShardFloorBuilder().setTableId(tableId).setLabel(label).setFloor(floor);
      case FeedCommand feed -> message.setFeed(FeedCodec.toMessage(feed));
      case LogCommand.IndexRows rows -> message.setIndexRows(IndexRowsCodec.toMessage(rows));
      case LogCommand.IndexesShipped shipped ->
          message.setIndexesShipped(IndexRowsCodec.toMessage(shipped));
      case LoadRows(var tableId, var rows, var refillBeforeTerm) ->
          message
              .getLoadRowsBuilder()
              .setTableId(tableId)
              .setRows(Wire.string(rows))
              .setRefillBeforeTerm(refillBeforeTerm);
      case PutItems(var tableId, var tableVersion, var rows) ->
          message
              .getPutItemsBuilder()
              .setTableId(tableId)
              .setTableVersion(tableVersion)
              .setRows(Wire.string(LoadRows.pack(rows)));
      case LogCommand.TrimReceipts(var tableId, var settled) ->
          message
              .getTrimReceiptsBuilder()
              .setTableId(tableId)
              .setJobNumber(settled.jobNumber())
              .addAllBounds(settled.records().bounds());
      case RepairIndex repair -> message.setRepairIndex(IndexRowsCodec.toMessage(repair));
      case LogCommand.Reindex(var indexId, var itemsMax) ->
          message.getReindexBuilder().setIndexId(indexId).setItemsMax(itemsMax);
    }
    return message.build();
  }

  /**
   * @param buffer is not moved, and must not be changed afterwards
   * @throws UnreadableMessageException when the bytes are not a command, or one of a kind that this
   *     version does not know
   */
  public static LogCommand decode(ByteBuffer buffer) {
    return fromMessage(Wire.parse(Command.parser(), buffer));
  }

  /**
   * @throws UnreadableMessageException when the bytes are not a command, or one of a kind that this
   *     version does not know
   */
  public static LogCommand decode(Bytes bytes) {
    return fromMessage(Wire.parse(Command.parser(), bytes));
  }

  private static LogCommand fromMessage(Command message) {
    LogCommand.Body body =
        switch (message.getBodyCase()) {
          case ITEM_WRITE -> new LogCommand.WriteItem(fromMessage(message.getItemWrite()));
          case SET_TABLE ->
              new LogCommand.SetTable(
                  SchemaCodec.fromMessage(message.getSetTable().getSchema()),
                  message.getSetTable().getMapVersion(),
                  message.getSetTable().getTimedShardIds());
          case DROP_TABLE ->
              new LogCommand.DropTable(
                  message.getDropTable().getTableId(), message.getDropTable().getMapVersion());
          case RAISE_SEMANTICS_VERSION ->
              new LogCommand.RaiseSemanticsVersion(message.getRaiseSemanticsVersion().getVersion());
          case SET_TABLE_ACCESS ->
              new LogCommand.SetTableAccess(
                  message.getSetTableAccess().getTableId(),
                  message.getSetTableAccess().getAccessible(),
                  message.getSetTableAccess().getMapVersion());
          case REPLICA -> ReplicaCommandCodec.fromMessage(message.getReplica());
          case TRANSACTION -> TransactionCodec.fromMessage(message.getTransaction());
          case STOP_OUTVOTED -> new LogCommand.StopOutvoted(message.getStopOutvoted());
          case VERIFY -> new LogCommand.Verify(message.getVerify().getVerifyId());
          case PREPARE_SPLIT ->
              new LogCommand.PrepareSplit(
                  message.getPrepareSplit().getJobId(),
                  Wire.bytes(message.getPrepareSplit().getAt()));
          case SPLIT -> SplitCodec.fromMessage(message.getSplit());
          case SPLIT_DONE -> new LogCommand.SplitDone(message.getSplitDone().getChildId());
          case CANCEL_SPLIT -> new LogCommand.CancelSplit(message.getCancelSplit().getChildId());
          case ADOPT_BEGIN -> MergeCodec.fromMessage(message.getAdoptBegin());
          case ADOPT_ROWS -> MergeCodec.fromMessage(message.getAdoptRows());
          case ADOPT_OUTCOMES ->
              new LogCommand.MergeOutcomes(
                  message.getAdoptOutcomes().getJobId(),
                  message.getAdoptOutcomes().getN(),
                  Wire.bytes(message.getAdoptOutcomes().getOutcomes()));
          case ADOPT -> MergeCodec.fromMessage(message.getAdopt());
          case ADOPT_CANCEL -> MergeCodec.fromMessage(message.getAdoptCancel());
          case ADOPT_SETTLED -> new LogCommand.MergeSettled(message.getAdoptSettled().getJobId());
          case FREEZE ->
              new LogCommand.Freeze(
                  message.getFreeze().getJobId(),
                  message.getFreeze().getSurvivorId(),
                  message.getFreeze().getFencedTerm());
          case UNFREEZE -> new LogCommand.Unfreeze(message.getUnfreeze().getJobId());
          case RETIRE -> MergeCodec.fromMessage(message.getRetire());
          case FEED -> FeedCodec.fromMessage(message.getFeed());
          case EXPIRE -> ExpiryCodec.fromMessage(message.getExpire());
          case LIST_EXPIRIES ->
              new LogCommand.ListExpiries(
                  message.getListExpiries().getTableId(),
                  message.getListExpiries().getRows(),
                  message.getListExpiries().getBytes());
          case SKIP_SEQUENCE_NUMBERS ->
              new LogCommand.SkipSequenceNumbers(message.getSkipSequenceNumbers());
          case TRIM_STREAMS -> StreamCodec.fromMessage(message.getTrimStreams());
          case ROLL_SHARDS -> StreamCodec.fromMessage(message.getRollShards());
          case RAISE_SHARD_FLOOR -> StreamCodec.fromMessage(message.getRaiseShardFloor());
          case INDEX_ROWS -> IndexRowsCodec.fromMessage(message.getIndexRows());
          case INDEXES_SHIPPED -> IndexRowsCodec.fromMessage(message.getIndexesShipped());
          case LOAD_ROWS ->
              new LoadRows(
                  message.getLoadRows().getTableId(),
                  Wire.bytes(message.getLoadRows().getRows()),
                  message.getLoadRows().getRefillBeforeTerm());
          case PUT_ITEMS ->
              PutItems.unpack(
                  message.getPutItems().getTableId(),
                  message.getPutItems().getTableVersion(),
                  Wire.bytes(message.getPutItems().getRows()));
          case TRIM_RECEIPTS -> trimReceipts(message.getTrimReceipts());
          case REPAIR_INDEX -> IndexRowsCodec.fromMessage(message.getRepairIndex());
          case REINDEX ->
              new LogCommand.Reindex(
                  message.getReindex().getIndexId(), message.getReindex().getItemsMax());
          case BODY_NOT_SET -> throw UnreadableMessageException.unknownKind("command");
        };
    return withEnvelope(message, body);
  }

  private static LogCommand withEnvelope(Command message, LogCommand.Body body) {
    return new LogCommand(
        Wire.bytes(message.getRequestId()),
        message.getNotAfterMillis(),
        message.getRangeEpoch(),
        attempt(message),
        message.getEntryItemBytesMax(),
        body,
        message.hasRecordIds() ? recordIds(message.getRecordIds(), body) : null);
  }

  private static RecordIds recordIds(RecordIdsMessage message, LogCommand.Body body) {
    int items = body instanceof PutItems puts ? puts.rows().size() : 1;
    if (message.getNumbersCount() != items) {
      throw new UnreadableMessageException("A command needs one record number for each item");
    }
    return new RecordIds(
        message.getJobNumber(), message.getNumbersList(), message.getKeepsOldImages());
  }

  private static LogCommand.TrimReceipts trimReceipts(TrimReceiptsCommand message) {
    return new LogCommand.TrimReceipts(
        message.getTableId(),
        new SettledRecords(message.getJobNumber(), RecordRanges.ofBounds(message.getBoundsList())));
  }

  private static SdkAttempt attempt(Command message) {
    return switch (message.getSdkAttemptCase()) {
      case FIRST_ATTEMPT_NONCE -> new SdkAttempt.First(message.getFirstAttemptNonce());
      case RETRY -> SdkAttempt.RETRY;
      case SDKATTEMPT_NOT_SET -> SdkAttempt.UNKNOWN;
    };
  }

  static ItemWriteCommand toMessage(ItemWrite write) {
    var message =
        ItemWriteCommand.newBuilder()
            .setTableId(write.tableId())
            .setTableVersion(write.tableVersion())
            .setRowKey(Wire.string(write.rowKey()))
            .setReturnBefore(write.returns().before())
            .setReturnAfter(write.returns().after())
            .setReturnOnConditionFailure(write.returns().onConditionFailure());
    switch (write.operation()) {
      case Operation.Put(var item) -> message.setPutItem(Wire.string(item));
      case Operation.Update(var keyAttributes, var expression) ->
          message.setUpdate(
              UpdateOperation.newBuilder()
                  .setKeyAttributes(Wire.string(keyAttributes))
                  .addAllActions(ExpressionCodec.toMessages(expression))
                  .setAttributeUpdates(expression.form() == Form.ATTRIBUTE_UPDATES));
      case Operation.Check() -> message.setCheck(true);
      case Operation.Delete() -> message.setDelete(true);
    }
    if (write.condition() != null) {
      message.setCondition(ExpressionCodec.toMessage(write.condition()));
    }
    return message.build();
  }

  static ItemWrite fromMessage(ItemWriteCommand message) {
    Operation operation =
        switch (message.getOperationCase()) {
          case PUT_ITEM -> new Operation.Put(Wire.bytes(message.getPutItem()));
          case UPDATE ->
              new Operation.Update(
                  Wire.bytes(message.getUpdate().getKeyAttributes()),
                  ExpressionCodec.fromMessages(
                      message.getUpdate().getActionsList(),
                      message.getUpdate().getAttributeUpdates()
                          ? Form.ATTRIBUTE_UPDATES
                          : Form.EXPRESSION));
          case CHECK -> new Operation.Check();
          case DELETE -> new Operation.Delete();
          case OPERATION_NOT_SET -> throw UnreadableMessageException.unknownKind("item write");
        };
    return new ItemWrite(
        message.getTableId(),
        message.getTableVersion(),
        Wire.bytes(message.getRowKey()),
        operation,
        message.hasCondition() ? ExpressionCodec.fromMessage(message.getCondition()) : null,
        returns(message));
  }

  private static Returns returns(ItemWriteCommand message) {
    return message.getReturnBefore()
            || message.getReturnAfter()
            || message.getReturnOnConditionFailure()
        ? new Returns(
            message.getReturnBefore(),
            message.getReturnAfter(),
            message.getReturnOnConditionFailure())
        : Returns.NONE;
  }
}
