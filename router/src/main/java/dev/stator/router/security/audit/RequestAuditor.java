package dev.stator.router.security.audit;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.AuthenticationException.Reason;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.audit.AuditEvent.Category;
import dev.stator.runtime.audit.AuditLog;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the audit records of a router's requests, and counts failed authentications. Thread-safe.
 */
public final class RequestAuditor {
  private final AuditLog log;
  private final AuditedTables tables;
  private final Counter failures;

  public RequestAuditor(AuditLog log, Supplier<ClusterImage> map, CollectorRegistry registry) {
    this.log = log;
    this.tables = new AuditedTables(map);
    this.failures =
        Counter.build(
                "stator_router_authentication_failures_total",
                "Requests that were rejected before their caller was identified")
            .labelNames("reason")
            .register(registry);
    for (var reason : Reason.values()) {
      failures.labels(reason.label());
    }
  }

  /** Records a request whose caller could not be identified. */
  public void rejected(
      AuditedOperation operation,
      RequestOrigin origin,
      String requestId,
      AuthenticationException failure) {
    log.record(
        countRejection(operation, origin, failure.reason())
            .accessKeyId(failure.accessKeyId())
            .requestId(requestId)
            .error(failure.error().code().wireName())
            .build());
  }

  /** Records a request whose web identity token was not accepted. */
  public void rejectedToken(
      AuditedOperation operation, RequestOrigin origin, String requestId, IamError error) {
    var reason =
        switch (error) {
          case INVALID_IDENTITY_TOKEN -> Reason.INVALID_IDENTITY_TOKEN;
          case EXPIRED_IDENTITY_TOKEN -> Reason.EXPIRED_TOKEN;
          case IDP_COMMUNICATION_ERROR -> Reason.UNAVAILABLE;
          default -> Reason.MALFORMED;
        };
    log.record(
        countRejection(operation, origin, reason)
            .requestId(requestId)
            .error(error.wireName())
            .build());
  }

  /** Counts a failed authentication, and returns the start of its record. */
  private AuditEvent.Builder countRejection(
      AuditedOperation operation, RequestOrigin origin, Reason reason) {
    failures.labels(reason.label()).inc();
    return event(Category.UNAUTHENTICATED, operation, origin).detail("reason", reason.label());
  }

  /**
   * Records an authenticated request if it is audited.
   *
   * @param error the name of the error in the response, or null
   */
  public void completed(
      AuditedOperation operation,
      Principal principal,
      String requestId,
      int httpStatus,
      @Nullable String error) {
    var identity = principal.identity();
    if (identity == null) {
      return;
    }
    var category = category(operation, principal.audit(), httpStatus, error);
    if (category != null) {
      var event =
          event(category, operation, principal.origin())
              .principal(identity.arn())
              .accessKeyId(identity.webIdentity() == null ? principal.accessKeyId() : null)
              .requestId(requestId)
              .error(error);
      principal.audit().addTo(event);
      log.record(event.build());
    }
  }

  private @Nullable Category category(
      AuditedOperation operation, RequestAudit audit, int httpStatus, @Nullable String error) {
    // After a server error, such as a timeout, the change may still have been made.
    if (operation.kind() == AuditedOperation.Kind.CONTROL_WRITE
        && (error == null || httpStatus >= 500)) {
      return Category.CHANGE;
    }
    if (audit.hasDenials() || (error != null && error.startsWith("AccessDenied"))) {
      return Category.DENIED;
    }
    return switch (operation.kind()) {
      case CONTROL_WRITE, CONTROL_READ -> Category.CONTROL;
      case DATA ->
          tables.includesAll() || audit.anyResource(tables::includes) ? Category.DATA : null;
      case PAGE -> null;
    };
  }

  private static AuditEvent.Builder event(
      Category category, AuditedOperation operation, RequestOrigin origin) {
    var address = origin.sourceIp();
    return AuditEvent.builder(category, operation.service(), operation.name())
        .sourceIp(address == null ? null : address.getHostAddress())
        .tls(origin.tls())
        .userAgent(origin.userAgent());
  }
}
