package dev.stator.runtime.grpc;

import dev.stator.runtime.lifecycle.PeriodicTask;
import dev.stator.runtime.net.HostResolver;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.ThrottledWarning;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Opens channels by address and keeps them until closed. A channel has one connection, which is
 * either in setup or established. Thread-safe.
 */
public final class GrpcChannels implements AutoCloseable {
  /** Silence after which a connection is probed. gRPC raises any shorter time to this one. */
  static final int KEEPALIVE_SECONDS = 10;

  /** Short, so that a caller soon tries another server. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(10);

  private record Key(String address, int connection) {}

  private final Map<Key, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Set<ManagedChannel> tunnels = ConcurrentHashMap.newKeySet();
  private final Map<PeerSocket, String> addressBySocket = new ConcurrentHashMap<>();
  private final EventLoopGroup events = newEventLoops(eventLoops(), "grpc-client");

  /** A tunnel's local channels cannot use the event loops of sockets. Starts on first use. */
  private final EventLoopGroup tunnelEvents =
      new MultiThreadIoEventLoopGroup(
          eventLoops(), new DefaultThreadFactory("grpc-tunnel", true), LocalIoHandler.newFactory());

  private final Security security;
  private final BiConsumer<String, String> tlsFailures;
  private final HostResolver resolver;
  private final int connectTimeoutMillis;
  private final @Nullable InProcessTransport inProcess;
  private volatile boolean closed;
  private volatile Supplier<String> clusterId = () -> "";

  public GrpcChannels() {
    this(Security.NONE);
  }

  public GrpcChannels(Security security) {
    this(security, logFailures());
  }

  /**
   * @param tlsFailures gets the address and an explanation whenever a call fails because of
   *     certificates, or because only one side uses TLS; it must not block
   */
  public GrpcChannels(Security security, BiConsumer<String, String> tlsFailures) {
    this(security, tlsFailures, CONNECT_TIMEOUT);
  }

  /**
   * @param connectTimeout for one TCP connection attempt
   */
  public GrpcChannels(
      Security security, BiConsumer<String, String> tlsFailures, Duration connectTimeout) {
    this(security, tlsFailures, HostResolver.SYSTEM, connectTimeout);
  }

  GrpcChannels(Security security, BiConsumer<String, String> tlsFailures, HostResolver resolver) {
    this(security, tlsFailures, resolver, CONNECT_TIMEOUT);
  }

  private GrpcChannels(
      Security security,
      BiConsumer<String, String> tlsFailures,
      HostResolver resolver,
      Duration connectTimeout) {
    this.connectTimeoutMillis = Math.toIntExact(connectTimeout.toMillis());
    this.resolver = resolver;
    this.security = security;
    this.inProcess = InProcessTransport.current(security);
    this.tlsFailures = tlsFailures;
    var _ = events.scheduleWithFixedDelay(new PeriodicTask(this::tryAgain), 1, 1, TimeUnit.SECONDS);
  }

  private static BiConsumer<String, String> logFailures() {
    var warning = new ThrottledWarning(LoggerFactory.getLogger(GrpcChannels.class));
    return (_, message) -> warning.warn(message);
  }

  /** Returns the number of event loops that a gRPC client or server uses on this machine. */
  public static int eventLoops() {
    return Math.clamp(Runtime.getRuntime().availableProcessors() / 4, 2, 16);
  }

