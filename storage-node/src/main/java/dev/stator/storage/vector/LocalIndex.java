package dev.stator.storage.vector;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.Keyspace;
import dev.stator.proto.vector.VectorIndexStatus;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.KeyUse;
import dev.stator.storage.vector.index.IndexFiles;
import dev.stator.storage.vector.index.IndexSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One vector index on one replica, for as long as the replica's store is open. Thread-safe.
 *
 * <p>A lock serializes the updates of the files, and opening and closing them. Searches and graph
 * builds do not hold it. After any failure the files are closed without a commit and the whole
 * range becomes unverified, so the next update checks the files and reconciles them with the store.
 */
final class LocalIndex {
  private static final Logger LOG = LoggerFactory.getLogger(LocalIndex.class);

  /** Each update writes a segment, so changes are collected for this long. */
  private static final long UPDATE_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long COMMIT_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final IndexSource source;
  private final VectorResources resources;
  private final BooleanSupplier readable;
  private final Consumer<Throwable> onStoreDamage;
  private final Backlog backlog;
  private final IndexFolder folder;
  private final MergePlanner planner;
  private final GraphBuilder builder;
  private final ReentrantLock lock = new ReentrantLock(true);
  private final RecentFailures failures = new RecentFailures(System::nanoTime);
  private final AtomicBoolean updateScheduled = new AtomicBoolean();
  private final List<SplitHandoff> handoffs = new CopyOnWriteArrayList<>();

  /** Where the files come from, until they are first opened. */
  private @Nullable SplitHandoff origin;

  private volatile long nextUpdateNanos = System.nanoTime();
  private volatile long usedNanos = System.nanoTime();
  private long committedNanos = System.nanoTime();
  private volatile boolean closed;
  private boolean deleted;
  private volatile @Nullable CachedStatus cachedStatus;

  private interface Step {
    void run() throws IOException;
  }

  private record CachedStatus(VectorIndexStatus status, long backlogVersion) {}

  /**
   * The index for one search.
   *
   * @param snapshot null if nothing that the search needs is verified
   * @param unverified the ranges in which the snapshot must not be used
   */
  record View(@Nullable IndexSnapshot snapshot, List<KeyRange> unverified)
      implements AutoCloseable {
    @Override
    public void close() throws IOException {
      if (snapshot != null) {
        snapshot.close();
      }
    }
  }

  /**
   * @param readable whether the table's items can be read, which needs its key
   * @param onStoreDamage stops the replica, without waiting for that
   */
  LocalIndex(
      Path root,
      IndexSource source,
      KeyRange range,
      VectorResources resources,
      BooleanSupplier readable,
      Consumer<Throwable> onStoreDamage) {
    this.onStoreDamage = onStoreDamage;
    this.source = source;
    this.resources = resources;
    this.readable = readable;
    this.backlog = new Backlog(source.table(), range, resources.memory, System::nanoTime);
    this.folder = new IndexFolder(root, source, resources, this::contentLost);
    this.planner =
        new MergePlanner(
            source.definition().dimensions(), GraphBuilder.guaranteedItems(resources.memory));
    this.builder = new GraphBuilder(this, planner, resources);
  }

  /**
   * @param parent if not null, the index starts as a copy of its parent's
   */
  void start(@Nullable SplitHandoff parent) {
    if (parent != null) {
      origin = parent;
      backlog.inherit(parent.backlog());
    }
    if (resources.register(this)) {
      scheduleUpdate();
    } else {
      close();
    }
  }

  private void contentLost() {
    synchronized (backlog) {
      handoffs.clear();
      backlog.reset();
    }
  }

  IndexSource source() {
    return source;
  }

  Backlog backlog() {
    return backlog;
  }

  /** Whether the table's key is available. */
  boolean isReadable() {
    return readable.getAsBoolean();
  }

  boolean lacksDiskSpace() {
    return resources.diskExhausted();
  }

