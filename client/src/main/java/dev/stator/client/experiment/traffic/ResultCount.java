package dev.stator.client.experiment.traffic;

import java.util.Locale;

/** The number of operations with the same tables and the same result after all retries. */
public record ResultCount(ApiCall call, CallResult result, Status status, long count) {
  public enum Status {
    SUCCEEDED,
    /** An error that the experiment allows. It is neither a success nor a failure. */
    ALLOWED,
    FAILED;

    public String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
