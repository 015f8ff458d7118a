package dev.stator.control.data.pitr;

import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.Span.StoredBase;
import dev.stator.model.pitr.Integrity;

/**
 * Decides when an archive needs a new base, which bounds the work of a restore and lets old data be
 * collected.
 */
final class BasePolicy {
  private static final long LOG_BYTES_MIN = 16 << 20;
  private static final long LOG_FILES_MIN = 10_000;

  private static final long LOG_FILES_MAX = 50_000;

  /** The typical size of a full merged file. A large base allows as many files as would fill it. */
  private static final long MERGED_FILE_BYTES = 32 << 20;

  /** Opening a file takes about as long as reading this much of a base. */
  private static final long BYTES_PER_FILE = 256 << 10;

  /** Bounds the number of bases of a small, busy table. Every state manifest lists them all. */
  private static final long INTERVAL_MILLIS_MIN = 15 * 60_000;

  private BasePolicy() {}

  /** Whether new instants would need a damaged object. */
  static boolean isDamaged(StoredBase latest, Integrity integrity) {
    return integrity.damage().stream()
        .anyMatch(damage -> damage.isOpen() && latest.sequence() <= damage.sequence());
  }

  /**
   * @param files the number of change files since the base, after merging
   */
  static boolean isDue(
      StoredBase latest, ChainHead head, long files, long recoveryMillis, long nowMillis) {
    long filesMax = Math.max(LOG_FILES_MAX, latest.bytes() / MERGED_FILE_BYTES);
    if (nowMillis - latest.fromMillis() < INTERVAL_MILLIS_MIN) {
      return files > filesMax;
    }
    return head.logBytes() > Math.max(LOG_BYTES_MIN, latest.bytes())
        || files > Math.clamp(latest.bytes() / BYTES_PER_FILE, LOG_FILES_MIN, filesMax)
        // Otherwise, a table with few changes would keep deleted items in its archive for ever.
        || (head.logFiles() > 0 && nowMillis - latest.fromMillis() > recoveryMillis);
  }
}
