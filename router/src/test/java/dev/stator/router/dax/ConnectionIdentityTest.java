package dev.stator.router.dax;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.NamespaceAccounts;
import dev.stator.router.dax.cbor.CborReader;
import dev.stator.router.security.auth.AuthenticationException;
import dev.stator.router.security.auth.AuthenticationException.Reason;
import dev.stator.router.security.auth.Namespace;
import dev.stator.router.security.auth.Namespaces;
import dev.stator.router.security.auth.RequestOrigin;
import dev.stator.router.security.auth.SignatureV4;
import dev.stator.router.security.auth.SignatureVerifier;
import dev.stator.router.security.identity.Credential;
import dev.stator.router.security.identity.CredentialLookup;
import dev.stator.router.security.identity.Credentials;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class ConnectionIdentityTest {
  private static final String SCOPE = "20260101/us-east-1/dax/aws4_request";

  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private CredentialLookup lookup = new Credential("secret", null);
  private final Credentials credentials = (_, _) -> lookup;
  private ConnectionIdentity identity =
      new ConnectionIdentity(
          new SignatureVerifier("000000000000", "us-east-1", credentials, () -> now),
          credentials,
          () -> now,
          new RequestOrigin(null, true, null));

  private void authorize(String host, String scope, String secret) throws GeneralSecurityException {
    var request =
        "POST\n/\n\nhost:"
            + host
            + "\nx-amz-date:20260101T000000Z\n\nhost;x-amz-date\n"
            + sha256("");
    var text = "AWS4-HMAC-SHA256\n20260101T000000Z\n" + scope + "\n" + sha256(request);
    var key = ("AWS4" + secret).getBytes(UTF_8);
    for (var part : Stream.concat(Stream.of(scope.split("/", -1)), Stream.of(text)).toList()) {
      var mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      key = mac.doFinal(part.getBytes(UTF_8));
    }
    var signature = HexFormat.of().formatHex(key);
    var arguments =
        Calls.encode(
            out -> out.text("KEY").text(signature).bytes(Bytes.utf8(text)).nullValue().nullValue());
    identity.authorize(new CborReader(Bytes.wrap(arguments)));
  }

  private static String sha256(String text) throws GeneralSecurityException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
  }

  private void assertRejected(Reason reason, boolean retry) {
    assertEquals(reason, assertThrows(AuthenticationException.class, identity::caller).reason());
    assertEquals(retry, identity.mayRetry());
  }

  @Test
  void onlyTheSignaturesOfDaxClientsAreAccepted() throws GeneralSecurityException {
    assertRejected(Reason.MISSING, true);
    for (var host : List.of("dax.amazonaws.com", "https://dax.amazonaws.com")) {
      authorize(host, SCOPE, "secret");
      assertEquals("KEY", identity.caller().principal().accessKeyId());
    }
    authorize("dax.amazonaws.com", SCOPE, "wrong");
    assertRejected(Reason.WRONG_SIGNATURE, false);
    authorize("example.com", SCOPE, "secret");
    assertRejected(Reason.WRONG_SIGNATURE, false);
    authorize("dax.amazonaws.com", SCOPE.replace("dax", "dynamodb"), "secret");
    assertRejected(Reason.MALFORMED, false);
  }

  @Test
  void anAuthorizationExpiresAndAnOldSignatureCannotRenewIt() throws GeneralSecurityException {
    authorize("dax.amazonaws.com", SCOPE, "secret");
    now = now.plus(ConnectionIdentity.LIFETIME).plusSeconds(1);
    assertRejected(Reason.EXPIRED_TOKEN, true);
    assertFalse(identity.isAuthorized());

    now = now.plus(Duration.ofMinutes(15));
    authorize("dax.amazonaws.com", SCOPE, "secret");
    assertRejected(Reason.CLOCK_SKEW, false);
  }

  @Test
  void aConnectionFromBeforeTheServerWasReadyUsesItsNamespace() throws GeneralSecurityException {
    var open = new SignatureV4("000000000000", "us-east-1");
    identity = new ConnectionIdentity(open, null, () -> now, RequestOrigin.UNKNOWN);
    authorize("dax.amazonaws.com", SCOPE, "secret");
    var restores = new AtomicInteger();
    var failsOnce =
        new Namespace.Contents() {
          @Override
          public void restore() {
            if (restores.incrementAndGet() == 1) {
              throw RequestException.validation("An item file is invalid.");
            }
          }

          @Override
          public void clear() {
            throw new AssertionError("No namespace is idle");
          }
        };
    open.use(new Namespaces("000000000000", _ -> failsOnce, () -> 0, () -> 0));
    assertThrows(AuthenticationException.class, identity::caller);
    assertEquals(NamespaceAccounts.of("KEY"), identity.caller().principal().account());
  }

  @Test
  void eachCallLooksUpTheKeyAgain() throws GeneralSecurityException {
    authorize("dax.amazonaws.com", SCOPE, "secret");
    lookup = CredentialLookup.Failure.EXPIRED;
    assertRejected(Reason.EXPIRED_TOKEN, true);
    lookup = CredentialLookup.Failure.UNKNOWN;
    assertRejected(Reason.UNKNOWN_KEY, true);
  }
}
