package dev.stator.rpc.diagnostics;

import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.DiagnosticsServiceGrpc;
import dev.stator.proto.wire.ListRoutersRequest;
import dev.stator.proto.wire.NodeDiagnosticsServiceGrpc;
import dev.stator.proto.wire.ProcessFactsMessage;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Asks individual processes for their facts. Every call has a deadline. Blocks; thread-safe. */
public final class DiagnosticsClient {
  private static final long QUICK_CALL_SECONDS = 5;
  private static final long FACTS_CALL_SECONDS = 8;

  private static final int CLOCK_SAMPLES = 8;
  private static final int QUICK_CLOCK_SAMPLES = 3;

  private final Function<String, Channel> channels;
  private final boolean quick;

  /** The result of asking one process. */
  public sealed interface Answer {}

  public record Reported(ProcessFacts facts, ClockReading clock) implements Answer {}

  /** The process runs, but its release does not report facts. */
  public record Unsupported() implements Answer {}

  public record Unreachable(String error) implements Answer {
    public static final Unreachable TIMED_OUT = new Unreachable("no reply in time");
  }

  /**
   * A router that is attached to a member.
   *
   * @param member the member's service address
   * @param sourceIp the address from which the router has connected
   */
  public record AttachedRouter(
      String member, long id, String name, String apiAddress, String sourceIp) {}

  /** The routers that one member lists. */
  public record RouterList(List<AttachedRouter> attached, List<KnownRouter> known) {}

  public DiagnosticsClient(Function<String, Channel> channels) {
    this(channels, /* quick= */ false);
  }

  /**
   * @param quick whether processes skip the fsync probe, and test only a sample of the ports
   */
  public DiagnosticsClient(Function<String, Channel> channels, boolean quick) {
    this.channels = channels;
    this.quick = quick;
  }

  public Answer member(String address) {
    return ask(request -> memberStub(address, seconds(request)).diagnoseMember(request));
  }

  public Answer storageNode(String address) {
    return ask(request ->
        NodeDiagnosticsServiceGrpc.newBlockingStub(channels.apply(address))
            .withDeadlineAfter(seconds(request), TimeUnit.SECONDS)
            .diagnoseNode(request));
  }

  /** Reads a storage node's clock once. Throws {@link StatusRuntimeException} on failure. */
  public ClockReading nodeClock(String address, Duration timeout) {
    var request = DiagnoseRequest.newBuilder().setClockOnly(true).build();
    var node =
        NodeDiagnosticsServiceGrpc.newBlockingStub(channels.apply(address))
            .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    return ClockReading.sample(() -> node.diagnoseNode(request).getWallMillis());
  }

  public Answer router(AttachedRouter router) {
    return ask(request ->
        memberStub(router.member(), seconds(request))
            .diagnoseRouter(request.toBuilder().setRouterId(router.id()).build()));
  }

  /** Returns no routers if the member does not respond, or runs an older release. */
  public List<AttachedRouter> routersOf(String member) {
    return routersOf(member, Duration.ofSeconds(QUICK_CALL_SECONDS)).orElse(List.of());
  }

  /** Returns nothing if the member does not respond in time, or runs an older release. */
  public Optional<List<AttachedRouter>> routersOf(String member, Duration timeout) {
    return listRouters(member, timeout).map(RouterList::attached);
  }

  /** Also returns the routers that have sent heartbeats. Empty if the member does not respond. */
  public RouterList listRouters(String member) {
    return listRouters(member, Duration.ofSeconds(QUICK_CALL_SECONDS))
        .orElse(new RouterList(List.of(), List.of()));
  }

  private Optional<RouterList> listRouters(String member, Duration timeout) {
    try {
      var reply =
          DiagnosticsServiceGrpc.newBlockingStub(channels.apply(member))
              .withDeadlineAfter(timeout)
              .listRouters(ListRoutersRequest.getDefaultInstance());
      var attached =
          reply.getRoutersList().stream()
              .map(each ->
                  new AttachedRouter(
                      member,
                      each.getRouterId(),
                      each.getName(),
                      each.getApiAddress(),
                      each.getSourceIp()))
              .toList();
      return Optional.of(
          new RouterList(
              attached, reply.getKnownList().stream().map(KnownRouter::decode).toList()));
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  private DiagnosticsServiceGrpc.DiagnosticsServiceBlockingStub memberStub(
      String address, long seconds) {
    return DiagnosticsServiceGrpc.newBlockingStub(channels.apply(address))
        .withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }

  private static long seconds(DiagnoseRequest request) {
    return request.getClockOnly() ? QUICK_CALL_SECONDS : FACTS_CALL_SECONDS;
  }

  private Answer ask(Function<DiagnoseRequest, ProcessFactsMessage> call) {
    var clockOnly = DiagnoseRequest.newBuilder().setClockOnly(true).build();
    try {
      var clock =
          ClockReading.measure(
              () -> call.apply(clockOnly).getWallMillis(),
              quick ? QUICK_CLOCK_SAMPLES : CLOCK_SAMPLES);
      var facts =
          call.apply(DiagnoseRequest.newBuilder().setClockOnly(quick).setQuick(quick).build());
      return facts.getRelease().isEmpty()
          ? new Unsupported()
          : new Reported(ProcessFacts.decode(facts), clock);
    } catch (StatusRuntimeException e) {
      return switch (e.getStatus().getCode()) {
        case UNIMPLEMENTED -> new Unsupported();
        // Older releases do not answer a control plane member.
        case PERMISSION_DENIED -> quick ? new Unsupported() : new Unreachable(explain(e));
        case DEADLINE_EXCEEDED -> Unreachable.TIMED_OUT;
        default -> new Unreachable(explain(e));
      };
    }
  }

  static String explain(StatusRuntimeException failure) {
    String description = failure.getStatus().getDescription();
    if (description != null && !description.equals("io exception")) {
      return description;
    }
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
  }
}
