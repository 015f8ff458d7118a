package dev.stator.runtime.diagnostics;

import java.time.Duration;

/**
 * The state of a data directory's file system.
 *
 * @param totalBytes 0 if the file system could not be read
 * @param freeBytesMin the free space that the process needs
 * @param durable whether the process relies on fsync; the latency is measured only then
 * @param error why the test write failed, or empty
 */
public record DiskFacts(
    String path,
    String fileSystem,
    long totalBytes,
    long freeBytes,
    long freeBytesMin,
    boolean durable,
    Duration fsyncMedian,
    Duration fsyncMax,
    String error) {
  /** The start of the error of a test write that has not finished. Earlier releases send it too. */
  static final String TIMED_OUT = "the test write took over ";

  /** The start of the error if the user may not write. Earlier releases send it too. */
  static final String PERMISSION_DENIED = "permission denied for the user ";

  public boolean permissionDenied() {
    return error.startsWith(PERMISSION_DENIED);
  }

  /** Whether the test write neither finished nor failed. */
  public boolean stalled() {
    return error.startsWith(TIMED_OUT);
  }
}
