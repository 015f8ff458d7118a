package dev.stator.rpc.map;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.cluster.ImageAssembler;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.ControlPlaneServiceGrpc.ControlPlaneServiceStub;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.runtime.lifecycle.EssentialTask;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest cluster map in memory. It streams from any control plane member, switches to
 * another when that one stops sending, and saves the map to a file so that the process can start
 * while the control plane is down.
 *
 * <p>Versions only increase: updates from a member that lags behind the known version are ignored.
 */
public final class MapWatch implements AutoCloseable {
  /** Starts a router's watcher name. The control plane finds the routers of a cluster by it. */
  public static final String ROUTER_PREFIX = "router ";

  private static final Logger LOG = LoggerFactory.getLogger(MapWatch.class);

  /** Members send a heartbeat every second. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(4);

  /** Long enough to switch away from two silent members. */
  private static final Duration OWN_CHANGE_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration LAST_SAVE_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /**
   * The first attempts are quicker, because a member that starts with this process is not ready.
   */
  private static final int QUICK_ATTEMPTS = 10;

  /** If the file falls further behind, the deltas are dropped and a snapshot is written. */
  private static final long UNSAVED_BYTES_MAX = 4 << 20;

  private final String watcher;
  private final Supplier<List<String>> addresses;
  private final Function<String, ControlPlaneServiceStub> stubs;
  private final List<Consumer<ClusterImage>> listeners = new CopyOnWriteArrayList<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final List<Thread> threads;
  private final CompletableFuture<Void> rejected = new CompletableFuture<>();

  /** The latest deltas that are not in the file yet. Guarded by the lock. */
  private final List<ClusterImage.Delta> unsaved = new ArrayList<>();

  private final boolean hasFile;

  /** The only cluster whose maps are accepted, or empty. */
  private final String owner;

  private long unsavedBytes;
  private String ignoredCluster = "";
  private volatile ClusterImage image = ClusterImage.EMPTY;
  private volatile ClusterImage saved = ClusterImage.EMPTY;
  private volatile long heardAtNanos;
  private volatile boolean synced;
  private volatile boolean closed;

  public MapWatch(
      String watcher,
      Supplier<List<String>> addresses,
      Function<String, ControlPlaneServiceStub> stubs,
      @Nullable MapFile file,
      Consumer<ClusterImage> listener) {
    this.watcher = watcher;
    this.addresses = addresses;
    this.stubs = stubs;
    listeners.add(listener);
    this.hasFile = file != null;
    this.owner = file == null ? "" : file.owner();
    if (file != null) {
      load(file);
    }
    saved = image;
    var loadedVersion = image.version();
    var loadedCluster = image.clusterId();
    var watching = Thread.ofVirtual().name("map-watch").start(new EssentialTask(this::watch));
    threads =
        file == null
            ? List.of(watching)
            : List.of(
                watching,
                Thread.ofPlatform() // A stalled disk would block a carrier of virtual threads.
                    .daemon()
                    .name("map-file")
                    .start(new EssentialTask(() -> save(file, loadedCluster, loadedVersion))));
  }

  /** The latest image; {@link ClusterImage#EMPTY} while none was seen. */
  public ClusterImage image() {
    return image;
  }

  /** Returns the image that the file holds, and that the process would restart with. */
  public ClusterImage saved() {
    return saved;
  }

  /**
   * Fails with {@link UnsupportedVersionException} if the cluster moves to a version that this
   * process does not support. The watch then keeps its last map, and its owner must stop.
   */
  public CompletionStage<Void> rejected() {
    return rejected.minimalCompletionStage();
  }

  /** Whether a member has sent or confirmed the map since this watch started. */
  public boolean hasSynced() {
    return synced;
  }

  /**
   * Calls {@code listener} with the current image and with each later one, in order. It must return
   * quickly and must not throw.
   */
  public void addListener(Consumer<ClusterImage> listener) {
    lock.lock();
    try {
      listeners.add(listener);
      listener.accept(image);
    } finally {
      lock.unlock();
    }
  }

