package dev.stator.model.timing;

import java.util.Locale;

/** What a request is doing or waiting for. Reports list the stages in this order. */
public enum Stage {
  /** The router reads the request's body from the client. */
  RECEIVE,
  /** The request waits for the router's CPU or memory. */
  ADMISSION,
  /** Any other time in the router, including its calls to the control plane. */
  ROUTER,
  /** Failed attempts to reach a partition, and the pauses between them. */
  ROUTING,
  /** A transaction pauses before it tries again. */
  CONFLICT,
  /** The part of a successful attempt that the storage node did not report. */
  NETWORK,
  /** A write waits on the storage node for its log entry, or is delayed by backpressure. */
  QUEUE,
  /** The entry is replicated and fsynced, and waits until earlier entries are applied. */
  RAFT,
  /** The leader applies the entry. */
  APPLY,
  /** Any other time on the storage node, such as all of a read. */
  NODE,
  /** The router writes the response to the client. */
  RESPOND;

  /** Returns the name in logs, JSON and traces. It is a public interface. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
