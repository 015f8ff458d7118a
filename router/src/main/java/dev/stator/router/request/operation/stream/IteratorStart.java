package dev.stator.router.request.operation.stream;

import dev.stator.model.error.RequestException;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.table.TableStream;
import dev.stator.router.request.validation.Members;

/** The position at which a GetShardIterator request asks to start. */
final class IteratorStart {
  private final Call call;
  private final Members request;
  private final String type;

  IteratorStart(Call call) {
    this.call = call;
    this.request = call.members();
    this.type = request.requiredText("ShardIteratorType");
  }

  /** Whether to start at the oldest record that exists when the iterator is used. */
  boolean trimHorizon() {
    return type.equals("TRIM_HORIZON");
  }

  boolean latest() {
    return type.equals("LATEST");
  }

  /** Checks that the request has exactly the members that its iterator type needs. */
  void check() {
    boolean timed = type.equals("AT_TIMESTAMP");
    if (timed != request.has("Timestamp") || (timed && timestampMillis() <= 0)) {
      throw StreamMembers.invalid(
          timed
              ? "Valid timestamp must be provided when the iterator type is AT_TIMESTAMP"
              : "Timestamp should not be passed for this iterator type");
    }
    boolean numbered = type.endsWith("_SEQUENCE_NUMBER");
    if (numbered != request.has("SequenceNumber")) {
      throw StreamMembers.invalid(
          numbered
              ? "SequenceNumber cannot be null"
              : "SequenceNumber should not be passed for this iterator type");
    }
    if (timed && timestampMillis() > call.nowMillis()) {
      throw StreamMembers.invalid(
          "Timestamp parameter cannot be greater than the current timestamp");
    }
  }

  SequenceNumber position(TableStream stream, Shard shard) {
    return switch (type) {
      case "TRIM_HORIZON" -> SequenceNumber.FIRST;
      case "LATEST" -> call.execute(new StreamPlan.SeekLatest(stream, shard));
      case "AT_TIMESTAMP" ->
          call.execute(new StreamPlan.SeekTime(stream, shard, timestampMillis()));
      case "AT_SEQUENCE_NUMBER" -> retained(shard, number());
      default -> retained(shard, number().next());
    };
  }

  private SequenceNumber number() {
    var number = SequenceNumber.parse(request.requiredText("SequenceNumber"));
    if (number == null || number.equals(SequenceNumber.FIRST)) {
      throw RequestException.validation("Invalid SequenceNumber for the shard");
    }
    return number;
  }

  /**
   * Returns the shard's first position from {@code wanted} on. Trimmed records may not be skipped.
   */
  private static SequenceNumber retained(Shard shard, SequenceNumber wanted) {
    if (shard.isTrimmedFrom(wanted)) {
      throw TableStream.trimmed();
    }
    return wanted.compareTo(shard.start()) < 0 ? shard.start() : wanted;
  }

  private long timestampMillis() {
    return request.millis("Timestamp");
  }
}
