package dev.stator.runtime.grpc;

import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.security.Security;
import dev.stator.runtime.security.connection.ThrottledWarning;
import dev.stator.runtime.security.tls.TlsPeer;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Enforces {@link RpcRules}. The caller's role is determined once for each connection, and checked
 * once for each call or stream.
 */
final class RpcAuthorizer extends ServerTransportFilter implements ServerInterceptor {
  private static final Attributes.Key<TlsPeer> PEER = Attributes.Key.create("stator-peer");

  private final Security security;
  private final BiFunction<Attributes, Metadata, @Nullable TlsPeer> callers;
  private final ThrottledWarning warning =
      new ThrottledWarning(LoggerFactory.getLogger(RpcAuthorizer.class));

  /** Identifies callers by the certificate of their connection. */
  RpcAuthorizer(Security security) {
    this(security, (connection, _) -> connection.get(PEER));
  }

  RpcAuthorizer(Security security, BiFunction<Attributes, Metadata, @Nullable TlsPeer> callers) {
    this.callers = callers;
    this.security = security;
  }

  /** Fails if the service has a method without a rule. */
  static void requireRules(ServerServiceDefinition service) {
    for (var method : service.getMethods()) {
      String name = method.getMethodDescriptor().getFullMethodName();
      if (!RpcRules.all().containsKey(name)) {
        throw new IllegalStateException("The RPC " + name + " has no rule in RpcRules");
      }
    }
  }

  @Override
  public Attributes transportReady(Attributes attributes) {
    var session = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session == null
          ? attributes
          : attributes.toBuilder().set(PEER, security.tls().verify(session)).build();
    } catch (SSLException e) {
      return attributes; // ConnectionGuard reports it and closes the connection
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    var peer = callers.apply(call.getAttributes(), headers);
    if (peer == null) {
      return refuse(call, Status.UNAUTHENTICATED.withDescription("The certificate is not valid."));
    }
    var rule =
        Objects.requireNonNull(RpcRules.all().get(call.getMethodDescriptor().getFullMethodName()));
    var caller = new RpcCaller(peer);
    if (!rule.callers().contains(peer.role())) {
      String reason = denial(call.getMethodDescriptor(), rule, peer);
      warning.warn(
          "Denied a call from %s at %s. %s".formatted(peer.subject(), sourceIp(call), reason));
      return refuse(
          new AuditedCall<>(call, caller), Status.PERMISSION_DENIED.withDescription(reason));
    }
    return Contexts.interceptCall(
        Context.current().withValue(RpcCaller.KEY, caller),
        rule.audited() ? new AuditedCall<>(call, caller) : call,
        headers,
        next);
  }

  private static String denial(MethodDescriptor<?, ?> method, RpcRules.Rule rule, TlsPeer peer) {
    return "A certificate with the role %s may not call %s. It needs the role %s."
        .formatted(
            peer.role().id(),
            method.getBareMethodName(),
            rule.callers().stream().map(ProcessRole::id).collect(Collectors.joining(" or ")));
  }

  private static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  private static String sourceIp(ServerCall<?, ?> call) {
    return ConnectionGuard.ipOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
  }

  /** Writes the audit record when the call is answered, even if the caller has disconnected. */
  private final class AuditedCall<Q, R>
      extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
    private final RpcCaller caller;

    AuditedCall(ServerCall<Q, R> call, RpcCaller caller) {
      super(call);
      this.caller = caller;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      var method = getMethodDescriptor();
      var event =
          AuditEvent.builder(
                  category(status, caller.peer().role()),
                  String.valueOf(method.getServiceName()),
                  String.valueOf(method.getBareMethodName()))
              .principal(caller.peer().subject())
              .detail("role", caller.peer().role().id())
              .sourceIp(sourceIp(this))
              .tls(true)
              .error(status.isOk() ? null : status.getCode().name());
      caller.resources().forEach(event::resource);
      security.audit().record(event.build());
      super.close(status, trailers);
    }
  }

  /** A call that ends with another error, such as a lost leadership, may have made its change. */
  private static AuditEvent.Category category(Status status, ProcessRole caller) {
    return switch (status.getCode()) {
      case PERMISSION_DENIED -> AuditEvent.Category.DENIED;
      case FAILED_PRECONDITION, INVALID_ARGUMENT, OUT_OF_RANGE -> AuditEvent.Category.CONTROL;
      // Nodes retry continuously while there is no leader, which must not displace older changes.
      case UNAVAILABLE ->
          caller == ProcessRole.STORAGE_NODE
              ? AuditEvent.Category.CONTROL
              : AuditEvent.Category.CHANGE;
      default -> AuditEvent.Category.CHANGE;
    };
  }
}