  /** Waits for an image that satisfies {@code wanted}. */
  public ClusterImage await(Predicate<ClusterImage> wanted, Duration timeout)
      throws InterruptedException, TimeoutException {
    long nanos = timeout.toNanos();
    lock.lockInterruptibly();
    try {
      while (!wanted.test(image)) {
        if (nanos <= 0 || closed) {
          throw new TimeoutException(
              "Timed out waiting for a change of the cluster map, which is at version "
                  + image.version());
        }
        nanos = changed.awaitNanos(nanos);
      }
      return image;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for the version of a change that this process has made, so that its next request sees it.
   * The change is committed, so a timeout is only logged.
   *
   * @return whether the map has that version
   */
  public boolean awaitOwnChange(long version) {
    try {
      await(next -> next.version() >= version, OWN_CHANGE_TIMEOUT);
      return true;
    } catch (TimeoutException e) {
      if (!closed) {
        LOG.warn(
            "A change is committed in version {} of the cluster map, but this process still has version {}. Check its connection to the control plane.",
            version,
            image.version());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    threads.forEach(Thread::interrupt);
    if (hasFile) {
      awaitLastSave();
    }
  }

  /** The caller may delete or reuse the directory next. A stalled disk must not block it. */
  private void awaitLastSave() {
    try {
      var _ = threads.getLast().join(LAST_SAVE_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void watch() {
    for (int turn = 0; !closed && !rejected.isDone(); turn++) {
      var all = addresses.get();
      var address = all.get(turn % all.size());
      try {
        follow(address);
      } catch (InterruptedException e) {
        return;
      } catch (ExecutionException | RuntimeException e) {
        if (e.getCause() instanceof UnsupportedVersionException tooNew) {
          rejected.completeExceptionally(tooNew);
        }
        LOG.debug("The map's stream from {} ended: {}", address, e.toString());
      }
      try {
        Thread.sleep(turn < QUICK_ATTEMPTS ? PAUSE.dividedBy(5) : PAUSE);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Follows one member until its stream ends or it is silent for too long. */
  private void follow(String address) throws InterruptedException, ExecutionException {
    var ended = new CompletableFuture<Void>();
    heardAtNanos = System.nanoTime();
    try (var context = Context.ROOT.withCancellation()) {
      var known = image;
      var request =
          WatchRequest.newBuilder()
              .setKnownVersion(known.version())
              .setClusterId(known.clusterId())
              .setWatcher(watcher)
              .setSupportedVersions(VersionCodec.encode(ClusterVersion.supported()))
              .build();
      // Listeners may block: they run on a thread of their own, never on the channel's.
      var stub = stubs.apply(address).withExecutor(Thread::startVirtualThread);
      context.run(() -> stub.watch(request, new Updates(ended)));
      while (!closed) {
        long quietNanos = System.nanoTime() - heardAtNanos;
        if (quietNanos > IDLE_TIMEOUT.toNanos()) {
          LOG.info("Control plane member {} has stopped sending heartbeats", address);
          return;
        }
        try {
          ended.get(IDLE_TIMEOUT.toNanos() - quietNanos + 1, TimeUnit.NANOSECONDS);
          return;
        } catch (TimeoutException e) {
          // Check the time of the last message again.
        }
      }
    }
  }

  private final class Updates implements StreamObserver<MapUpdate> {
    private final CompletableFuture<Void> ended;
    private ImageAssembler chunks = new ImageAssembler();

    Updates(CompletableFuture<Void> ended) {
      this.ended = ended;
    }

    @Override
    public void onNext(MapUpdate update) {
      if (ended.isDone()) {
        return;
      }
      heardAtNanos = System.nanoTime();
      try {
        switch (update.getUpdateCase()) {
          case IMAGE_CHUNK -> chunks.add(update.getImageChunk());
          case IMAGE -> {
            accept(chunks.add(update.getImage()).image(), null);
            chunks = new ImageAssembler();
          }
          case DELTA -> acceptDelta(ClusterCodec.decode(update.getDelta()));
          case UPDATE_NOT_SET -> {}
        }
        if (!update.hasImageChunk()) {
          synced = true;
        }
      } catch (RuntimeException e) {
        ended.completeExceptionally(e);
        if (!(e instanceof UnsupportedVersionException)) {
          throw e;
        }
      }
    }

    @Override
    public void onError(Throwable error) {
      ended.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      ended.complete(null);
    }
  }

  private void acceptDelta(ClusterImage.Delta delta) {
    lock.lock();
    try {
      if (delta.to() > image.version()) {
        accept(image.apply(delta), delta);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * @param delta what led to {@code next}, or null if it arrived as a whole
   */
  private void accept(ClusterImage next, ClusterImage.@Nullable Delta delta) {
    lock.lock();
    try {
      var known = image;
      boolean sameCluster =
          known.clusterId().isEmpty() || known.clusterId().equals(next.clusterId());
      if (closed || (sameCluster && next.version() <= known.version())) {
        return;
      }
      if (!owner.isEmpty() && !owner.equals(next.clusterId())) {
        // A metadata restore needs the storage nodes' maps, so an empty control plane must not
        // replace them.
        throw ignored(owner, next);
      }
      if (!sameCluster) {
        requireReplaceable(known, next);
        LOG.warn(
            "Replacing the map of cluster {} with that of cluster {}",
            known.clusterId(),
            next.clusterId());
      }
      image = next;
      queueForFile(delta);
      changed.signalAll();
      listeners.forEach(listener -> listener.accept(next));
    } finally {
      lock.unlock();
    }
  }

  /**
   * A control plane that has grown still exists if its first member loses its disk. That member's
   * old flags would start a new, empty cluster at an address that this process knows.
   *
   * <p>A map with keys is never replaced. It may be the last copy of the data keys, and the other
   * cluster uses the same key IDs for different keys.
   */
  private void requireReplaceable(ClusterImage known, ClusterImage other) {
    if (ControlPlaneMembers.of(known).active().size() <= 1 && !EncryptionState.isEnabled(known)) {
      return;
    }
    throw ignored(known.clusterId(), other);
  }

  private IllegalStateException ignored(String ownCluster, ClusterImage other) {
    if (!ignoredCluster.equals(other.clusterId())) {
      ignoredCluster = other.clusterId();
      LOG.warn(
          "Ignoring the map of cluster {}: this process belongs to cluster {}. Check --control-plane, and that the members and this process have the right disks. To change clusters, move the data directory aside. See docs/operate/recovery/disks.md.",
          other.clusterId(),
          ownCluster);
    }
    return new IllegalStateException("the member belongs to cluster " + other.clusterId());
  }

  private void load(MapFile file) {
    try {
      var saved = file.load();
      if (saved.version() > 0 && (owner.isEmpty() || owner.equals(saved.clusterId()))) {
        accept(saved, null);
      }
    } catch (IOException e) {
      LOG.warn("Cannot read the saved cluster map; fetching it again: {}", e.getMessage());
    }
  }

  private void queueForFile(ClusterImage.@Nullable Delta delta) {
    if (hasFile && delta != null && unsavedBytes < UNSAVED_BYTES_MAX) {
      unsaved.add(delta);
      unsavedBytes += delta.heapBytes();
    } else {
      unsaved.clear();
      unsavedBytes = 0;
    }
  }

  /** A newer image, and the latest deltas that led to it. */
  private record Unsaved(ClusterImage image, List<ClusterImage.Delta> deltas) {}

  /** Saves each change to the file. Changes that arrive during a write are saved together. */
  private void save(MapFile file, String loadedCluster, long loadedVersion) {
    var clusterId = loadedCluster;
    long version = loadedVersion;
    while (true) {
      try {
        var next = awaitOther(clusterId, version);
        clusterId = next.image().clusterId();
        version = next.image().version();
        file.store(next.image(), next.deltas());
        saved = next.image();
      } catch (InterruptedException e) {
        return;
      } catch (IOException e) {
        LOG.warn("Cannot save the cluster map: {}", e.getMessage());
      }
    }
  }

  private Unsaved awaitOther(String clusterId, long version) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      while (image.version() == version && image.clusterId().equals(clusterId)) {
        changed.await();
      }
      var deltas = List.copyOf(unsaved);
      unsaved.clear();
      unsavedBytes = 0;
      return new Unsaved(image, deltas);
    } finally {
      lock.unlock();
    }
  }
}
