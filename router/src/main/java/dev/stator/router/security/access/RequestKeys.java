package dev.stator.router.security.access;

import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.identity.Identity;
import dev.stator.router.security.policy.condition.ConditionContext;
import dev.stator.router.security.policy.condition.ConditionKey;
import java.net.InetAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All condition keys of one check. Each value is computed when a statement asks for it. The check's
 * own keys cannot replace those of the caller or the connection.
 */
record RequestKeys(Principal principal, Identity identity, AccessCheck check, InstantSource clock)
    implements ConditionContext {
  @Override
  public List<String> values(ConditionKey key, String tagKey) {
    return switch (key) {
      case CURRENT_TIME -> time(clock.instant());
      case EPOCH_TIME -> List.of(Long.toString(clock.instant().getEpochSecond()));
      case SECURE_TRANSPORT -> List.of(Boolean.toString(principal.origin().tls()));
      case SOURCE_IP -> address(principal.origin().sourceIp());
      case USER_AGENT -> optional(principal.origin().userAgent());
      // Not the signing region, which the caller can choose freely.
      case REQUESTED_REGION -> List.of(principal.region());
      case PRINCIPAL_ARN -> List.of(identity.principalArn());
      case PRINCIPAL_ACCOUNT, RESOURCE_ACCOUNT -> List.of(principal.account());
      case PRINCIPAL_TYPE -> List.of(identity.principalType());
      case PRINCIPAL_IS_AWS_SERVICE, VIA_AWS_SERVICE -> List.of("false");
      case USER_ID -> List.of(identity.userId());
      case USERNAME -> optional(identity.userName());
      case TOKEN_ISSUE_TIME -> {
        var session = identity.session();
        yield session == null ? List.of() : time(session.issuedAt());
      }
      case PRINCIPAL_TAG -> ConditionContext.tag(identity.tags(), tagKey);
      case WEB_IDENTITY_CLAIM -> {
        var token = identity.webIdentity();
        yield token == null
            ? List.of()
            : ConditionContext.of(token.conditionKeys()).values(key, tagKey);
      }
      case RESOURCE_TAG -> {
        var values = ConditionContext.tag(check.resource().tags().get(), tagKey);
        yield values.isEmpty() ? check.keys().values(key, tagKey) : values;
      }
      case REQUEST_TAG,
          TAG_KEYS,
          LEADING_KEYS,
          FIRST_PARTITION_KEY_VALUES,
          SECOND_PARTITION_KEY_VALUES,
          THIRD_PARTITION_KEY_VALUES,
          FOURTH_PARTITION_KEY_VALUES,
          ATTRIBUTES,
          SELECT,
          RETURN_VALUES,
          RETURN_CONSUMED_CAPACITY,
          ENCLOSING_OPERATION,
          FULL_TABLE_SCAN,
          SERVICE_NAMESPACE,
          SCALABLE_DIMENSION,
          S3_PREFIX,
          EXTERNAL_ID,
          ROLE_SESSION_NAME,
          POLICY_ARN ->
          check.keys().values(key, tagKey);
    };
  }

  static List<String> optional(@Nullable String value) {
    return value == null ? List.of() : List.of(value);
  }

  private static List<String> time(Instant instant) {
    return List.of(instant.truncatedTo(ChronoUnit.SECONDS).toString());
  }

  /** Leaves out the zone of a link-local IPv6 address. */
  static List<String> address(@Nullable InetAddress address) {
    if (address == null) {
      return List.of();
    }
    var text = address.getHostAddress();
    int zone = text.indexOf('%');
    return List.of(zone < 0 ? text : text.substring(0, zone));
  }
}