  boolean keepsFailing() {
    return failures.areRepeated();
  }

  GraphBuilder builder() {
    return builder;
  }

  /** Returns null while the files are closed. */
  @Nullable IndexFiles files() {
    return folder.files();
  }

  Path path() {
    return folder.path();
  }

  @Nullable KeyUse oldestKeyUse() {
    return folder.oldestKeyUse();
  }

  boolean isClosed() {
    return closed;
  }

  long usedNanos() {
    return usedNanos;
  }

  /** Called after a change is visible in the store. Does not block. */
  void changed(Bytes key) {
    if (!backlog.add(key)) {
      resources.overflows.increment();
    }
    scheduleUpdate();
  }

  /** Returns the lag that slows the table's writes, or 0 if the index cannot be updated. */
  long backpressureMillis() {
    long millis = backlog.backpressureMillis();
    return millis > 0 && mayUpdate() ? millis : 0;
  }

  /** Called before reads see a new range. Does not block. */
  void rangeChanged(KeyRange range) {
    handoffs.removeIf(handoff -> handoff.range().overlaps(range));
    backlog.setRange(range);
    scheduleUpdate();
  }

  /** Keeps the entries of a range that a split gives away, until the child has copied them. */
  void prepareSplit(KeyRange child, long logIndex) {
    synchronized (backlog) { // so that a loss of the files precedes this or cancels it
      handoffs.add(
          new SplitHandoff(this, child, logIndex, backlog.within(child), System.nanoTime()));
    }
  }

  boolean hasHandoff() {
    return !handoffs.isEmpty();
  }

  @Nullable SplitHandoff handoff(KeyRange child, long logIndex) {
    return handoffs.stream()
        .filter(handoff -> handoff.logIndex() == logIndex && handoff.range().equals(child))
        .findFirst()
        .orElse(null);
  }

  /** Returns false if the files no longer have what the handoff describes. */
  private boolean copyTo(LocalIndex child, SplitHandoff handoff) throws IOException {
    while (!tryLock()) { // A verification can hold the lock for minutes.
      if (child.isStopped() || Thread.currentThread().isInterrupted()) {
        handoffs.remove(handoff);
        return false;
      }
    }
    try {
      if (closed) {
        return false;
      }
      var files = open(() -> isStopped() || child.isStopped());
      if (!handoffs.contains(handoff)) {
        return false;
      }
      folder.followKeyRotation();
      child.folder.copyFrom(files);
      return true;
    } catch (CancellationException e) {
      return false;
    } finally {
      handoffs.remove(handoff);
      lock.unlock();
      scheduleUpdate();
    }
  }

  /** Whether the index is closed, or its table's key is revoked. */
  private boolean isStopped() {
    return closed || !readable.getAsBoolean();
  }

  private IndexFiles open() throws IOException {
    return open(this::isStopped);
  }

  private IndexFiles open(BooleanSupplier cancelled) throws IOException {
    var parent = origin;
    if (parent != null) {
      origin = null;
      try {
        if (!parent.index().copyTo(this, parent)) {
          folder.abandon();
        }
      } catch (IOException | RuntimeException | Error e) {
        LOG.warn("The vector index in {} cannot start as a copy, and is rebuilt", path(), e);
        folder.delete();
      }
    }
    usedNanos = System.nanoTime();
    return folder.open(cancelled);
  }

  private void scheduleUpdate() {
    if (!closed && !updateScheduled.get() && updateScheduled.compareAndSet(false, true)) {
      resources.update(this::update, nextUpdateNanos - System.nanoTime());
    }
  }

  private boolean mayUpdate() {
    return !isStopped() && !resources.diskExhausted();
  }

  /** Verifying the files can take minutes, which must not delay the updates of other indexes. */
  private void update() {
    if (folder.needsVerification()) {
      resources.open(() -> runScheduled(this::open));
    } else {
      runScheduled(this::updateAndBuild);
    }
  }

