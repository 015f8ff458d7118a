package dev.stator.rpc.diagnostics;

import dev.stator.model.timing.SlowRequestPage;
import dev.stator.model.timing.SlowRequestQuery;
import dev.stator.proto.wire.DiagnoseRequest;
import dev.stator.proto.wire.DiagnosticsServiceGrpc;
import dev.stator.proto.wire.ProcessFactsMessage;
import dev.stator.proto.wire.RouterFactsMessage;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a stream from a router to one control plane member, and answers the requests that the
 * member forwards on it. When the stream ends, it tries the next member. It needs no leader, and
 * members of an older release only reject it.
 */
public final class RouterAttachment implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouterAttachment.class);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);

  private final RouterFactsMessage greeting;
  private final Supplier<List<String>> members;
  private final Function<String, Channel> channels;
  private final FactsCollector facts;
  private final Function<SlowRequestQuery, SlowRequestPage> slowRequests;
  private final BackgroundLoop loop =
      BackgroundLoop.virtual("diagnostics", this::attachToNext).withoutDeadline();
  private long turn;

  private RouterAttachment(
      String name,
      String apiAddress,
      Supplier<List<String>> members,
      Function<String, Channel> channels,
      FactsCollector facts,
      Function<SlowRequestQuery, SlowRequestPage> slowRequests) {
    this.greeting = RouterFactsMessage.newBuilder().setName(name).setApiAddress(apiAddress).build();
    this.members = members;
    this.channels = channels;
    this.facts = facts;
    this.slowRequests = slowRequests;
  }

  /**
   * @param name the name under which the router watches the cluster map
   */
  public static RouterAttachment start(
      String name,
      String apiAddress,
      Supplier<List<String>> members,
      Function<String, Channel> channels,
      FactsCollector facts,
      Function<SlowRequestQuery, SlowRequestPage> slowRequests) {
    var attachment = new RouterAttachment(name, apiAddress, members, channels, facts, slowRequests);
    attachment.loop.start();
    return attachment;
  }

  private Duration attachToNext() throws InterruptedException {
    var addresses = members.get();
    attach(addresses.get(Math.floorMod(turn++, addresses.size())));
    return RETRY_DELAY;
  }

  private void attach(String address) throws InterruptedException {
    try (var context = Context.ROOT.withCancellation()) {
      var requests = new Requests();
      var stub = DiagnosticsServiceGrpc.newStub(channels.apply(address));
      context.run(() -> requests.replies.complete(stub.attachRouter(requests)));
      requests.send(greeting);
      requests.awaitEnd();
    } catch (ExecutionException | RuntimeException e) {
      UnexpectedExceptions.check("diagnostics", e);
      LOG.debug("The diagnostics stream to {} ended: {}", address, e.toString());
    }
  }

  private ProcessFactsMessage answer(DiagnoseRequest request) {
    if (request.hasFile()) {
      return facts.files().answer(request);
    }
    if (!request.hasSlowRequests()) {
      return facts.answer(request);
    }
    var page = slowRequests.apply(SlowRequestCodec.decode(request.getSlowRequests()));
    return ProcessFactsMessage.newBuilder().setSlowRequests(SlowRequestCodec.encode(page)).build();
  }

  /** The member limits the number of unanswered requests. */
  private final class Requests implements StreamObserver<DiagnoseRequest> {
    final CompletableFuture<StreamObserver<RouterFactsMessage>> replies = new CompletableFuture<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean asked;

    /**
     * Also returns if the member hangs after accepting the connection, which no keepalive detects.
     */
    void awaitEnd() throws InterruptedException, ExecutionException {
      try {
        ended.get(CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        if (asked || ((ClientCallStreamObserver<RouterFactsMessage>) replies.join()).isReady()) {
          ended.get();
        }
      }
    }

    synchronized void send(RouterFactsMessage message) {
      if (!ended.isDone()) {
        replies.join().onNext(message);
      }
    }

    @Override
    public void onNext(DiagnoseRequest request) {
      asked = true;
      Thread.startVirtualThread(() ->
          send(
              RouterFactsMessage.newBuilder()
                  .setRequestId(request.getRequestId())
                  .setFacts(answer(request))
                  .build()));
    }

    @Override
    public void onError(Throwable error) {
      ended.completeExceptionally(error);
    }

    @Override
    public void onCompleted() {
      ended.complete(null);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
