package dev.stator.storage.store;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disables a store's automatic compactions for a short time. A split flushes three times, and each
 * flush would start a compaction of rows that are about to be dropped, while clients wait. The
 * pause ends on a timer, whatever the result of the split.
 */
final class CompactionPause {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionPause.class);
  private static final long SECONDS = 2;

  private final CompactionOptions options;

  CompactionPause(CompactionOptions options) {
    this.options = options;
  }

  void begin() {
    set(true);
    endSoon();
  }

  void endSoon() {
    CompletableFuture.delayedExecutor(SECONDS, TimeUnit.SECONDS).execute(() -> set(false));
  }

  private void set(boolean paused) {
    try {
      options.set(MutableColumnFamilyOptions.builder().setDisableAutoCompactions(paused).build());
    } catch (RocksDBException e) {
      LOG.warn("compactions could not be {}", paused ? "paused" : "resumed", e);
      endSoon();
    }
  }
}
