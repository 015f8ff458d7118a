package dev.stator.replication;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.regex.Pattern;

/** Describes and classifies the failures that stop a replica. */
public final class Faults {
  /** Ratis has closed a replica without a reason, as it does after a failed log read. */
  public static final class ClosedByRatisException extends IllegalStateException {
    public ClosedByRatisException() {
      super("Ratis closed the division");
    }
  }

  private static final Pattern IO_ERROR =
      Pattern.compile(
          "Input/output error|Read-only file system|Disk quota exceeded|File too large|Too many open files|Cannot allocate memory|Stale file handle|No such device|Permission denied|Operation not permitted|Transport endpoint is not connected");

  private Faults() {}

  /** Returns the failure's message, plus the root cause's if that adds information. */
  public static String describe(Throwable failure) {
    var cause = failure;
    while (cause.getCause() instanceof RuntimeException deeper) {
      cause = deeper;
    }
    var what = cause.getMessage() == null ? cause.toString() : cause.getMessage();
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
   * Whether a fault, as described here, is a full disk. The JDK passes on only the text of that. In
   * a locale that translates the text, a full disk counts as an {@linkplain #isIoError I/O error}.
   */
  public static boolean isLackOfSpace(String fault) {
    return fault.contains("No space left on device");
  }

  /**
   * Whether a failure is an error of the operating system that says nothing about the stored data.
   * The text depends on the locale, so it is only a fallback for errors that have lost their type.
   */
  public static boolean isIoError(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (isFailedSystemCall(cause)) {
        return true;
      }
    }
    return IO_ERROR.matcher(describe(failure)).find();
  }

  /** The JDK has no type for a failed read, write or fsync, but throws it from a native method. */
  private static boolean isFailedSystemCall(Throwable cause) {
    if (cause instanceof FileSystemException) {
      // The other subclasses report which files exist.
      return cause instanceof AccessDeniedException
          || cause.getClass() == FileSystemException.class;
    }
    var stack = cause.getStackTrace();
    return cause instanceof IOException && stack.length > 0 && stack[0].isNativeMethod();
  }
}
