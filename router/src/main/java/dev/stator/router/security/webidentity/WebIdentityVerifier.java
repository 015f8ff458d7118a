package dev.stator.router.security.webidentity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.auth.RequestAudit;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.identity.WebIdentity;
import dev.stator.router.security.identity.entity.IamError;
import dev.stator.router.security.identity.entity.IamException;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;

/**
 * Identifies a caller by an OpenID Connect token. Thread-safe.
 *
 * <p>Before the signature is verified, the token only selects one of the configured issuers and its
 * keys. Keys and URLs in the token's header are ignored.
 */
public final class WebIdentityVerifier implements AutoCloseable {
  /** How far the issuer's clock may be ahead of the router's. */
  private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);

  private static final int RSA_BITS_MIN = 2048;

  private final String account;
  private final String region;
  private final InstantSource clock;
  private final List<IssuerKeys> issuers;
  private final List<BackgroundLoop> refreshers;

  public WebIdentityVerifier(
      String account, String region, List<IssuerConfig> configs, InstantSource clock) {
    this.account = account;
    this.region = region;
    this.clock = clock;
    this.issuers = configs.stream().map(config -> new IssuerKeys(config, clock)).toList();
    this.refreshers =
        issuers.stream()
            .map(keys -> BackgroundLoop.virtual("web-identity-keys", keys::refresh))
            .toList();
  }

  /** Starts to load and refresh the issuers' keys in the background. */
  public void start() {
    refreshers.forEach(BackgroundLoop::start);
  }

  /**
   * Returns the caller that a token identifies.
   *
   * @throws IamException if the token is invalid or expired, or its issuer's keys cannot be read
   */
  public Principal authenticate(String token, RequestOrigin origin) {
    var identity = verify(token);
    var audit = new RequestAudit();
    audit.detail("subject", identity.subject());
    return new Principal(account, "", region, region, identity.asCaller(account), origin, audit);
  }

  WebIdentity verify(String token) {
    SignedJWT jwt;
    JWTClaimsSet claims;
    try {
      jwt = SignedJWT.parse(token.strip()); // SDKs send the token file's final line break.
      claims = jwt.getJWTClaimsSet();
    } catch (ParseException | RuntimeException e) { // The library throws both for malformed input.
      throw invalid("The web identity token is not a signed JSON Web Token.");
    }
    var algorithm = jwt.getHeader().getAlgorithm();
    if (!JWSAlgorithm.Family.RSA.contains(algorithm)
        && !JWSAlgorithm.Family.EC.contains(algorithm)) {
      throw invalid("The web identity token must be signed with RSA or ECDSA.");
    }
    var issuer = issuer(claims);
    requireSignature(jwt, issuer);
    requireCurrent(claims);
    var subject = claims.getSubject();
    if (subject == null || subject.isEmpty()) {
      throw invalid("Missing a required claim: sub");
    }
    var config = issuer.config();
    return new WebIdentity(
        config.provider(),
        subject,
        acceptedAudiences(claims, config),
        claims.getAudience().stream().filter(Objects::nonNull).toList());
  }

  /** As in AWS, the authorized party takes the place of the audience. */
  private static List<String> acceptedAudiences(JWTClaimsSet claims, IssuerConfig config) {
    var party = claims.getClaim("azp");
    List<?> claimed = party == null ? claims.getAudience() : List.of(party);
    var accepted = config.audiences().stream().filter(claimed::contains).toList();
    if (accepted.isEmpty()) {
      throw invalid(
          party == null
              ? "Incorrect token audience. Request a token for the audience %s."
                  .formatted(String.join(" or ", config.audiences()))
              : "Incorrect token audience. The claim azp takes the place of aud. To accept this client, add audience=%.255s to the routers' web-identity setting."
                  .formatted(party));
    }
    return accepted;
  }

  private IssuerKeys issuer(JWTClaimsSet claims) {
    for (var issuer : issuers) {
      if (issuer.config().issuer().equals(claims.getIssuer())) {
        return issuer;
      }
    }
    throw invalid(
        "No OpenIDConnect provider found in your account for %.255s. Add this issuer to the routers' web-identity setting."
            .formatted(claims.getIssuer()));
  }

  private static void requireSignature(SignedJWT jwt, IssuerKeys issuer) {
    var cached = issuer.cached();
    if (isSignedByAny(jwt, cached)) {
      return;
    }
    issuer.reload();
    var reloaded = issuer.cached();
    if (!reloaded.equals(cached) && isSignedByAny(jwt, reloaded)) {
      return;
    }
    throw issuer.problem() == null
        ? invalid("The web identity token is not signed by a current key of its issuer.")
        : IamError.IDP_COMMUNICATION_ERROR.because(
            "The router cannot read the keys of the token's issuer. Try again, or run 'stator doctor' for the cause.");
  }

  private static boolean isSignedByAny(SignedJWT jwt, JWKSet keys) {
    var matcher = JWKMatcher.forJWSHeader(jwt.getHeader());
    return keys.getKeys().stream().anyMatch(key -> matcher.matches(key) && isSignedBy(jwt, key));
  }

  private static boolean isSignedBy(SignedJWT jwt, JWK key) {
    if (key instanceof RSAKey && key.size() < RSA_BITS_MIN) {
      return false;
    }
    try {
      var publicKey = ((AsymmetricJWK) key).toPublicKey();
      return jwt.verify(
          new DefaultJWSVerifierFactory().createJWSVerifier(jwt.getHeader(), publicKey));
    } catch (JOSEException e) {
      return false; // For example, the key's curve does not fit the algorithm.
    }
  }

  private void requireCurrent(JWTClaimsSet claims) {
    var now = clock.instant();
    var end = claims.getExpirationTime();
    if (end == null) {
      throw invalid("Missing a required claim: exp");
    }
    if (!now.isBefore(end.toInstant())) {
      throw IamError.EXPIRED_IDENTITY_TOKEN.because(
          "Token expired at %s, and the router's time is %s. Request a new token."
              .formatted(end.toInstant(), now));
    }
    var start = claims.getNotBeforeTime();
    if (start != null && now.plus(CLOCK_SKEW_MAX).isBefore(start.toInstant())) {
      throw invalid(
          "The token is not valid before %s, and the router's time is %s. Check the clocks."
              .formatted(start.toInstant(), now));
    }
  }

  private static IamException invalid(String message) {
    return IamError.INVALID_IDENTITY_TOKEN.because(message);
  }

  /** Reports the issuers whose keys could not be read at the last attempt. */
  public List<Finding> findings() {
    var advice =
        "Check the issuer and the router's web-identity setting. A running router uses the keys that it last read for up to %d hours."
            .formatted(IssuerKeys.AGE_MAX.toHours());
    return issuers.stream()
        .map(IssuerKeys::problem)
        .filter(Objects::nonNull)
        .map(problem -> Finding.Check.KEYS.warning(List.of(), problem, advice))
        .toList();
  }

  @Override
  public void close() {
    refreshers.forEach(BackgroundLoop::close);
  }
}
