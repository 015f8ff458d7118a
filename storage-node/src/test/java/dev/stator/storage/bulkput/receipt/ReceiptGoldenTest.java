package dev.stator.storage.bulkput.receipt;

import dev.stator.model.Bytes;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.bulkput.SettledRecords;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.store.StoreResources;
import dev.stator.storage.store.resources.StoreSizes;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes of receipts, settled records and their pages. */
class ReceiptGoldenTest {
  @Test
  void storedBytesAreUnchanged(@TempDir Path root) throws IOException {
    var golden = GoldenBytes.open("receipt");
    var indexes =
        new IndexEffects(
            List.of(1),
            List.of(new IndexEffects.GlobalUnits(2, 3)),
            4,
            List.of(new IndexEffects.VectorBytes(5, 6)));
    for (var outcome :
        List.<Outcome>of(
            new Outcome.Applied(null, null, 7, 8, 0, indexes),
            new Outcome.ConditionFailed(Commands.item("a", 1), 9),
            new Outcome.Rejected(ErrorCode.VALIDATION, ""))) {
      golden.check(
          outcome.getClass().getSimpleName(),
          outcome,
          ReceiptRows::encodeOutcome,
          ReceiptRows::decodeOutcome);
    }
    var settled =
        new SettledRecords(26, RecordRanges.ofBounds(List.of(0L, RecordRanges.number(1, 2))));
    golden.check("settled", settled, ReceiptRows::encodeSettled, ReceiptRows::decodeSettled);
    golden.check("job attribute", Bytes.utf8(settled.attributes().toString()).toArray());
    try (var resources = StoreResources.open(new StoreSizes(32 << 20, 16 << 20));
        var replica = TestReplica.make(root, resources)) {
      replica.apply(Commands.command(new LogCommand.RaiseSemanticsVersion(4)), Commands.setTable());
      replica.apply(Commands.bulkRecord(Commands.put("a", 1), 2, 3));
      golden.check("page", new MergeSource(replica.current()).page(0).toArray());
    }
    golden.verify();
  }
}
