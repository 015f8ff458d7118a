package dev.stator.client.experiment.bench.timeline;

import java.util.Locale;

/** The kinds of events that a report marks. Letters identify them without relying on colour. */
public enum EventKind {
  SPLIT("S", "split"),
  MERGE("M", "merge"),
  MOVE("R", "replica move"),
  TRANSFER("L", "leader transfer"),
  FAULT("F", "fault"),
  RECOVERY("U", "end of a fault"),
  READY("Y", "process ready"),
  ELECTION("E", "new leader"),
  NEW_NODE("N", "new node"),
  HOT_SPOT("H", "hot spot move");

  private final String letter;
  private final String label;

  EventKind(String letter, String label) {
    this.letter = letter;
    this.label = label;
  }

  String letter() {
    return letter;
  }

  public String label() {
    return label;
  }

  /** Returns the name for JSON and CSS. */
  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
