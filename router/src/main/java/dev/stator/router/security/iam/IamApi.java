package dev.stator.router.security.iam;

import dev.stator.model.error.RequestException;
import dev.stator.router.security.access.Authorizer;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.iam.operation.IamCall;
import dev.stator.router.security.iam.operation.Operation;
import dev.stator.router.security.iam.operation.PermissionRule;
import dev.stator.router.security.iam.operation.StsOperations;
import dev.stator.router.security.iam.query.Xml;
import dev.stator.router.security.identity.IdentityDirectory;
import dev.stator.router.security.identity.IdentityResolver;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.IamException;
import dev.stator.router.security.identity.store.IdentityImage;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs IAM and STS requests: checks the parameters, authorizes the caller, runs the handler and
 * stores its changes. Authorization and the handler see the same image, and run again if it changes
 * before the changes are stored. Thread-safe.
 */
public final class IamApi {
  private static final Logger LOG = LoggerFactory.getLogger(IamApi.class);

  /** The parameters that go into the audit log. None of them is a secret. */
  private static final List<String> AUDITED =
      List.of(
          "UserName",
          "PolicyName",
          "PolicyArn",
          "VersionId",
          "DeleteVersionId",
          "SetAsDefault",
          "Status",
          "RoleSessionName",
          "DurationSeconds");

  /** A supported operation, with the values of its Action and Version parameters. */
  public record OperationName(String service, String action, String version) {}

  private final @Nullable IdentityDirectory directory;
  private final Authorizer authorizer;
  private final InstantSource clock;

  /**
   * Creates the API of a router.
   *
   * @param directory null on an open cluster
   */
  public IamApi(@Nullable IdentityDirectory directory, Authorizer authorizer, InstantSource clock) {
    this.directory = directory;
    this.authorizer = authorizer;
    this.clock = clock;
  }

  public static List<OperationName> operations() {
    return Operation.all().stream()
        .map(op -> new OperationName(op.service().signingName(), op.name(), op.service().version()))
        .toList();
  }

  /** Runs an authenticated request and returns its response. Never throws. */
  public QueryReply run(QueryRequest request, Principal principal, String requestId) {
    try {
      return QueryReply.ok(request, execute(request, principal), requestId);
    } catch (IamException e) {
      return QueryReply.error(request, e, requestId);
    } catch (RequestException e) {
      return QueryReply.error(request, e, requestId);
    } catch (ControlPlaneUnavailableException e) {
      var message = "The control plane cannot be reached.";
      return QueryReply.error(request, IamError.SERVICE_UNAVAILABLE, message, requestId);
    } catch (RuntimeException e) {
      LOG.error("{} failed", request.action(), e);
      var message = "Internal server error. See the router's log for the cause.";
      return QueryReply.error(request, IamError.SERVICE_FAILURE, message, requestId);
    }
  }

  private Xml execute(QueryRequest request, Principal principal) {
    var operation = request.operation();
    var form = request.form();
    var identities = directory;
    if (identities == null || principal.identity() == null) {
      return executeOnOpenCluster(operation, principal);
    }
    // Without identities, every role would seem to be missing, and SDKs do not retry a denial.
    if (request.usesWebIdentity() && identities.sessionKeyId() == null) {
      throw IamError.SERVICE_UNAVAILABLE.because(
          "The router cannot issue credentials now. Try again, or see the router's log.");
    }
    form.check(operation.name(), operation.parameters());
    for (String name : AUDITED) {
      var value = form.find(name);
      if (value != null) {
        principal.audit().detail(Character.toLowerCase(name.charAt(0)) + name.substring(1), value);
      }
    }
    return identities
        .store()
        .update(draft -> {
          var caller = refresh(principal, draft.image());
          var call = new IamCall(caller, form, identities, draft, clock.instant(), new Xml());
          operation
              .access()
              .permissions(call, operation.action())
              .forEach(permission -> require(caller, permission));
          operation.handler().accept(call);
          if (!draft.isEmpty()) {
            identities.store().requireWritable();
          }
          return call.out();
        });
  }

  /**
   * A change can wait for others, including one that revokes the caller's access. With the policies
   * from the time of authentication, it could then grant that access again.
   */
  private static Principal refresh(Principal principal, IdentityImage image) {
    var authenticated = Objects.requireNonNull(principal.identity());
    if (authenticated.webIdentity() != null) {
      return principal;
    }
    var identity = IdentityResolver.refresh(image, authenticated, principal.accessKeyId());
    if (identity == null) {
      throw IamError.INVALID_CLIENT_TOKEN_ID.because(
          "The security token included in the request is invalid.");
    }
    return new Principal(
        principal.account(),
        principal.accessKeyId(),
        principal.region(),
        principal.signingRegion(),
        identity,
        principal.origin(),
        principal.audit());
  }

  private void require(Principal principal, PermissionRule.Permission permission) {
    var trust = permission.trustPolicy();
    if (trust == null) {
      authorizer.require(principal, permission.action(), permission.resource(), permission.keys());
    } else {
      authorizer.requireTrust(
          principal, permission.action(), permission.resource(), permission.keys(), trust);
    }
  }

  private static Xml executeOnOpenCluster(Operation operation, Principal principal) {
    if (!operation.name().equals(StsOperations.GET_CALLER_IDENTITY)) {
      throw needsSecureCluster(operation.name());
    }
    var out = new Xml();
    StsOperations.writeCaller(principal, out);
    return out;
  }

  /** Returns an open cluster's error for an operation. */
  public static IamException needsSecureCluster(String operation) {
    return IamError.INVALID_ACTION.because(
        operation
            + " needs a secure cluster. This cluster has no identities and accepts any"
            + " credentials. Run 'stator init' and start it with --security-dir, or use --secure.");
  }
}
