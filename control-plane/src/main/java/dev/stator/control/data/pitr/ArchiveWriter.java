package dev.stator.control.data.pitr;

import dev.stator.archive.cut.Base;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.CorruptObjectException;
import dev.stator.archive.file.FileKey;
import dev.stator.archive.file.ManifestFiles;
import dev.stator.archive.store.MissingObjectException;
import dev.stator.control.data.capture.Capture;
import dev.stator.control.data.capture.Round;
import dev.stator.control.data.pitr.chain.ArchiveLayout;
import dev.stator.control.data.pitr.chain.ArchiveState;
import dev.stator.control.data.pitr.chain.ChainHead;
import dev.stator.control.data.pitr.chain.HeadIndex;
import dev.stator.control.data.pitr.chain.Locator;
import dev.stator.control.data.pitr.chain.ManifestChain;
import dev.stator.control.data.pitr.chain.ManifestChain.Tip;
import dev.stator.control.data.pitr.chain.Span.StoredBase;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.key.Keyspace;
import dev.stator.model.pitr.Damage;
import dev.stator.model.pitr.PitrArchive;
import dev.stator.model.pitr.Window;
import dev.stator.proto.pitr.PitrConsumers;
import dev.stator.proto.pitr.PitrProperties;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.runtime.health.UnexpectedExceptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the archive of one table. Each round calls {@link #prepare} and then {@link #capture}.
 * Registering a consumer and copying a base run in the background, and share only the chain.
 *
 * <p>A consumer's name is never used twice, and a base is announced only after its registration. So
 * a span has every change that its bases lack, or else a round reports that the feed was lost.
 */
final class ArchiveWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);

  /** Data is kept this much longer than the recovery period, for requests that are under way. */
  private static final long RETENTION_MARGIN_MILLIS = Duration.ofHours(1).toMillis();

  /**
   * If the head index is further ahead of the map, the cluster was returned to an older copy of its
   * directories, and the archive has changes that the table lacks. The exception is the first round
   * after an outage, until it is published; see {@link HeadIndex#isUnpublished}.
   */
  static final long AHEAD_OF_MAP_MILLIS_MAX = Duration.ofMinutes(2).toMillis();

  /** A time that gains more than this on the monotonic time has jumped. */
  private static final long STEP_MILLIS_MAX = 15_000;

  private static final long RETRY_MILLIS = 2_000;

  private final PitrCluster cluster;
  private final ArchiveLayout layout;
  private final ManifestChain chain;
  private final ChangeMerger merger;
  private final ArchiveClock clock;
  private volatile BackgroundWork background = BackgroundWork.NONE;
  private volatile boolean needsSpan;
  private volatile long retryAtMillis;

  /** The cluster's time at the latest round. */
  private Reading lastRound;

  /** The closed time when it last advanced. */
  private Reading lastAdvance;

  private record Reading(long millis, long monotonicMillis) {
    boolean jumpedSince(Reading earlier) {
      return millis - earlier.millis > monotonicMillis - earlier.monotonicMillis + STEP_MILLIS_MAX;
    }
  }

  private ArchiveWriter(PitrCluster cluster, ArchiveLayout layout, ManifestChain chain) {
    this.cluster = cluster;
    this.layout = layout;
    this.chain = chain;
    this.clock = new ArchiveClock(cluster, chain.tip().head());
    this.merger = new ChangeMerger(cluster, layout);
    long closedMillis = chain.tip().head().closedMillis();
    long gapMillis = chain.tip().state().openGapMillis(closedMillis);
    this.lastAdvance = new Reading(closedMillis, cluster.monotonicMillis());
    this.lastRound =
        gapMillis == 0 ? lastAdvance : new Reading(gapMillis, cluster.monotonicMillis());
  }

  static ArchiveWriter open(PitrCluster cluster, PitrArchive archive, HeadIndex heads)
      throws IOException, InterruptedException {
    var known = heads.get(archive.id());
    var layout = ArchiveLayout.of(archive);
    Locator.growing(layout).write(cluster.store());
    var chain = openChain(cluster, archive, known);
    // The archive may have stopped following the watermark since the caller read its record.
    var image = cluster.image();
    var record =
        PitrProperties.named(image, archive.tableKey()).stream()
            .filter(each -> each.id().equals(archive.id()))
            .findAny()
            .orElseThrow(() -> new IOException("The archive's record has been removed"));
    var published = record.stored(PitrProperties.watermarkMillis(image));
    var state = chain.tip().state();
    String discontinuity = null;
    // After a reset of the clock, the map's last window can be that of an earlier span.
    if (!published.isEmpty()
        && !(chain.tip().head().clockResets() > 0
            && state.endsSpanAt(published.getLast().toMillis()))) {
      long publishedMillis = published.getLast().toMillis();
      if (known == null || !chain.tip().head().accountsFor(publishedMillis)) {
        discontinuity = "The object store lacks a part of its archive.";
      } else if (record.current()
          && known.closedMillis() - publishedMillis > AHEAD_OF_MAP_MILLIS_MAX
          && !heads.isUnpublished(archive.id(), PitrProperties.watermarkMillis(image))) {
        discontinuity = "Its archive is newer than the cluster.";
      } else {
        chain.closeAt(publishedMillis);
      }
    }
    // The writer measures jumps of the clocks from the closed time, which is final only now.
    var writer = new ArchiveWriter(cluster, layout, chain);
    // Without an announced base, the registration may not have reached every partition.
    writer.needsSpan = state.latestBase() == null && state.copying() == 0;
    if (discontinuity != null) {
      writer.endSpan(discontinuity);
    }
    return writer;
  }

  /**
   * After damage, gives up the times that cannot be recovered, so that the table is protected
   * again.
   */
  private static ManifestChain openChain(
      PitrCluster cluster, PitrArchive archive, @Nullable ChainHead known)
      throws IOException, InterruptedException {
    var layout = ArchiveLayout.of(archive);
    var initial = ArchiveState.initial(archive.table(), archive.recoveryDays());
    try {
      return ManifestChain.open(cluster.store(), layout, known, initial);
    } catch (MissingObjectException | CorruptObjectException e) {
      // This stops the collector before a state exists that omits intact objects. Its period hides
      // no time.
      var hold =
          new Damage(new Window(1, 1), e.getMessage(), cluster.time().latestMillis(), Damage.LOST);
      ArchiveRecords.update(cluster, archive, each -> each.with(each.integrity().plus(hold)));
      var published = archive.stored(PitrProperties.watermarkMillis(cluster.image()));
      var chain =
          ManifestChain.openDamaged(
              cluster.store(), layout, known, initial, cluster.keys(), published);
      var kept = chain.tip().windows();
      if (chain.tip().state().openSpan() == null
          && !published.isEmpty()
          && (kept.isEmpty() || kept.getLast().toMillis() < published.getLast().toMillis())) {
        var period =
            new Window(
                kept.isEmpty() ? published.getFirst().fromMillis() : kept.getLast().toMillis() + 1,
                published.getLast().toMillis());
        LOG.error(
            "Table {} can no longer be restored to the times from {}. {}",
            archive.table().name(),
            period,
            e.getMessage());
        var lost = new Damage(period, e.getMessage(), cluster.nowMillis(), Damage.LOST);
        ArchiveRecords.update(cluster, archive, each -> each.with(each.integrity().plus(lost)));
      }
      return chain;
    }
  }

  /**
   * Stores the end of the span, because the feed will not show the next leader that it has a gap.
   */
  private void endSpan(String reason) throws IOException {
    lose(reason);
    var consumer = tip().state().consumer();
    if (consumer != null && tip().state().openSpan() != null) {
      var key = openKey();
      chain.update((state, next) -> state.withNewSpan(next.closedMillis(), consumer, key));
    }
  }

  /** Ends the span, and excludes the times that the clocks may have shown since their jump. */
  private void endSpanAfterJump(boolean back) throws IOException {
    lose(
        back
            ? "The cluster's clocks have gone back."
            : "The cluster's clocks have returned to a later time.");
    lastRound = new Reading(cluster.nowMillis(), cluster.monotonicMillis());
    long elapsedMillis = lastRound.monotonicMillis() - lastAdvance.monotonicMillis();
    var shown = new Window(lastRound.millis() - elapsedMillis, lastRound.millis());
    long gapMillis =
        back && hasGapAt(shown.fromMillis()) ? openGapMillis() : shown.fromMillis() + 1;
    var consumer = Objects.requireNonNull(tip().state().consumer());
    var key = openKey();
    chain.update((state, next) ->
        state
            .withoutSkipped(shown)
            .withNewSpan(next.closedMillis(), consumer, key)
            .withGapFrom(gapMillis));
  }

  private long openGapMillis() {
    var tip = tip();
    return tip.state().openGapMillis(tip.head().closedMillis());
  }

  private boolean hasGapAt(long millis) {
    long gapMillis = openGapMillis();
    return gapMillis != 0 && gapMillis <= millis;
  }

  Tip tip() {
    return chain.tip();
  }

  /** Whether the writer must be stopped and opened again. */
  boolean isBroken() {
    return chain.isBroken();
  }

  /** Whether the open span has a base, and its feed is not known to be lost. */
  boolean isContinuous() {
    return !needsSpan && tip().state().latestBase() != null;
  }

  boolean isCopying() {
    return background.isRunning();
  }

  /** Interrupts the background work, and returns whether it has ended. */
  boolean stop() {
    background.interrupt();
    return merger.stop() && !background.isRunning();
  }

  /**
   * Brings the state up to date and starts the background work that is due.
   *
   * @param inUse whether a job reads the archive
   * @param mayCopy reserves one of the slots for bases that are not urgent
   * @return null if no consumer is registered
   */
  @Nullable Capture prepare(
      TableRecord table, PitrArchive archive, boolean inUse, BooleanSupplier mayCopy)
      throws IOException {
    long now = cluster.nowMillis();
    boolean idle = !background.isRunning();
    if (!needsSpan && !openKey().encrypted() && !cluster.keys().isCurrent(openKey(), table)) {
      lose("The cluster was secured, so the archive needs a key.");
    }
    if (tip().state().openSpan() != null
        && clock.hasGoneBack(tip())
        && (!needsSpan || (idle && !hasGapAt(now)))) {
      endSpanAfterJump(/* back= */ true);
    }
    boolean canStart = idle && cluster.monotonicMillis() >= retryAtMillis;
    if (needsSpan) {
      if (canStart && !lacksItems(table)) {
        startInBackground(table, () -> beginSpan(table));
      }
      return null;
    }
    chain.update((state, next) -> {
      var latest = state.with(archive.table(), archive.recoveryDays());
      long present = Math.min(cluster.time().earliestMillis(), next.closedMillis());
      return inUse
          ? latest
          : latest.trimmed(present - archive.recoveryMillis() - RETENTION_MARGIN_MILLIS);
    });
    rewrapKeys(table);
    if (canStart
        && (tip().state().copying() != 0 || (isBaseDue(archive, now) && mayCopy.getAsBoolean()))) {
      // No round is running, so the files of later manifests get a prefix that is after the base's.
      chain.update(
          (state, next) -> state.copying() == 0 ? state.withCopying(next.sequence()) : state);
      startInBackground(table, () -> copyBase(table));
    }
    var tip = tip();
    merger.step(tip, openKey());
    var consumer = Objects.requireNonNull(tip.state().consumer());
    var subscription =
        new FeedSubscription(
            consumer.tableId(),
            consumer.name(),
            Keyspace.tableRanges(table.schema()),
            consumer.version());
    return new Capture(subscription, openKey(), layout.changes(tip.head().sequence() + 1));
  }

  /**
   * Like {@link #prepare}, for a table that is gone. Its consumer still has the last changes.
   *
   * @return null if they cannot be added to the archive
   */
  @Nullable Capture prepareDrain(PitrArchive.Feed feed) throws IOException {
    background.interrupt();
    if (isContinuous() && clock.hasGoneBack(tip())) {
      lose("The cluster's clocks have gone back.");
    }
    var consumer = tip().state().consumer();
    if (!isContinuous() || consumer == null || !consumer.name().equals(feed.consumer())) {
      return null;
    }
    return new Capture(
        feed.subscription(consumer.version()),
        openKey(),
        layout.changes(tip().head().sequence() + 1));
  }

  /**
   * Runs a round and makes it durable. Its cursors may be acknowledged once the head index has the
   * new head.
   */
  Round capture(Capture capture) throws IOException, InterruptedException {
    var round = clock.capture(capture);
    if (round.lost()) {
      lose(String.valueOf(Objects.requireNonNull(round.failure()).getMessage()));
      return round;
    }
    long closedMillis = tip().head().closedMillis();
    var key = round.files().isEmpty() ? FileKey.NONE : cluster.keys().open(openKey());
    removeRepeated(clock.repeated(round, closedMillis));
    var progress = clock.progress(round, closedMillis);
    var previous = lastRound;
    lastRound = new Reading(cluster.nowMillis(), cluster.monotonicMillis());
    if (lastRound.jumpedSince(previous)
        && tip()
            .state()
            .wouldReplaceEarlierSpan(new Window(previous.millis(), lastRound.millis()))) {
      endSpanAfterJump(/* back= */ false);
      return round;
    }
    recordGaps(progress, closedMillis);
    if (round.files().isEmpty() && progress.mark() == null) {
      chain.closeAt(progress.closedMillis());
    } else {
      chain.appendFiles(round.files(), progress.closedMillis(), progress.mark(), key);
    }
    return round;
  }

  private void removeRepeated(List<Window> periods) throws IOException {
    if (periods.isEmpty()) {
      return;
    }
    var before = tip().state();
    chain.update((state, next) -> {
      var rest = state;
      for (var period : periods) {
        rest = rest.without(period, next.closedMillis());
      }
      return rest;
    });
    if (!tip().state().equals(before)) {
      LOG.warn(
          "The restorable times of table {} have a gap around {}, because the clocks showed these times twice",
          before.table().name(),
          periods.getFirst());
    }
  }

  /** Stores which instants a round cannot restore. It must precede the new closed time. */
  private void recordGaps(ArchiveClock.Progress progress, long closedMillis) throws IOException {
    if (progress.hasGap() && openGapMillis() == 0) {
      LOG.warn(
          "The restorable times of table {} have a gap after {}, because a partition's clock differs from the cluster's time",
          tip().state().table().name(),
          Instant.ofEpochMilli(closedMillis));
      chain.update((state, _) -> state.withGap(closedMillis));
    }
    long millis = progress.closedMillis();
    if (millis <= closedMillis) {
      return;
    }
    var previous = lastAdvance;
    lastAdvance = new Reading(millis, cluster.monotonicMillis());
    if (openGapMillis() != 0) {
      chain.update((state, _) -> state.withGapUntil(millis));
    } else if (closedMillis > 0
        && millis - closedMillis > STEP_MILLIS_MAX
        && lastAdvance.jumpedSince(previous)) {
      chain.update((state, _) -> state.withSkipped(new Window(closedMillis + 1, millis - 1)));
    }
  }

  private void lose(String reason) {
    LOG.warn(
        "Table {} cannot be restored to times after {} until a new base is complete. {}",
        tip().state().table().name(),
        Instant.ofEpochMilli(tip().head().closedMillis()),
        reason);
    needsSpan = true;
    background.interrupt();
  }

  /** After the table's key has changed, the whole archive needs only the new one. */
  private void rewrapKeys(TableRecord table) {
    for (var span : tip().state().spans()) {
      if (span.key().encrypted() && !cluster.keys().isCurrent(span.key(), table)) {
        try {
          var rewrapped = cluster.keys().rewrap(span.key(), table);
          chain.update((state, _) -> state.withKey(span.key(), rewrapped));
        } catch (IOException e) {
          LOG.debug(
              "The archive of table {} keeps {}: {}",
              table.name(),
              span.key().describe(),
              e.getMessage());
        }
      }
    }
  }

  private boolean isBaseDue(PitrArchive archive, long nowMillis) {
    var tip = tip();
    var latest = tip.state().latestBase();
    return latest != null
        && (BasePolicy.isDamaged(latest, archive.integrity())
            || BasePolicy.isDue(
                latest, tip.head(), merger.files(tip), archive.recoveryMillis(), nowMillis));
  }

  private ArchiveKey openKey() {
    return Objects.requireNonNull(tip().state().openSpan()).key();
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private void startInBackground(TableRecord table, Step step) {
    background =
        cluster.start(() -> {
          try {
            step.run();
          } catch (IOException | RuntimeException e) {
            retryAtMillis = cluster.monotonicMillis() + RETRY_MILLIS;
            UnexpectedExceptions.check("pitr-base", e);
            LOG.warn("The base of table {} will be retried: {}", table.name(), e.toString());
          }
        });
  }

  private void beginSpan(TableRecord table) throws IOException, InterruptedException {
    var previous = tip().state().consumer();
    if (previous != null) {
      cluster.unregister(previous.tableId(), previous.name());
    }
    int tableId = table.schema().tableId();
    var key = cluster.keys().create(table);
    chain.update((state, next) ->
        state.withNewSpan(
            next.closedMillis(),
            new ArchiveState.Consumer(
                tableId, PitrConsumers.name(layout.archiveId(), next.sequence()), 0),
            key));
    if (clock.needsReset(tip())) {
      chain.resetClock(cluster.nowMillis());
    }
    String name = Objects.requireNonNull(tip().state().consumer()).name();
    var registered = new ArchiveState.Consumer(tableId, name, cluster.register(table, name));
    // The registration waits for a refill, so the map now shows whether that left items missing.
    if (lacksItems(table)) {
      return;
    }
    chain.update((state, next) -> state.with(registered).withCopying(next.sequence()));
    needsSpan = false;
    copyBase(table);
  }

  /** A span that began now would offer times at which a refilled global table was incomplete. */
  private boolean lacksItems(TableRecord table) {
    return CopyBack.lacksItems(cluster.image().propertySet(), table);
  }

  private void copyBase(TableRecord table) throws IOException, InterruptedException {
    long sequence = tip().state().copying();
    var key = openKey();
    var fileKey = cluster.keys().open(key);
    var base = cluster.copy(table, key, layout.baseFiles(sequence));
    if (!ManifestFiles.writeIfAbsent(cluster.store(), layout.base(sequence), base, fileKey)) {
      base = ManifestFiles.read(cluster.store(), layout.base(sequence), Base.class, fileKey);
    }
    var stored = base;
    chain.update((state, next) -> {
      if (state.copying() != sequence) {
        // The span has ended during the copy.
        return state;
      }
      long closedMillis = next.closedMillis();
      long fromMillis = clock.baseMillis(stored.latestAsOf(), closedMillis);
      var added =
          state.withBase(new StoredBase(sequence, fromMillis, stored.rows(), stored.bytes()));
      return state.openGapMillis(closedMillis) == 0 ? added : added.withGapUntil(closedMillis + 1);
    });
    LOG.info("Table {} has a new PITR base with {} items", table.name(), stored.rows());
  }
}