  /** Creates event loops for sockets, on daemon threads. The caller shuts them down. */
  public static EventLoopGroup newEventLoops(int count, String threadName) {
    return new MultiThreadIoEventLoopGroup(
        count, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
  }

  /**
   * Names the cluster of this process in all later calls, unless it is empty. See {@link
   * CallTarget}.
   */
  public void setClusterId(Supplier<String> clusterId) {
    this.clusterId = clusterId;
  }

  private void removeClosed() {
    tunnels.removeIf(ManagedChannel::isTerminated);
    addressBySocket.keySet().removeIf(socket -> !socket.isOpen());
  }

  /** After a long outage, gRPC's backoff would delay the reconnection by up to two minutes. */
  private void tryAgain() {
    removeClosed();
    channels.values().stream()
        .filter(channel -> channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE)
        .forEach(ManagedChannel::resetConnectBackoff);
  }

  /**
   * The channel to {@code address} (host:port); it connects on first use and reconnects by itself.
   */
  public ManagedChannel to(String address) {
    return to(address, 0);
  }

  /** Returns one of several channels to {@code address}; each has its own TCP connection. */
  public ManagedChannel to(String address, int connection) {
    var channel = channels.computeIfAbsent(new Key(address, connection), _ -> open(address));
    return closed ? channel.shutdownNow() : channel;
  }

  /** Opens a channel to {@code address} over byte streams. The caller closes it. May block. */
  public Tunnel tunnel(String address, Tunnel.Dialer dialer) {
    var tunnel =
        new Tunnel(
            tunnelEvents,
            dialer,
            local ->
                build(
                    NettyChannelBuilder.forAddress(local)
                        .overrideAuthority("stator")
                        .eventLoopGroup(tunnelEvents)
                        .channelFactory(() -> guarded(new LocalChannel()), LocalAddress.class)
                        .withOption(ChannelOption.SO_KEEPALIVE, null),
                    address));
    tunnels.add(tunnel.channel());
    return tunnel;
  }

  /** Closes the sockets to {@code address}, so that their calls fail. The channels reconnect. */
  public void disconnect(String address) {
    addressBySocket.forEach((socket, target) -> {
      if (target.equals(address)) {
        socket.abort();
      }
    });
  }

  /** Whether the server at {@code address} is in this process and is called without a socket. */
  public boolean isInProcess(String address) {
    return inProcess != null && inProcess.serves(address);
  }

  /** Whether any channel has an established connection. */
  public boolean isAnyConnected() {
    return channels.values().stream()
        .anyMatch(channel -> channel.getState(false) == ConnectivityState.READY);
  }

  private ManagedChannel open(String address) {
    var direct = inProcess == null ? null : inProcess.channelTo(address, security);
    if (direct != null) {
      return direct.intercept(CallTarget.headers(address, () -> clusterId.get())).build();
    }
    return openOverNetwork(address);
  }

  /** Opens a channel over the network, even to an address of this process. The caller closes it. */
  @SuppressWarnings("deprecation") // The replacement of nameResolverFactory is a global registry.
  public ManagedChannel openOverNetwork(String address) {
    var stale = new StaleConnections(Hosts.hostOf(address), resolver);
    var builder =
        NettyChannelBuilder.forTarget(PeerNameResolver.TARGET)
            .nameResolverFactory(PeerNameResolver.factory(address, resolver))
            .eventLoopGroup(events)
            .channelFactory(() -> newSocket(address, stale), InetSocketAddress.class)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis)
            .withOption(ChannelOption.TCP_NODELAY, true)
            .intercept(stale);
    return build(builder, address);
  }

  private ManagedChannel build(NettyChannelBuilder builder, String address) {
    builder
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(2, TimeUnit.SECONDS)
        .keepAliveWithoutCalls(true)
        .maxInboundMessageSize(GrpcServer.MESSAGE_BYTES_MAX)
        .directExecutor()
        .intercept(CallTarget.headers(address, () -> clusterId.get()))
        .intercept(new ChannelDiagnosis(address, message -> tlsFailures.accept(address, message)));
    if (security.enabled()) {
      GrpcTls.configure(builder, security.tls(), address);
    } else {
      builder.usePlaintext();
    }
    return builder.build();
  }

  private PeerSocket newSocket(String address, StaleConnections stale) {
    var socket = guarded(new PeerSocket());
    socket.pipeline().addFirst(stale.newHandler());
    addressBySocket.put(socket, address);
    return socket;
  }

  private <C extends Channel> C guarded(C socket) {
    if (security.enabled()) {
      socket.pipeline().addFirst(new ConnectionGuard(security.tls()));
    }
    return socket;
  }

  /** Does not block. Later calls on any of the channels fail. */
  @Override
  public void close() {
    closed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
    tunnels.forEach(ManagedChannel::shutdownNow);
    Thread.startVirtualThread(this::stopEventLoops);
  }

  /**
   * A channel shuts down asynchronously, and may still start a connection. Without its event loop,
   * gRPC and Netty would log stack traces.
   */
  private void stopEventLoops() {
    long deadline = System.nanoTime() + TERMINATION_TIMEOUT.toNanos();
    try {
      for (var channel : Stream.concat(channels.values().stream(), tunnels.stream()).toList()) {
        channel.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      events.shutdownGracefully(0, 1, TimeUnit.SECONDS);
      tunnelEvents.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
