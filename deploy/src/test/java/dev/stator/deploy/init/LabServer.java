package dev.stator.deploy.init;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.stator.client.support.http.DynamoReply;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.local.LocalCluster;
import dev.stator.deploy.local.LocalConfig;
import dev.stator.deploy.local.LocalLayout;
import dev.stator.model.fault.LabMode;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A single node with {@code --lab} in this process. Requests are written with ' for ". */
record LabServer(LocalCluster cluster) implements AutoCloseable {
  static LabServer start(Path data, Path files, boolean namespaces, String... modes)
      throws Exception {
    var base = LocalConfig.onFreePort(1, /* durable= */ false).withLayout(LocalLayout.SINGLE_NODE);
    var settings = new HashMap<>(base.control().settings());
    settings.put(LabMode.NAME, "true");
    List.of(modes).forEach(mode -> settings.put(mode, "true"));
    var control = new LocalConfig.Control(1, base.control().streamRetention(), settings);
    var config =
        new LocalConfig(
            0,
            base.region(),
            base.api(),
            control,
            base.nodes(),
            false,
            base.audit(),
            base.objectStore(),
            null);
    var plan =
        InitPlan.read(
            files, new Deployment(base.api().account(), List.of(base.region()), Map.of()), _ -> {});
    var cluster = new LocalCluster(data, config, new CollectorRegistry());
    cluster.awaitReady(data);
    var api = cluster.router().api();
    var record = InitRecord.read(Map.of(api.region(), data), api.account());
    new Initializer(new LinkedHashMap<>(Map.of(api.region(), InitApi.of(api))), record, _ -> {})
        .run(plan);
    if (namespaces) {
      NamespaceTables.enable(api, plan);
    }
    return new LabServer(cluster);
  }

  String url() {
    return "http://" + cluster.address();
  }

  JsonNode require(String key, String operation, String body) {
    var reply = call(key, operation, body);
    assertEquals(200, reply.status(), reply.body());
    return reply.body().isEmpty() ? MissingNode.getInstance() : reply.json();
  }

  DynamoReply call(String key, String operation, String body) {
    return send(
        "POST /",
        body,
        "Host: localhost",
        "Content-Type: application/x-amz-json-1.0",
        "X-Amz-Date: 20260101T000000Z",
        "X-Amz-Target: " + (operation.contains(".") ? "" : "DynamoDB_20120810.") + operation,
        "Authorization: AWS4-HMAC-SHA256 Credential="
            + key
            + "/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0");
  }

  /** Sends one request, without retries. The JDK's clients cannot set the Host header. */
  DynamoReply send(String methodAndPath, String body, String... headers) {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.router().port())) {
      String request =
          String.join(
              "\r\n",
              methodAndPath + " HTTP/1.1",
              String.join("\r\n", headers),
              "Connection: close",
              "Content-Length: " + body.getBytes(UTF_8).length,
              "",
              body.replace('\'', '"'));
      socket.getOutputStream().write(request.getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      return new DynamoReply(
          Integer.parseInt(response.substring(9, 12)),
          response.substring(response.indexOf("\r\n\r\n") + 4));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
