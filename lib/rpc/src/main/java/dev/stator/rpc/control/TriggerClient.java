package dev.stator.rpc.control;

import com.google.protobuf.ByteString;
import dev.stator.model.trigger.AuthorizationValue;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.proto.trigger.HeldTriggers;
import dev.stator.proto.trigger.ShownTrigger;
import dev.stator.proto.trigger.TriggerCodec;
import dev.stator.proto.trigger.TriggerLeases;
import dev.stator.proto.wire.AddTriggerRequest;
import dev.stator.proto.wire.ChangeTriggerRequest;
import dev.stator.proto.wire.ChangeTriggerRequest.Change;
import dev.stator.proto.wire.TriggersRequest;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The trigger calls of {@link ControlPlaneClient}. Calls block, and throw {@link RefusedException}
 * or {@link ControlPlaneUnavailableException}. Thread-safe.
 */
public final class TriggerClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RUN_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POSITION_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final LeaderCalls calls;
  private final Supplier<ByteString> requestIds;

  TriggerClient(LeaderCalls calls, Supplier<ByteString> requestIds) {
    this.calls = calls;
    this.requestIds = requestIds;
  }

  /**
   * Adds a trigger that gets every write after this call. If it starts at LATEST, this waits until
   * a router has stored that position, and removes the trigger again if none does.
   *
   * @param onRecorded gets the trigger before the wait
   */
  public TriggerRecord addPositioned(
      TriggerSpec spec,
      @Nullable AuthorizationValue authorization,
      Consumer<TriggerRecord> onRecorded) {
    return addPositioned(spec, authorization, onRecorded, POSITION_TIMEOUT);
  }

  /** Like the other overload, with a limit for the wait. */
  public TriggerRecord addPositioned(
      TriggerSpec spec,
      @Nullable AuthorizationValue authorization,
      Consumer<TriggerRecord> onRecorded,
      Duration timeout) {
    var added = add(spec, authorization);
    onRecorded.accept(added);
    if (spec.options().fromStart() || awaitPosition(added, timeout)) {
      return added;
    }
    remove(added.triggerId());
    throw new RefusedException(
        "The trigger was not added, because no router has found the stream's latest position within %d seconds. Check the routers and the table with 'stator cluster health', or start at TRIM_HORIZON."
            .formatted(timeout.toSeconds()));
  }

  private boolean awaitPosition(TriggerRecord added, Duration timeout) {
    try {
      return Poll.of(timeout, POLL_INTERVAL)
          .until(() ->
              list().stream()
                  .map(ShownTrigger::trigger)
                  .anyMatch(each -> each.triggerId() == added.triggerId() && each.begun()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ControlPlaneUnavailableException("The wait for the trigger was interrupted.", e);
    }
  }

  /** Records a trigger. Its position is not fixed until a router starts it. */
  public TriggerRecord add(TriggerSpec spec) {
    return add(spec, null);
  }

  /** Records an HTTP trigger that sends an Authorization header, unless that is null. */
  public TriggerRecord add(TriggerSpec spec, @Nullable AuthorizationValue authorization) {
    var request =
        AddTriggerRequest.newBuilder()
            .setRequestId(requestIds.get())
            .setSpec(TriggerCodec.encode(spec))
            .setAuthorization(authorization == null ? "" : authorization.text())
            .build();
    return TriggerCodec.decode(
        calls.leader(TIMEOUT, stub -> stub.addTrigger(request)).getTrigger());
  }

  public TriggerRecord pause(long triggerId) {
    return change(triggerId, Change.PAUSE);
  }

  public TriggerRecord resume(long triggerId) {
    return change(triggerId, Change.RESUME);
  }

  /** Removes a trigger and returns its last state. */
  public TriggerRecord remove(long triggerId) {
    return change(triggerId, Change.REMOVE);
  }

  private TriggerRecord change(long triggerId, Change change) {
    var request =
        ChangeTriggerRequest.newBuilder()
            .setRequestId(requestIds.get())
            .setTriggerId(triggerId)
            .setChange(change)
            .build();
    return TriggerCodec.decode(
        calls.leader(TIMEOUT, stub -> stub.changeTrigger(request)).getTrigger());
  }

  /** All triggers, ordered by ID. */
  public List<ShownTrigger> list() {
    return calls
        .leader(TIMEOUT, stub -> stub.triggers(TriggersRequest.getDefaultInstance()))
        .getTriggersList()
        .stream()
        .map(ShownTrigger::decode)
        .toList();
  }

  /** Reports a router's triggers and returns those that it should run. */
  public TriggerLeases run(HeldTriggers held) {
    var request = held.encode().toBuilder().setRequestId(requestIds.get()).build();
    return TriggerLeases.decode(calls.leader(RUN_TIMEOUT, stub -> stub.runTriggers(request)));
  }
}
