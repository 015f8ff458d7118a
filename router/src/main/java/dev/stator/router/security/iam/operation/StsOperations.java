package dev.stator.router.security.iam.operation;

import static dev.stator.router.security.iam.operation.Parameters.POLICY_ARN;
import static dev.stator.router.security.iam.operation.Parameters.POLICY_DOCUMENT;

import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.iam.query.Parameter;
import dev.stator.router.security.iam.query.QueryService;
import dev.stator.router.security.iam.query.Xml;
import dev.stator.router.security.identity.IdentityResolver;
import dev.stator.router.security.identity.SessionClaims;
import dev.stator.router.security.identity.entity.Entity;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.PolicyDocument;
import dev.stator.router.security.policy.NamedPolicy;
import dev.stator.router.security.policy.PolicyKind;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** GetCallerIdentity, AssumeRole and AssumeRoleWithWebIdentity. None needs the control plane. */
public final class StsOperations {
  public static final String GET_CALLER_IDENTITY = "GetCallerIdentity";
  public static final String ASSUME_ROLE_WITH_WEB_IDENTITY = "AssumeRoleWithWebIdentity";
  public static final Parameter WEB_IDENTITY_TOKEN =
      Parameter.text("WebIdentityToken", 4, 20_000, ".*").asRequired();

  private static final int SESSION_SECONDS_MIN = 900;
  private static final int CHAINED_SECONDS_MAX = 3600;
  private static final int SESSION_POLICY_CHARS_MAX = 2048;
  private static final int SESSION_POLICY_ARNS_MAX = 10;

  private static final Parameter ROLE_ARN =
      Parameter.text("RoleArn", 20, 2048, "arn:aws:iam::\\d{12}:role/[!-~]+").asRequired();
  private static final Parameter SESSION_NAME =
      Parameter.text("RoleSessionName", 2, 64, Parameters.NAME_PATTERN).asRequired();
  private static final Parameter DURATION =
      Parameter.number("DurationSeconds", SESSION_SECONDS_MIN, RoleOperations.SESSION_SECONDS_MAX);
  private static final Parameter EXTERNAL_ID =
      Parameter.text("ExternalId", 2, 1224, "[\\w+=,.@:/-]+");
  private static final Parameter INLINE_POLICY = POLICY_DOCUMENT.named("Policy");
  private static final Parameter POLICY_ARNS = POLICY_ARN.named("PolicyArns[].arn");

  /** Stands in for the trust policy of a missing role, so that both cases get the same error. */
  private static final PolicyDocument TRUST_NOBODY =
      PolicyDocument.stored(
          """
          {"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"sts:AssumeRole",
          "Principal":{"Service":"ec2.amazonaws.com"}}}\
          """,
          PolicyKind.TRUST);

  private StsOperations() {}

  static List<Operation> all() {
    return List.of(
        // As in AWS, no policy can deny GetCallerIdentity.
        new Operation(
            QueryService.STS,
            GET_CALLER_IDENTITY,
            (_, _) -> List.of(),
            call -> writeCaller(call.principal(), call.out()),
            List.of()),
        new Operation(
            QueryService.STS,
            "AssumeRole",
            StsOperations::trust,
            StsOperations::assumeRole,
            List.of(ROLE_ARN, SESSION_NAME, DURATION, EXTERNAL_ID, INLINE_POLICY, POLICY_ARNS)),
        new Operation(
            QueryService.STS,
            ASSUME_ROLE_WITH_WEB_IDENTITY,
            StsOperations::trust,
            StsOperations::assumeRoleWithWebIdentity,
            List.of(
                ROLE_ARN, SESSION_NAME, WEB_IDENTITY_TOKEN, DURATION, INLINE_POLICY, POLICY_ARNS)));
  }

  /** On an open cluster every caller is the account's root user. */
  public static void writeCaller(Principal principal, Xml out) {
    var identity = principal.identity();
    var account = principal.account();
    out.value("Arn", identity == null ? "arn:aws:iam::" + account + ":root" : identity.arn())
        .value("UserId", identity == null ? account : identity.userId())
        .value("Account", account);
  }

