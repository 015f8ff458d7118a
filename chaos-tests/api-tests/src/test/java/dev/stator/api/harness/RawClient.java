package dev.stator.api.harness;

import dev.stator.client.HostPort;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.client.support.http.ClientSecurity;
import dev.stator.model.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/**
 * Speaks HTTP over a socket, so that a test can send what no SDK would. Requests have a placeholder
 * signature, which is replaced with a real one when they are sent to a secure cluster.
 */
public final class RawClient {
  private static final DateTimeFormatter AMZ_DATE =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");

  private final URI endpoint;
  private final String region;
  private final ClientSecurity security;

  public RawClient(URI endpoint) {
    this(endpoint, "us-east-1");
  }

  /** A client that signs its requests for {@code region}. */
  public RawClient(URI endpoint, String region) {
    this(endpoint, region, ClientSecurity.of(null));
  }

  public RawClient(URI endpoint, String region, ClientSecurity security) {
    this.security = security;
    this.endpoint = endpoint;
    this.region = region;
  }

  /** Returns a client of a cluster's first router, with the administrator's credentials. */
  public static RawClient of(ThrowawayCluster cluster) {
    var endpoint = URI.create(cluster.endpoints().getFirst().url());
    return new RawClient(endpoint, "us-east-1", cluster.clientSecurity());
  }

  /** Returns a client of the same endpoint that signs for another region. */
  public RawClient inRegion(String other) {
    return new RawClient(endpoint, other, security);
  }

  /**
   * Returns the arguments of a {@code stator} command, followed by those that select the cluster.
   */
  public String[] commandLine(String... arguments) {
    var all = new ArrayList<>(List.of(arguments));
    all.add("--endpoint=" + endpoint.getAuthority());
    if (security.directory() != null) {
      all.add("--security-dir=" + security.directory());
    }
    return all.toArray(String[]::new);
  }

  /** Where the service is. */
  public URI endpoint() {
    return endpoint;
  }

  public String region() {
    return region;
  }

  /** Posts JSON text to an operation, over a connection of its own. */
  public RawAnswer call(String operation, String json) {
    return send(request(operation, json));
  }

  /** Like {@link #call}, for an operation of DynamoDB Streams. */
  public RawAnswer callStreams(String operation, String json) {
    return send(
        request(operation, json).with("X-Amz-Target", "DynamoDBStreams_20120810." + operation));
  }

  /** Sends exactly this request, over a connection of its own. */
  public RawAnswer send(RawRequest request) {
    try (var connection = connect()) {
      return connection.send(request);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A connection for several requests, or for bytes that are no request. */
  public RawConnection connect() throws IOException {
    var address = HostPort.parse(endpoint.toString());
    if (!address.tls()) {
      return new RawConnection(new Socket(address.host(), address.port()), request -> request);
    }
    var sockets = security.authorities().context().getSocketFactory();
    return new RawConnection(
        sockets.createSocket(address.host(), address.port()),
        new RawSigner(endpoint, region, security.providerFor(address))::sign);
  }

  /** The request that {@link #call} sends, for a test to alter. */
  public RawRequest request(String operation, String json) {
    var now = ZonedDateTime.now(ZoneOffset.UTC).format(AMZ_DATE);
    var signature =
        "AWS4-HMAC-SHA256 Credential=test/"
            + now.substring(0, 8)
            + "/"
            + region
            + "/dynamodb/aws4_request, SignedHeaders=host;x-amz-date;x-amz-target, "
            + "Signature="
            + RawSigner.PLACEHOLDER;
    return new RawRequest("POST", "/", List.of(), Bytes.utf8(json))
        .with("Host", endpoint.getAuthority())
        .with("Content-Type", "application/x-amz-json-1.0")
        .with("X-Amz-Target", "DynamoDB_20120810." + operation)
        .with("X-Amz-Date", now)
        .with("Authorization", signature);
  }
}
