package dev.stator.model.error;

import java.util.Locale;

/** Why a request was throttled although it exceeded no capacity limit. */
public enum OverloadCause {
  /** A storage node's queue or memory budget is full, or any cause that is not listed here. */
  NODE_BUSY,
  /** Backpressure, because global or vector indexes are too far behind their table. */
  INDEX_LAG,
  DISK_FULL,
  ROUTER_MEMORY,
  /** The request waited too long for admission in a router whose cores are busy. */
  ROUTER_BUSY;

  /** Returns the name in metrics and in the slow-request log. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
