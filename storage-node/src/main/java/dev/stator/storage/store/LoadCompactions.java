package dev.stator.storage.store;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets more flushed files accumulate while a store is bulk loaded. The usual limit favours queries,
 * and would rewrite the loaded rows after every second flush. Thread-safe.
 */
final class LoadCompactions {
  private static final Logger LOG = LoggerFactory.getLogger(LoadCompactions.class);
  private static final int FLUSHED_FILES_MAX = 8;
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);

  private final CompactionOptions options;
  private final AtomicBoolean loaded = new AtomicBoolean();
  private final AtomicBoolean relaxed = new AtomicBoolean();

  LoadCompactions(CompactionOptions options) {
    this.options = options;
  }

  /** Records that rows were loaded. Never blocks. */
  void noteLoad() {
    loaded.set(true);
    if (relaxed.compareAndSet(false, true)) {
      Thread.ofVirtual().name("load-compactions").start(this::relaxUntilIdle);
    }
  }

  private void relaxUntilIdle() {
    setTrigger(FLUSHED_FILES_MAX);
    try {
      while (loaded.getAndSet(false)) {
        Thread.sleep(IDLE_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    setTrigger(StoreOptions.FLUSHED_FILES_MAX);
    relaxed.set(false);
  }

  private void setTrigger(int files) {
    try {
      options.set(
          MutableColumnFamilyOptions.builder().setLevel0FileNumCompactionTrigger(files).build());
    } catch (RocksDBException e) {
      LOG.warn("The compaction trigger could not be set to {} files", files, e);
    }
  }
}
