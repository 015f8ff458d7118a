package dev.stator.router.security.policy;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The caller, as Principal elements can name it.
 *
 * @param arn the ARN of the user, the role session, or the provider of a web identity token
 * @param roleArn the ARN of the session's role; null for a user
 * @param uniqueId the ID of the user or role, without a session name
 * @param trustedProviders the ARNs of the providers that the session's role trusts
 */
public record PolicyPrincipal(
    String account,
    String arn,
    @Nullable String roleArn,
    String uniqueId,
    Set<String> trustedProviders) {
  private static final int RESOURCE_OFFSET = "arn:aws:iam::000000000000:".length();

  public PolicyPrincipal(String account, String arn, @Nullable String roleArn, String uniqueId) {
    this(account, arn, roleArn, uniqueId, Set.of());
  }

  boolean isWebIdentity() {
    return arn.startsWith("oidc-provider/", RESOURCE_OFFSET);
  }
}
