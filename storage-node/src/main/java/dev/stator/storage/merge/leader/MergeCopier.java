package dev.stator.storage.merge.leader;

import dev.stator.model.Bytes;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.admission.BackgroundPacer;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.StoredPart;
import dev.stator.storage.replica.OpenReplica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** Copies the right partition of a merge through the left partition's log. Used by one thread. */
final class MergeCopier {
  /** The most passes over changed parts before the neighbour is frozen. */
  private static final int PASSES_MAX = 5;

  /** This many changed parts can be copied during the freeze without prolonging it noticeably. */
  private static final int FEW_PARTS = 2;

  private final long jobId;
  private final long neighbourId;
  private final OpenReplica replica;
  private final NeighbourReplicas neighbour;
  private final MergeProposer proposer;
  private final MergeControl control;
  private long copies;

  MergeCopier(
      MergeOrder order,
      OpenReplica replica,
      NeighbourReplicas neighbour,
      MergeProposer proposer,
      MergeControl control)
      throws JobAttemptException {
    this.jobId = order.jobId();
    this.neighbourId = order.right().partitionId();
    this.replica = replica;
    this.neighbour = neighbour;
    this.proposer = proposer;
    this.control = control;
    this.copies = proposer.state().n();
  }

  /** Returns the number of copy commands of this merge, including those of earlier attempts. */
  long copies() {
    return copies;
  }

  /**
   * Copies the missing parts, and then the changed ones until few are left. Only the first pass
   * yields to requests, because a slow later pass leaves more for the freeze.
   */
  void copyWhileServing(BackgroundPacer.Work work)
      throws JobAttemptException, InterruptedException {
    for (var part : parts()) {
      if (!part.copied()) {
        copy(part, work::paceStep);
      }
    }
    for (int pass = 0; pass < PASSES_MAX && copyChanged() > FEW_PARTS; pass++) {
      control.progress("copies the rows that have changed");
    }
  }

  /** Makes the copy exact, and copies the deduplication records. */
  void copyWhileFrozen() throws JobAttemptException, InterruptedException {
    while (copyChanged() > 0) {
      control.progress("copies the final changes");
    }
    while (true) {
      long imported = proposer.state().outcomes();
      var page = neighbour.read(node -> node.copyOutcomes(neighbourId, imported)).content();
      if (MergeSource.isEmpty(page, replica.state().features())) {
        return;
      }
      proposer.propose(new LogCommand.MergeOutcomes(jobId, copies++, page));
    }
  }

  private void copy(StoredPart part, Runnable pace)
      throws JobAttemptException, InterruptedException {
    var start = part.start();
    Bytes end;
    do {
      proposer.cancelIfRequested();
      control.progress("has copied " + copies + " times");
      var from = start;
      var copied = neighbour.read(node -> node.copyPart(neighbourId, from, part.end())).content();
      proposer.propose(new LogCommand.MergeRows(jobId, copies++, copied));
      pace.run();
      end = copied.end();
      start = end == null ? start : end;
    } while (!Objects.equals(end, part.end()));
  }

  /** Copies the parts whose digests differ from the neighbour's, and returns their number. */
  private int copyChanged() throws JobAttemptException, InterruptedException {
    var changed = new ArrayList<StoredPart>();
    for (var group : groupAdjacent(parts())) {
      var starts = group.stream().map(StoredPart::start).toList();
      var digests =
          neighbour
              .read(node -> node.copyDigests(neighbourId, starts, group.getLast().end()))
              .content();
      for (int i = 0; i < group.size(); i++) {
        if (!group.get(i).digest().equals(digests.get(i))) {
          changed.add(group.get(i));
        }
      }
    }
    for (var part : changed) {
      copy(part, () -> {});
    }
    return changed.size();
  }

  private Collection<StoredPart> parts() {
    return MergeFeature.parts(replica.state().store()).values();
  }

  private static List<List<StoredPart>> groupAdjacent(Collection<StoredPart> parts) {
    var groups = new ArrayList<List<StoredPart>>();
    for (var part : parts) {
      var end = groups.isEmpty() ? null : groups.getLast().getLast().end();
      if (end == null || !end.equals(part.start())) {
        groups.add(new ArrayList<>());
      }
      groups.getLast().add(part);
    }
    return groups;
  }
}
