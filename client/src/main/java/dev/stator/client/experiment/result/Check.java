package dev.stator.client.experiment.result;

import java.util.Locale;

/**
 * An expectation and its outcome.
 *
 * @param measured the observed value, or why there is none
 */
public record Check(String name, String expected, String measured, Status status) {
  /** Only {@code MET} lets a run pass. */
  public enum Status {
    MET,
    MISSED,
    NOT_MEASURED;

    /** Returns the name for JSON and CSS. */
    public String id() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String label() {
      return this == MET ? "met" : name().replace('_', ' ');
    }
  }

  public static Check of(String name, String expected, String measured, boolean met) {
    return new Check(name, expected, measured, met ? Status.MET : Status.MISSED);
  }

  public static Check notMeasured(String name, String expected, String reason) {
    return new Check(name, expected, reason, Status.NOT_MEASURED);
  }

  public boolean met() {
    return status == Status.MET;
  }
}
