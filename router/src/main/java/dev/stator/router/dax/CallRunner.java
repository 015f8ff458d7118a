package dev.stator.router.dax;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.dax.attributes.AttributeLists;
import dev.stator.router.dax.discovery.DaxNode;
import dev.stator.router.dax.method.DaxCall;
import dev.stator.router.dax.method.DaxMethod;
import dev.stator.router.dax.method.DaxReply;
import dev.stator.router.request.dispatch.OperationRunner;
import dev.stator.router.request.http.ResponseIds;
import dev.stator.router.request.operation.Services;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.request.pipeline.WriteId;
import dev.stator.router.security.audit.AuditedOperation;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.Authenticator;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.router.support.property.PropertyStore;
import dev.stator.router.support.timing.RequestReporter;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and runs DAX calls, and records their metrics and audit records. This is the one
 * place that turns their exceptions into replies. Thread-safe.
 */
public final class CallRunner {
  private static final Logger LOG = LoggerFactory.getLogger(CallRunner.class);

  private final Services services;
  private final Authenticator authenticator;
  private final @Nullable RequestAuditor auditor;
  private final AttributeLists lists;
  private final LongAdder inFlight;
  private final RequestReporter reporter;
  private final Map<DaxMethod, Counter.Child> calls = new EnumMap<>(DaxMethod.class);

  /**
   * @param auditor null on an open cluster
   * @param inFlight counts the router's running requests
   */
  public CallRunner(
      Services services,
      Authenticator authenticator,
      @Nullable RequestAuditor auditor,
      AttributeLists lists,
      LongAdder inFlight,
      RequestReporter reporter,
      CollectorRegistry registry) {
    this.services = services;
    this.authenticator = authenticator;
    this.auditor = auditor;
    this.lists = lists;
    this.inFlight = inFlight;
    this.reporter = reporter;
    var counter =
        Counter.build("stator_router_dax_calls_total", "Calls received on the DAX port")
            .labelNames("method")
            .register(registry);
    for (var method : DaxMethod.values()) {
      calls.put(method, counter.labels(method.operation()));
    }
  }

  ConnectionIdentity newIdentity(RequestOrigin origin) {
    return new ConnectionIdentity(authenticator, services.identities(), services.clock(), origin);
  }

  /** Runs AuthorizeConnection, which has no reply. */
  void authorize(ConnectionIdentity identity, CallReader.Values arguments) {
    count(DaxMethod.AUTHORIZE_CONNECTION);
    identity.authorize(arguments.open());
  }

  /** Runs any other call and returns its reply. Never throws. */
  ReplyBuffer run(
      DaxMethod method,
      CallReader.Values arguments,
      ConnectionIdentity identity,
      RequestMemory memory,
      Supplier<List<DaxNode>> nodes) {
    long startedNanos = System.nanoTime();
    count(method);
    ConnectionIdentity.Caller caller;
    try {
      caller = identity.caller();
    } catch (AuthenticationException e) {
      return reject(method, identity, e, memory);
    }
    var context = new RequestContext(caller.principal(), memory, WriteId::random).cacheEveryTable();
    inFlight.increment();
    var reply =
        execute(
            method,
            context,
            () ->
                new DaxCall(arguments.open(), services, lists, caller.signature(), context, nodes));
    inFlight.decrement();
    var requestId = auditor != null || reply.error() != null ? ResponseIds.next() : "";
    ReplyBuffer encoded;
    try {
      encoded = ReplyBuffer.of(reply, requestId, memory);
    } catch (RuntimeException | Error e) {
      reply = internalError(method, e);
      encoded = ReplyBuffer.of(reply, requestId, memory);
    }
    finish(method, context, reply.error(), requestId, System.nanoTime() - startedNanos);
    return encoded;
  }

  private DaxReply execute(DaxMethod method, RequestContext context, Supplier<DaxCall> call) {
    try {
      var map = services.properties().image();
      if (method != DaxMethod.ENDPOINTS) {
        if (map.partitions().isEmpty()) {
          return DaxReply.retryElsewhere(
              ErrorCode.SERVICE_UNAVAILABLE, "The router is starting. Try again.");
        }
        PropertyStore.requireSupported(map);
      }
      return method.run(call.get());
    } catch (RequestException e) {
      context.overloadCause(e.overloadCause());
      return DaxReply.failure(e);
    } catch (ControlPlaneUnavailableException e) {
      return DaxReply.failure(
          ErrorCode.SERVICE_UNAVAILABLE, "The control plane cannot be reached.");
    } catch (RuntimeException | Error e) {
      return internalError(method, e);
    }
  }

  private static DaxReply internalError(DaxMethod method, Throwable cause) {
    LOG.error("{} over DAX failed", method.operation(), cause);
    return DaxReply.failure(ErrorCode.INTERNAL_SERVER_ERROR, OperationRunner.FAILED_MESSAGE);
  }

  private ReplyBuffer reject(
      DaxMethod method,
      ConnectionIdentity identity,
      AuthenticationException failure,
      RequestMemory memory) {
    var requestId = ResponseIds.next();
    if (auditor != null) {
      auditor.rejected(audited(method), identity.origin(), requestId, failure);
    }
    if (method.isData()) {
      services.pipeline().finish(method.operation(), null, failure.error().code(), 0);
    }
    return ReplyBuffer.of(
        DaxReply.unauthenticated(failure.error(), identity.mayRetry()), requestId, memory);
  }

  private void finish(
      DaxMethod method,
      RequestContext context,
      @Nullable ErrorCode error,
      String requestId,
      long nanos) {
    if (method.isData()) {
      services.pipeline().finish(method.operation(), context, error, nanos);
      var timeline = context.memory().timeline();
      timeline.setCaller(context.principal().arn(), context.principal().origin()::sourceIp);
      reporter.describe(timeline, requestId, method.operation(), context.firstTableName(), error);
      reporter.sample(timeline, _ -> null);
    }
    if (auditor != null) {
      context.principal().audit().detail("protocol", "dax");
      auditor.completed(
          audited(method),
          context.principal(),
          requestId,
          error == null ? 200 : error.httpStatus(),
          error == null ? null : error.wireName());
    }
  }

  private void count(DaxMethod method) {
    Objects.requireNonNull(calls.get(method)).inc();
  }

  /** Clients poll the methods that are not data operations, so only their refusals are recorded. */
  private static AuditedOperation audited(DaxMethod method) {
    return method.isData()
        ? new AuditedOperation("dynamodb", method.operation(), AuditedOperation.Kind.DATA)
        : new AuditedOperation(
            ConnectionSignature.SERVICE, method.operation(), AuditedOperation.Kind.PAGE);
  }
}
