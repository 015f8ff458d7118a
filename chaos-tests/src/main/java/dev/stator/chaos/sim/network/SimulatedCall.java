package dev.stator.chaos.sim.network;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One unary call. The server can handle it after the client has given up, and more than once. */
final class SimulatedCall<Q, R> extends ClientCall<Q, R> {
  /** Replaces the caller's deadline, which gRPC measures in real time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final int CONNECTION_LOST_ONE_IN = 30;

  private final SimulatedNetwork network;
  private final String from;
  private final String to;
  private final MethodDescriptor<Q, R> method;
  private final Executor callbacks;
  private ClientCall.@Nullable Listener<R> listener;

  SimulatedCall(
      SimulatedNetwork network,
      String from,
      String to,
      MethodDescriptor<Q, R> method,
      Executor callbacks) {
    this.network = network;
    this.from = from;
    this.to = to;
    this.method = method;
    this.callbacks = callbacks;
  }

  @Override
  public void start(ClientCall.Listener<R> responses, Metadata headers) {
    listener = responses;
  }

  @Override
  public void sendMessage(Q request) {
    if (network.fails(CONNECTION_LOST_ONE_IN) || !network.send(from, to, () -> deliver(request))) {
      finish(Status.UNAVAILABLE, null);
    }
    network.maybeRepeat(() -> deliver(request));
    network.schedule(TIMEOUT, () -> finish(Status.DEADLINE_EXCEEDED, null));
  }

  @SuppressWarnings("unchecked") // The client and the server use the same method descriptor.
  private void deliver(Q request) {
    var server = network.server(to);
    if (server == null) {
      finish(Status.UNAVAILABLE, null);
      return;
    }
    var definition =
        (ServerMethodDefinition<Q, R>) server.service().getMethod(method.getFullMethodName());
    server
        .scheduler()
        .start(
            "grpc",
            () -> {
              var call = new ServerSide(server.observer().received(request));
              var handler = definition.getServerCallHandler().startCall(call, new Metadata());
              handler.onMessage(request);
              handler.onHalfClose();
            });
  }

  private void finish(Status status, @Nullable R response) {
    var waiting = listener;
    listener = null;
    if (waiting != null) {
      callbacks.execute(() -> {
        if (response != null) {
          waiting.onMessage(response);
        }
        waiting.onClose(status, new Metadata());
      });
    }
  }

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    finish(Status.CANCELLED, null);
  }

  @Override
  public void request(int messages) {}

  @Override
  public void halfClose() {}

  private final class ServerSide extends ServerCall<Q, R> {
    private final Consumer<Object> observer;
    private @Nullable R response;

    ServerSide(Consumer<Object> observer) {
      this.observer = observer;
    }

    @Override
    public void sendMessage(R message) {
      response = message;
      observer.accept(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (network.fails(CONNECTION_LOST_ONE_IN)) {
        finish(Status.UNAVAILABLE, null);
      } else {
        network.send(to, from, () -> finish(status, response));
      }
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}
  }
}
