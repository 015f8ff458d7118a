package dev.stator.runtime.grpc;

import dev.stator.runtime.net.Hosts;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.lang.ScopedValue.CallableOp;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries gRPC calls between roles in one process without sockets or serialization. Services,
 * interceptors and deadlines are unchanged, and the servers also listen on their ports. Secure
 * roles never use it, because certificates authorize their calls. Thread-safe.
 */
public final class InProcessTransport {
  private static final ScopedValue<InProcessTransport> CURRENT = ScopedValue.newInstance();

  /** The servers by the host:port on which they listen. */
  private final Map<String, SocketAddress> servers;

  private final Predicate<String> targets;

  public InProcessTransport() {
    this(new ConcurrentHashMap<>(), _ -> true);
  }

  private InProcessTransport(Map<String, SocketAddress> servers, Predicate<String> targets) {
    this.servers = servers;
    this.targets = targets;
  }

  /** Returns a view of this transport whose channels use TCP for all other addresses. */
  public InProcessTransport onlyTo(Predicate<String> addresses) {
    return new InProcessTransport(servers, targets.and(addresses));
  }

  /**
   * Starts a role. Each {@link GrpcServer} and {@link GrpcChannels} that {@code role} creates on
   * this thread uses this transport.
   */
  public <T> T start(CallableOp<T, IOException> role) throws IOException {
    return ScopedValue.where(CURRENT, this).call(role);
  }

  /** Returns the transport of the role that this thread is starting, or null. */
  static @Nullable InProcessTransport current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  /** Starts the in-process server for the services that listen on a TCP port. */
  Server serve(String host, int port, List<ServerServiceDefinition> services, Executor executor)
      throws IOException {
    // A role that restarts keeps its address, so that existing channels reconnect.
    var address =
        servers.getOrDefault(Hosts.authority(host, port), new AnonymousInProcessSocketAddress());
    var server =
        InProcessServerBuilder.forAddress(address)
            .executor(executor)
            .addTransportFilter(new LoopbackCaller())
            .addServices(services)
            .build()
            .start();
    servers.put(Hosts.authority(host, port), address);
    return server;
  }

  boolean serves(String address) {
    return targets.test(address) && servers.containsKey(address);
  }

  /** Returns null if the address needs TCP, also if its server has not started yet. */
  @Nullable ManagedChannelBuilder<?> channelTo(String address) {
    var server = targets.test(address) ? servers.get(address) : null;
    return server == null
        ? null
        : InProcessChannelBuilder.forAddress(server).executor(Thread::startVirtualThread);
  }

  /** Gives services the caller's address that they would see over TCP. */
  private static final class LoopbackCaller extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes attributes) {
      var caller = new InetSocketAddress(InetAddress.getLoopbackAddress().getHostAddress(), 0);
      return attributes.toBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, caller).build();
    }
  }
}
