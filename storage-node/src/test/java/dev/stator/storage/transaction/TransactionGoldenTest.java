package dev.stator.storage.transaction;

import dev.stator.model.Bytes;
import dev.stator.model.transaction.CommitRecord;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.transaction.TokenClaim;
import dev.stator.model.transaction.TransactionId;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of locks and ledger rows. */
class TransactionGoldenTest {
  @Test
  void storedBytesAreUnchanged() throws IOException {
    var golden = GoldenBytes.open("transaction");
    var ledgerKey = TransactionId.ledgerKey("000000000000", "us-east-1", "token");
    for (var effect : StoredLock.Effect.values()) {
      var item = effect == StoredLock.Effect.PUT ? Bytes.utf8("item") : Bytes.EMPTY;
      golden.check(
          "lock, " + effect,
          new StoredLock(new TransactionId(ledgerKey, 1), 2, 3, 4, effect, item),
          StoredLock::encode,
          StoredLock::decode);
    }
    var aborts = List.of(new LedgerRow.Abort(5, 6));
    var commit =
        new CommitRecord(
            1, Bytes.utf8("hash"), List.of(7), List.of(new LockRef(Bytes.utf8("key"), 3)));
    golden.check("aborted", new LedgerRow(aborts, null, 0), LedgerRow::encode, LedgerRow::decode);
    golden.check(
        "committed", new LedgerRow(aborts, commit, 0), LedgerRow::encode, LedgerRow::decode);
    golden.check(
        "complete",
        new LedgerRow(List.of(), commit.withLocks(List.of()), 8),
        LedgerRow::encode,
        LedgerRow::decode);
    golden.check(
        "executed",
        new LedgerRow(aborts, commit.withLocks(List.of()), 8, Bytes.utf8("outcomes"), null),
        LedgerRow::encode,
        LedgerRow::decode);
    var claim = new TokenClaim(new TransactionId(ledgerKey, 1).withPrefix(Bytes.utf8("item")), 2);
    golden.check(
        "claimed",
        new LedgerRow(aborts, null, 0, Bytes.EMPTY, new LedgerRow.StoredClaim(claim, 9)),
        LedgerRow::encode,
        LedgerRow::decode);
    golden.verify();
  }
}
