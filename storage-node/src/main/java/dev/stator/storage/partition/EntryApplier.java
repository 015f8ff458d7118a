package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.feed.SkewPeriod;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.replication.LogPosition;
import dev.stator.storage.partition.environment.ApplyMeter;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.RowFamilies;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredSkewPeriods;
import dev.stator.storage.verify.DigestHistory;
import dev.stator.storage.verify.Verifications;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns each committed entry into one atomic batch (INV-1). There is one instance per open store,
 * used by the apply thread only.
 */
final class EntryApplier {
  private final ReplicaEnvironment environment;
  private final PartitionCore core;
  private final CommandTable commands;
  private final DigestHistory digests;
  private final KeylessReplay replay;
  private final ApplyMeter meter;
  private int semanticsVersion;
  private RowFamilies families;
  private long lastJumpMillis;
  private volatile List<SkewPeriod> skewPeriods;

  EntryApplier(
      ReplicaEnvironment environment,
      PartitionCore core,
      DigestHistory digests,
      KeylessReplay replay,
      ApplyMeter meter) {
    this.meter = meter;
    this.replay = replay;
    this.digests = digests;
    this.environment = environment;
    this.core = core;
    this.commands = new CommandTable(() -> core.ownership().frozen());
    this.semanticsVersion = supported(core.store().semanticsVersion());
    this.families = core.features().families().atVersion(semanticsVersion);
    this.lastJumpMillis =
        StoredLong.decode(core.store().get(Bytes.wrap(CoreFamilies.CLOCK_JUMP.key())), 0);
    this.skewPeriods =
        StoredSkewPeriods.decode(core.store().get(Bytes.wrap(CoreFamilies.CLOCK_SKEW.key())));
    digests.reset(core.store().position());
  }

  /** Opens the features. Reads can start when this returns. */
  void open(@Nullable FeatureSet parent, Verifications verifications) throws IOException {
    commands.add(
        CommandSpec.of(
            LogCommand.RaiseSemanticsVersion.class,
            (_, raise, entry) -> raiseSemanticsVersion(raise.version(), entry)));
    commands.add(
        CommandSpec.of(
                LogCommand.Verify.class,
                (_, verify, entry) -> {
                  var withoutKey = core.tables().inaccessibleSlices(entry.range().keys());
                  entry.afterCommit(() ->
                      verifications.start(
                          verify.verifyId(),
                          entry.position().index(),
                          core.store(),
                          entry.range(),
                          withoutKey));
                  return new Outcome.Done();
                })
            .allowedWhileFrozen());
    commands.add(
        CommandSpec.of(
                LogCommand.StopOutvoted.class,
                (_, stop, _) -> {
                  verifications.outvoted(stop.nodeId());
                  return new Outcome.Done();
                })
            .allowedWhileFrozen());
    core.open(commands, parent);
    commands.seal();
  }

  PartitionCore core() {
    return core;
  }

  /** Callable from any thread. */
  List<SkewPeriod> skewPeriods() {
    return skewPeriods;
  }

  int semanticsVersion() {
    return semanticsVersion;
  }

  /**
   * Applies and commits an entry.
   *
   * @param onCommit receives the new position before anything else learns of the entry
   */
  List<Outcome> apply(
      LogPosition position,
      EntryStamp stamp,
      List<LogCommand> entryCommands,
      ApplyContext.Start start,
      Consumer<StoredPosition> onCommit) {
    boolean keyless = replay.covers(position.term());
    if (!keyless) {
      digests.compare(stamp.digestIndex(), stamp.digest(), semanticsVersion);
    }
    var entry =
        new ApplyContext(
            position,
            stamp.physicalMillis(),
            entryCommands.size(),
            start,
            families,
            lastJumpMillis,
            skewPeriods);
    if (keyless && semanticsVersion > 1) {
      replay.setBarriers(core.tables(), entry);
    }
    if (stamp.skewedWallMillis() != 0) {
      entry.recordSkew(stamp.skewedWallMillis());
    }
    if (stamp.afterJump()) {
      entry.recordClockJump();
    }
    var outcomes = prefetchAndApply(entryCommands, entry);
    var batch = entry.batch();
    boolean rangeChanged = entry.range().rangeEpoch() != start.range().rangeEpoch();
    if (rangeChanged) {
      batch.put(CoreFamilies.RANGE, entry.range().encode());
    }
    commands.endEntry(entry);

    var after =
        new StoredPosition(
            position.term(), position.index(), entry.clock(), position.index(), batch.digest());
    if (entry.skewChanged()) {
      // Set first, so that a reader that sees this entry's rows also sees its periods.
      skewPeriods = entry.skewPeriods();
    }
    core.store().commit(batch, after);
    lastJumpMillis = entry.lastJumpMillis();
    digests.remember(position.index(), after.digest());
    onCommit.accept(after);
    entry.committed();
    if (rangeChanged || core.ownershipChanged()) {
      core.publish(entry.range());
      environment.onReshape().run();
    }
    return outcomes;
  }

  private List<Outcome> prefetchAndApply(List<LogCommand> entryCommands, ApplyContext entry) {
    var prefetcher = core.store().prefetcher();
    if (prefetcher.isActive()) {
      prefetcher.prefetch(core.prefetchKeys().of(entryCommands, commands::rowKeys));
    }
    prefetcher.beginEntry();
    try {
      return applyCommands(entryCommands, entry);
    } finally {
      prefetcher.endEntry();
    }
  }

  private List<Outcome> applyCommands(List<LogCommand> entryCommands, ApplyContext entry) {
    var declaredRows = new int[entryCommands.size()];
    for (int i = 0; i < declaredRows.length; i++) {
      var command = entryCommands.get(i);
      var keys = commands.rowKeys(command);
      keys.forEach(entry::declare);
      if (command.entryItemBytesMax() != 0) {
        entry.budget().declare(keys);
      }
      declaredRows[i] = keys.size();
    }
    var outcomes = new ArrayList<Outcome>(declaredRows.length);
    for (int i = 0; i < declaredRows.length; i++) {
      var command = entryCommands.get(i);
      meter.setCommand(command);
      entry.beginCommand(command, declaredRows[i]);
      outcomes.add(
          command.minSemanticsVersion() > entry.semanticsVersion()
              ? Refusals.NEEDS_UPGRADE
              : commands.apply(command, entry));
      entry.endCommand();
    }
    meter.setCommand(null);
    return outcomes;
  }

  /** The new version applies from the next entry on. */
  private Outcome raiseSemanticsVersion(int version, ApplyContext entry) {
    if (version > semanticsVersion) {
      semanticsVersion = supported(version);
      families = core.features().families().atVersion(version);
      entry.batch().put(CoreFamilies.SEMANTICS_VERSION, StoredLong.encode(version));
    }
    return new Outcome.Done();
  }

  /** Throws, and so stops the replica, if this release cannot apply entries of the version. */
  private int supported(int version) {
    ClusterVersion.supported().require("Partition " + environment.partitionId(), version);
    return version;
  }
}
