package dev.stator.chaos.sim.model;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.LogCommand.CopiedPart;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.merge.StoredPart;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The reference model of merges, for the surviving (left) and the frozen (right) partition.
 *
 * <p>It records only the digests of copied parts. At the commit, {@link PartitionModel} takes the
 * rows from the neighbour's model, so any error in the copy shows as a difference from the
 * replicas.
 */
public final class MergeModel {
  private static final Outcome DONE = new Outcome.Done();

  private enum Phase {
    OPEN,
    COMMITTED,
    CANCELLED
  }

  /** The last merge into this partition. */
  private static final class Merge {
    private final long jobId;
    private final PartitionRecord neighbour;
    private Phase phase = Phase.OPEN;
    private boolean settled;
    private long copies;
    private long outcomes;

    Merge(long jobId, PartitionRecord neighbour) {
      this.jobId = jobId;
      this.neighbour = neighbour;
    }

    boolean waitsFor(long job, long n) {
      return jobId == job && phase == Phase.OPEN && copies == n;
    }
  }

  private enum FreezeState {
    FROZEN,
    THAWED,
    RETIRED
  }

  /** The last merge of this partition into another. */
  private record Freeze(long jobId, FreezeState state) {
    public boolean frozen() {
      return state != FreezeState.THAWED;
    }
  }

  private final TreeMap<Bytes, StoredPart> parts = new TreeMap<>();
  private @Nullable Merge merge;
  private @Nullable Freeze freeze;

  public boolean frozen() {
    return freeze != null && freeze.frozen();
  }

  /**
   * Whether a merge into this partition has begun, and the neighbour does not know its result yet.
   */
  public boolean inProgress() {
    return merge != null && !merge.settled;
  }

  /** Whether the job's merge has begun, and is neither committed nor cancelled. */
  public boolean isOpen(long jobId) {
    return merge != null && merge.jobId == jobId && merge.phase == Phase.OPEN;
  }

  /** Returns the right partition of the current or last merge. */
  public long neighbourId() {
    return Objects.requireNonNull(merge).neighbour.partitionId();
  }

  /** Whether a frozen partition applies the command. */
  static boolean allowedWhileFrozen(ModelOperation operation) {
    return switch (operation) {
      case ModelOperation.Write _, ModelOperation.SetTable _, ModelOperation.DropTable _ -> false;
      case ModelOperation.PrepareSplit _, ModelOperation.Split _, ModelOperation.CancelSplit _ ->
          false;
      case ModelOperation.Verify _, ModelOperation.SplitDone _ -> true;
      case ModelOperation.Background(var body) -> body instanceof LogCommand.IndexesShipped;
      case ModelOperation.MergeStep(var body) ->
          body instanceof LogCommand.Freeze
              || body instanceof LogCommand.Unfreeze
              || body instanceof LogCommand.Retire
              || body instanceof LogCommand.MergeSettled;
    };
  }

  /**
   * @param term the term of the command's log entry
   */
  Outcome applyCommand(LogCommand.Body step, long epoch, long term, PartitionModel model) {
    boolean sameEpoch = epoch == model.range().rangeEpoch();
    var moved = new Outcome.Moved(model.range().rangeEpoch());
    return switch (step) {
      case LogCommand.MergeBegin begin -> sameEpoch ? answer(begin(begin, model)) : moved;
      case LogCommand.MergeRows(var jobId, var n, var part) -> answer(rows(jobId, n, part));
      case LogCommand.MergeOutcomes(var jobId, var n, var _) -> answer(outcomes(jobId, n, model));
      case LogCommand.MergeCommit commit -> sameEpoch ? answer(commit(commit, model)) : moved;
      case LogCommand.MergeCancel cancel -> answer(cancel(cancel));
      case LogCommand.MergeSettled(var jobId) -> answer(settled(jobId));
      case LogCommand.Freeze freezing -> sameEpoch ? answer(freeze(freezing, term, model)) : moved;
      case LogCommand.Unfreeze(var jobId) -> answer(unfreeze(jobId));
      case LogCommand.Retire(var jobId, var _) -> answer(retire(jobId));
      default -> throw new IllegalStateException(step.toString());
    };
  }

  private static Outcome answer(boolean done) {
    return done ? DONE : PartitionModel.STALE;
  }

  // --- Surviving partition ---

  private boolean begin(LogCommand.MergeBegin begin, PartitionModel model) {
    var last = merge;
    if (last != null && last.jobId == begin.jobId()) {
      return last.phase == Phase.OPEN;
    }
    boolean busy = model.hasOpenChild() || (last != null && !last.settled);
    boolean late = last != null && last.jobId > begin.jobId();
    var neighbour = begin.neighbour();
    if (busy || late || !Objects.equals(model.range().end(), neighbour.start())) {
      return false;
    }
    merge = new Merge(begin.jobId(), neighbour);
    put(neighbour.start(), neighbour.end(), Bytes.EMPTY);
    return true;
  }

