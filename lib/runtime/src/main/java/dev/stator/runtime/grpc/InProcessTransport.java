package dev.stator.runtime.grpc;

import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.tls.ProcessTls;
import dev.stator.runtime.security.tls.TlsPeer;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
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
 * interceptors and deadlines are unchanged, and the servers also listen on their ports.
 * Thread-safe.
 */
public final class InProcessTransport {
  private static final ScopedValue<InProcessTransport> CURRENT = ScopedValue.newInstance();

  private static final Metadata.Key<String> CALLER =
      Metadata.Key.of("stator-in-process-role", Metadata.ASCII_STRING_MARSHALLER);

  /** The servers by the host:port under which they are called. */
  private final Map<String, SocketAddress> servers;

  private final Predicate<String> targets;

  /** The certificates of the secure roles that have opened a channel, by role. */
  private final Map<String, ProcessTls> callers;

  /** Null if the servers are called at the address on which they listen. */
  private final @Nullable String advertisedHost;

  /** Creates a transport for local mode. Secure roles do not use it. */
  public InProcessTransport() {
    this(new ConcurrentHashMap<>(), _ -> true, new ConcurrentHashMap<>(), null);
  }

  private InProcessTransport(
      Map<String, SocketAddress> servers,
      Predicate<String> targets,
      Map<String, ProcessTls> callers,
      @Nullable String advertisedHost) {
    this.servers = servers;
    this.targets = targets;
    this.callers = callers;
    this.advertisedHost = advertisedHost;
  }

  /**
   * Creates a transport for servers whose addresses are known before they start. A secure role's
   * calls are authorized and audited as if it had presented its certificate.
   */
  public static InProcessTransport forAddresses(String host, List<Integer> ports) {
    var servers = new ConcurrentHashMap<String, SocketAddress>();
    ports.forEach(
        port -> servers.put(Hosts.authority(host, port), new AnonymousInProcessSocketAddress()));
    return new InProcessTransport(servers, _ -> true, new ConcurrentHashMap<>(), host);
  }

  /** Returns a view of this transport whose channels use TCP for all other addresses. */
  public InProcessTransport onlyTo(Predicate<String> addresses) {
    return new InProcessTransport(servers, targets.and(addresses), callers, advertisedHost);
  }

  /**
   * Starts a role. Each {@link GrpcServer} and {@link GrpcChannels} that {@code role} creates on
   * this thread uses this transport.
   */
  public <T> T start(CallableOp<T, IOException> role) throws IOException {
    return ScopedValue.where(CURRENT, this).call(role);
  }

  /** Returns the transport of the role that this thread is starting, or null. */
  static @Nullable InProcessTransport current(Security security) {
    var transport = CURRENT.isBound() ? CURRENT.get() : null;
    return transport == null || (security.enabled() && transport.advertisedHost == null)
        ? null
        : transport;
  }

  /** Starts the in-process server for the services that listen on a TCP port. */
  Server serve(
      String host,
      int port,
      List<ServerServiceDefinition> services,
      Executor executor,
      Security security)
      throws IOException {
    String name = Hosts.authority(advertisedHost == null ? host : advertisedHost, port);
    // A role that restarts keeps its address, so that existing channels reconnect.
    var address = servers.getOrDefault(name, new AnonymousInProcessSocketAddress());
    var builder =
        InProcessServerBuilder.forAddress(address)
            .executor(executor)
            .addTransportFilter(new LoopbackCaller())
            .addServices(services);
    if (security.enabled()) {
      builder.intercept(new RpcAuthorizer(security, (_, headers) -> caller(headers)));
    }
    var server = builder.build().start();
    servers.put(name, address);
    return server;
  }

  /** Only servers without a socket read this header. */
  private @Nullable TlsPeer caller(Metadata headers) {
    String role = headers.get(CALLER);
    var tls = role == null ? null : callers.get(role);
    return tls == null ? null : tls.self();
  }

  boolean serves(String address) {
    return targets.test(address) && servers.containsKey(address);
  }

  /** Returns null if the address needs TCP, also if its server is not known yet. */
  @Nullable ManagedChannelBuilder<?> channelTo(String address, Security security) {
    var server = targets.test(address) ? servers.get(address) : null;
    if (server == null) {
      return null;
    }
    var builder = InProcessChannelBuilder.forAddress(server).executor(Thread::startVirtualThread);
    if (security.enabled()) {
      callers.put(security.role().id(), security.tls());
      var headers = new Metadata();
      headers.put(CALLER, security.role().id());
      builder.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
    return builder;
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
