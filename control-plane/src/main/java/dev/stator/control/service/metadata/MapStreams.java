package dev.stator.control.service.metadata;

import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.service.CallerAddress;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.proto.upgrade.MemberVersion;
import dev.stator.proto.upgrade.VersionCodec;
import dev.stator.proto.wire.MapUpdate;
import dev.stator.proto.wire.WatchRequest;
import dev.stator.rpc.map.MapWatch;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the cluster map to watchers. Each has its own thread, which sends only while the stream
 * is ready, so a slow watcher catches up from the history instead of filling a queue.
 *
 * <p>Routers get each change at once, because requests wait for it. If there are many other
 * watchers, they get it in batches, so that sending it does not delay the next change.
 */
final class MapStreams implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MapStreams.class);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

  /** A watcher that stops reading an image is disconnected, because it pins an old map. */
  private static final Duration STALL_MAX = Duration.ofSeconds(10);

  private static final int WATCHERS_MAX = 10_000;

  /** Changes often come in pairs, as when a table is created and activated. */
  private static final Duration FIRST_BATCH_DELAY = Duration.ofMillis(50);

  private static final int BATCH_WATCHERS = 16;
  private static final Duration BATCH_INTERVAL = Duration.ofMillis(10);

  private final MapHistory history;
  private final BooleanSupplier hasRecentMap;
  private final Set<Feed> feeds = ConcurrentHashMap.newKeySet();
  private final Set<Feed> routerFeeds = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean idle = new AtomicBoolean();
  private final AtomicBoolean changed = new AtomicBoolean();
  private final BackgroundLoop batches = BackgroundLoop.virtual("map-batches", this::wakeBatch);

  /** The watchers that the current series of batches has not reached. Used by its loop only. */
  private Iterator<Feed> remaining = Collections.emptyIterator();

  private volatile boolean closed;

  /**
   * @param hasRecentMap false if this member may be outdated, so that watchers should use another
   */
  MapStreams(MapHistory history, BooleanSupplier hasRecentMap) {
    this.history = history;
    this.hasRecentMap = hasRecentMap;
    history.listen(this::mapChanged);
    batches.start();
  }

  private void mapChanged() {
    if (feeds.size() <= BATCH_WATCHERS) {
      feeds.forEach(Feed::wake);
      return;
    }
    routerFeeds.forEach(Feed::wake);
    changed.set(true);
    if (idle.getAndSet(false)) {
      batches.wake();
    }
  }

  private Duration wakeBatch() {
    if (!remaining.hasNext()) {
      idle.set(true);
      if (!changed.getAndSet(false)) {
        return Duration.ofMinutes(1);
      }
      idle.set(false);
      remaining = feeds.iterator();
      return FIRST_BATCH_DELAY;
    }
    for (int i = 0; i < BATCH_WATCHERS && remaining.hasNext(); i++) {
      remaining.next().wake();
    }
    return BATCH_INTERVAL;
  }

  int watchers() {
    return feeds.size();
  }

  /** Returns the routers that watch the map on this member. */
  List<MemberVersion> routers() {
    return feeds.stream().map(feed -> feed.router).filter(Objects::nonNull).toList();
  }

  private static @Nullable MemberVersion router(WatchRequest request) {
    String watcher = request.getWatcher();
    return watcher.startsWith(MapWatch.ROUTER_PREFIX)
        ? new MemberVersion(
            watcher.substring(MapWatch.ROUTER_PREFIX.length()),
            MemberVersion.ROUTER,
            CallerAddress.current(),
            VersionCodec.decode(request.getSupportedVersions()))
        : null;
  }

  void open(WatchRequest request, ServerCallStreamObserver<MapUpdate> stream) {
    if (closed || feeds.size() >= WATCHERS_MAX) {
      stream.onError(
          Status.UNAVAILABLE
              .withDescription("this member accepts no more watchers")
              .asRuntimeException());
      return;
    }
    LOG.debug("{} watches from version {}", request.getWatcher(), request.getKnownVersion());
    var feed = new Feed(stream, router(request), request.getClusterId(), request.getKnownVersion());
    stream.setOnReadyHandler(feed::wake);
    stream.setOnCancelHandler(feed::wake);
    feeds.add(feed);
    if (feed.router != null) {
      routerFeeds.add(feed);
    }
    Thread.ofVirtual().name("map-stream").start(feed);
  }

  @Override
  public void close() {
    closed = true;
    batches.close();
    feeds.forEach(Feed::wake);
  }

  private final class Feed implements Runnable {
    private final ServerCallStreamObserver<MapUpdate> stream;
    private final @Nullable MemberVersion router;
    private final Semaphore woken = new Semaphore(1);
    private String clusterId;
    private long version;

    Feed(
        ServerCallStreamObserver<MapUpdate> stream,
        @Nullable MemberVersion router,
        String clusterId,
        long version) {
      this.stream = stream;
      this.router = router;
      this.clusterId = clusterId;
      this.version = version;
    }

    void wake() {
      woken.release();
    }

    @Override
    public void run() {
      try {
        while (!closed && !stream.isCancelled()) {
          boolean due = woken.tryAcquire(HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
          woken.drainPermits();
          if (stream.isReady() && !catchUp() && !due) {
            stream.onNext(MapUpdate.getDefaultInstance());
          }
          // Checked after the first image, because a stale map is better than none.
          if (!hasRecentMap.getAsBoolean()) {
            break;
          }
        }
        if (!stream.isCancelled()) {
          stream.onError(
              Status.UNAVAILABLE
                  .withDescription(
                      "this member has lost contact with its leader, or lags behind it")
                  .asRuntimeException());
        }
      } catch (InterruptedException | RuntimeException e) {
        UnexpectedExceptions.check("map-stream", e);
        LOG.debug("A watcher's stream ended: {}", e.toString());
      } finally {
        feeds.remove(this);
        routerFeeds.remove(this);
      }
    }

    private void send(ClusterImage image) throws InterruptedException {
      for (var chunks = new ImageChunks(image); chunks.hasNext(); ) {
        awaitReady();
        var chunk = chunks.next();
        var update = MapUpdate.newBuilder();
        stream.onNext(
            (chunks.hasNext() ? update.setImageChunk(chunk) : update.setImage(chunk)).build());
      }
    }

    private void awaitReady() throws InterruptedException {
      long deadlineNanos = System.nanoTime() + STALL_MAX.toNanos();
      while (!stream.isReady()) {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (closed || stream.isCancelled() || leftNanos <= 0) {
          var error =
              Status.UNAVAILABLE
                  .withDescription("the watcher stopped reading the map")
                  .asRuntimeException();
          stream.onError(error);
          throw error;
        }
        woken.tryAcquire(leftNanos, TimeUnit.NANOSECONDS);
      }
    }

    /** Sends the missing updates while the stream is ready, and returns whether it sent any. */
    private boolean catchUp() throws InterruptedException {
      boolean sent = false;
      while (stream.isReady()) {
        switch (history.after(clusterId, version)) {
          case MapHistory.Catch.Image(var image) -> {
            send(image);
            clusterId = image.clusterId();
            version = image.version();
          }
          case MapHistory.Catch.Deltas(var deltas) -> {
            if (deltas.isEmpty()) {
              return sent;
            }
            for (var delta : deltas) {
              if (!stream.isReady()) {
                return true;
              }
              stream.onNext(MapUpdate.newBuilder().setDelta(ClusterCodec.encode(delta)).build());
              version = delta.to();
            }
          }
        }
        sent = true;
      }
      return sent;
    }
  }
}
