package dev.stator.router;

import dev.stator.router.console.endpoint.ConsoleConfig;
import dev.stator.router.delivery.kinesis.KinesisConfig;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.webidentity.IssuerConfig;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.memory.MemoryBudget;
import dev.stator.runtime.net.Hosts;
import dev.stator.runtime.security.Security;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a router is told at start.
 *
 * @param data folder for the last known map of the cluster
 * @param host name under which this router is known
 * @param bind address to listen on
 * @param port port to listen on; 0 picks a free one
 * @param advertisedEndpoint the result of DescribeEndpoints, or empty for this router's address
 * @param controlPlane host:port of each member of the control plane
 * @param account the account whose tables these are, twelve digits
 * @param region the region that names, ARNs and signatures speak of
 * @param electionTimeout the cluster's; an attempt that is silent for longer than it goes to
 *     another replica
 * @param eventualReadsFromLeader eventually consistent reads go to leaders, too: a laptop's tests
 *     see their own writes
 * @param localTriggers whether triggers may run commands and write files on this machine
 * @param memory the budget of this process
 * @param admissionLimit the cost in flight at which requests wait; if empty, it follows the CPU use
 * @param inProcess the exchange with a node that lives in this process, by node id; null for nodes
 *     elsewhere
 * @param origins the allowed browser origins and the trusted proxies
 * @param plainHttp serve the API without TLS although security is enabled
 * @param security the certificates and keys of this process
 * @param console the settings of the web console
 * @param kinesis the service that receives Kinesis destinations
 * @param issuers the issuers whose web identity tokens can assume roles
 */
public record RouterConfig(
    Path data,
    String host,
    String bind,
    int port,
    String advertisedEndpoint,
    List<String> controlPlane,
    String account,
    String region,
    Duration electionTimeout,
    boolean eventualReadsFromLeader,
    LocalTriggers localTriggers,
    MemoryBudget memory,
    OptionalLong admissionLimit,
    Function<String, @Nullable ItemExchange> inProcess,
    OriginRules origins,
    boolean plainHttp,
    Security security,
    ConsoleConfig console,
    KinesisConfig kinesis,
    List<IssuerConfig> issuers) {

  public static final String DEFAULT_ACCOUNT = "000000000000";
  public static final String DEFAULT_REGION = "us-east-1";

  /** Whether triggers may run commands and write files on this machine. */
  public enum LocalTriggers {
    OFF,
    /** On, unless the control plane finds that other machines can add triggers. */
    BY_DEFAULT,
    ON
  }

  public RouterConfig {
    controlPlane = List.copyOf(controlPlane);
    if (controlPlane.isEmpty()) {
      throw new IllegalArgumentException("a router needs the address of a control plane");
    }
    if (account.length() != 12 || !account.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw new IllegalArgumentException("an account has twelve digits, not '" + account + "'");
    }
    if (port < 0 || port > 65535) {
      throw new IllegalArgumentException("a port is between 0 and 65535, not " + port);
    }
    if (electionTimeout.isNegative() || electionTimeout.isZero()) {
      throw new IllegalArgumentException(
          "the election timeout must be positive, not " + electionTimeout);
    }
  }

  /** Returns the address of this router's own API port. It is a wildcard if no name is known. */
  String apiAddress(int boundPort) {
    return Hosts.authority(Hosts.isLocalOnly(host) ? bind : host, boundPort);
  }

  /**
   * Returns the result of DescribeEndpoints. A router that listens on all addresses cannot know
   * which of them the client reaches, so it returns the one that the client used.
   *
   * @param hostHeader of the client's request; empty if it has none
   */
  String endpoint(int boundPort, String hostHeader) {
    if (!advertisedEndpoint.isEmpty()) {
      return advertisedEndpoint;
    }
    return Hosts.isWildcard(bind) && !hostHeader.isEmpty()
        ? hostHeader
        : Hosts.authority(host, boundPort);
  }

  /** Whether the API port serves HTTPS. */
  public boolean https() {
    return security.enabled() && !plainHttp;
  }

  /** A router with the defaults for all that a cluster on this machine does not need to name. */
  public static RouterConfig of(Path data, String host, int port, List<String> controlPlane) {
    return new RouterConfig(
        data,
        host,
        host,
        port,
        "",
        controlPlane,
        DEFAULT_ACCOUNT,
        DEFAULT_REGION,
        Duration.ofSeconds(1),
        false,
        LocalTriggers.ON,
        MemoryBudget.forRouter(MemoryBudget.heapBytes()),
        OptionalLong.empty(),
        nodeId -> null,
        OriginRules.DEFAULT,
        false,
        Security.NONE,
        ConsoleConfig.DEFAULT,
        KinesisConfig.NONE,
        List.of());
  }

  /** Returns this configuration for a secure process. */
  public RouterConfig withSecurity(Security other) {
    return new RouterConfig(
        data,
        host,
        bind,
        port,
        advertisedEndpoint,
        controlPlane,
        account,
        region,
        electionTimeout,
        eventualReadsFromLeader,
        localTriggers,
        memory,
        admissionLimit,
        inProcess,
        origins,
        plainHttp,
        other,
        console,
        kinesis,
        issuers);
  }
}
