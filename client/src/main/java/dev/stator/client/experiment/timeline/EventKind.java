package dev.stator.client.experiment.timeline;

import java.util.Locale;

/** The kinds of events that a report marks. */
public enum EventKind {
  SPLIT("split"),
  MERGE("merge"),
  MOVE("replica move"),
  TRANSFER("leader transfer"),
  FAULT("fault"),
  RECOVERY("end of a fault"),
  READY("process ready"),
  ELECTION("new leader"),
  NEW_NODE("new node"),
  HOT_SPOT("hot spot move");

  private final String label;

  EventKind(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /** Returns the name for JSON and CSS. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
