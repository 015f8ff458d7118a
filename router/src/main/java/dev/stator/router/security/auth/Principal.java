package dev.stator.router.security.auth;

import dev.stator.router.security.identity.Identity;
import org.jspecify.annotations.Nullable;

/**
 * The caller of one request.
 *
 * @param account twelve digits
 * @param accessKeyId empty for a caller with a web identity token
 * @param region the region whose tables are meant
 * @param signingRegion the region in the request's signature; an alias of {@code region}
 * @param identity the authenticated user or role session. It is null on an open cluster and for the
 *     router's own work, where everything is allowed.
 * @param audit belongs to this request
 * @param namespace null unless the server has namespaces
 */
public record Principal(
    String account,
    String accessKeyId,
    String region,
    String signingRegion,
    @Nullable Identity identity,
    RequestOrigin origin,
    RequestAudit audit,
    @Nullable Namespace namespace) {

  /** Creates a caller on a server without namespaces. */
  public Principal(
      String account,
      String accessKeyId,
      String region,
      String signingRegion,
      @Nullable Identity identity,
      RequestOrigin origin,
      RequestAudit audit) {
    this(account, accessKeyId, region, signingRegion, identity, origin, audit, null);
  }

  /** Creates a caller to which no policy applies. */
  public Principal(String account, String accessKeyId, String region, String signingRegion) {
    this(
        account,
        accessKeyId,
        region,
        signingRegion,
        null,
        RequestOrigin.UNKNOWN,
        RequestAudit.NONE);
  }

  /**
   * Returns the namespace of the caller's transaction tokens. Each user and each role has its own.
   * The sessions of a role share one, so that a retry with renewed credentials is deduplicated.
   */
  public String tokenNamespace() {
    if (identity == null) {
      return namespace == null ? account : namespace.tokenScope();
    }
    var id = identity.userId();
    int session = id.indexOf(':');
    return account + ":" + (session < 0 ? id : id.substring(0, session));
  }

  /** Returns the ARN of the user or role session, or an empty string if there is none. */
  public String arn() {
    return identity == null ? "" : identity.arn();
  }

  /** Whether an ARN with this AWS partition and region can name one of the caller's tables. */
  public boolean acceptsArnIn(String arnPartition, String arnRegion) {
    return acceptsPartition(arnPartition)
        && (arnRegion.equals(region) || arnRegion.equals(signingRegion));
  }

  /** Accepts "aws", which Stator's own ARNs use, and the AWS partition of the signing region. */
  public boolean acceptsPartition(String arnPartition) {
    return switch (arnPartition) {
      case "aws" -> true;
      case "aws-cn" -> signingRegion.startsWith("cn-");
      case "aws-us-gov" -> signingRegion.startsWith("us-gov-");
      default -> false;
    };
  }
}
