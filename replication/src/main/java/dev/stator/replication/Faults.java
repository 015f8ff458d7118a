package dev.stator.replication;

/** Words for why a replica has stopped. */
public final class Faults {
  private Faults() {}

  /** What failed, and the first cause where that says more. */
  public static String describe(Throwable failure) {
    var cause = failure;
    while (cause.getCause() instanceof RuntimeException deeper) {
      cause = deeper;
    }
    var what = String.valueOf(cause.getMessage());
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    var why = cause.getMessage();
    return why == null || what.contains(why) ? what : what + ": " + why;
  }

  /**
   * Whether a fault, as described here, is a full disk. The JDK passes on only the text of that.
   */
  public static boolean isLackOfSpace(String fault) {
    return fault.contains("No space left on device");
  }
}
