package dev.stator.client.data.migrate;

import dev.stator.client.HostPort;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.regions.Region;

/** Derives the region and the Streams endpoint from the host name of an AWS endpoint. */
final class AwsEndpoint {
  /** Standard, FIPS, dual-stack, account-based and PrivateLink names. */
  private static final Pattern HOST =
      Pattern.compile(
          "(?:[a-z0-9-]+\\.)?(?:dynamodb|dynamodb-fips|ddb)\\.([a-z0-9-]+)\\."
              + "(?:(?:vpce\\.)?amazonaws\\.(?:com|com\\.cn|eu)|api\\.aws|api\\.amazonwebservices\\.(?:com\\.cn|eu))");

  private static final Pattern STANDARD_HOST =
      Pattern.compile("(?i)dynamodb\\.[a-z0-9-]+\\.amazonaws\\.(com|com\\.cn|eu)");

  private AwsEndpoint() {}

  static boolean isAws(HostPort address) {
    return regionIn(address).isPresent();
  }

  /** Returns the named region, or else that of the address, or else us-east-1. */
  static Region signingRegion(@Nullable String named, HostPort address) {
    return named != null && !named.isBlank()
        ? Region.of(named)
        : regionIn(address).orElse(Region.US_EAST_1);
  }

  private static Optional<Region> regionIn(HostPort address) {
    var host = HOST.matcher(address.host().toLowerCase(Locale.ROOT));
    return host.matches() ? Optional.of(Region.of(host.group(1))) : Optional.empty();
  }

  /** Returns the Streams endpoint of a standard AWS endpoint, and any other address unchanged. */
  static HostPort streamsAddress(HostPort address) {
    return STANDARD_HOST.matcher(address.host()).matches()
        ? new HostPort("streams." + address.host(), address.port(), address.tls())
        : address;
  }
}
