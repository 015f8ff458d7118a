package dev.stator.runtime.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.security.Security;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusLimitTest {
  private static final MethodDescriptor<String, String> REFUSE =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("test/Refuse")
          .build();

  @Test
  void aRefusalThatQuotesALongTextReachesTheCaller() throws IOException {
    var service =
        ServerServiceDefinition.builder("test")
            .addMethod(
                REFUSE,
                ServerCalls.asyncUnaryCall((text, reply) ->
                    reply.onError(Status.FAILED_PRECONDITION.withDescription(text).asException())))
            .build();
    try (var server = GrpcServer.start("127.0.0.1", 0, Security.NONE, () -> service);
        var channels = new GrpcChannels()) {
      var address = "127.0.0.1:" + server.port();
      assertEquals("a".repeat(6_000), refusal(channels, address, "a".repeat(6_000)));
      for (var unit : List.of("a", "%", "\n", "\u4e16", "\ud83d\ude00")) {
        var description = refusal(channels, address, unit.repeat(20_000));
        assertTrue(description.startsWith(unit.repeat(300)), description);
        assertTrue(description.endsWith(unit + "..."), description);
      }
    }
  }

  private static String refusal(GrpcChannels channels, String address, String text) {
    var error =
        assertThrows(
            StatusRuntimeException.class,
            () ->
                ClientCalls.blockingUnaryCall(
                    channels.to(address), REFUSE, CallOptions.DEFAULT, text));
    assertEquals(Status.Code.FAILED_PRECONDITION, error.getStatus().getCode());
    return error.getStatus().getDescription();
  }
}
