package dev.stator.proto.trigger;

import dev.stator.model.Bytes;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.ShardId;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerProgress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.log.StreamCodec;
import dev.stator.proto.wire.ShardPlaceMessage;
import dev.stator.proto.wire.TriggerHealthMessage;
import dev.stator.proto.wire.TriggerMessage;
import dev.stator.proto.wire.TriggerProgressMessage;
import dev.stator.proto.wire.TriggerSpecMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Triggers between records and messages. */
public final class TriggerCodec {
  private static final Comparator<ShardId> ORDER =
      Comparator.comparingLong(ShardId::number).thenComparingLong(ShardId::partitionId);

  private TriggerCodec() {}

  public static Bytes bytesOf(TriggerSpec spec) {
    return Bytes.wrap(encode(spec).toByteArray());
  }

  /** Reverses {@link #bytesOf}. */
  public static TriggerSpec specOf(Bytes bytes) {
    try {
      return decode(TriggerSpecMessage.parseFrom(bytes.toArray()));
    } catch (IOException e) {
      throw new IllegalArgumentException("Not a trigger's specification", e);
    }
  }

  public static TriggerMessage encode(TriggerRecord trigger) {
    return TriggerMessage.newBuilder()
        .setTriggerId(trigger.triggerId())
        .setSpec(encode(trigger.spec()))
        .setPaused(trigger.paused())
        .setToken(trigger.token())
        .setRouter(trigger.router())
        .setBegun(trigger.begun())
        .addAllPlaces(encode(trigger.places()))
        .setCreatedMillis(trigger.createdMillis())
        .build();
  }

  public static TriggerRecord decode(TriggerMessage message) {
    return new TriggerRecord(
        message.getTriggerId(),
        decode(message.getSpec()),
        message.getPaused(),
        message.getToken(),
        message.getRouter(),
        message.getBegun(),
        decode(message.getPlacesList()),
        message.getCreatedMillis());
  }

  public static TriggerSpecMessage encode(TriggerSpec spec) {
    var options = spec.options();
    var message =
        TriggerSpecMessage.newBuilder()
            .setAccount(spec.account())
            .setRegion(spec.region())
            .setTable(spec.table())
            .setStreamLabel(spec.streamLabel())
            .setBatchSize(options.batchSize())
            .setBatchWindowMillis(options.batchWindow().toMillis())
            .setFromStart(options.fromStart())
            .addAllFilters(options.filters())
            .setRetriesMax(options.retriesMax())
            .setRecordAgeMaxSeconds(options.recordAgeMaxSeconds())
            .setBisect(options.bisect())
            .setReportFailures(options.reportFailures())
            .setDeadLetters(options.deadLetters())
            .setTimeoutMillis(options.timeout().toMillis())
            .setCreator(spec.creator());
    switch (spec.target()) {
      case TriggerTarget.Http(var url, var property) ->
          message.setHttp(url).setAuthorizationProperty(property);
      case TriggerTarget.Command(var line) -> message.setCommand(line);
      case TriggerTarget.Folder(var path) -> message.setFolder(path);
    }
    return message.build();
  }

  /**
   * Decodes a trigger that is being added. The caller validates its filters.
   *
   * @throws IllegalArgumentException with a message for the user if the trigger is invalid
   */
  public static TriggerSpec decodeNew(TriggerSpecMessage message) {
    // Only the control plane names the property, so a trigger cannot send another secret.
    return decode(message.toBuilder().clearAuthorizationProperty().build());
  }

  /**
   * @throws IllegalArgumentException with a message for the operator if the trigger is invalid
   */
  public static TriggerSpec decode(TriggerSpecMessage message) {
    var target =
        switch (message.getTargetCase()) {
          case HTTP ->
              new TriggerTarget.Http(message.getHttp(), message.getAuthorizationProperty());
          case COMMAND -> new TriggerTarget.Command(message.getCommand());
          case FOLDER -> new TriggerTarget.Folder(message.getFolder());
          case TARGET_NOT_SET -> throw new IllegalArgumentException("A trigger of a newer version");
        };
    return new TriggerSpec(
        message.getAccount(),
        message.getRegion(),
        message.getTable(),
        message.getStreamLabel(),
        target,
        new TriggerOptions(
            message.getBatchSize(),
            Duration.ofMillis(message.getBatchWindowMillis()),
            message.getFromStart(),
            message.getFiltersList(),
            message.getRetriesMax(),
            message.getRecordAgeMaxSeconds(),
            message.getBisect(),
            message.getReportFailures(),
            message.getDeadLetters(),
            Duration.ofMillis(message.getTimeoutMillis())),
        message.getCreator());
  }

