package dev.stator.router.security.webidentity;

import static dev.stator.router.security.webidentity.TestIssuer.DISCOVERY;
import static dev.stator.router.security.webidentity.TestIssuer.SUBJECT;
import static dev.stator.router.security.webidentity.TestIssuer.newKey;
import static dev.stator.router.security.webidentity.TestIssuer.sign;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.entity.IamException;
import dev.stator.testing.Await;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebIdentityVerifierTest {
  private final TestIssuer issuer;
  private WebIdentityVerifier verifier;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  @TempDir Path directory;

  WebIdentityVerifierTest() throws Exception {
    issuer = new TestIssuer();
    trust(issuer.config());
  }

  @AfterEach
  void stop() {
    verifier.close();
    issuer.close();
  }

  @Test
  void checksTheClaims() throws Exception {
    assertAccepted(token(claims()) + "\r\n");
    assertEquals(
        List.of("reports"),
        verifier.verify(token(claims().audience(List.of("vault", "reports")))).audiences());
    assertInvalid("audience", token(claims().audience("vault")));
    assertInvalid("audience", token(claims().claim("aud", null)));
    assertInvalid("claim: sub", token(claims().subject(null)));
    assertInvalid("claim: exp", token(claims().claim("exp", null)));
    assertInvalid("No OpenIDConnect provider", token(claims().issuer(issuer.url + "/")));
    assertInvalid("No OpenIDConnect provider", token(claims().issuer(null)));
    assertAccepted(token(issuer.claims(now.plusSeconds(60))));
    assertInvalid("not valid before", token(issuer.claims(now.plusSeconds(61))));
    assertAccepted(token(issuer.claims(now.minusSeconds(599))));
    assertRefused("ExpiredTokenException", "expired", token(issuer.claims(now.minusSeconds(600))));
  }

  @Test
  void refusesMalformedTokens() throws Exception {
    assertInvalid("not a signed", "token");
    assertInvalid("not a signed", token(claims().claim("exp", "never")));
    var deep = "{\"a\":" + "[".repeat(7000) + "]".repeat(7000) + "}";
    for (var json : List.of("", "null", "[]", "{}", "{\"alg\":1,\"iss\":1}", deep)) {
      for (int part = 0; part < 3; part++) {
        var parts = token(claims()).split("\\.", -1);
        parts[part] = Base64URL.encode(json).toString();
        assertInvalid("", String.join(".", parts));
      }
    }
  }

  @Test
  void acceptsOnlyStrongAsymmetricSignatures() throws Exception {
    var strong = new RSAKeyGenerator(2048).generate();
    var weak = new RSAKeyGenerator(1024, true).generate();
    issuer.publish(issuer.key, weak, strong);
    for (var algorithm : List.of(JWSAlgorithm.RS256, JWSAlgorithm.PS256)) {
      var header = new JWSHeader.Builder(algorithm);
      assertAccepted(sign(claims(), header, new RSASSASigner(strong)));
      var weakSigner = new RSASSASigner(weak.toPrivateKey(), Set.of(AllowWeakRSAKey.getInstance()));
      assertInvalid("current key", sign(claims(), header, weakSigner));
    }
    assertInvalid("not a signed", new PlainJWT(claims().build()).serialize());
    var mac = new MACSigner(strong.toPublicKey().getEncoded());
    assertInvalid("RSA or ECDSA", sign(claims(), new JWSHeader.Builder(JWSAlgorithm.HS256), mac));
  }

  @Test
  void usesOnlyTheKeysOfTheTokensIssuer() throws Exception {
    try (var other = new TestIssuer()) {
      trust(issuer.config(), other.config());
      var header =
          new JWSHeader.Builder(JWSAlgorithm.ES256)
              .jwk(other.key.toPublicJWK())
              .jwkURL(URI.create(other.url + "/keys"));
      assertInvalid("current key", sign(claims(), header, new ECDSASigner(other.key)));
      assertEquals(List.of(), other.requests);
      assertAccepted(sign(other.claims(now), other.key));
      assertInvalid("current key", sign(claims(), other.key));
    }
  }

  @Test
  void anUnknownKeyCausesALimitedNumberOfReloads() throws Exception {
    var next = newKey("next");
    for (int i = 0; i < 5; i++) {
      assertInvalid("current key", sign(claims(), next));
    }
    now = now.plus(IssuerKeys.RELOAD_INTERVAL_MIN);
    assertAccepted(token(claims()));
    assertEquals(2, issuer.requests.size());

    issuer.publish(next);
    assertAccepted(sign(claims(), next));
    assertInvalid("current key", token(claims()));

    issuer.publish(issuer.key);
    now = now.minusSeconds(3600);
    assertAccepted(token(claims()));
  }

  @Test
  void theRefreshRemovesKeysAndDoesNotDelayRequests() throws Exception {
    var token = token(claims());
    assertAccepted(token);
    var response = new CompletableFuture<Void>();
    issuer.beforeResponse = response::join;
    issuer.publish();
    now = now.plus(IssuerKeys.REFRESH_INTERVAL);
    verifier.start();
    try {
      Await.until("the refresh starts", () -> issuer.requests.size() > 2);
      assertAccepted(token);
    } finally {
      response.complete(null);
    }
    assertInvalid("current key", sign(claims(), newKey("next"))); // waits for the refresh
    assertInvalid("current key", token);
  }

  @Test
  void cachedKeysAreUsedForADayWhileTheIssuerFails() throws Exception {
    assertAccepted(token(claims()));
    issuer.documents.remove("/keys");
    now = now.plus(IssuerKeys.AGE_MAX).minusSeconds(1);
    assertRefused("IDPCommunicationError", "stator doctor", sign(claims(), newKey("next")));
    assertAccepted(token(claims()));
    assertUnreadable("status 503");

    issuer.publish(issuer.key);
    now = now.plusSeconds(1);
    assertAccepted(token(claims()));
    assertEquals(List.of(), verifier.findings());
  }

  @Test
  void reportsUnusableDocuments() throws Exception {
    for (var json : List.of("", "null", "<html>", "{}", "{\"keys\":[null]}")) {
      issuer.documents.put("/keys", json);
      assertUnreadable("not a JSON Web Key Set");
    }
    issuer.documents.put(
        "/keys", new JWKSet(issuer.key) + " ".repeat(KeySetReader.DOCUMENT_BYTES_MAX));
    assertUnreadable("failed");
    issuer.announce(issuer.url + "/other", issuer.url + "/keys");
    assertUnreadable("another issuer");
    issuer.announce(issuer.url, directory.resolve("keys").toUri().toString());
    assertUnreadable("no jwks_uri");
    for (var json : List.of("", "null", "<html>", "[]", "{\"jwks_uri\":1}")) {
      issuer.documents.put(DISCOVERY, json);
      assertUnreadable(DISCOVERY);
    }
  }

  @Test
  void readsKeysFromAFile() throws Exception {
    var file = directory.resolve("key set.json");
    trust(new IssuerConfig(issuer.url, List.of("stator"), file.toUri(), null, null));
    assertUnreadable(file + " is missing");
    Files.writeString(file, new JWKSet(issuer.key).toString());
    now = now.plusSeconds(1);
    assertAccepted(token(claims()));
    assertEquals(List.of(), issuer.requests);
  }

  @Test
  void sendsTheCurrentBearerTokenOnlyToTheConfiguredServer() throws Exception {
    var file = Files.writeString(directory.resolve("token"), "one\n");
    var reader =
        new KeySetReader(new IssuerConfig(issuer.url, List.of("stator"), null, null, file));
    assertEquals(1, reader.read().size());
    try (var other = new TestIssuer()) {
      Files.writeString(file, "two");
      issuer.announce(issuer.url, other.url + "/keys");
      assertEquals(List.of(other.key.toPublicJWK()), reader.read().getKeys());
      assertEquals(List.of("/keys null"), other.requests);
    }
    assertEquals(
        List.of(DISCOVERY + " Bearer one", "/keys Bearer one", DISCOVERY + " Bearer two"),
        issuer.requests);
  }

  private void trust(IssuerConfig... issuers) {
    verifier =
        new WebIdentityVerifier(IamFixture.ACCOUNT, "us-east-1", List.of(issuers), () -> now);
  }

  private JWTClaimsSet.Builder claims() {
    return issuer.claims(now);
  }

  private String token(JWTClaimsSet.Builder claims) throws JOSEException {
    return sign(claims, issuer.key);
  }

  private void assertAccepted(String token) {
    assertEquals(SUBJECT, verifier.verify(token).subject());
  }

  private void assertInvalid(String message, String token) {
    assertRefused("InvalidIdentityToken", message, token);
  }

  private void assertUnreadable(String cause) throws JOSEException {
    now = now.plus(IssuerKeys.RELOAD_INTERVAL_MIN);
    assertRefused("IDPCommunicationError", "cannot read the keys", token(claims()));
    var finding = verifier.findings().getFirst().message();
    assertTrue(finding.contains(cause), finding);
  }

  private void assertRefused(String code, String message, String token) {
    var error = assertThrows(IamException.class, () -> verifier.verify(token));
    assertEquals(code, error.error().wireName(), error.text());
    assertTrue(error.text().contains(message), error.text());
  }
}
