package dev.stator.model.transaction;

/**
 * An attempt's exclusive right to commit a token in the partition of its items.
 *
 * @param decision the attempt, with the key of the ledger row that decides it
 * @param notAfterMillis the attempt's deadline, by the clock of that row's partition
 */
public record TokenClaim(TransactionId decision, long notAfterMillis) {}