  public static TriggerProgressMessage encode(TriggerProgress progress) {
    var message =
        TriggerProgressMessage.newBuilder()
            .setTriggerId(progress.triggerId())
            .setToken(progress.token())
            .setBegun(progress.begun())
            .addAllMoved(encode(progress.moved()))
            .setGivesBack(progress.givesBack());
    progress.forgotten().stream()
        .sorted(ORDER)
        .forEach(id -> message.addForgotten(name(id).build()));
    return message.build();
  }

  public static TriggerProgress decode(TriggerProgressMessage message) {
    return new TriggerProgress(
        message.getTriggerId(),
        message.getToken(),
        message.getBegun(),
        decode(message.getMovedList()),
        message.getForgottenList().stream().map(TriggerCodec::id).collect(Collectors.toSet()),
        message.getGivesBack());
  }

  static TriggerHealthMessage encode(TriggerHealth health) {
    var message =
        TriggerHealthMessage.newBuilder()
            .setDelivered(health.delivered())
            .setGivenUp(health.givenUp())
            .setLastError(health.lastError())
            .setLastErrorMillis(health.lastErrorMillis())
            .setNote(health.note());
    var stop = health.stop();
    if (stop != null) {
      message
          .setStop(TriggerHealthMessage.Stop.valueOf(stop.cause().name()))
          .setStopDetail(stop.detail());
    }
    health
        .lagMillis()
        .forEach((id, millis) ->
            message
                .addLagsBuilder()
                .setNumber(id.number())
                .setPartitionId(id.partitionId())
                .setMillis(millis));
    return message.build();
  }

  static TriggerHealth decode(TriggerHealthMessage message) {
    return new TriggerHealth(
        message.getDelivered(),
        message.getGivenUp(),
        message.getLagsList().stream()
            .collect(
                Collectors.toMap(
                    lag -> new ShardId(lag.getNumber(), lag.getPartitionId()),
                    TriggerHealthMessage.Lag::getMillis)),
        message.getLastError(),
        message.getLastErrorMillis(),
        message.getNote(),
        switch (message.getStop()) {
          case NONE, UNRECOGNIZED -> null;
          case NOT_ALLOWED, NOT_APPROVED, CREATOR_DELETED, CREATOR_DENIED ->
              new TriggerStop(
                  TriggerStop.Cause.valueOf(message.getStop().name()), message.getStopDetail());
        });
  }

  /** Sorts the checkpoints, so that every member produces the same bytes. */
  private static List<ShardPlaceMessage> encode(Map<ShardId, ShardCheckpoint> places) {
    return places.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(ORDER))
        .map(place ->
            name(place.getKey())
                .setNext(StreamCodec.toMessage(place.getValue().next()))
                .setDone(place.getValue().done())
                .build())
        .toList();
  }

  private static Map<ShardId, ShardCheckpoint> decode(List<ShardPlaceMessage> messages) {
    var places = new HashMap<ShardId, ShardCheckpoint>();
    for (var message : messages) {
      SequenceNumber next = StreamCodec.fromMessage(message.getNext());
      places.put(id(message), new ShardCheckpoint(next, message.getDone()));
    }
    return places;
  }

  private static ShardPlaceMessage.Builder name(ShardId id) {
    return ShardPlaceMessage.newBuilder().setNumber(id.number()).setPartitionId(id.partitionId());
  }

  private static ShardId id(ShardPlaceMessage message) {
    return new ShardId(message.getNumber(), message.getPartitionId());
  }
}
