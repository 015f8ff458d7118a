package dev.stator.router.request.dispatch;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.LabMode;
import dev.stator.model.fault.StrictMode;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.fault.StrictRules;
import dev.stator.model.write.SdkAttempt;
import dev.stator.router.request.fault.FaultInjector;
import dev.stator.router.request.fault.RequestFaults;
import dev.stator.router.request.json.JsonSyntax;
import dev.stator.router.request.json.MemberText;
import dev.stator.router.request.json.RequestReader;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.operation.Services;
import dev.stator.router.request.pipeline.RequestContext;
import dev.stator.router.request.pipeline.WriteId;
import dev.stator.router.request.validation.Constraints;
import dev.stator.router.request.validation.Members;
import dev.stator.router.request.validation.Shape;
import dev.stator.router.security.audit.AuditedOperation;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.Authenticator;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.support.admission.RouterAdmission;
import dev.stator.router.support.admission.UnparsedRequest;
import dev.stator.router.support.timing.RequestReporter;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Gauge;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates, parses and validates a request, runs its handler, and records its metrics and
 * audit record. This is the one place that turns exceptions into error responses.
 */
public final class OperationRunner {
  private static final Logger LOG = LoggerFactory.getLogger(OperationRunner.class);

  public static final String FAILED_MESSAGE =
      "Internal server error. See the router's log for the cause.";

  private static final byte[] NO_BODY = new byte[0];

  /** Stator's own commands rely on deduplication, and show the actual state of tables. */
  private static final StrictRules NOT_FOR_COMMANDS =
      StrictRules.of(
          StrictRule.RETRIES,
          StrictRule.TABLE_STATUS,
          StrictRule.STALE_METADATA,
          StrictRule.ITEM_COUNTS,
          StrictRule.STREAM_PAGES,
          StrictRule.STREAM_SHARDS);

  private final Services services;
  private final Authenticator authenticator;
  private final @Nullable RequestAuditor auditor;
  private final Catalogue catalogue;
  private final FaultInjector faults;
  private final RequestReporter reporter;
  private final IdentityHashMap<Catalogue.Entry, AuditedOperation> audited =
      new IdentityHashMap<>();
  private final AbandonedAttempts abandoned =
      new AbandonedAttempts(System::currentTimeMillis, System::nanoTime);
  private final ThrottledCalls throttledCalls = new ThrottledCalls();
  private final StrictMode.Cached strictMode = new StrictMode.Cached();
  private final LongAdder inFlight = new LongAdder();
  private final ParseLimit parses = ParseLimit.ofProcess();

  private volatile Supplier<@Nullable String> blockedBecause = () -> null;

  /** Creates a runner that writes no audit records. */
  public OperationRunner(
      Services services, Authenticator authenticator, CollectorRegistry registry) {
    this(services, authenticator, null, registry);
  }

  public OperationRunner(
      Services services,
      Authenticator authenticator,
      @Nullable RequestAuditor auditor,
      CollectorRegistry registry) {
    this.services = services;
    this.authenticator = authenticator;
    this.auditor = auditor;
    this.catalogue = new Catalogue(services.model());
    this.faults = new FaultInjector(services.properties(), services.clock(), registry);
    this.reporter = new RequestReporter(registry);
    for (var entry : catalogue.entriesWithConsole()) {
      var service = entry.api().signingName();
      audited.put(
          entry,
          entry.isData()
              ? new AuditedOperation(service, entry.name(), AuditedOperation.Kind.DATA)
              : AuditedOperation.control(service, entry.name()));
    }
    Gauge.build("stator_router_requests_in_flight", "Requests currently being processed")
        .create()
        .setChild(
            new Gauge.Child() {
              @Override
              public double get() {
                return inFlight.doubleValue();
              }
            })
        .register(registry);
  }

  /** Runs a request and returns its response. Never throws. */
  public Reply run(ApiRequest request) {
    return run(new Invocation(request, catalogue.find(request.header("x-amz-target")), null));
  }

  /**
   * Runs an operation for a caller who is already authenticated. Returns null if the API has no
   * such operation.
   */
  public @Nullable Reply runAs(Principal caller, Api api, String operation, ApiRequest request) {
    var entry = catalogue.find(api, operation);
    return entry == null ? null : run(new Invocation(request, entry, caller));
  }

  private Reply run(Invocation invocation) {
    long startedNanos = System.nanoTime();
    var entry = invocation.entry;
    Reply reply;
    inFlight.increment();
    try {
      reply = invocation.withFaults(invocation.execute());
    } finally {
      inFlight.decrement();
    }
    if (entry != null) {
      var context = invocation.context;
      services
          .pipeline()
          .finish(entry.metricName(), context, reply.error(), System.nanoTime() - startedNanos);
    }
    var principal = invocation.principal;
    if (entry != null && (principal != null || !authenticator.verifies())) {
      describe(invocation.request, entry, principal, invocation.context, reply);
    }
    if (auditor != null && entry != null && principal != null) {
      var error = reply.error();
      auditor.completed(
          audited(entry),
          principal,
          invocation.request.requestId(),
          reply.httpStatus(),
          error == null ? null : error.wireName());
    }
    return reply;
  }

