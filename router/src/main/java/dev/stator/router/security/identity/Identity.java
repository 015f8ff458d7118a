package dev.stator.router.security.identity;

import dev.stator.router.security.policy.NamedPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A user or a role session, with the policies that currently apply to it. During
 * AssumeRoleWithWebIdentity, it is the holder of a token: see {@link WebIdentity#asCaller}.
 *
 * @param arn the user's ARN, or {@code arn:aws:sts::ACCOUNT:assumed-role/ROLE/SESSION}
 * @param principalArn the ARN of the user or role ({@code aws:PrincipalArn})
 * @param userId the user's unique ID, or {@code ROLEID:SESSION} ({@code aws:userid})
 * @param name the name of the user or role
 * @param policies inline and attached policies, including those of a user's groups
 * @param session null for a user
 * @param webIdentity null for a user or role session
 */
public record Identity(
    String arn,
    String principalArn,
    String userId,
    String name,
    Map<String, String> tags,
    List<NamedPolicy> policies,
    @Nullable Session session,
    @Nullable WebIdentity webIdentity) {

  /** Creates a user or role session. */
  public Identity(
      String arn,
      String principalArn,
      String userId,
      String name,
      Map<String, String> tags,
      List<NamedPolicy> policies,
      @Nullable Session session) {
    this(arn, principalArn, userId, name, tags, policies, session, null);
  }

  /**
   * The result of one AssumeRole call.
   *
   * @param policies the session policies, one of which must also allow each request; null if the
   *     session was created without any
   * @param trustedProviders the ARNs of the OpenID Connect providers that the role trusts
   */
  public record Session(
      String name,
      Instant issuedAt,
      Instant expiresAt,
      @Nullable List<NamedPolicy> policies,
      Set<String> trustedProviders,
      SessionClaims claims) {}

  /** Returns {@code aws:username}, which only users have. */
  public @Nullable String userName() {
    return session == null && webIdentity == null ? name : null;
  }

  /** Returns {@code aws:PrincipalType}. */
  public String principalType() {
    if (webIdentity != null) {
      return "WebIdentityUser";
    }
    return session == null ? "User" : "AssumedRole";
  }
}
