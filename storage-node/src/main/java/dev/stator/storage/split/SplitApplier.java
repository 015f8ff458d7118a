package dev.stator.storage.split;

import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.partition.environment.ReplicaEnvironment;
import dev.stator.storage.range.StoredChild;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.row.StoredLong;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.table.SplitStatsDelta;
import dev.stator.storage.table.StoredCount;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies a split. This partition, [s, e) at epoch n, keeps [s, k). The range [k, e) becomes the
 * child, with its own Raft group on the same nodes.
 *
 * <p><b>The idea.</b> The split is one entry in the parent's log. All replicas have the same state
 * at that entry, so each can create its replica of the child from a local checkpoint, and no rows
 * cross the network. The parent's log is the source of truth; the control plane only waits for the
 * result.
 *
 * <p><b>Why not split in the map.</b> Nodes and routers receive a new map at different times. If
 * the map decided, the parent could accept a write for a key that the child already serves, and
 * that write would be lost. Copying the rows to a new group would also have to block or track the
 * writes during the copy. A log entry orders the split against every write: an earlier write is in
 * the child's initial state, and a later one is answered with MOVED and retried at the child.
 *
 * <p><b>The steps.</b> {@link SplitCoordinator} runs the first two on the parent's leader, and
 * {@link ChildReconciler} runs the last two.
 *
 * <ol>
 *   <li>The leader chooses k and logs PrepareSplit. It counts the child's items in the background,
 *       while apply tracks how later writes change those counts.
 *   <li>The leader stops serving consistent reads of [k, e), and proposes Split in an entry of its
 *       own.
 *   <li>Every replica applies Split: it creates the base, and then shrinks its range and writes an
 *       open row for the child in one batch. The control plane updates the map when the leader
 *       reports this.
 *   <li>Each node bootstraps its replica of the child from the base, and the parent's leader
 *       campaigns in the new group.
 *   <li>Once the child has committed an entry, the parent's leader logs SplitDone. That closes the
 *       child's row and deletes the child's items from the parent.
 * </ol>
 *
 * <p><b>The base comes first.</b> The child starts with the rows as they were before this entry.
 * Every replica makes a complete, durable copy of its store, the base, <i>before</i> it writes the
 * batch that shrinks its range. Afterwards the store keeps changing, and the state at the split
 * cannot be recovered.
 *
 * <ul>
 *   <li><b>I1</b> A store that has applied this entry has a complete base while the child's row is
 *       open. A base without a row is deleted when the store is opened, and is created again from
 *       the same state when the entry is replayed.
 *   <li><b>I2</b> Only a replica bootstrapped from a base starts with the child's list of voters.
 *       The base is its Raft snapshot at (term 1, index of this entry). A replica without the base
 *       therefore lags every replica that has it: it can neither win an election nor catch up from
 *       the log, and is sent a snapshot.
 *   <li><b>I3</b> The row is closed only after the child has committed an entry of its own, which
 *       proves that a majority of its voters holds the base durably. While the row is open, the
 *       parent accepts no other split and no change of voters, and its snapshots include the base.
 *       A node deletes a base when the row is closed and it has, or had, a replica of the child.
 * </ul>
 *
 * <p>A replica that was down for a long time may bootstrap the child after the child's voters have
 * changed. That is safe, because it has the same state as a voter that was down from the start.
 *
 * <p><b>The child does not wait for a lease.</b> The parent's leader stops serving consistent reads
 * of the child's range before it proposes the split (the fence of {@link PartitionReader}). It does
 * so in a term in which earlier leases have expired, and the entry takes effect only in that term.
 * No lease on the parent is therefore used for the child's range once the split is committed.
 *
 * <p><b>A split that fails.</b> An order can arrive after its job has failed, and the map would
 * never show that child. The control plane therefore logs CancelSplit before it fails the job.
 *
 * <p><b>Crashes.</b> A split that has taken effect is never undone.
 *
 * <ul>
 *   <li>If the leader crashes in step 1 or 2, the range is unchanged unless its Split entry still
 *       commits. The fence was only in memory. The control plane repeats its order, and the next
 *       leader reports the split or starts again.
 *   <li>A replica that crashes in step 3 has either the batch and a complete base, or replays the
 *       entry (I1).
 *   <li>A node that crashes in step 4 deletes the child's store at restart unless its catalog lists
 *       it, and bootstraps the child again from the base.
 *   <li>Step 5 follows from the open row, so a later leader of the parent completes it.
 *   <li>If the control plane's leader crashes, its successor repeats the order, and the partition
 *       answers from the child's row. Until the map is updated, the parent redirects routers to the
 *       child.
 * </ul>
 */
final class SplitApplier {
  /** The number of children that are remembered. IDs increase, so the lowest is dropped first. */
  private static final int CHILDREN_MAX = 8;

  static final String CANCELLED = "The split was cancelled.";

  private final PartitionCore core;
  private final ReplicaEnvironment environment;
  private final SplitStatsScanner statsScanner;
  private final NavigableMap<Long, StoredChild> children;
  private long cancelledThrough;

  SplitApplier(
      PartitionCore core,
      ReplicaEnvironment environment,
      SplitStatsScanner statsScanner,
      NavigableMap<Long, StoredChild> children) {
    this.core = core;
    this.environment = environment;
    this.statsScanner = statsScanner;
    this.children = children;
    this.cancelledThrough = SplitFeature.cancelledThrough(core.store());
  }

