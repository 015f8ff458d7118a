package dev.stator.storage.partition;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.log.LogCommand.CopiedFacts;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.PartitionStore;
import java.util.List;

/** What a feature does in a merge, beyond the rules of its row families. */
public interface MergeHooks {
  /** For a feature that has no family with the rule REWRITTEN. */
  MergeHooks NONE =
      new MergeHooks() {
        @Override
        public void export(PartitionStore store, MergeFactsBuilder facts) {}

        @Override
        public void beforeTables(CopiedFacts facts, ApplyContext entry) {}

        @Override
        public void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry) {}
      };

  /**
   * Describes the right partition's state. It runs on any thread, so it must use only its
   * arguments.
   */
  void export(PartitionStore store, MergeFactsBuilder facts);

  /**
   * Whether the survivor still has work for the neighbour's keys from before a split. The leader
   * does not begin the merge until it is done. It runs on any thread, so it must use only its
   * arguments.
   */
  default boolean delaysMerge(PartitionStore survivor, KeyRange neighbour) {
    return false;
  }

  /**
   * Adapts the neighbour's facts to a survivor whose lost entries may have committed this merge
   * already. Runs on its leader.
   */
  default CopiedFacts forRecoveredSurvivor(
      PartitionStore survivor, CopiedFacts facts, long sequenceGap) {
    return facts;
  }

  /** Adapts the neighbour's facts to a survivor that has lost its rows. Runs on its leader. */
  default CopiedFacts forRefilledSurvivor(PartitionStore survivor, CopiedFacts facts) {
    return facts;
  }

  /**
   * Called on the survivor in the entry that commits the merge, before the neighbour's schemas and
   * drops are applied.
   */
  void beforeTables(CopiedFacts facts, ApplyContext entry);

  /** Called in the same entry, after them. */
  void afterTables(CopiedFacts facts, StoredRange neighbour, ApplyContext entry);

  /**
   * The hooks of a feature whose queue is COPIED. The queue's keys start with the ID of the
   * partition that created them.
   */
  interface WithQueue extends MergeHooks {
    /** Returns the partitions that created the right partition's rows. */
    List<Long> origins(CopiedFacts facts);

    /** Returns the keys of all rows that one partition created. */
    KeyRange keysOf(long origin);
  }

  /**
   * The hooks of a feature whose state is too large for one command. It is copied in pages while
   * the right partition is frozen. The records of such features follow each other in the order of
   * the features.
   */
  interface WithPages extends MergeHooks {
    /** Returns the records after the first {@code skipped}. It runs on any thread. */
    Bytes exportPage(PartitionStore store, long skipped);

    /** Returns how many records the pages have in all. It runs on any thread. */
    long countRecords(PartitionStore store);

    /** Whether a page has this feature's format. */
    boolean owns(Bytes page);

    int recordsIn(Bytes page);

    void importPage(Bytes page, ApplyContext entry);
  }
}
