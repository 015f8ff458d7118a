package dev.stator.storage.datatask;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStores;
import dev.stator.runtime.admission.BackgroundPacer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** What one running task can use. */
public final class TaskContext {
  private final ObjectStores stores;
  private final ArchiveKeys keys;
  private final Path scratch;
  private final AtomicLong items = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private BackgroundPacer.Work work = BackgroundPacer.idle().start();

  public TaskContext(ObjectStores stores, ArchiveKeys keys, Path scratch) {
    this.stores = stores;
    this.keys = keys;
    this.scratch = scratch;
  }

  void paceWith(BackgroundPacer.Work started) {
    work = started;
  }

  public BackgroundPacer.Work work() {
    return work;
  }

  public ObjectStores stores() {
    return stores;
  }

  public ArchiveKeys keys() {
    return keys;
  }

  /** Returns an empty directory on the node's data disk. It is deleted when the task ends. */
  public Path scratch() throws IOException {
    return Files.createDirectories(scratch);
  }

  /** Adds to the task's progress, yields to requests, and stops the task if it was cancelled. */
  public void advance(long addedItems, long addedBytes) throws InterruptedException {
    items.addAndGet(addedItems);
    bytes.addAndGet(addedBytes);
    work.pace();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  public long items() {
    return items.get();
  }

  public long bytes() {
    return bytes.get();
  }
}
