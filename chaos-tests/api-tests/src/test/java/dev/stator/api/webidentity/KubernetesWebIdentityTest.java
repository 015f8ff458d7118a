package dev.stator.api.webidentity;

import static dev.stator.api.webidentity.WebIdentityServer.assertError;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Await;
import dev.stator.testing.Soak;
import dev.stator.testing.TestProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Assumes a role with the service account tokens of a real Kubernetes API server. */
@Soak
class KubernetesWebIdentityTest {
  private static final String CREATE_TOKEN = "create token web --audience=stator";

  @Test
  void acceptsOnlyCurrentTokensOfTheTrustedServiceAccount(@TempDir Path directory)
      throws Exception {
    try (var kubernetes = new KubernetesIssuer(directory)) {
      kubernetes.run("openssl genrsa -out old.key 2048");
      kubernetes.start("old.key");
      kubernetes.kubectl("create namespace shop");
      kubernetes.kubectl("create serviceaccount web");
      kubernetes.kubectl("create serviceaccount router");
      var routerToken = directory.resolve("router-token");
      Files.writeString(routerToken, kubernetes.kubectl("create token router"));
      var command = WebIdentityServer.command(kubernetes.url(), kubernetes.caFile(), routerToken);
      // Kubernetes issues no token for less than 10 minutes. Signatures tolerate a skew of 15.
      try (var server = new WebIdentityServer(TestProcess.withClock("+660s", command))) {
        server.createRole(kubernetes.url());
        server.assertApplicationWorks(kubernetes.kubectl(CREATE_TOKEN), directory);
        checkRefusals(kubernetes, server);
        checkRotation(kubernetes, server, routerToken);
      }
    }
  }

  private static void checkRefusals(KubernetesIssuer kubernetes, WebIdentityServer server) {
    var expired = kubernetes.kubectl(CREATE_TOKEN + " --duration=10m");
    assertError("ExpiredTokenException", server.assume(expired));
    var wrongAudience = server.assume(kubernetes.kubectl("create token web"));
    assertError("InvalidIdentityToken", wrongAudience);
    assertTrue(wrongAudience.body().contains("Incorrect token audience"), wrongAudience.body());
    var otherAccount = kubernetes.kubectl("create token router --audience=stator");
    assertError("AccessDenied", server.assume(otherAccount));
  }

  private static void checkRotation(
      KubernetesIssuer kubernetes, WebIdentityServer server, Path routerToken) throws Exception {
    var oldToken = kubernetes.kubectl(CREATE_TOKEN);
    kubernetes.run("openssl ecparam -genkey -name prime256v1 -noout -out new.key");
    kubernetes.start("new.key", "old.key");
    var newToken = kubernetes.kubectl(CREATE_TOKEN);
    Await.until("the new key is accepted", () -> server.assume(newToken).status() == 200);
    server.assume(oldToken).ok();

    Files.writeString(routerToken, kubernetes.kubectl("create token router"));
    kubernetes.start("new.key");
    Await.until(
        "the old key is refused",
        Await.TIMEOUT,
        Duration.ofSeconds(1),
        () -> server.assume(oldToken).status() != 200);
    assertError("InvalidIdentityToken", server.assume(oldToken));

    kubernetes.stopApiServer();
    Await.until(
        "the router has failed to read the keys",
        () -> server.assume(oldToken).body().contains("IDPCommunicationError"));
    server.assume(newToken).ok();
  }
}
