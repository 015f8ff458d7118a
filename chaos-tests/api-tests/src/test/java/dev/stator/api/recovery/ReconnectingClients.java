package dev.stator.api.recovery;

import dev.stator.api.harness.RawClient;
import dev.stator.api.harness.RawSigner;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.testing.Checkout;
import dev.stator.testing.Prerequisites;
import dev.stator.testing.TestProcess;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Clients that all connect at once, each with a full TLS handshake, and retry a read until it
 * succeeds. They run in Node.js, because Java's handshakes would take most of the servers' CPU.
 */
final class ReconnectingClients implements AutoCloseable {
  private static final String SCRIPT =
      "chaos-tests/api-tests/src/test/resources/recovery/reconnect.js";
  private static final String REGION = "us-east-1";

  private final TestProcess process;

  ReconnectingClients(ThrowawayCluster cluster, String table, int count) {
    var command =
        new ArrayList<>(
            List.of(
                Prerequisites.program("node").toString(),
                Checkout.ROOT.resolve(SCRIPT).toString(),
                cluster.securityDirectory().caCertificate().toString(),
                Integer.toString(count)));
    String body = "{\"TableName\":\"" + table + "\",\"Key\":{\"pk\":{\"S\":\"key0\"}}}";
    for (var router : cluster.endpoints()) {
      var endpoint = URI.create(router.url());
      var signer = new RawSigner(endpoint, REGION, cluster.clientSecurity().providerFor(router));
      var request = new RawClient(endpoint).request("GetItem", body);
      var text = new StringBuilder("POST / HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n");
      for (var header : signer.sign(request, "dynamodb", Clock.systemUTC()).headers()) {
        text.append(header.name()).append(": ").append(header.value()).append("\r\n");
      }
      byte[] bytes = (text + "\r\n" + body).getBytes(StandardCharsets.UTF_8);
      command.add(router.port() + "=" + Base64.getEncoder().encodeToString(bytes));
    }
    process = TestProcess.start(TestProcess.command(command));
  }

  /** Returns the latest line of the form "N clients served in M attempts". */
  String progress() {
    return process.output().lines().reduce("", (_, later) -> later);
  }

  @Override
  public void close() {
    process.close();
  }
}
