package dev.stator.storage.dedup;

import dev.stator.model.Bytes;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.testing.GoldenBytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of deduplication rows. */
class DedupGoldenTest {

  @Test
  void storedBytesAreUnchanged() throws IOException {
    var golden = GoldenBytes.open("dedup");
    golden.check(
        "outcomes, format 1",
        outcomes(SdkAttempt.UNKNOWN, SdkAttempt.UNKNOWN),
        OutcomeRow::encode,
        OutcomeRow::decode);
    golden.check(
        "outcomes, format 2",
        outcomes(new SdkAttempt.First(8), SdkAttempt.RETRY),
        OutcomeRow::encode,
        OutcomeRow::decode);
    var vectors =
        new IndexEffects(List.of(), List.of(), 0, List.of(new IndexEffects.VectorBytes(5, 1024)));
    var applied = new Outcome.Applied(null, null, 1, 2, 3, vectors);
    golden.check(
        "outcome with vector bytes",
        List.of(new OutcomeRow.Remembered(1, 2, 3, 4, applied, new SdkAttempt.First(8))),
        OutcomeRow::encode,
        OutcomeRow::decode);
    var metered =
        new Outcome.Applied(
            null,
            null,
            1,
            2,
            3,
            new IndexEffects(List.of(), List.of(), 0, vectors.vectorBytes(), 6));
    golden.check(
        "outcome with table units",
        List.of(new OutcomeRow.Remembered(1, 2, 3, 4, metered, new SdkAttempt.First(8))),
        OutcomeRow::encode,
        OutcomeRow::decode);
    golden.requireEveryCaseOf(SdkAttempt.class);
    golden.verify();
  }

  private static List<OutcomeRow.Remembered> outcomes(SdkAttempt first, SdkAttempt second) {
    var effects = new IndexEffects(List.of(4), List.of(new IndexEffects.GlobalUnits(5, 6)), 7);
    var full = new Outcome.Applied(Bytes.utf8("before"), Bytes.utf8("after"), 1, 2, 3, effects);
    var plain = new Outcome.Applied(null, null, 1, 2, 3);
    return List.of(
        new OutcomeRow.Remembered(1, 2, 3, 4, full, first),
        new OutcomeRow.Remembered(1, 2, 3, 4, plain, second));
  }
}
