package dev.stator.coordination.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.TransactionId;
import dev.stator.model.write.ItemWrite;
import java.util.List;

/**
 * One attempt at a write transaction.
 *
 * @param fingerprint a hash of the request's parameters, at most 255 bytes
 * @param notAfterMillis the attempt's deadline, in milliseconds since 1970
 * @param writes up to 100 writes of different items. With none, the attempt only looks up its token
 */
public record WriteTransaction(
    TransactionId id, Bytes fingerprint, long notAfterMillis, List<ItemWrite> writes) {
  public WriteTransaction {
    writes = List.copyOf(writes);
  }

  /** Returns the attempt that replaces this one with another protocol. */
  WriteTransaction nextAttempt() {
    return new WriteTransaction(
        new TransactionId(id.ledgerKey(), id.attempt() + 1), fingerprint, notAfterMillis, writes);
  }
}
