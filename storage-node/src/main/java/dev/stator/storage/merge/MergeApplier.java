package dev.stator.storage.merge;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.proto.log.LogCommand.CopiedPart;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.storage.failpoint.Failpoints;
import dev.stator.storage.merge.MergeState.State;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.MergeHooks;
import dev.stator.storage.partition.PartitionCore;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.row.StoredSkewPeriods;
import dev.stator.storage.table.StoredCount;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the left partition's side of a merge. This partition, A, takes over the range of its
 * right neighbour, B.
 *
 * <p><b>The idea.</b> B's rows are copied through A's log while B keeps serving, so the two need no
 * node or log in common. B is frozen only for the last changes, and one entry in A's log then
 * extends A's range. A's log is the source of truth: each leader of A derives the next step from
 * A's state.
 *
 * <p><b>Why not reverse a split.</b> A split starts from one log, but A and B have two. A replica
 * of A cannot simply take over a local replica of B: there may be none, or it may lag, and A's
 * replicas would then diverge. Freezing B before the copy is correct, but makes B unavailable for
 * the whole copy. Tracking B's changes in memory instead loses them at a failover, and comparing
 * row versions misses deletions.
 *
 * <p><b>The steps.</b> {@code MergeRun} drives them on A's leader.
 *
 * <ol>
 *   <li>MergeBegin records the job and the parts to copy.
 *   <li>MergeRows commands copy the parts from B. Parts that have changed meanwhile are copied
 *       again, for a bounded number of passes.
 *   <li>B logs Freeze, and stops serving.
 *   <li>The parts that still differ are copied, and then B's deduplication records and bulk put
 *       receipts (MergeOutcomes).
 *   <li>MergeCommit extends A's range. Until then, MergeCancel can end the merge and delete the
 *       copy.
 *   <li>B logs Retire after a commit, or Unfreeze after a cancellation, and A logs MergeSettled.
 *       After a commit, the control plane updates the map and removes B's replicas.
 * </ol>
 *
 * <p><b>The copy is exact.</b> B serves while it is copied, and its changes are not tracked.
 * Instead, A records the digest of each copied part of B's range. B is then frozen ({@link
 * FreezeApplier}) and reports the current digests of the same parts, and parts that differ are
 * copied again. The commit takes effect only if the digest over all parts equals that of the frozen
 * B (I4). It therefore does not matter which replica of B was read, in which order parts arrived,
 * which nodes led A or B, or how often a step was repeated. B is unavailable for one scan of its
 * rows, the copy of what changed since the previous comparison, and a few log entries.
 *
 * <p><b>Copied rows are invisible.</b> They are outside A's range until the entry that extends it.
 * Rows left there from a time when B's range belonged to A are deleted when the merge begins, and a
 * part is deleted whole when it is copied again or abandoned. The copied parts are therefore the
 * only rows after A's range.
 *
 * <p><b>A's log decides.</b> A merge ends with MergeCommit or MergeCancel, whichever comes first in
 * A's log. B resumes only after a cancellation, and redirects to A only after a commit. Job IDs
 * increase, and commands of an earlier job than the last have no effect, so a deposed leader can
 * neither restart a merge nor freeze B again. The next merge can begin once B has been notified of
 * the result.
 *
 * <p><b>Crashes.</b> The copied parts, the freeze and the decision are all replicated.
 *
 * <ul>
 *   <li>If A's leader crashes after step 1, its successor continues from the recorded parts or the
 *       recorded decision. It does not wait for an order, because B may be frozen.
 *   <li>If a replica of B crashes during the copy, another replica supplies the remaining parts.
 *   <li>If B's leader crashes in step 3, A's leader repeats the order to freeze. A Freeze that has
 *       committed also binds B's next leader.
 *   <li>B never unfreezes on a timeout, because A may have committed. A frozen B therefore stays
 *       unavailable for as long as A has no leader.
 *   <li>If the control plane's leader crashes, its successor repeats the order and learns the
 *       result. Until the map is updated, a retired B redirects routers to A.
 * </ul>
 *
 * <p><b>Other state.</b> Each row family declares its rule in {@link
 * dev.stator.storage.row.RowFamily.OnMerge}, and features combine the rest in their {@link
 * MergeHooks}. B's outcomes are stored under the entry of A that imports them, because B's log
 * indexes mean nothing here, so A answers a retry as B would have. A's clock becomes the later of
 * the two, so A rejects every retry that B would reject as late, and item versions keep increasing.
 *
 * <p><b>Streams.</b> B's shards become A's without being closed, and their records are copied like
 * rows. A's sequence numbers continue after those of both partitions, so they keep increasing in
 * every shard. If A and B have different schemas of a table, the newer one decides which shards are
 * open after the merge. If A was recovered, B's open shards continue in children, because A's lost
 * entries may have closed them.
 */
