package dev.stator.router.security.access;

import dev.stator.router.request.table.TableArn;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.identity.IdentityDirectory;
import dev.stator.router.security.identity.SessionClaims;
import dev.stator.router.security.identity.entity.Fields;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user or role session that added a trigger, and the origin of that request. Its access is
 * decided as if it repeated the request now, except that a session does not expire.
 *
 * @param userId the unique ID, so that a later user with the same name is not the creator
 * @param session null for a user
 */
public record TriggerCreator(
    String arn, String userId, @Nullable SessionClaims session, RequestOrigin origin) {
  /** Returns the checks that a client passes when it reads a stream itself. */
  public static List<AccessCheck> streamChecks(
      Authorizer authorizer, TableArn table, String label) {
    var stream = authorizer.resources().stream(table, label);
    return Stream.of("dynamodb:DescribeStream", "dynamodb:GetShardIterator", "dynamodb:GetRecords")
        .map(action -> new AccessCheck(action, stream))
        .toList();
  }

  /** Returns the stored form of a caller, which is empty if no policy applies to it. */
  public static String encode(Principal caller) {
    var identity = caller.identity();
    if (identity == null) {
      return "";
    }
    var origin = caller.origin();
    var fields =
        new Fields()
            .put("arn", identity.arn())
            .put("id", identity.userId())
            .put("tls", Boolean.toString(origin.tls()));
    var session = identity.session();
    if (session != null) {
      fields.put("session", session.claims().encode().encode());
    }
    RequestKeys.address(origin.sourceIp()).forEach(address -> fields.put("ip", address));
    RequestKeys.optional(origin.userAgent()).forEach(agent -> fields.put("agent", agent));
    return fields.encode();
  }

  /**
   * @throws IllegalArgumentException if the text is malformed
   */
  public static TriggerCreator decode(String text) {
    var fields = Fields.decode(text);
    String session = fields.find("session");
    String address = fields.find("ip");
    return new TriggerCreator(
        fields.text("arn"),
        fields.text("id"),
        session == null ? null : SessionClaims.decode(Fields.decode(session)),
        new RequestOrigin(
            address == null ? null : InetAddress.ofLiteral(address),
            Boolean.parseBoolean(fields.text("tls")),
            fields.find("agent")));
  }

  /** Returns the creator with its current policies and tags, or null if it has been deleted. */
  public @Nullable Principal find(IdentityDirectory identities, String account, String region) {
    var identity =
        session == null ? identities.findUser(userId) : identities.findIdentity("", session);
    return identity == null
        ? null
        : new Principal(account, "", region, region, identity, origin, RequestAudit.NONE);
  }
}