  Outcome prepare(LogCommand command, LogCommand.PrepareSplit prepare, ApplyContext entry) {
    if (!entry.hasEpochOf(command)) {
      return entry.moved();
    }
    long index = entry.position().index();
    var childRange = new StoredRange(prepare.at(), entry.range().end(), entry.range().rangeEpoch());
    core.counters().prepare(new SplitStatsDelta(prepare.jobId(), prepare.at(), index, Map.of()));
    entry.afterCommit(() ->
        statsScanner.prepared(prepare.jobId(), index, core.store(), childRange, core.tables()));
    return new Outcome.Done();
  }

  Outcome split(LogCommand command, LogCommand.Split split, ApplyContext entry) {
    var outcome = trySplit(command, split, entry);
    if (!core.ownershipChanged()) {
      core.reader().unfence(split.at(), split.fencedTerm());
    }
    return outcome;
  }

  private Outcome trySplit(LogCommand command, LogCommand.Split split, ApplyContext entry) {
    if (core.ownership().merging()) {
      return new Outcome.Stale("The partition is merging with its neighbour.");
    }
    if (!entry.hasEpochOf(command)) {
      return entry.moved();
    }
    var delta = core.counters().splitDelta();
    var why = rejectionReason(split, delta, entry);
    if (why != null || delta == null) {
      return new Outcome.Stale(String.valueOf(why));
    }
    makeBase(split.childId());
    environment.failpoints().reached(Failpoint.BASE_MADE);

    var range = entry.range();
    var counts = core.counters().splitOff(counted(split), delta, entry.batch());
    save(
        new StoredChild(
            split.childId(),
            split.jobId(),
            split.at(),
            range.end(),
            range.rangeEpoch() + 1,
            entry.position().index(),
            split.voters(),
            true,
            counts),
        entry);
    core.features().all().forEach(feature -> feature.splitHooks().onSplit(split.at(), entry));
    entry.setRange(new StoredRange(range.start(), split.at(), range.rangeEpoch() + 1));
    entry.afterCommit(() -> environment.failpoints().reached(Failpoint.SPLIT_WRITTEN));
    return new Outcome.Done();
  }

  private void save(StoredChild child, ApplyContext entry) {
    children.put(child.childId(), child);
    while (children.size() > CHILDREN_MAX) {
      entry
          .batch()
          .delete(SplitFeature.CHILD, SplitFeature.CHILD.key(children.pollFirstEntry().getKey()));
    }
    entry.batch().put(SplitFeature.CHILD, SplitFeature.CHILD.key(child.childId()), child.encode());
    core.setOwnership(core.ownership().withChildren(children.values()));
  }

  private @Nullable String rejectionReason(
      LogCommand.Split split, @Nullable SplitStatsDelta delta, ApplyContext entry) {
    var range = entry.range();
    var voters = entry.voters();
    if (split.childId() <= cancelledThrough) {
      return CANCELLED;
    }
    if (!entry.alone()) {
      return "A split stands alone in its entry.";
    }
    if (entry.position().term() != split.fencedTerm()) {
      return "The leader that proposed the split was deposed meanwhile.";
    }
    if (!range.contains(split.at()) || split.at().equals(range.start())) {
      return "The key at which to split is not inside the partition's range.";
    }
    if (core.tables().collectionCutBy(split.at()) != null) {
      return SplitStatsScanner.CUTS_COLLECTION;
    }
    if (core.ownership().splitting()) {
      return "An earlier split of the partition is not complete yet.";
    }
    if (voters == null || !voters.are(split.voters())) {
      return "The partition's voters are others than the split was planned with.";
    }
    if (delta == null || delta.index() != split.tallyIndex() || !delta.at().equals(split.at())) {
      return "Another split was prepared meanwhile.";
    }
    return null;
  }

  private static Map<Integer, StoredCount> counted(LogCommand.Split split) {
    var counts = new TreeMap<Integer, StoredCount>();
    split.counts().forEach(each -> counts.put(each.tableId(), StoredCount.of(each)));
    return counts;
  }

  private void makeBase(long childId) {
    try {
      environment.folder().makeBase(childId, core.store()::checkpoint);
    } catch (IOException e) {
      throw new StoreException("the base of partition " + childId + " cannot be made", e);
    }
  }

  Outcome cancel(LogCommand command, LogCommand.CancelSplit cancel, ApplyContext entry) {
    if (entry.range().rangeEpoch() < command.rangeEpoch()) {
      // A recovered partition must first repeat the splits that it missed, which have lower IDs.
      return new Outcome.Stale("The partition's range is older than the cluster map's.");
    }
    if (children.containsKey(cancel.childId())) {
      return new Outcome.Stale("The split has taken effect.");
    }
    if (cancel.childId() > cancelledThrough) {
      cancelledThrough = cancel.childId();
      entry
          .batch()
          .put(
              SplitFeature.CANCELLED,
              SplitFeature.CANCELLED.key(),
              StoredLong.encode(cancelledThrough));
    }
    return new Outcome.Done();
  }

  /** Marks a split as done. The parent no longer needs the child's base or rows. */
  Outcome done(LogCommand.SplitDone command, ApplyContext entry) {
    var child = children.get(command.childId());
    if (child != null && child.open()) {
      save(child.closed(), entry);
      entry.batch().deleteKeys(child.range().keys());
      core.features().all().forEach(feature -> feature.splitHooks().onSplitDone());
      entry.afterCommit(() -> environment.failpoints().reached(Failpoint.CHILD_CLOSED));
    }
    return new Outcome.Done();
  }
}
