package dev.stator.router.security.webidentity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** An OpenID Connect issuer on a loopback port. */
final class TestIssuer implements AutoCloseable {
  static final String SUBJECT = "system:serviceaccount:shop:web";
  static final String DISCOVERY = "/.well-known/openid-configuration";

  final String url;
  final ECKey key = newKey("first");

  /** The responses by path. Other paths get status 503. */
  final Map<String, String> documents = new ConcurrentHashMap<>();

  /** The path and the Authorization header of each request. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  volatile Runnable beforeResponse = () -> {};

  private final HttpServer server;

  TestIssuer() throws IOException, JOSEException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    url = "http://127.0.0.1:" + server.getAddress().getPort();
    announce(url, url + "/keys");
    publish(key);
    server.createContext("/", this::answer);
    server.start();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      var path = exchange.getRequestURI().getPath();
      requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
      beforeResponse.run();
      exchange.sendResponseHeaders(documents.containsKey(path) ? 200 : 503, 0);
      exchange.getResponseBody().write(documents.getOrDefault(path, "").getBytes(UTF_8));
    }
  }

  static ECKey newKey(String id) throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
  }

  void announce(String issuer, String keysUrl) {
    documents.put(DISCOVERY, "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"}".formatted(issuer, keysUrl));
  }

  void publish(JWK... keys) {
    documents.put("/keys", new JWKSet(List.of(keys)).toString());
  }

  IssuerConfig config() {
    return new IssuerConfig(url, List.of("stator", "reports"), null, null, null);
  }

  /** Returns claims that are valid for ten minutes. */
  JWTClaimsSet.Builder claims(Instant now) {
    return new JWTClaimsSet.Builder()
        .issuer(url)
        .subject(SUBJECT)
        .audience("stator")
        .claim("nbf", now.getEpochSecond())
        .claim("exp", now.getEpochSecond() + 600);
  }

  static String sign(JWTClaimsSet.Builder claims, ECKey key) throws JOSEException {
    return sign(
        claims,
        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()),
        new ECDSASigner(key));
  }

  static String sign(JWTClaimsSet.Builder claims, JWSHeader.Builder header, JWSSigner signer)
      throws JOSEException {
    var jwt = new SignedJWT(header.build(), claims.build());
    jwt.sign(signer);
    return jwt.serialize();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
