package dev.stator.rpc.diagnostics;

import dev.stator.model.timing.SlowRequestPage;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.DiagnosticsServiceGrpc;
import dev.stator.rpc.diagnostics.DiagnosticsClient.AttachedRouter;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.function.Function;

/** Reads a router's slow-request log through the member that it is attached to. Thread-safe. */
public final class SlowRequestClient {

  private final Function<String, Channel> channels;

  /** The result of asking one router. */
  public sealed interface Answer {}

  public record Answered(SlowRequestPage page) implements Answer {}

  public record Failed(String error) implements Answer {}

  public SlowRequestClient(Function<String, Channel> channels) {
    this.channels = channels;
  }

  /** Blocks for at most {@code timeout}. */
  public Answer read(AttachedRouter router, SlowRequestQuery query, Duration timeout) {
    var request =
        DiagnoseRequest.newBuilder()
            .setRouterId(router.id())
            .setSlowRequests(SlowRequestCodec.encode(query));
    try {
      var reply =
          DiagnosticsServiceGrpc.newBlockingStub(channels.apply(router.member()))
              .withDeadlineAfter(timeout)
              .readSlowRequests(request.build());
      return reply.hasSlowRequests()
          ? new Answered(SlowRequestCodec.decode(reply.getSlowRequests()))
          : new Failed("the router runs an older release");
    } catch (StatusRuntimeException e) {
      return new Failed(
          switch (e.getStatus().getCode()) {
            case UNIMPLEMENTED -> "the member " + router.member() + " runs an older release";
            case DEADLINE_EXCEEDED -> "no reply in time";
            default -> DiagnosticsClient.explain(e);
          });
    }
  }
}
