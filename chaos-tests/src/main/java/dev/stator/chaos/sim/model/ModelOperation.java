package dev.stator.chaos.sim.model;

import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.LogCommand;

/** A command in the terms of the model. */
public sealed interface ModelOperation {
  /** A write of the item {@code id}, which has a number {@code n} and may have a TTL. */
  sealed interface Write extends ModelOperation {
    int tableId();

    String id();

    Precondition precondition();
  }

  /**
   * @param ttl seconds since 1970, or 0 for none
   */
  record Put(int tableId, String id, long n, long ttl, Precondition precondition)
      implements Write {}

  record Add(int tableId, String id, long n, Precondition precondition) implements Write {}

  record Delete(int tableId, String id, Precondition precondition) implements Write {}

  record SetTable(TableSchema schema) implements ModelOperation {}

  record DropTable(int tableId) implements ModelOperation {}

  record Verify(long verifyId) implements ModelOperation {}

  /** A step of a split or a merge. */
  sealed interface Reshape extends ModelOperation {
    LogCommand.Body body();
  }

  record PrepareSplit(LogCommand.PrepareSplit body) implements Reshape {}

  record Split(LogCommand.Split body) implements Reshape {}

  record CancelSplit(LogCommand.CancelSplit body) implements Reshape {}

  record SplitDone(LogCommand.SplitDone body) implements Reshape {}

  /** A step of a merge, in either of its partitions. */
  record MergeStep(LogCommand.Body body) implements Reshape {}

  /**
   * A command of a leader's background work: index propagation, backfills, TTL or stream trimming.
   */
  record Background(LogCommand.Body body) implements ModelOperation {}

  /** The condition of a write. */
  sealed interface Precondition {
    record Always() implements Precondition {}

    record Absent() implements Precondition {}

    record Present() implements Precondition {}

    /** The item exists and its number is less than {@code n}. */
    record Below(long n) implements Precondition {}
  }
}
