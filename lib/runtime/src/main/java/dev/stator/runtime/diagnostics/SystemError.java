package dev.stator.runtime.diagnostics;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The errors of the operating system that Stator tells apart. The JDK and RocksDB drop their
 * numbers and pass on only the C library's text, which depends on the locale.
 *
 * <p>The launcher selects the English text. In a JVM that it has not started, this class also asks
 * the C library for the text that the process gets.
 */
public enum SystemError {
  NOT_PERMITTED(1, "Operation not permitted"),
  NO_SUCH_FILE(2, "No such file"),
  IO(5, "Input/output error"),
  OUT_OF_MEMORY(12, "Cannot allocate memory"),
  PERMISSION_DENIED(13, "Permission denied"),
  NO_SUCH_DEVICE(19, "No such device"),
  TOO_MANY_OPEN_FILES(24, "Too many open files"),
  FILE_TOO_LARGE(27, "File too large"),
  NO_SPACE(28, "No space left on device"),
  READ_ONLY_FILE_SYSTEM(30, "Read-only file system"),
  BROKEN_PIPE(32, "Broken pipe"),
  NOT_CONNECTED(107, "Transport endpoint is not connected"),
  CONNECTION_REFUSED(111, "Connection refused"),
  STALE_FILE_HANDLE(116, "Stale file handle"),
  QUOTA_EXCEEDED(122, "Disk quota exceeded");

  /** Only Linux translates the texts, and the numbers are those of Linux. */
  private static final boolean MAY_BE_TRANSLATED =
      "Linux".equals(System.getProperty("os.name"))
          && (System.getenv("LC_ALL") != null || !"C".equals(System.getenv("LC_MESSAGES")));

  private final int errno;
  private final String english;

  SystemError(int errno, String english) {
    this.errno = errno;
    this.english = english;
  }

  /** Whether a failure or one of its causes reports this error. */
  public boolean isCauseOf(Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (isIn(cause.getMessage())) {
        return true;
      }
    }
    return false;
  }

  /** Whether an error message of this process reports this error. */
  public boolean isIn(@Nullable String message) {
    return message != null
        && !message.isEmpty()
        && (message.contains(english)
            || (MAY_BE_TRANSLATED
                && message.contains(Objects.requireNonNull(LocalTexts.ALL.get(this)))));
  }

  /** Loaded at its first use, because linking a native function is slow. */
  @SuppressWarnings("restricted")
  private static final class LocalTexts {
    private static final int BYTES_MAX = 1_024;
    private static final MethodHandle STRERROR =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("strerror"),
                FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));

    static final Map<SystemError, String> ALL =
        Arrays.stream(values())
            .collect(Collectors.toUnmodifiableMap(error -> error, LocalTexts::of));

    private static String of(SystemError error) {
      MemorySegment text;
      try {
        text = ((MemorySegment) STRERROR.invokeExact(error.errno)).reinterpret(BYTES_MAX);
      } catch (Throwable e) {
        throw new LinkageError("strerror cannot be called", e);
      }
      int length = 0;
      while (text.get(ValueLayout.JAVA_BYTE, length) != 0) {
        length++;
      }
      return new String(
          text.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE),
          Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset()));
    }
  }
}
