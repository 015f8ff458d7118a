package dev.stator.router.security.identity;

import dev.stator.router.security.policy.ProviderNames;
import java.util.List;
import java.util.Map;

/**
 * The claims of a verified OpenID Connect token.
 *
 * @param provider the issuer's name in policies
 * @param audiences the claim {@code azp}, or else the values of {@code aud} that the router
 *     accepts; not empty
 * @param originalAudiences the claim {@code aud}
 */
public record WebIdentity(
    String provider, String subject, List<String> audiences, List<String> originalAudiences) {
  /** Returns a caller that has no policies, so only a trust policy can allow it anything. */
  public Identity asCaller(String account) {
    var arn = "arn:aws:iam::" + account + ":oidc-provider/" + provider;
    var userId = String.join(":", provider, audiences.getFirst(), subject);
    return new Identity(arn, arn, userId, subject, Map.of(), List.of(), null, this);
  }

  /** Returns the values of the condition keys by name. */
  public Map<String, List<String>> conditionKeys() {
    return Map.of(
        ProviderNames.claimKey(provider, "sub"), List.of(subject),
        ProviderNames.claimKey(provider, "aud"), audiences,
        ProviderNames.claimKey(provider, "oaud"), originalAudiences);
  }
}