final class MergeApplier {
  private final PartitionCore core;
  private final Failpoints failpoints;
  private final NavigableMap<Bytes, StoredPart> parts;
  private @Nullable MergeState last;

  MergeApplier(PartitionCore core, Failpoints failpoints) {
    this.core = core;
    this.failpoints = failpoints;
    this.parts = MergeFeature.parts(core.store());
    this.last = MergeFeature.state(core.store());
  }

  Outcome begin(LogCommand envelope, LogCommand.MergeBegin command, ApplyContext entry) {
    if (!entry.hasEpochOf(envelope)) {
      return entry.moved();
    }
    var neighbour = command.neighbour();
    if (last != null && last.jobId() == command.jobId()) {
      return last.open() ? new Outcome.Done() : new Outcome.Stale("The merge has ended already.");
    }
    if (last != null && (!last.settled() || last.jobId() > command.jobId())) {
      return new Outcome.Stale("Another merge is not complete yet, or was begun later.");
    }
    if (core.ownership().splitting()) {
      return new Outcome.Stale("A split of the partition is not complete yet.");
    }
    if (!Objects.equals(entry.range().end(), neighbour.start())) {
      return new Outcome.Stale("The neighbour does not begin where the partition ends.");
    }
    var begun = MergeState.begun(command.jobId(), neighbour);
    var keys = begun.range().keys();
    entry.batch().deleteKeys(keys);
    save(begun, entry);
    for (var range :
        CopyKeys.ranges(core.features(), entry.batch().families(), keys, command.openers())) {
      save(new StoredPart(range.start(), range.end(), Bytes.EMPTY), entry);
    }
    return new Outcome.Done();
  }

  Outcome rows(LogCommand.MergeRows command, ApplyContext entry) {
    var why = rejectionReason(command.jobId(), command.n());
    if (why != null || last == null) {
      return new Outcome.Stale(String.valueOf(why));
    }
    var part = command.part();
    if (!isExpected(part)) {
      return new Outcome.Stale("What was copied is not of the neighbour's range.");
    }
    deleteOverlapping(part.start(), part.end(), entry);
    for (var row : part.rows()) {
      CopyKeys.put(entry.batch(), row.key(), row.value());
    }
    save(new StoredPart(part.start(), part.end(), part.digest()), entry);
    save(last.copied(0), entry);
    return new Outcome.Done();
  }

  private boolean isExpected(CopiedPart part) {
    var end = part.end();
    if (part.digest().isEmpty() || (end != null && part.start().compareTo(end) >= 0)) {
      return false;
    }
    var of = new KeyRange(part.start(), end);
    var unexpected = List.of(of);
    for (var expected : parts.values()) {
      var range = new KeyRange(expected.start(), expected.end());
      unexpected = unexpected.stream().flatMap(keys -> keys.minus(range).stream()).toList();
    }
    return unexpected.isEmpty() && part.rows().stream().allMatch(row -> of.contains(row.key()));
  }

  /**
   * Deletes all parts that overlap a range. What they covered outside the range must be copied
   * again.
   */
  private void deleteOverlapping(Bytes from, @Nullable Bytes to, ApplyContext entry) {
    for (var part : new ArrayList<>(parts.values())) {
      if (!part.overlaps(from, to)) {
        continue;
      }
      parts.remove(part.start());
      entry.batch().delete(MergeFeature.PART, MergeFeature.PART.key(part.start()));
      if (part.copied()) {
        CopyKeys.delete(entry.batch(), part.start(), part.end());
      }
      var end = part.end();
      if (part.start().compareTo(from) < 0) {
        save(new StoredPart(part.start(), from, Bytes.EMPTY), entry);
      }
      if (to != null && (end == null || end.compareTo(to) > 0)) {
        save(new StoredPart(to, end, Bytes.EMPTY), entry);
      }
    }
  }

  Outcome page(LogCommand.MergeOutcomes command, ApplyContext entry) {
    var why = rejectionReason(command.jobId(), command.n());
    if (why != null || last == null) {
      return new Outcome.Stale(String.valueOf(why));
    }
    var hooks = core.features().ownerOf(command.outcomes());
    hooks.importPage(command.outcomes(), entry);
    save(last.copied(hooks.recordsIn(command.outcomes())), entry);
    return new Outcome.Done();
  }

