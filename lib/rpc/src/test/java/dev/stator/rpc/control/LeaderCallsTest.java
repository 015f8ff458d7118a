package dev.stator.rpc.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.runtime.grpc.GrpcChannels;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderCallsTest {
  /** A timeout of zero leaves one attempt, as a hung member does for any short timeout. */
  @Test
  void aCallThatTimesOutLeadsTheNextOneToAnotherMember() {
    var members = List.of("127.0.0.1:1", "127.0.0.1:2");
    var asked = new ArrayList<String>();
    try (var channels = new GrpcChannels()) {
      var calls =
          new LeaderCalls(
              () -> members,
              address -> {
                asked.add(address);
                return channels.to(address);
              });
      for (int call = 0; call < members.size(); call++) {
        assertThrows(
            ControlPlaneUnavailableException.class,
            () ->
                calls.leader(
                    Duration.ZERO,
                    _ -> {
                      throw Status.DEADLINE_EXCEEDED.asRuntimeException();
                    }));
      }
    }
    assertEquals(members, asked);
  }
}
