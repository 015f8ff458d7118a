package dev.stator.deploy.settings;

import java.time.Duration;
import java.util.Set;
import java.util.logging.Level;

/**
 * The allow-list of the setting values in a support bundle. The text of a new setting is withheld
 * until its name is listed here.
 */
final class ShareableSettings {
  /** The object store's and Kinesis's URLs are validated to have no user, path or query. */
  private static final Set<String> NAMES =
      Set.of(
          """
          account admission-limit advertised-endpoint audit-log az bind config console-hosts console-prices
          control-plane cors data dax-advertised-endpoint host id join kinesis-ca-file
          kinesis-endpoint kinesis-region lag log members memory object-store object-store-buckets
          object-store-ca-file object-store-endpoint object-store-region planted-bug reads region
          region-address regions replaces security-dir set strict-rules trusted-proxies\
          """
              .split("\\s+"));

  /** Any other value of a credentials setting should be a path, but may be a pasted secret. */
  private static final Set<String> CREDENTIAL_SOURCES =
      Set.of("environment", "web-identity", "container", "instance");

  private ShareableSettings() {}

  static boolean allows(String name, Object value) {
    return switch (value) {
      case Boolean _, Number _, Duration _, Enum<?> _, Level _ -> true;
      default -> NAMES.contains(name) || CREDENTIAL_SOURCES.contains(value.toString());
    };
  }
}