  private boolean rows(long jobId, long n, CopiedPart part) {
    var now = merge;
    if (now == null || !now.waitsFor(jobId, n)) {
      return false;
    }
    for (var other : List.copyOf(parts.values())) {
      if (other.overlaps(part.start(), part.end())) {
        parts.remove(other.start());
        if (other.start().compareTo(part.start()) < 0) {
          put(other.start(), part.start(), Bytes.EMPTY);
        }
        boolean behind =
            part.end() != null && (other.end() == null || other.end().compareTo(part.end()) > 0);
        if (behind) {
          put(Objects.requireNonNull(part.end()), other.end(), Bytes.EMPTY);
        }
      }
    }
    put(part.start(), part.end(), part.digest());
    now.copies++;
    return true;
  }

  private void put(Bytes start, @Nullable Bytes end, Bytes digest) {
    parts.put(start, new StoredPart(start, end, digest));
  }

  /**
   * Copies the neighbour's remaining deduplication records, except those that both partitions have.
   */
  private boolean outcomes(long jobId, long n, PartitionModel model) {
    var now = merge;
    if (now == null || !now.waitsFor(jobId, n)) {
      return false;
    }
    var all = model.other(now.neighbour.partitionId()).dedup().all();
    for (var done : all.subList((int) now.outcomes, all.size())) {
      model.importRequest(done);
    }
    model.holdRequests();
    now.outcomes = all.size();
    now.copies++;
    return true;
  }

  private boolean commit(LogCommand.MergeCommit commit, PartitionModel model) {
    var now = merge;
    if (now == null
        || !now.waitsFor(commit.jobId(), commit.n())
        || now.outcomes != commit.facts().outcomes()
        || !PartDigest.over(parts.values()).equals(commit.digest())) {
      return false;
    }
    model.absorb(model.other(now.neighbour.partitionId()), commit);
    parts.clear();
    now.phase = Phase.COMMITTED;
    return true;
  }

  private boolean cancel(LogCommand.MergeCancel cancel) {
    var now = merge;
    var neighbour = cancel.neighbour();
    if (neighbour != null && (now == null || (now.settled && now.jobId < cancel.jobId()))) {
      merge = new Merge(cancel.jobId(), neighbour);
      merge.phase = Phase.CANCELLED;
      merge.settled = true;
      return true;
    }
    if (now == null || now.jobId != cancel.jobId() || now.phase == Phase.COMMITTED) {
      return false;
    }
    if (now.phase == Phase.OPEN) {
      parts.clear();
      now.phase = Phase.CANCELLED;
    }
    return true;
  }

  private boolean settled(long jobId) {
    var now = merge;
    if (now == null || now.jobId != jobId || now.phase == Phase.OPEN) {
      return false;
    }
    now.settled = true;
    return true;
  }

  // --- Frozen partition ---

  private boolean freeze(LogCommand.Freeze freezing, long term, PartitionModel model) {
    var last = freeze;
    if (last != null && last.jobId == freezing.jobId() && last.state == FreezeState.FROZEN) {
      return true;
    }
    boolean late = last != null && (last.frozen() || last.jobId >= freezing.jobId());
    if (term != freezing.fencedTerm() || late || model.hasOpenChild() || inProgress()) {
      return false;
    }
    freeze = new Freeze(freezing.jobId(), FreezeState.FROZEN);
    return true;
  }

  private boolean unfreeze(long jobId) {
    var last = freeze;
    if (last == null || last.jobId < jobId || last.state == FreezeState.FROZEN) {
      if (last != null && last.frozen() && last.jobId != jobId) {
        return false;
      }
      freeze = new Freeze(jobId, FreezeState.THAWED);
      return true;
    }
    return last.state != FreezeState.RETIRED;
  }

  private boolean retire(long jobId) {
    if (freeze == null || freeze.jobId != jobId || !freeze.frozen()) {
      return false;
    }
    freeze = new Freeze(jobId, FreezeState.RETIRED);
    return true;
  }

  /** Describes the state, for violation messages. */
  @Override
  public String toString() {
    var last = merge;
    return (last == null
            ? ""
            : "merge " + last.jobId + " of " + last.neighbour.partitionId() + " " + last.phase)
        + (last != null && last.settled ? ", settled" : "")
        + (freeze == null ? "" : " " + freeze);
  }
}
