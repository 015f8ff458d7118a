package dev.stator.proto.trigger;

import dev.stator.model.trigger.TriggerHealth;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerStop;
import dev.stator.proto.wire.TriggersReply;
import org.jspecify.annotations.Nullable;

/**
 * A trigger as operators see it.
 *
 * @param runs whether its router has reported recently
 */
public record ShownTrigger(TriggerRecord trigger, boolean runs, TriggerHealth health) {
  /** Returns WAITING, STARTING, RUNNING, STOPPED, PAUSING or PAUSED. */
  public String state() {
    if (trigger.paused()) {
      return runs ? "PAUSING" : "PAUSED";
    }
    if (!runs) {
      return "WAITING";
    }
    if (stop() != null) {
      return "STOPPED";
    }
    return trigger.begun() ? "RUNNING" : "STARTING";
  }

  /** Returns why the trigger's router delivers nothing, or null. */
  public @Nullable TriggerStop stop() {
    return runs ? health.stop() : null;
  }

  /** Returns host:port of the router that runs the trigger, or an empty string. */
  public String routerAddress() {
    return runs ? trigger.router().replaceFirst("/.*", "") : "";
  }

  public TriggersReply.Shown encode() {
    return TriggersReply.Shown.newBuilder()
        .setTrigger(TriggerCodec.encode(trigger))
        .setRuns(runs)
        .setHealth(TriggerCodec.encode(health))
        .build();
  }

  public static ShownTrigger decode(TriggersReply.Shown message) {
    return new ShownTrigger(
        TriggerCodec.decode(message.getTrigger()),
        message.getRuns(),
        TriggerCodec.decode(message.getHealth()));
  }
}
