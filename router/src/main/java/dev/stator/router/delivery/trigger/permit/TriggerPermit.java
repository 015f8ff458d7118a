package dev.stator.router.delivery.trigger.permit;

import dev.stator.model.trigger.TriggerStop;
import org.jspecify.annotations.Nullable;

/** The permission of one trigger to deliver. It is checked before each attempt. Thread-safe. */
public interface TriggerPermit {
  /** Returns why the trigger may not deliver now, or null if it may. */
  @Nullable TriggerStop check();
}