  private void updateAndBuild() throws IOException {
    long startNanos = System.nanoTime();
    var work = resources.pacer.startUrgent();
    if (!updateOnce()) {
      nextUpdateNanos = startNanos + UPDATE_PERIOD_NANOS;
    } else if (backlog.hasKeyFrom(startNanos)) {
      nextUpdateNanos = startNanos;
    } else { // Only a backfill or a purge remains.
      nextUpdateNanos = System.nanoTime() + Math.min(work.endStep(), UPDATE_PERIOD_NANOS);
    }
    builder.schedule();
  }

  /** Runs a step under the lock, and schedules the next update if work remains. */
  private void runScheduled(Step step) {
    lock.lock();
    try {
      if (hasWork() && mayUpdate()) {
        step.run();
      }
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
    } finally {
      lock.unlock();
      updateScheduled.set(false);
    }
    if (mayUpdate() && hasWork()) {
      scheduleUpdate();
    }
  }

  private boolean hasWork() {
    return backlog.keys() > 0 || backlog.nextUnverified() != null || nextForeign() != null;
  }

  /** The range is read first, because a split adds its handoff before it changes the range. */
  private Backlog.@Nullable Unverified nextForeign() {
    var foreign = backlog.nextForeign();
    return handoffs.isEmpty() ? foreign : null;
  }

  /** Returns whether the next update should follow at once. */
  private boolean updateOnce() throws IOException {
    var files = open();
    var update = new IndexUpdate(source, backlog, files, resources.written);
    boolean more = update.indexQueuedKeys();
    var unverified = backlog.nextUnverified();
    var foreign = nextForeign();
    if (unverified != null) {
      update.reconcile(unverified);
    } else if (foreign != null) {
      update.purge(foreign);
    }
    files.merge(planner::small);
    builder.changed();
    return more || unverified != null || foreign != null;
  }

  /** Indexes the keys that are queued now, on this thread. Returns false if it cannot. */
  boolean catchUp() {
    long nowNanos = System.nanoTime();
    while (backlog.hasKeyFrom(nowNanos)) {
      lock.lock();
      try {
        if (!mayUpdate()) {
          return false;
        }
        updateOnce();
      } catch (IOException | RuntimeException | Error e) {
        fail(e);
        return false;
      } finally {
        lock.unlock();
      }
    }
    return true;
  }

  /** Handles errors too: the JVM reports a failed read of a mapped file as an InternalError. */
  private void fail(Throwable failure) {
    nextUpdateNanos = System.nanoTime() + RETRY_NANOS;
    if (failure instanceof StoreException) {
      onStoreDamage.accept(failure);
    } else if (!isStopped()) {
      LOG.warn("The vector index in {} has failed, and is checked and repaired", path(), failure);
      countFailure();
    }
    folder.abandon();
  }

  /** Reports a failed search or status call, and requests a verification of the files. */
  void readFailed(Throwable failure) {
    if (!isStopped()) {
      LOG.warn("The vector index in {} cannot be read, and is verified", path(), failure);
      if (failures.countsFailedRead()) {
        countFailure();
      }
      builder.suspectDamage();
    }
  }

  private void countFailure() {
    failures.add();
    resources.failures.increment();
  }

