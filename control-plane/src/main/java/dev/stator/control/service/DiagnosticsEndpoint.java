package dev.stator.control.service;

import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.DiagnosticsServiceGrpc;
import dev.stator.proto.wire.ListRoutersReply;
import dev.stator.proto.wire.ListRoutersRequest;
import dev.stator.proto.wire.ProcessFactsMessage;
import dev.stator.proto.wire.ReadHealthReply;
import dev.stator.proto.wire.ReadHealthRequest;
import dev.stator.proto.wire.RouterFactsMessage;
import dev.stator.proto.wire.RouterHeartbeatReply;
import dev.stator.proto.wire.RouterHeartbeatRequest;
import dev.stator.rpc.diagnostics.FactsCollector;
import dev.stator.rpc.diagnostics.FindingCodec;
import dev.stator.rpc.diagnostics.KnownRouter;
import dev.stator.rpc.diagnostics.KnownRouters;
import dev.stator.rpc.health.HealthMonitor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Serves a member's facts and health report, and forwards requests to the routers that are attached
 * to it.
 */
public final class DiagnosticsEndpoint extends DiagnosticsServiceGrpc.DiagnosticsServiceImplBase {
  private static final int ROUTERS_MAX = 10_000;
  private static final int NAME_CHARS_MAX = 300;
  private static final Pattern HOST_AND_PORT = Pattern.compile(".+:\\d{1,5}");

  /** Includes requests whose caller has given up, so a paused router's stream stays bounded. */
  private static final int UNANSWERED_MAX = 64;

  private static final Duration SURVEY_WAIT = Duration.ofSeconds(1);

  private final FactsCollector facts;
  private final HealthMonitor health;
  private final KnownRouters known = new KnownRouters(System::nanoTime);
  private final long instance = ThreadLocalRandom.current().nextLong();
  private final AtomicLong ids = new AtomicLong();
  private final Map<Long, RouterStream> routers = new ConcurrentHashMap<>();

  public DiagnosticsEndpoint(FactsCollector facts, HealthMonitor health) {
    this.health = health;
    this.facts = facts;
  }

  @Override
  public void diagnoseMember(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
    reply.onNext(facts.answer(request));
    reply.onCompleted();
  }

  @Override
  public StreamObserver<RouterFactsMessage> attachRouter(StreamObserver<DiagnoseRequest> requests) {
    return new RouterStream(requests, CallerAddress.current());
  }

  @Override
  public void routerHeartbeat(
      RouterHeartbeatRequest request, StreamObserver<RouterHeartbeatReply> reply) {
    String address = request.getApiAddress();
    if (address.length() > NAME_CHARS_MAX || !HOST_AND_PORT.matcher(address).matches()) {
      reply.onError(
          Status.INVALID_ARGUMENT
              .withDescription("the API address must be host:port")
              .asRuntimeException());
      return;
    }
    String unique = KnownRouter.uniqueAddress(address, CallerAddress.current());
    known.record(unique, request.getInstance(), request.getStopping(), request.getReady());
    boolean othersReady = !request.getReady() && known.areMostOthersReady(unique);
    reply.onNext(
        RouterHeartbeatReply.newBuilder()
            .setOthersReady(othersReady)
            .setInstance(instance)
            .setMonotonicNanos(System.nanoTime())
            .setWallMillis(System.currentTimeMillis())
            .build());
    reply.onCompleted();
  }

  @Override
  public void listRouters(ListRoutersRequest request, StreamObserver<ListRoutersReply> reply) {
    var list = ListRoutersReply.newBuilder();
    routers.values().forEach(router -> list.addRouters(router.description));
    known.list().forEach(router -> list.addKnown(router.encode()));
    reply.onNext(list.build());
    reply.onCompleted();
  }

  @Override
  public void diagnoseRouter(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
    // Members may call this too, and only administrators may read files.
    forwardToRouter(request.toBuilder().clearFile().build(), reply);
  }

  @Override
  public void readMemberFile(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
    reply.onNext(facts.files().answer(request));
    reply.onCompleted();
  }

  @Override
  public void readRouterFile(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
    forwardToRouter(request, reply);
  }

  private void forwardToRouter(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
    var router = routers.get(request.getRouterId());
    if (router == null) {
      reply.onError(unavailable("the router has disconnected"));
    } else {
      router.forward(request, reply);
    }
  }

  @Override
  public void readSlowRequests(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
    diagnoseRouter(
        DiagnoseRequest.newBuilder()
            .setRouterId(request.getRouterId())
            .setSlowRequests(request.getSlowRequests())
            .setClockOnly(true) // a router of an older release then runs no probes
            .build(),
        reply);
  }

  @Override
  public void readHealth(ReadHealthRequest request, StreamObserver<ReadHealthReply> reply) {
    var report = health.report(SURVEY_WAIT);
    reply.onNext(
        report == null
            ? ReadHealthReply.getDefaultInstance()
            : ReadHealthReply.newBuilder()
                .setSurveyed(true)
                .addAllFindings(FindingCodec.encode(report.findings()))
                .build());
    reply.onCompleted();
  }

  private static StatusRuntimeException unavailable(String description) {
    return Status.UNAVAILABLE.withDescription(description).asRuntimeException();
  }

  private final class RouterStream implements StreamObserver<RouterFactsMessage> {
    private final long id = ids.incrementAndGet();
    private final StreamObserver<DiagnoseRequest> requests;
    private final Map<Long, StreamObserver<ProcessFactsMessage>> unanswered = new HashMap<>();
    private volatile ListRoutersReply.Router description;
    private boolean ended;

    RouterStream(StreamObserver<DiagnoseRequest> requests, String sourceIp) {
      this.requests = requests;
      this.description =
          ListRoutersReply.Router.newBuilder().setRouterId(id).setSourceIp(sourceIp).build();
      // With a handler, sending on a cancelled stream does nothing instead of throwing.
      ((ServerCallStreamObserver<DiagnoseRequest>) requests).setOnCancelHandler(this::end);
    }

    synchronized void forward(DiagnoseRequest request, StreamObserver<ProcessFactsMessage> reply) {
      if (ended || unanswered.size() >= UNANSWERED_MAX) {
        reply.onError(unavailable("the router does not answer"));
        return;
      }
      long requestId = ids.incrementAndGet();
      unanswered.put(requestId, reply);
      requests.onNext(request.toBuilder().setRequestId(requestId).build());
    }

    @Override
    public synchronized void onNext(RouterFactsMessage message) {
      var reply = unanswered.remove(message.getRequestId());
      if (reply != null) {
        reply.onNext(message.getFacts());
        reply.onCompleted();
      } else if (!ended && message.getRequestId() == 0) {
        register(message);
      }
    }

    private void register(RouterFactsMessage greeting) {
      if (routers.size() >= ROUTERS_MAX
          || Math.max(greeting.getName().length(), greeting.getApiAddress().length())
              > NAME_CHARS_MAX) {
        end();
        requests.onError(unavailable("too many routers, or too long a name"));
        return;
      }
      description =
          description.toBuilder()
              .setName(greeting.getName())
              .setApiAddress(greeting.getApiAddress())
              .build();
      routers.put(id, this);
    }

    @Override
    public void onError(Throwable error) {
      end();
    }

    @Override
    public synchronized void onCompleted() {
      if (!ended) {
        end();
        requests.onCompleted();
      }
    }

    private synchronized void end() {
      ended = true;
      routers.remove(id);
      unanswered
          .values()
          .forEach(reply -> reply.onError(unavailable("the router has disconnected")));
      unanswered.clear();
    }
  }
}