  private void describe(
      ApiRequest request,
      Catalogue.Entry entry,
      @Nullable Principal principal,
      @Nullable RequestContext context,
      Reply reply) {
    var timeline = request.memory().timeline();
    String table = context == null ? "" : context.firstTableName();
    timeline.setCaller(principal == null ? "" : principal.arn(), () -> request.origin().sourceIp());
    reporter.describe(timeline, request.requestId(), entry.name(), table, reply.error());
    if (reporter.isTracing()) {
      reporter.sample(timeline, request::header);
    }
  }

  /** Returns what reports slow and traced requests, also those of other front ends. */
  public RequestReporter reporter() {
    return reporter;
  }

  /** Answers 503 while there is a reason, except to the requests of this process. */
  public void blockWhile(Supplier<@Nullable String> reason) {
    blockedBecause = reason;
  }

  /** Rejects writes whose date is not current while {@code followsLongPause} holds. */
  public void watchPauses(BooleanSupplier followsLongPause) {
    abandoned.watchPauses(followsLongPause);
  }

  /** See {@link AbandonedAttempts.HiddenPauses}. */
  public void watchHiddenPauses(Runnable compareClocks, LongSupplier millisAfterPause) {
    abandoned.watchHiddenPauses(
        new AbandonedAttempts.HiddenPauses(compareClocks, millisAfterPause));
  }

  /** Returns the lab's API faults, which the caller updates with each cluster map. */
  public FaultInjector faults() {
    return faults;
  }

  /** Whether the cluster was started with {@code --lab}. */
  public boolean allowsFaults() {
    return LabMode.isOn(services.properties().image());
  }

  public RouterAdmission admission() {
    return services.pipeline().admission();
  }

  public Authenticator authenticator() {
    return authenticator;
  }

  /** Returns the number of running requests, to which other front ends add theirs. */
  public LongAdder inFlight() {
    return inFlight;
  }

  private AuditedOperation audited(Catalogue.Entry entry) {
    return Objects.requireNonNull(audited.get(entry));
  }

  /** Whether the request names an API that uses version 1.1 of the AWS JSON protocol. */
  public boolean usesJson11(ApiRequest request) {
    var target = request.header("x-amz-target");
    return target != null && target.startsWith(Api.AUTO_SCALING.targetPrefix());
  }

  /** Returns the response to a body that exceeds the API's size limit. */
  public Reply tooLarge() {
    return Reply.tooLarge();
  }

  /** Returns the reply to a request on a connection beyond the router's limit. */
  public Reply tooManyConnections(int connectionsMax) {
    return Reply.error(ErrorCode.THROTTLING, tooManyConnectionsMessage(connectionsMax));
  }

  public static String tooManyConnectionsMessage(int connectionsMax) {
    return "The router has reached its limit of "
        + connectionsMax
        + " connections. Try again later, or use fewer connections.";
  }

  /** Returns the response to a request that failed because of a bug. */
  public Reply failed() {
    return Reply.error(ErrorCode.INTERNAL_SERVER_ERROR, FAILED_MESSAGE);
  }

  /** One running request. It has a call once it is authenticated and parsed. */
  private final class Invocation {
    private final ApiRequest request;
    private final Catalogue.@Nullable Entry entry;

    /** False for the console and for requests of this process. */
    private final boolean mayHaveFaults;

    private ThrottledCalls.@Nullable Attempt attempt;
    private byte[] body = NO_BODY;
    private @Nullable Principal principal;
    private @Nullable RequestContext context;
    private @Nullable Call call;

    Invocation(ApiRequest request, Catalogue.@Nullable Entry entry, @Nullable Principal principal) {
      this.principal = principal;
      this.mayHaveFaults = principal == null;
      this.request = request;
      this.entry = entry;
    }

    /** Only retries and throttled requests need it. The parts of a batch can ask concurrently. */
    private synchronized ThrottledCalls.Attempt attempt() {
      if (attempt == null) {
        attempt = throttledCalls.attempt(request::header);
      }
      return attempt;
    }

