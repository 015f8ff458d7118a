package dev.stator.router.console;

import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleException;
import dev.stator.router.console.endpoint.ConsoleInput;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.session.ConsoleSessions;
import dev.stator.router.request.dispatch.ApiRequest;
import dev.stator.router.security.access.AccessCheck;
import dev.stator.router.security.access.Resource;
import dev.stator.router.security.audit.AuditedOperation;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.Principal;
import dev.stator.runtime.version.BuildInfo;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls that need no session: {@code session}, {@code sign-in} and {@code sign-out}. */
final class SessionCalls {
  private static final AuditedOperation SIGN_IN =
      ConsoleAccess.audited("sign-in", AuditedOperation.Kind.CONTROL_READ);
  private static final AuditedOperation SIGN_OUT =
      ConsoleAccess.audited("sign-out", AuditedOperation.Kind.CONTROL_READ);

  private final ConsoleAccess access;
  private final boolean local;
  private final BooleanSupplier hasLab;
  private final BooleanSupplier allowsFaults;

  /**
   * The response to all three calls. The cluster's details are empty before sign-in.
   *
   * @param user the ARN of the user or role session; null on an open cluster
   * @param actions the console's actions that the user may perform on every resource
   * @param apiActions those of the {@link NavigationActions} that the user is allowed
   * @param signInRefusal why sign-in cannot work on this connection, or null
   * @param signOutWarning set if a sign-out deleted the cookie but could not end the session
   */
  private record Session(
      boolean secure,
      boolean signedIn,
      @Nullable String user,
      String account,
      String region,
      List<String> regions,
      String version,
      boolean lab,
      boolean apiFaults,
      boolean local,
      List<String> actions,
      List<String> apiActions,
      @Nullable String signInRefusal,
      @Nullable String signOutWarning) {}

  SessionCalls(
      ConsoleAccess access, boolean local, BooleanSupplier hasLab, BooleanSupplier allowsFaults) {
    this.access = access;
    this.local = local;
    this.hasLab = hasLab;
    this.allowsFaults = allowsFaults;
  }

  ConsoleResponse session(ApiRequest request) {
    try {
      return describe(access.caller(request), request);
    } catch (AuthenticationException e) {
      if (e.reason() == AuthenticationException.Reason.UNAVAILABLE) {
        throw e.error(); // the session may still be valid
      }
      return describe(null, request);
    }
  }

  ConsoleResponse signIn(ApiRequest request, ConsoleInput body) {
    var secure = access.secure();
    if (secure == null) {
      throw ConsoleException.invalid("This cluster is open, so it needs no sign-in.");
    }
    try {
      var signedIn = secure.sessions().signIn(request, body);
      var caller = access.principal(signedIn.user(), request);
      var response = describe(caller, request).withCookie(signedIn.setCookie());
      return access.completed(SIGN_IN, caller, request, response);
    } catch (AuthenticationException e) {
      throw access.reject(SIGN_IN, request, e, "SignInFailedException");
    }
  }

  ConsoleResponse signOut(ApiRequest request) {
    var secure = access.secure();
    if (secure == null) {
      return session(request);
    }
    var caller = callerIfValid(request);
    var obstacle = secure.sessions().signOut(request);
    var warning =
        obstacle == null
            ? null
            : "This browser is signed out, but a copy of its cookie would still work. "
                + obstacle
                + " If the cookie may have been copied, delete the access key or revoke the role's sessions.";
    var response =
        ConsoleResponse.ok(ConsoleJson.of(signedOut(request, warning)))
            .withCookie(secure.sessions().deleteCookie());
    return caller == null ? response : access.completed(SIGN_OUT, caller, request, response);
  }

  private @Nullable Principal callerIfValid(ApiRequest request) {
    try {
      return access.caller(request);
    } catch (AuthenticationException e) {
      return null;
    }
  }

  private ConsoleResponse describe(@Nullable Principal caller, ApiRequest request) {
    return ConsoleResponse.ok(
        ConsoleJson.of(caller == null ? signedOut(request, null) : of(caller)));
  }

  private Session signedOut(ApiRequest request, @Nullable String warning) {
    var refusal = request.origin().tls() ? null : ConsoleSessions.TLS_REQUIRED;
    return new Session(
        true, false, null, "", "", List.of(), "", false, false, local, List.of(), List.of(),
        refusal, warning);
  }

  private Session of(Principal caller) {
    var identity = caller.identity();
    var actions =
        Stream.of(ConsoleAction.values())
            .map(ConsoleAction::policyName)
            .filter(name -> access.authorizer().allows(caller, new AccessCheck(name, Resource.ANY)))
            .toList();
    return new Session(
        identity != null,
        true,
        identity == null ? null : identity.arn(),
        caller.account(),
        caller.region(),
        List.of(caller.region()),
        BuildInfo.current().describe(),
        hasLab.getAsBoolean(),
        allowsFaults.getAsBoolean(),
        local,
        actions,
        NavigationActions.allowed(access.authorizer(), caller),
        null,
        null);
  }
}