  private static List<PermissionRule.Permission> trust(IamCall call, String action) {
    var arn = call.form().text(ROLE_ARN.name());
    var role = call.image().findPrincipal(arn);
    var keys = PermissionRule.resourceKeys(role == null ? Map.of() : role.tags());
    for (var parameter : List.of(SESSION_NAME, EXTERNAL_ID)) {
      var value = call.form().find(parameter.name());
      if (value != null) {
        keys.put("sts:" + parameter.name(), List.of(value));
      }
    }
    var policy =
        role == null
            ? TRUST_NOBODY.policy()
            : role.role().trustPolicy().policy().boundTo(role.role().trustedIds());
    var named = new NamedPolicy("trust policy of " + arn, policy);
    return List.of(new PermissionRule.Permission(action, arn, keys, named));
  }

  private static void assumeRole(IamCall call) {
    var role =
        Objects.requireNonNull(call.image().findPrincipal(call.form().text(ROLE_ARN.name())));
    var claims =
        new SessionClaims(
            role.id(),
            call.form().text(SESSION_NAME.name()),
            call.now(),
            call.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(durationSeconds(call, role)),
            inlinePolicy(call),
            policyArns(call));
    int policyPercent = policyPercent(claims);
    var credentials = call.directory().issue(claims);
    var session = IdentityResolver.session(call.image(), role, claims);
    call.principal().audit().detail("accessKeyId", credentials.accessKeyId());
    var out = call.out();
    out.element(
        "Credentials",
        () ->
            out.value("AccessKeyId", credentials.accessKeyId())
                .value("SecretAccessKey", credentials.secret())
                .value("SessionToken", credentials.token())
                .value("Expiration", claims.expiresAt()));
    out.element(
        "AssumedRoleUser",
        () -> out.value("AssumedRoleId", session.userId()).value("Arn", session.arn()));
    if (policyPercent > 0) {
      out.value("PackedPolicySize", policyPercent);
    }
  }

  /** The caller was authenticated with the request's token. */
  private static void assumeRoleWithWebIdentity(IamCall call) {
    var token = Objects.requireNonNull(call.caller().webIdentity());
    assumeRole(call);
    call.out()
        .value("SubjectFromWebIdentityToken", token.subject())
        .value("Audience", token.audiences().getFirst())
        .value("Provider", call.caller().arn());
  }

  private static int durationSeconds(IamCall call, Entity role) {
    int seconds = call.form().number(DURATION.name(), RoleOperations.SESSION_SECONDS_DEFAULT);
    if (call.caller().session() != null && seconds > CHAINED_SECONDS_MAX) {
      throw IamError.VALIDATION.because(
          "The requested DurationSeconds exceeds the 1 hour session limit for roles assumed by role chaining.");
    }
    if (seconds > role.role().sessionSecondsMax()) {
      throw IamError.VALIDATION.because(
          "The requested DurationSeconds exceeds the MaxSessionDuration set for this role.");
    }
    return seconds;
  }

  private static @Nullable String inlinePolicy(IamCall call) {
    var json = call.form().find(INLINE_POLICY.name());
    return json == null ? null : PolicyDocument.checked(json, PolicyKind.IDENTITY).text();
  }

  private static List<String> policyArns(IamCall call) {
    var arns = call.form().members("PolicyArns").stream().map(each -> each.text("arn")).toList();
    if (arns.size() > SESSION_POLICY_ARNS_MAX) {
      throw Parameter.violation(
          "PolicyArns", "have length less than or equal to " + SESSION_POLICY_ARNS_MAX);
    }
    for (String arn : arns) {
      if (call.image().findPolicy(arn) == null) {
        throw IamError.MALFORMED_POLICY_DOCUMENT.because("Policy " + arn + " does not exist.");
      }
    }
    return arns;
  }

  /** Returns how much of the limit for session policies is used. They are part of the token. */
  private static int policyPercent(SessionClaims claims) {
    int chars =
        Objects.requireNonNullElse(claims.policy(), "").length()
            + claims.policyArns().stream().mapToInt(String::length).sum();
    if (chars > SESSION_POLICY_CHARS_MAX) {
      throw IamError.PACKED_POLICY_TOO_LARGE.because(
          "The session policy and the policy ARNs have %d characters. The limit is %d."
              .formatted(chars, SESSION_POLICY_CHARS_MAX));
    }
    return Math.ceilDiv(100 * chars, SESSION_POLICY_CHARS_MAX);
  }
}
