package dev.stator.runtime.admission;

/** The classes of work in an {@link AdmissionQueue}. */
public enum Priority {
  /** Runs first and in order, and is never refused. For example, the commit of a transaction. */
  CONTROL,
  /** Work that a client waits for. Its waiting time is bounded. */
  REQUEST,
  /** Gets a ninth of the cost while requests wait. Its producer must bound how much it queues. */
  BACKGROUND
}
