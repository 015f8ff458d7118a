package dev.stator.storage.dedup;

import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.KeylessReplay;
import dev.stator.storage.partition.Refusals;

/**
 * Answers a write whose request ID is known with its first outcome, and records the outcomes of new
 * writes.
 */
record WriteDeduplicator(DedupTable outcomes)
    implements CommandTable.Interceptor<LogCommand.WriteItem> {
  /**
   * From this version, a write that changes nothing is recorded too. Otherwise a delayed copy of it
   * could undo a later write.
   */
  static final int UNCHANGED_SINCE_VERSION = 4;

  @Override
  public Outcome apply(
      LogCommand command, LogCommand.WriteItem body, ApplyContext entry, CommandTable.Chain next) {
    int limit = command.entryItemBytesMax();
    boolean usesBudget = entry.semanticsVersion() >= KeylessReplay.SINCE_VERSION;
    if (!usesBudget && limit != 0 && outcomes.freshImageBytes() >= limit) {
      return Refusals.ENTRY_FULL;
    }
    var requestId = command.requestId();
    if (requestId.isEmpty()) {
      return next.apply(command, entry);
    }
    if (requestId.length() != DedupTable.REQUEST_ID_BYTES) {
      return Refusals.MALFORMED_REQUEST_ID;
    }
    var rowKey = body.write().rowKey();
    var earlier = outcomes.find(command, rowKey, entry);
    if (earlier != null) {
      return earlier;
    }
    long clockBefore = entry.clock();
    var outcome = next.apply(command, entry);
    boolean recordsSuccess =
        entry.clock() != clockBefore || entry.semanticsVersion() >= UNCHANGED_SINCE_VERSION;
    if (recordsSuccess && outcome instanceof Outcome.Applied applied) {
      long imageBytesBefore = outcomes.freshImageBytes();
      outcomes.remember(command, rowKey, applied, entry);
      // The write is charged for the sizes of its items. Their encoded images can be larger.
      long excess =
          outcomes.freshImageBytes()
              - imageBytesBefore
              - applied.sizeBefore()
              - applied.sizeAfter();
      if (usesBudget && excess > 0) {
        entry.budget().charge(rowKey, excess);
      }
    }
    return outcome;
  }
}
