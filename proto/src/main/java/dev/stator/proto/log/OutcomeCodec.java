package dev.stator.proto.log;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.IndexEffects.GlobalUnits;
import dev.stator.model.write.Outcome;
import dev.stator.proto.wire.OutcomeMessage;
import java.util.List;

/** Encodes outcomes as bytes for deduplication records, and as messages for replies. */
public final class OutcomeCodec {
  private OutcomeCodec() {}

  public static byte[] encode(Outcome outcome) {
    return toMessage(outcome).toByteArray();
  }

  /**
   * @throws UnreadableMessageException when the bytes are not an outcome, or one that this version
   *     does not know
   */
  public static Outcome decode(byte[] bytes) {
    return decode(Bytes.wrap(bytes));
  }

  /**
   * @throws UnreadableMessageException when the bytes are not an outcome, or one that this version
   *     does not know
   */
  public static Outcome decode(Bytes bytes) {
    return fromMessage(Wire.parse(OutcomeMessage.parser(), bytes));
  }

  public static OutcomeMessage toMessage(Outcome outcome) {
    var message = OutcomeMessage.newBuilder();
    switch (outcome) {
      case Outcome.Applied applied -> message.setApplied(toMessage(applied));
      case Outcome.ItemsPut(var items, var units, var indexes) -> {
        var put = OutcomeMessage.ItemsPut.newBuilder().setItems(items).setUnits(units);
        message.setItemsPut(indexes == null ? put : put.setIndexes(toMessage(indexes)));
      }
      case Outcome.ConditionFailed(var existing, var size, var tableUnits) -> {
        var failed =
            OutcomeMessage.ConditionFailed.newBuilder().setSize(size).setTableUnits(tableUnits);
        if (existing != null) {
          failed.setExisting(Wire.string(existing));
        }
        message.setConditionFailed(failed);
      }
      case Outcome.Rejected(var error, var text) ->
          message.setRejected(
              OutcomeMessage.Rejected.newBuilder().setError(error.name()).setMessage(text));
      case Outcome.Moved(var rangeEpoch) ->
          message.setMoved(OutcomeMessage.Moved.newBuilder().setRangeEpoch(rangeEpoch));
      case Outcome.Expired(var clockMillis) -> message.setExpired(true).setClockMillis(clockMillis);
      case Outcome.Each(var outcomes) ->
          message.setEach(
              OutcomeMessage.Each.newBuilder()
                  .addAllOutcomes(outcomes.stream().map(OutcomeCodec::toMessage).toList()));
      case Outcome.Decided(var commit) -> {
        var decided = OutcomeMessage.Decided.newBuilder();
        message.setDecided(
            commit == null ? decided : decided.setCommit(TransactionCodec.toMessage(commit)));
      }
      case Outcome.Claimed(var claim) ->
          message.setDone(true).setClaim(TransactionCodec.toMessage(claim));
      case Outcome.Done() -> message.setDone(true);
      case Outcome.Stale(var why) -> message.setStale(why);
    }
    return message.build();
  }

  private static OutcomeMessage.Applied toMessage(Outcome.Applied applied) {
    var message =
        OutcomeMessage.Applied.newBuilder()
            .setSizeBefore(applied.sizeBefore())
            .setSizeAfter(applied.sizeAfter())
            .setVersion(applied.version());
    if (applied.before() != null) {
      message.setBefore(Wire.string(applied.before()));
    }
    if (applied.after() != null) {
      message.setAfter(Wire.string(applied.after()));
    }
    if (applied.indexes() != null) {
      message.setIndexes(toMessage(applied.indexes()));
    }
    return message.build();
  }

  private static OutcomeMessage.IndexEffectsMessage toMessage(IndexEffects indexes) {
    var message =
        OutcomeMessage.IndexEffectsMessage.newBuilder()
            .addAllLocalUnits(indexes.localUnits())
            .setTableUnits(indexes.tableUnits())
            .setCollectionBytes(indexes.collectionBytes());
    for (var global : indexes.globalUnits()) {
      message.addGlobalUnits(
          OutcomeMessage.GlobalUnits.newBuilder()
              .setIndexId(global.indexId())
              .setUnits(global.units()));
    }
    for (var vector : indexes.vectorBytes()) {
      message.addVectorBytesBuilder().setIndexId(vector.indexId()).setBytes(vector.bytes());
    }
    return message.build();
  }

  public static Outcome fromMessage(OutcomeMessage message) {
    return switch (message.getOutcomeCase()) {
      case APPLIED -> fromMessage(message.getApplied());
      case ITEMS_PUT -> {
        var put = message.getItemsPut();
        yield new Outcome.ItemsPut(
            put.getItems(),
            put.getUnits(),
            put.hasIndexes() ? fromMessage(put.getIndexes()) : null);
      }
      case CONDITION_FAILED -> {
        var failed = message.getConditionFailed();
        yield new Outcome.ConditionFailed(
            failed.hasExisting() ? Wire.bytes(failed.getExisting()) : null,
            failed.getSize(),
            failed.getTableUnits());
      }
      case REJECTED -> fromMessage(message.getRejected());
      case MOVED -> new Outcome.Moved(message.getMoved().getRangeEpoch());
      case EXPIRED -> new Outcome.Expired(message.getClockMillis());
      case EACH ->
          new Outcome.Each(
              message.getEach().getOutcomesList().stream().map(OutcomeCodec::fromMessage).toList());
      case DECIDED ->
          new Outcome.Decided(
              message.getDecided().hasCommit()
                  ? TransactionCodec.fromMessage(message.getDecided().getCommit())
                  : null);
      case DONE ->
          message.hasClaim()
              ? new Outcome.Claimed(TransactionCodec.fromMessage(message.getClaim()))
              : new Outcome.Done();
      case STALE -> new Outcome.Stale(message.getStale());
      case OUTCOME_NOT_SET -> throw UnreadableMessageException.unknownKind("outcome");
    };
  }

  private static Outcome fromMessage(OutcomeMessage.Applied message) {
    return new Outcome.Applied(
        message.hasBefore() ? Wire.bytes(message.getBefore()) : null,
        message.hasAfter() ? Wire.bytes(message.getAfter()) : null,
        message.getSizeBefore(),
        message.getSizeAfter(),
        message.getVersion(),
        message.hasIndexes() ? fromMessage(message.getIndexes()) : null);
  }

  private static IndexEffects fromMessage(OutcomeMessage.IndexEffectsMessage message) {
    return new IndexEffects(
        message.getLocalUnitsList(),
        message.getGlobalUnitsList().stream()
            .map(global -> new GlobalUnits(global.getIndexId(), global.getUnits()))
            .toList(),
        message.getCollectionBytes(),
        message.getVectorBytesCount() == 0
            ? List.of()
            : message.getVectorBytesList().stream()
                .map(vector -> new IndexEffects.VectorBytes(vector.getIndexId(), vector.getBytes()))
                .toList(),
        message.getTableUnits());
  }

  private static Outcome fromMessage(OutcomeMessage.Rejected message) {
    try {
      return new Outcome.Rejected(ErrorCode.valueOf(message.getError()), message.getMessage());
    } catch (IllegalArgumentException e) {
      throw new UnreadableMessageException("No error is called " + message.getError(), e);
    }
  }
}