  /** Reports a failure of work that does not hold the lock. Closing the files causes one too. */
  @SuppressWarnings("ReferenceEquality")
  void failed(IndexFiles files, Throwable failure) {
    lock.lock();
    try {
      if (folder.files() == files) {
        fail(failure);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the index for a search of some ranges, or null if its files cannot be opened. The
   * caller must close it.
   */
  @Nullable View view(List<KeyRange> wanted) throws IOException {
    var before = backlog.unverified();
    var verified = wanted;
    for (var range : before) {
      verified = Ranges.without(verified, range);
    }
    if (verified.isEmpty()) {
      return new View(null, before);
    }
    usedNanos = System.nanoTime();
    var view = viewOf(folder.files());
    if (view != null) {
      return view;
    }
    lock.lock();
    try {
      return closed ? null : viewOf(open());
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** A range is verified after the refresh that shows it, so the ranges are read first. */
  private @Nullable View viewOf(@Nullable IndexFiles files) throws IOException {
    var unverified = backlog.unverified();
    var snapshot = files == null ? null : files.snapshot();
    return snapshot == null ? null : new View(snapshot, unverified);
  }

  /**
   * Returns null if the index has verified nothing. A complete index that has not changed since the
   * last call stays closed. A backfill includes the first graph, so that searches are fast once the
   * index is active.
   */
  @Nullable VectorIndexStatus status(KeyRange range) throws IOException {
    long version = backlog.version();
    boolean loaded = !backlog.hasLoadedKeys();
    var cached = cachedStatus;
    if (loaded
        && cached != null
        && cached.backlogVersion == version
        && cached.status.range().equals(range)) {
      return cached.status;
    }
    var ranges = backlog.nextForeign() == null ? null : List.of(range);
    try (var view = view(Ranges.within(Keyspace.tableRanges(source.table()), range))) {
      var snapshot = view == null ? null : view.snapshot();
      if (view == null || snapshot == null) {
        return null;
      }
      var size = snapshot.size(ranges);
      boolean complete = loaded && view.unverified().isEmpty() && builder.hasInitialGraph(snapshot);
      var status = new VectorIndexStatus(complete, size.items(), size.bytes(), range);
      cachedStatus = complete ? new CachedStatus(status, version) : null;
      return status;
    }
  }

  /** Does the periodic work, about once a second. */
  void maintain() {
    handoffs.removeIf(SplitHandoff::hasExpired);
    if (mayUpdate() && hasWork()) {
      scheduleUpdate();
    }
    if (!tryLock()) {
      return;
    }
    var files = folder.files();
    try {
      if (isStopped()) {
        // A close that is waiting for the lock has yet to commit the files.
        if (files != null && !isReadable()) {
          folder.abandon(); // A revoked key must not stay in use.
        }
        return;
      }
      if (files != null || backlog.unverified().isEmpty()) {
        folder.followKeyRotation();
      }
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
      return;
    } finally {
      lock.unlock();
    }
    if (files != null) {
      builder.schedule();
      commitPeriodically(files);
    }
  }

  /** Waits briefly, so that one long update does not delay the maintenance of other indexes. */
  private boolean tryLock() {
    try {
      return lock.tryLock(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** A commit also frees the files of the previous one. */
  private void commitPeriodically(IndexFiles files) {
    if (System.nanoTime() - committedNanos >= COMMIT_PERIOD_NANOS) {
      committedNanos = System.nanoTime();
      try {
        files.commit();
      } catch (IOException | RuntimeException | Error e) {
        failed(files, e);
      }
    }
  }

  /** Closes the files until they are needed again, unless they are in use. */
  void evict() {
    if (!builder.isRunning() && !lock.isHeldByCurrentThread() && lock.tryLock()) {
      try {
        folder.commitAndClose();
      } catch (IOException | RuntimeException | Error e) {
        fail(e);
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Waits for the current update, but cancels a verification or a merge. Nothing writes to the
   * directory afterwards.
   */
  void close() {
    close(false);
  }

  /** Closes the index and deletes its files. */
  void drop() {
    close(true);
  }

  private void close(boolean delete) {
    closed = true;
    lock.lock();
    try {
      if (delete && !deleted) {
        deleted = true; // A later index may use the same directory.
        folder.delete();
      } else {
        folder.commitAndClose();
      }
    } catch (IOException | RuntimeException | Error e) {
      LOG.warn("The vector index in {} was not closed cleanly", path(), e);
    } finally {
      folder.abandon();
      backlog.close();
      resources.unregister(this);
      lock.unlock();
    }
  }
}
