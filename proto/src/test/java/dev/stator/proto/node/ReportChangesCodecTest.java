package dev.stator.proto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.VoterTransition;
import dev.stator.model.recovery.FaultCause;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportChangesCodecTest {
  private static final int FIELDS = 23;
  private static final NodeReport BASE = report(3, new long[FIELDS]);

  @Test
  void everyPairOfChangedFieldsArrives() {
    for (int first = 0; first < FIELDS; first++) {
      for (int second = 0; second < FIELDS; second++) {
        long[] values = new long[FIELDS];
        values[first] = 7;
        var one = replica(values);
        values[second] = 9;
        var next = new NodeReport("n1", 5, List.of(one, BASE.replicas().get(1), replica(values)));
        assertEquals(
            next, ReportChangesCodec.decode(ReportChangesCodec.encode(next, BASE, 1), BASE));
        assertEquals(
            BASE, ReportChangesCodec.decode(ReportChangesCodec.encode(BASE, next, 1), next));
      }
    }
  }

  @Test
  void theOrderOfCountersIsFixed() {
    long[] values = Arrays.copyOf(new long[] {Long.MAX_VALUE, -1, 3, 4, 5, 6, 7}, FIELDS);
    var message = ReportChangesCodec.encode(report(1, values), report(1, new long[FIELDS]), 1);
    assertEquals(
        List.of(127L, Long.MAX_VALUE, -1L, 3L, 4L, 5L, 6L, 7L),
        message.getChanges().getCountersList());
  }

  @Test
  void anIdleFollowerTakesFiveBytes() {
    var next = report(1_000, Arrays.copyOf(new long[] {400, 450}, FIELDS));
    int bytes =
        ReportChangesCodec.encode(next, report(1_000, new long[FIELDS]), 1).getSerializedSize();
    assertTrue(bytes < 5_100, bytes + " bytes");
  }

  @Test
  void aNewReplicaOrAnotherNodeMakesTheReportComplete() {
    for (var next : List.of(report(4, new long[FIELDS]), BASE.with("n2", BASE.replicas()))) {
      assertEquals(NodeCodec.encode(next), ReportChangesCodec.encode(next, BASE, 1));
    }
  }

  @Test
  void changesForAnotherNumberOfReplicasAreRejected() {
    var message = ReportChangesCodec.encode(BASE, BASE, 1);
    for (int replicas : List.of(2, 4)) {
      var other = report(replicas, new long[FIELDS]);
      assertThrows(IllegalArgumentException.class, () -> ReportChangesCodec.decode(message, other));
    }
  }

  private static NodeReport report(int replicas, long[] values) {
    return new NodeReport("n1", 0, Collections.nCopies(replicas, replica(values)));
  }

  /** Derives each field from one value. The first seven are the counters. */
  private static ReplicaReport replica(long[] values) {
    return new ReplicaReport(
        values[7],
        "role" + values[8],
        values[9] == 0 ? null : "n2",
        values[10] == 0,
        values[11],
        values[2],
        values[3],
        List.of("n" + values[12]),
        values[0],
        values[13] == 0,
        values[14],
        values[15] == 0 ? Bytes.EMPTY : Bytes.ofHex("01"),
        values[16] == 0 ? null : Bytes.ofHex("02"),
        values[4],
        values[5],
        values[6],
        "fault" + values[17],
        new SnapshotProgress(false, "s", values[18], 10, ""),
        values[19] == 0 ? 1 : 2,
        values[20] == 0,
        new ReplicaProgress(values[1], values[21] == 0, List.of("n" + values[22]), values[21] == 1),
        values[22] == 0 ? FaultCause.OTHER : FaultCause.missingKey(7),
        values[22] == 0 ? VoterTransition.NONE : VoterTransition.of(List.of("n4"), List.of("n3")));
  }
}