    Reply execute() {
      var api = entry == null ? Api.DYNAMODB : entry.api();
      try {
        if (entry == null) {
          body = authenticator.verifies() ? request.bodyIfSmall() : request.body();
          throw new RequestException(
              ErrorCode.UNKNOWN_OPERATION,
              catalogue.unknownTargetMessage(request.header("x-amz-target")));
        }
        if (principal == null && authenticator.verifies()) {
          principal = authenticate(entry);
        }
        body = request.body();
        // Read before the caller is identified, because namespaces start while clients are blocked.
        var blocked = blockedBecause.get();
        var parsed = read(entry);
        call = parsed;
        if (blocked != null && !(request instanceof InProcessRequest)) {
          throw new RequestException(
              ErrorCode.SERVICE_UNAVAILABLE, "The server is not ready: " + blocked + ".");
        }
        entry.unsupported().check(parsed.members());
        Constraints.check(
            parsed.members(),
            entry.api() != Api.STREAMS,
            parsed.principal()::acceptsArnIn,
            MemberText::json);
        if (mayHaveFaults) {
          parsed.context().injectFaults(faults.select(entry.name(), parsed.principal()));
        }
        if (!entry.isData()) {
          abandoned.checkOperation(request, entry.changesTables());
          if (entry.changesTables()) {
            services.tables().requireWritable();
          }
        }
        return entry.operation().handle(parsed);
      } catch (RequestException e) {
        if (e.code() == ErrorCode.REQUEST_TOO_LARGE) {
          return tooLarge();
        }
        if (e.code().isThrottling()) {
          attempt().throttled();
        }
        if (context != null) {
          context.overloadCause(e.overloadCause());
        } else if (e.code() == ErrorCode.THROTTLING) {
          request.memory().timeline().setThrottleReason(e.overloadCause().label());
        }
        return call == null && isNotJson(e.code())
            ? api.error(ErrorCode.SERIALIZATION, "")
            : api.error(e);
      } catch (ControlPlaneUnavailableException e) {
        return api.error(ErrorCode.SERVICE_UNAVAILABLE, "The control plane cannot be reached.");
      } catch (RuntimeException | Error e) {
        LOG.error("{} failed", entry == null ? "A request" : entry.name(), e);
        return api.error(ErrorCode.INTERNAL_SERVER_ERROR, FAILED_MESSAGE);
      }
    }

    /** Applies the lab's faults that follow the execution. */
    Reply withFaults(Reply reply) {
      var injected = call == null ? null : call.context().faults();
      if (injected == null) {
        return reply;
      }
      if (injected.dropsConnection()) {
        request.dropConnection();
      }
      return injected.replacesResponse()
          ? Reply.error(ErrorCode.INTERNAL_SERVER_ERROR, RequestFaults.INTERNAL_ERROR)
          : reply;
    }

    private Principal authenticate(Catalogue.Entry entry) {
      try {
        return authenticator.authenticate(request, entry.api().signingName());
      } catch (AuthenticationException e) {
        if (auditor != null) {
          auditor.rejected(audited(entry), request.origin(), request.requestId(), e);
        }
        body = request.bodyIfSmall(); // DynamoDB reports malformed JSON first
        throw e.error();
      }
    }

    private Call read(Catalogue.Entry entry) {
      var caller = principal != null ? principal : authenticate(entry);
      var created = new RequestContext(caller, request.memory(), this::writeId);
      context = created;
      created.setStrictRules(strictRules());
      created.setAbandonmentCheck(notAfterMillis -> abandoned.checkWrite(request, notAfterMillis));
      var permit = request.memory().permit();
      if (permit != null && admission().isContended()) {
        permit.setRetry(SdkHeaders.attempt(request::header).equals(SdkAttempt.RETRY));
        var unparsed = UnparsedRequest.of(entry.name(), body);
        if (unparsed != null) {
          services.pipeline().admit(unparsed, created);
        }
      }
      return new Call(services, request, parse(entry.input()), created);
    }

    private StrictRules strictRules() {
      var rules =
          mayHaveFaults ? strictMode.rules(services.properties().image()) : StrictRules.NONE;
      return !rules.equals(StrictRules.NONE) && RequestIds.isFromStatorCommand(request::header)
          ? rules.without(NOT_FOR_COMMANDS)
          : rules;
    }

    private WriteId writeId() {
      var current = Objects.requireNonNull(context);
      if (current.isStrict(StrictRule.RETRIES)) {
        return RequestIds.ofAttempt(request::header);
      }
      var id = RequestIds.of(current.principal(), request::header, body, body.length);
      if (!id.isNew() && attempt().hasNoEarlierEffect()) {
        current.markEarlierAttemptsThrottled();
      }
      return id;
    }

    private Members parse(Shape.Structure input) {
      parses.enter(body.length, request.memory().timeline());
      try {
        return RequestReader.read(body, body.length, input, request.memory()::use);
      } finally {
        parses.leave(body.length);
      }
    }

    /**
     * Whether the body is malformed JSON, which DynamoDB reports before any other error. Only
     * rejected requests pay for this second pass.
     */
    private boolean isNotJson(ErrorCode error) {
      return error != ErrorCode.UNDECODABLE_CONTENT
          && error != ErrorCode.THROTTLING
          && body.length > 0
          && !JsonSyntax.isWellFormed(body);
    }
  }
}
