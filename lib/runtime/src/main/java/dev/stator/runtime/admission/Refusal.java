package dev.stator.runtime.admission;

/** Why queued work was dropped before it started. */
public enum Refusal {
  QUEUE_DELAY,
  /** Its deadline has passed, or its client has left. */
  ABANDONED
}