  Outcome commit(LogCommand envelope, LogCommand.MergeCommit command, ApplyContext entry) {
    if (!entry.hasEpochOf(envelope)) {
      return entry.moved();
    }
    var why = rejectionReason(command.jobId(), command.n());
    if (why != null || last == null) {
      return new Outcome.Stale(String.valueOf(why));
    }
    if (!entry.alone()) {
      return new Outcome.Stale("A merge commit stands alone in its entry.");
    }
    if (command.facts().unshipped()) {
      return new Outcome.Stale("The neighbour has index changes that were not propagated yet.");
    }
    if (last.outcomes() != command.facts().outcomes()
        || !PartDigest.over(parts.values()).equals(command.digest())) {
      return new Outcome.Stale("What was copied is not what the neighbour holds.");
    }
    var neighbour = last.range();
    var obstacle =
        CopyKeys.obstacle(
            core.features(), core.store(), neighbour.keys(), command.facts(), parts.keySet());
    if (obstacle != null) {
      return new Outcome.Stale(obstacle);
    }
    core.tables().loadAll();
    core.tableApplier().removeObsoleteBarriers(entry);
    command.obsoleteTables().forEach(tableId -> core.tableApplier().removeObsolete(tableId, entry));
    var range = entry.range();
    entry.setRange(
        new StoredRange(
            range.start(),
            neighbour.end(),
            Math.max(range.rangeEpoch(), neighbour.rangeEpoch()) + 1));
    mergeState(command.facts(), neighbour, entry);
    deleteParts(entry);
    save(last.ended(State.COMMITTED, ""), entry);
    entry.afterCommit(() -> failpoints.reached(Failpoint.ADOPTION_WRITTEN));
    return new Outcome.Done();
  }

  private void mergeState(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
    var hooks = core.features().mergeHooks(MergeHooks.class);
    entry.raiseClock(facts.clock());
    entry.recordClockJump(); // the neighbour's rows were dated by another clock
    entry.addSkewPeriods(StoredSkewPeriods.decode(facts.skewPeriods().toArray()));
    hooks.forEach(each -> each.beforeTables(facts, entry));
    mergeTables(facts, neighbour, entry);
    hooks.forEach(each -> each.afterTables(facts, neighbour, entry));
    core.counters().discardSplitDelta(entry.batch());
  }

  private void mergeTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {
    for (var schema : facts.tables()) {
      if (core.tables().dropped().contains(schema.tableId())) {
        core.tableApplier().deleteRows(schema, neighbour.keys(), entry);
      } else {
        core.tableApplier().define(schema, entry);
      }
    }
    facts.droppedTables().forEach(tableId -> core.tableApplier().drop(tableId, 0, entry));
    for (var count : facts.counts()) {
      if (core.tables().owner(count.tableId()) != null) {
        core.counters().addMerged(count.tableId(), StoredCount.of(count));
      }
    }
  }

  Outcome cancel(LogCommand.MergeCancel command, ApplyContext entry) {
    var neighbour = command.neighbour();
    if (neighbour != null && (last == null || (last.settled() && last.jobId() < command.jobId()))) {
      // The neighbour is frozen only for a merge that has begun, so it needs no notification.
      var unstarted = MergeState.begun(command.jobId(), neighbour);
      save(unstarted.ended(State.CANCELLED, command.why()).asSettled(), entry);
      return new Outcome.Done();
    }
    if (last == null || last.jobId() != command.jobId() || last.state() == State.COMMITTED) {
      return new Outcome.Stale("There is nothing to be cancelled.");
    }
    if (last.open()) {
      entry.batch().deleteKeys(last.range().keys());
      for (var part : parts.values()) {
        if (part.copied() && CopyKeys.isQueueRow(part.start())) {
          CopyKeys.delete(entry.batch(), part.start(), part.end());
        }
      }
      deleteParts(entry);
      save(last.ended(State.CANCELLED, command.why()), entry);
    }
    return new Outcome.Done();
  }

  Outcome settled(LogCommand.MergeSettled command, ApplyContext entry) {
    if (last == null || last.jobId() != command.jobId() || last.open()) {
      return new Outcome.Stale("There is nothing to be settled.");
    }
    save(last.asSettled(), entry);
    return new Outcome.Done();
  }

  private @Nullable String rejectionReason(long jobId, long n) {
    if (last == null || last.jobId() != jobId || !last.open()) {
      return "The merge is not under way.";
    }
    return last.n() == n ? null : "Something else was copied meanwhile.";
  }

  private void save(MergeState state, ApplyContext entry) {
    last = state;
    entry.batch().put(MergeFeature.STATE, state.encode());
    core.setMerging(!state.settled());
  }

  private void save(StoredPart part, ApplyContext entry) {
    parts.put(part.start(), part);
    entry.batch().put(MergeFeature.PART, MergeFeature.PART.key(part.start()), part.encode());
  }

  private void deleteParts(ApplyContext entry) {
    parts.clear();
    entry.batch().deleteRange(MergeFeature.PART, MergeFeature.PART.key(), MergeFeature.PART.end());
  }
}
