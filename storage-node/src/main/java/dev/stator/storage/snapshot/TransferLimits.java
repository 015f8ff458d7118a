package dev.stator.storage.snapshot;

import java.time.Duration;

/** The fixed limits of snapshot transfers. None of them depends on the size of a store. */
final class TransferLimits {
  /** The size of one message. A sender buffers about one, and a fetcher one gRPC window. */
  static final int CHUNK_BYTES = 256 << 10;

  static final int SENDS_MAX = 2;
  static final int FETCHES_MAX = 4;

  /** Either side ends a transfer when the other has not read or sent anything for this long. */
  static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** How long the sender keeps the checkpoint of a broken transfer: less than the log is held. */
  static final Duration CHECKPOINT_RETENTION = Duration.ofSeconds(45);

  /** How long the fetcher keeps the files of a transfer that is not resumed. */
  static final Duration PARTIAL_FILES_RETENTION = Duration.ofMinutes(30);

  /** The same while a leader is in contact, which would ask for a snapshot if one were needed. */
  static final Duration UNREQUESTED_FILES_RETENTION = Duration.ofMinutes(1);

  /** How often a waiting transfer checks its timeouts and tells the fetcher that it is queued. */
  static final Duration TICK = Duration.ofMillis(500);

  private TransferLimits() {}
}
