package dev.stator.runtime.grpc;

import dev.stator.runtime.net.ListenException;
import dev.stator.runtime.security.Security;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process's own gRPC services on one port. Services run on virtual threads, one per message, so
 * that they may block; a stream's messages keep their order. Methods that never block can run on
 * the event loop instead.
 */
public final class GrpcServer implements AutoCloseable {
  /** Room for the largest log command (1 MB) several times over. */
  static final int MESSAGE_BYTES_MAX = 16 << 20;

  /**
   * A client pings after 10 seconds of silence, and then waits only 2 seconds. The server pings an
   * idle connection sooner, so that the client closes it only if the server stalls for 7 seconds.
   */
  private static final int PING_SECONDS = GrpcChannels.KEEPALIVE_SECONDS / 2;

  private static final int SILENCE_SECONDS_MAX = 20;

  private final Server server;
  private final List<Server> servers = new ArrayList<>();
  private final EventLoopGroup events;
  private final ExecutorService executor;

  private GrpcServer(Server server, EventLoopGroup events, ExecutorService executor) {
    this.server = server;
    servers.add(server);
    this.events = events;
    this.executor = executor;
  }

  /** Starts the services without TLS. */
  public static GrpcServer start(String host, int port, BindableService... services)
      throws IOException {
    return start(host, port, Security.NONE, services);
  }

  /**
   * Starts the services. A secure process requires mutual TLS and enforces {@link RpcRules}.
   *
   * @param port 0 picks a free one
   * @throws IOException when the port is in use
   */
  public static GrpcServer start(
      String host, int port, Security security, BindableService... services) throws IOException {
    return start(host, port, security, Set.of(), services);
  }

  /**
   * Like the method above, but runs some methods on their connection's event loop, which saves two
   * thread hand-offs for each message. There is then an event loop for each core.
   *
   * @param nonBlockingMethods the full names of methods that never block
   */
  public static GrpcServer start(
      String host,
      int port,
      Security security,
      Set<String> nonBlockingMethods,
      BindableService... services)
      throws IOException {
    var definitions = Stream.of(services).map(BindableService::bindService).toList();
    if (security.enabled()) {
      definitions.forEach(RpcAuthorizer::requireRules);
    }
    int loops =
        nonBlockingMethods.isEmpty()
            ? GrpcChannels.eventLoops()
            : Math.max(2, Runtime.getRuntime().availableProcessors());
    var events = GrpcChannels.newEventLoops(loops, "grpc-server");
    var executor =
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-", 0).factory());
    var builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
            .bossEventLoopGroup(events)
            .workerEventLoopGroup(events)
            .channelType(NioServerSocketChannel.class)
            .executor(executor)
            .maxInboundMessageSize(MESSAGE_BYTES_MAX)
            .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(SILENCE_SECONDS_MAX - PING_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(1, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true);
    builder.addServices(definitions);
    if (!nonBlockingMethods.isEmpty()) {
      builder.callExecutor(new EventLoopMethods(nonBlockingMethods));
    }
    if (security.enabled()) {
      GrpcTls.configure(builder, security);
    }
    builder.intercept(new StatusLimit());
    try {
      var started = new GrpcServer(builder.build().start(), events, executor);
      var inProcess = InProcessTransport.current(security);
      if (inProcess != null) {
        started.servers.add(inProcess.serve(host, started.port(), definitions, executor, security));
      }
      return started;
    } catch (IOException e) {
      events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      executor.shutdown();
      throw new ListenException(host + ":" + port, rootMessage(e), e);
    }
  }

  private record EventLoopMethods(Set<String> names) implements ServerCallExecutorSupplier {
    @Override
    public <Q, R> @Nullable Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
      return names.contains(call.getMethodDescriptor().getFullMethodName()) ? Runnable::run : null;
    }
  }

  private static String rootMessage(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
  }

  public int port() {
    return server.getPort();
  }

  @Override
  public void close() {
    servers.forEach(Server::shutdown);
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500);
    try {
      for (var each : servers) {
        if (!each.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          each.shutdownNow();
        }
      }
    } catch (InterruptedException e) {
      servers.forEach(Server::shutdownNow);
      Thread.currentThread().interrupt();
    }
    executor.shutdown();
    events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
