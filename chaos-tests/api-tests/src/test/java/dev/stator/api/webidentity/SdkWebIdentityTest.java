package dev.stator.api.webidentity;

import static dev.stator.api.webidentity.WebIdentityServer.assertError;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.stator.runtime.pem.Pem;
import dev.stator.runtime.pki.CertificateAuthority;
import dev.stator.runtime.pki.SecurityDirectory;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses an issuer in the test's process that, like Kubernetes, has a private CA and needs a token.
 */
@Slow
class SdkWebIdentityTest {
  @Test
  void anApplicationNeedsOnlyEnvironmentVariables(@TempDir Path directory) throws Exception {
    var key = new RSAKeyGenerator(2048).generate();
    var security = SecurityDirectory.create(directory.resolve("issuer"));
    var wrongCa = Pem.encode(List.of(CertificateAuthority.create().certificate()));
    var caFile = Files.writeString(directory.resolve("ca.crt"), wrongCa);
    var tokenFile = Files.writeString(directory.resolve("router-token"), "router");
    var https = serveKey(key, security);
    var issuer = "https://127.0.0.1:" + https.getAddress().getPort();
    try (var server = new WebIdentityServer(WebIdentityServer.command(issuer, caFile, tokenFile))) {
      server.createRole(issuer);
      var token = token(issuer, key, null);
      assertError("IDPCommunicationError", server.assume(token));

      Files.writeString(
          caFile, Files.readString(security.of(ProcessRole.ROUTER).resolve("ca.crt")));
      Await.until("the router has the keys", () -> server.assume(token).status() == 200);
      server.assertApplicationWorks(token, directory);

      // A signature does not replace the token.
      assertError("InvalidIdentityToken", server.assume(server.admin(), "text"));
      server.assume(server.admin(), token).ok();

      assertError("InvalidIdentityToken", server.assume(token(issuer, key, "another-client")));
      assertError("MalformedPolicyDocument", server.updateTrust("Deny", "*"));
      var github = "arn:aws:iam::000000000000:oidc-provider/token.actions.githubusercontent.com";
      assertError("MalformedPolicyDocument", server.updateTrust("Allow", github));
    } finally {
      https.stop(0);
    }
  }

  private static HttpsServer serveKey(RSAKey key, SecurityDirectory security) throws IOException {
    var https = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    https.setHttpsConfigurator(
        new HttpsConfigurator(security.open(ProcessRole.ROUTER).tls().context()));
    https.createContext(
        "/openid/v1/jwks",
        exchange -> {
          try (exchange) {
            var bearer = exchange.getRequestHeaders().getFirst("Authorization");
            exchange.sendResponseHeaders("Bearer router".equals(bearer) ? 200 : 401, 0);
            exchange.getResponseBody().write(new JWKSet(key).toString().getBytes(UTF_8));
          }
        });
    https.start();
    return https;
  }

  private static String token(String issuer, RSAKey key, @Nullable String party)
      throws JOSEException {
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(issuer)
            .subject(WebIdentityServer.SUBJECT)
            .audience("stator")
            .claim("azp", party)
            .claim("exp", Instant.now().getEpochSecond() + 3600);
    var jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims.build());
    jwt.sign(new RSASSASigner(key));
    return jwt.serialize();
  }
}
