package dev.stator.replication;

import java.nio.file.AccessDeniedException;
import java.util.regex.Pattern;

/** Describes why a replica has stopped. */
public final class Faults {
  /** The fault of a replica that Ratis closed without a reason, as after a failed log read. */
  public static final String CLOSED_BY_RATIS = "Ratis closed the division";

  private static final Pattern IO_ERROR =
      Pattern.compile(
          "Input/output error|Read-only file system|Disk quota exceeded|File too large|Too many open files|Cannot allocate memory|Stale file handle|No such device|Permission denied|Operation not permitted|Transport endpoint is not connected");
  private static final Pattern LOG_DAMAGE = Pattern.compile("raft/log/.* is damaged");

  private Faults() {}

  /** Returns the failure's message, plus the root cause's if that adds information. */
  public static String describe(Throwable failure) {
    var cause = failure;
    while (cause.getCause() instanceof RuntimeException deeper) {
      cause = deeper;
    }
    var what = String.valueOf(cause.getMessage());
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    // The message of an AccessDeniedException has only the file's name.
    var why =
        cause instanceof AccessDeniedException
            ? cause.getMessage() + ": Permission denied"
            : cause.getMessage();
    return why == null || what.contains(why) ? what : what + ": " + why;
  }

  /**
   * Whether a fault, as described here, is a full disk. The JDK passes on only the text of that.
   */
  public static boolean isLackOfSpace(String fault) {
    return fault.contains("No space left on device");
  }

  /**
   * Whether a fault is an error of the operating system that says nothing about the stored data.
   */
  public static boolean isIoError(String fault) {
    return IO_ERROR.matcher(fault).find();
  }

  /** Whether a fault is damage to a Raft log, which is repaired when the replica is opened. */
  public static boolean isLogDamage(String fault) {
    return LOG_DAMAGE.matcher(fault).find();
  }
}
