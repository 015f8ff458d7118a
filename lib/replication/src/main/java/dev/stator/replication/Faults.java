package dev.stator.replication;

import dev.stator.runtime.diagnostics.SystemError;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;

/** Describes and classifies the failures that stop a replica. */
public final class Faults {
  /** Ratis has closed a replica without a reason, as it does after a failed log read. */
  public static final class ClosedByRatisException extends IllegalStateException {
    public ClosedByRatisException() {
      super("Ratis closed the division");
    }
  }

  /** A file of a replica's log has a format that only a newer release can read. */
  public static final class NewerFormatException extends IOException {
    public NewerFormatException(String message) {
      super(message);
    }
  }

  private static final List<SystemError> IO_ERRORS =
      List.of(
          SystemError.IO,
          SystemError.READ_ONLY_FILE_SYSTEM,
          SystemError.QUOTA_EXCEEDED,
          SystemError.FILE_TOO_LARGE,
          SystemError.TOO_MANY_OPEN_FILES,
          SystemError.OUT_OF_MEMORY,
          SystemError.STALE_FILE_HANDLE,
          SystemError.NO_SUCH_DEVICE,
          SystemError.PERMISSION_DENIED,
          SystemError.NOT_PERMITTED,
          SystemError.NOT_CONNECTED);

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
   * Whether a failure is an error of the operating system that says nothing about the stored data.
   */
  public static boolean isIoError(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (isFailedSystemCall(cause)) {
        return true;
      }
    }
    return IO_ERRORS.stream().anyMatch(error -> error.isCauseOf(failure));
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
