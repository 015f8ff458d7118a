package dev.stator.model.recovery;

/**
 * Tells a promoted survivor which of its merges have ended.
 *
 * @param term that of the recovery
 * @param endedBeforeJobId no merge of the partition with a lower job ID is running
 * @param mayUnfreeze whether the left neighbour has not committed such a merge, and never will
 */
public record ResumeOrder(
    long partitionId, long term, long endedBeforeJobId, boolean mayUnfreeze) {}
