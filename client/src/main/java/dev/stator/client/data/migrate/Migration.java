package dev.stator.client.data.migrate;

import dev.stator.client.data.migrate.clock.PeriodicTask;
import dev.stator.client.data.migrate.compare.ComparisonResult;
import dev.stator.client.data.migrate.compare.TableComparison;
import dev.stator.client.data.migrate.state.Checkpoints;
import dev.stator.client.data.migrate.state.MigrationState;
import dev.stator.client.data.migrate.state.StateFile;
import dev.stator.client.data.migrate.stream.ChangeApplier;
import dev.stator.client.data.migrate.stream.StreamReplicator;
import dev.stator.client.data.migrate.stream.WriteDetector;
import dev.stator.client.data.migrate.table.ItemKeys;
import dev.stator.client.data.migrate.table.ReadLimiter;
import dev.stator.client.data.migrate.table.TableReader;
import dev.stator.client.data.migrate.table.TableWriter;
import dev.stator.client.data.migrate.table.TimeToLive;
import dev.stator.client.support.progress.Progress;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/** One run of a migration: definition, scan, stream, and at cut-over the comparison and TTL. */
final class Migration {
  private static final String DRAIN_PHASE = "waiting for writes to stop";
  private static final Duration IDENTITY_INTERVAL = Duration.ofSeconds(30);

  /** The interval between stream reads during the scan and the comparison. */
  private static final Duration STREAM_INTERVAL = Duration.ofSeconds(1);

  private final MigrationSetup setup;
  private final MigrationOptions options;
  private final Progress progress;
  private final TableDescription definition;
  private final int workers;
  private final TableReader source;
  private final TableWriter target;
  private final TableReader targetReader;

  Migration(MigrationSetup forward) throws InterruptedException {
    this.setup = forward.options().reverse ? forward.reversed() : forward;
    this.options = setup.options();
    this.progress = setup.progress();
    this.definition = setup.describeSource();
    this.workers = options.workers;
    var keys = ItemKeys.of(definition);
    var limiter = new ReadLimiter((double) options.readRateFor(definition), System::nanoTime);
    this.source = new TableReader(setup.source(), keys, limiter);
    this.target = new TableWriter(setup.target(), keys);
    this.targetReader = new TableReader(setup.target(), keys, ReadLimiter.unlimited());
  }

  Summary compareOnly() throws InterruptedException {
    TargetTable.checkSameKeys(definition, setup.target().describe());
    return summary(null, compare(() -> {}), null);
  }

  /** Runs from the saved state. Without a cut-over, follows the stream until interrupted. */
  Summary run(StateFile file) throws IOException, InterruptedException {
    var checkpoints = setup.open(file, definition);
    var state = checkpoints.state();
    if (state.complete()) {
      progress.say("This migration was already completed. Nothing was copied or compared.");
      return summary(state, null, null);
    }
    var scan = new ScanCopy(source, target, checkpoints, progress);
    long estimatedItems = Objects.requireNonNullElse(definition.itemCount(), 0L);
    PeriodicTask.Action identities = () -> setup.checkIdentities(state);
    String arn = state.streamArn();
    if (arn == null) {
      scan.run(
          workers, estimatedItems, new PeriodicTask(setup.clock(), IDENTITY_INTERVAL, identities));
      checkWayBack(state);
      return finish(checkpoints, options.noCompare ? null : compare(() -> {}));
    }
    var replicator =
        new StreamReplicator(
            setup.stream(arn),
            new ChangeApplier(source, target, setup.scanStart(state)),
            checkpoints,
            workers,
            identities);
    replicator.holdPositions();
    scan.run(
        workers,
        estimatedItems,
        new PeriodicTask(setup.clock(), STREAM_INTERVAL, replicator::holdPositions));
    if (!options.cutOver) {
      progress.say("Applying the stream.");
      showLag("stream", replicator, checkpoints);
      replicator.follow(() ->
          progress.say(
              "Caught up. To cut over: stop all writes to the %s, stop this command, and repeat it with --cut-over."
                  .formatted(setup.source())));
    }
    checkWayBack(state);
    return finish(checkpoints, drainAndCompare(replicator, checkpoints));
  }

