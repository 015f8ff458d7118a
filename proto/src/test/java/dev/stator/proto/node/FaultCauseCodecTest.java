package dev.stator.proto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.recovery.FaultCause;
import dev.stator.model.recovery.ReplicaState;
import dev.stator.proto.recovery.RecoveryCodec;
import dev.stator.proto.wire.ReplicaStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultCauseCodecTest {
  @Test
  void aCauseDoesNotDependOnTheText() {
    for (var cause :
        List.of(FaultCause.OTHER, FaultCause.NEWER_RELEASE, FaultCause.missingKey(7))) {
      var report = decode("any text").withCause(cause);
      assertEquals(report, NodeCodec.decode(NodeCodec.encode(report)));
      var state =
          ReplicaState.closed("n1", 1, ReplicaState.Condition.WAITING, "any text").withCause(cause);
      assertEquals(state, RecoveryCodec.decode(RecoveryCodec.encode(state)));
    }
  }

  @Test
  void theTextsOfEarlierReleasesAreRead() {
    assertEquals(
        FaultCause.missingKey(7),
        decode("The replica needs a data key that the node has not loaded (key ID 7).").cause());
    assertEquals(
        FaultCause.missingKey(0),
        decode("The replica needs a data key, and the node has not received the cluster key")
            .cause());
    assertEquals(
        FaultCause.NEWER_RELEASE, decode("Partition 1 needs a newer release of Stator").cause());
    assertEquals(FaultCause.OTHER, decode("checksum mismatch").cause());
  }

  private static ReplicaReport decode(String fault) {
    return NodeCodec.decode(ReplicaStatus.newBuilder().setFault(fault).build());
  }
}
