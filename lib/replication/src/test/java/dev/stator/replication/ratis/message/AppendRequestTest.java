package dev.stator.replication.ratis.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.ratis.history.HistoryMessages;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;

class AppendRequestTest {
  @Test
  void theAddedFieldsAreEncodedAsIfTheRequestHadThem() throws IOException {
    var proto = AppendEntriesRequestProto.newBuilder().setLeaderTerm(3);
    proto.addEntriesBuilder().setIndex(8);
    var fields = HoldFields.recoveryIndexField(7).concat(HistoryMessages.OMITTED.toByteString());

    byte[] bytes = new AppendRequest(proto.build(), fields).encode();

    var parsed = AppendEntriesRequestProto.parseFrom(bytes);
    assertEquals(proto.getEntriesList(), parsed.getEntriesList());
    assertEquals(7, HoldFields.recoveryIndex(parsed));
    assertTrue(HistoryMessages.isOmitted(parsed));
    assertArrayEquals(parsed.toByteArray(), bytes);
  }
}
