package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.support.http.ConnectTimeout;
import dev.stator.client.support.http.TrustedAuthorities;
import dev.stator.proto.json.JsonMappers;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Calls the Kubernetes API server as this pod's service account. A {@code kind} is a plural
 * resource name, such as {@code pods}. Namespaced objects are those of the pod's namespace.
 */
final class KubernetesApi {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
  private static final int ATTEMPTS_MAX = 20;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final int TOO_MANY_REQUESTS = 429;

  private final HttpClient http;
  private final String server;
  private final Path account;
  private final String namespace;

  private record Response(int status, String body) {
    boolean succeeded() {
      return status / 100 == 2;
    }
  }

  /**
   * @param account a directory with the files {@code token} and {@code namespace}
   */
  KubernetesApi(HttpClient http, String server, Path account) throws IOException {
    this.http = http;
    this.server = server;
    this.account = account;
    this.namespace = Files.readString(account.resolve("namespace")).strip();
  }

  static KubernetesApi ofPod() throws IOException {
    String host = System.getenv("KUBERNETES_SERVICE_HOST");
    if (host == null || !Files.exists(ACCOUNT.resolve("token"))) {
      throw new CommandFailure(
          "This command needs a Kubernetes pod with a service account token.",
          "The Helm chart runs it during 'helm install', 'helm upgrade' and 'helm rollback'.");
    }
    var http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(ConnectTimeout.get())
            .sslContext(TrustedAuthorities.of(List.of(ACCOUNT.resolve("ca.crt"))).context())
            .build();
    String server =
        "https://%s:%s"
            .formatted(
                host.contains(":") ? "[" + host + "]" : host,
                System.getenv().getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
    return new KubernetesApi(http, server, ACCOUNT);
  }

  List<JsonNode> list(String kind, String selector) throws IOException, InterruptedException {
    return list(kind, selector, "");
  }

  List<JsonNode> list(String kind, String selector, String fieldSelector)
      throws IOException, InterruptedException {
    String query =
        "?labelSelector=%s&fieldSelector=%s"
            .formatted(
                URLEncoder.encode(selector, StandardCharsets.UTF_8),
                URLEncoder.encode(fieldSelector, StandardCharsets.UTF_8));
    var response = call("GET", kind + query, null, Set.of());
    return JsonMappers.standard().readTree(response.body()).path("items").valueStream().toList();
  }

  Optional<JsonNode> find(String kind, String name) throws IOException, InterruptedException {
    var response = call("GET", kind + "/" + name, null, Set.of(NOT_FOUND));
    return response.succeeded()
        ? Optional.of(JsonMappers.standard().readTree(response.body()))
        : Optional.empty();
  }

  /** Fails if the object exists. */
  void create(String kind, Map<String, ?> object) throws IOException, InterruptedException {
    var _ = call("POST", kind, object, Set.of());
  }

  /** Applies a JSON merge patch. */
  void patch(String kind, String name, Map<String, ?> patch)
      throws IOException, InterruptedException {
    var _ = call("PATCH", kind + "/" + name, patch, Set.of());
  }

  /** Deletes the object with this UID. A newer object of the same name is kept. */
  void delete(String kind, String name, String uid) throws IOException, InterruptedException {
    var _ = call("DELETE", kind + "/" + name, onlyUid(uid), Set.of(NOT_FOUND, CONFLICT));
  }

  /** Returns false if the pod's disruption budget refuses, or if the pod is already gone. */
  boolean evict(String pod, String uid) throws IOException, InterruptedException {
    var eviction =
        Map.of(
            "apiVersion",
            "policy/v1",
            "kind",
            "Eviction",
            "metadata",
            Map.of("name", pod),
            "deleteOptions",
            onlyUid(uid));
    var refusals = Set.of(NOT_FOUND, CONFLICT, TOO_MANY_REQUESTS);
    return call("POST", "pods/" + pod + "/eviction", eviction, refusals).succeeded();
  }

  private static Map<String, ?> onlyUid(String uid) {
    return Map.of("preconditions", Map.of("uid", uid));
  }

  /** Retries while the server is unreachable or overloaded, as it is during its own upgrade. */
  private Response call(
      String method, String path, @Nullable Map<String, ?> body, Set<Integer> expectedErrors)
      throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      String problem;
      try {
        var response = send(method, path, body);
        if (response.succeeded() || expectedErrors.contains(response.status())) {
          return response;
        }
        problem = "status " + response.status() + ": " + response.body().strip();
        if (response.status() < 500 && response.status() != TOO_MANY_REQUESTS) {
          throw new CommandFailure(
              "Kubernetes refused %s %s with %s.".formatted(method, path, problem),
              "Check the Role of this pod's service account, and repeat the Helm command.");
        }
      } catch (IOException e) {
        problem = e.toString();
      }
      if (attempt == ATTEMPTS_MAX) {
        throw new CommandFailure(
            "%s %s failed at %s with %s.".formatted(method, path, server, problem),
            "Check that pods can reach the API server, and repeat the Helm command.");
      }
      System.err.printf("Retrying %s %s after %s%n", method, path, problem);
      Thread.sleep(RETRY_DELAY);
    }
  }

  private Response send(String method, String path, @Nullable Map<String, ?> body)
      throws IOException, InterruptedException {
    String prefix =
        switch (path.split("[/?]", 2)[0]) {
          case "nodes", "persistentvolumes" -> "api/v1";
          case "deployments", "statefulsets" -> "apis/apps/v1/namespaces/" + namespace;
          default -> "api/v1/namespaces/" + namespace;
        };
    var request =
        HttpRequest.newBuilder(URI.create("%s/%s/%s".formatted(server, prefix, path)))
            .timeout(REQUEST_TIMEOUT)
            // The kubelet replaces the token before it expires, so it is read for every request.
            .header("Authorization", "Bearer " + Files.readString(account.resolve("token")).strip())
            .header(
                "Content-Type",
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
            .method(
                method,
                body == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofByteArray(JsonMappers.standard().writeValueAsBytes(body)));
    var response = http.send(request.build(), BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }
}