  /** A missing permission must not first appear after the comparison, which would be repeated. */
  private void checkWayBack(MigrationState state) throws InterruptedException {
    if (options.keepWayBack) {
      var _ = WayBack.prepare(setup, state);
    }
  }

  /**
   * Repeats the comparison until one runs without a concurrent write to the source. Equal tables
   * show that no change is hidden by empty pages. Any other outcome needs the stream's end.
   */
  private @Nullable ComparisonResult drainAndCompare(
      StreamReplicator replicator, Checkpoints checkpoints) throws InterruptedException {
    progress.say(
        "Applying the stream until the source has had no write for "
            + options.quietSeconds
            + " s.");
    var detector = new WriteDetector(new TimeToLive(setup.source().ttlAttribute()), targetReader);
    var quietPeriod = Duration.ofSeconds(options.quietSeconds);
    showLag(DRAIN_PHASE, replicator, checkpoints);
    replicator.drain(detector, quietPeriod, /* trustEmptyPages= */ !options.noCompare);
    if (options.noCompare) {
      return null;
    }
    while (true) {
      long before = replicator.pagesWithWrites();
      var result = compare(() -> replicator.applyRound(detector));
      showLag(DRAIN_PHASE, replicator, checkpoints);
      boolean confirmed = result.equal() && replicator.pagesWithWrites() == before;
      replicator.drain(detector, quietPeriod, /* trustEmptyPages= */ confirmed);
      if (replicator.pagesWithWrites() == before) {
        return result;
      }
      progress.say(
          "The stream had more writes, so the comparison is repeated. Stop all writers of the source.");
    }
  }

  private void showLag(String phase, StreamReplicator replicator, Checkpoints checkpoints) {
    progress.show(() -> {
      var lag = replicator.lag();
      return Figures.format(
          "%s: %,d changes applied, lag %s",
          phase,
          checkpoints.state().appliedChanges(),
          lag == null ? "unknown" : Figures.format("%.1f s", lag.toMillis() / 1e3));
    });
  }

  private ComparisonResult compare(PeriodicTask.Action betweenPages) throws InterruptedException {
    progress.say("Comparing the tables.");
    var comparison =
        new TableComparison(
            source,
            targetReader,
            workers,
            new TimeToLive(setup.source().ttlAttribute()),
            setup.clock(),
            new PeriodicTask(setup.clock(), STREAM_INTERVAL, betweenPages));
    progress.show(comparison::progress);
    return comparison.run();
  }

  private Summary finish(Checkpoints checkpoints, @Nullable ComparisonResult comparison)
      throws InterruptedException {
    setup.checkIdentities(checkpoints.state());
    String ttlAttribute = null;
    if (comparison == null || comparison.equal()) {
      // The positions are taken first, so that they precede the target's TTL deletions.
      var reverse = options.keepWayBack ? WayBack.prepare(setup, checkpoints.state()) : null;
      ttlAttribute = copyTtl();
      checkpoints.complete(reverse);
    }
    return summary(checkpoints.state(), comparison, ttlAttribute);
  }

  /** Returns the attribute for which TTL was enabled on the target, or null. */
  private @Nullable String copyTtl() throws InterruptedException {
    String attribute = setup.source().ttlAttribute();
    if (attribute == null || (options.reverse && attribute.equals(setup.target().ttlAttribute()))) {
      return null;
    }
    setup.target().enableTtl(attribute);
    return attribute;
  }

  private Summary summary(
      @Nullable MigrationState state,
      @Nullable ComparisonResult comparison,
      @Nullable String ttlAttribute) {
    return new Summary(source, setup.target(), state, comparison, ttlAttribute);
  }
}
