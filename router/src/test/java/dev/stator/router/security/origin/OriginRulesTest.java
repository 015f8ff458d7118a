package dev.stator.router.security.origin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginRulesTest {
  private final TrustedProxies proxies =
      TrustedProxies.parse(List.of("10.0.0.0/23", "192.0.2.1", "fd00::/8"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.2.1  | 198.51.100.7                  | 10.0.2.1",
        "10.0.1.9  | 198.51.100.7                  | 198.51.100.7",
        "10.0.1.9  | 203.0.113.1, 198.51.100.7     | 198.51.100.7",
        "10.0.1.9  | junk, 198.51.100.7, 192.0.2.1 | 198.51.100.7",
        "10.0.1.9  | 10.0.0.5                      | 10.0.0.5",
        "10.0.1.9  | 198.051.100.7                 | 198.51.100.7",
        "fd00::1   | 198.51.100.7:4711             | 198.51.100.7",
        "192.0.2.1 | [2001:db8::1]:443             | 2001:db8::1",
        "192.0.2.1 | 198.51.100.7, localhost       |",
      })
  void theClientIsTheNearestAddressThatIsNotTrusted(String peer, String header, String client) {
    assertEquals(
        client == null ? null : InetAddress.ofLiteral(client),
        proxies.client(InetAddress.ofLiteral(peer), List.of(header)));
  }

  @Test
  void aClientCannotClaimTlsOrAHostAheadOfTheProxy() {
    assertTrue(TrustedProxies.usesTls(false, List.of("HTTPS")));
    assertFalse(TrustedProxies.usesTls(true, List.of("https, http")));
    assertTrue(TrustedProxies.usesTls(true, List.of()));
    assertEquals("b:1", TrustedProxies.host(List.of("a", "c, b:1")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "10", "10.0.0.0/33", "10.0.0.0/", "10.0.0.256", "*"})
  void aProxyMustBeAnAddressOrARange(String text) {
    assertThrows(IllegalArgumentException.class, () -> TrustedProxies.parse(List.of(text)));
  }

  @Test
  void originsAreComparedAsBrowsersSendThem() {
    var allowed = AllowedOrigins.parse(List.of("https://App.example:443/", "localhost:3000"));
    assertEquals(
        "http://localhost:3000,https://app.example,https://localhost:3000", allowed.toString());
    assertTrue(allowed.allows("https://app.example", /* secure= */ true));
    for (var other : List.of("http://app.example", "https://app.example.org", "null", "*")) {
      assertFalse(allowed.allows(other, /* secure= */ false), other);
    }
    assertEquals(AllowedOrigins.NONE, AllowedOrigins.parse(List.of("none")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://localhost:5173",
        "https://127.0.0.2",
        "http://[::1]:80",
        "http://app.localhost",
        "tauri://localhost"
      })
  void onlyAnOpenRouterAllowsLoopbackUnlessTheListHasNone(String origin) {
    var listed = AllowedOrigins.parse(List.of("https://app.example"));
    assertTrue(AllowedOrigins.DEFAULT.allows(origin, /* secure= */ false));
    assertTrue(listed.allows(origin, /* secure= */ false));
    assertFalse(listed.allows(origin, /* secure= */ true));
    var only = AllowedOrigins.parse(List.of("none", "https://app.example"));
    assertFalse(only.allows(origin, /* secure= */ false));
    assertEquals(only, AllowedOrigins.parse(List.of(only.toString().split(",", -1))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "",
        "http://localhost.example",
        "http://127.0.0.1.example",
        "http://notlocalhost",
        "http://localhost@app.example",
        "http://192.0.2.1"
      })
  void otherOriginsAreNotAllowedByDefault(String origin) {
    assertFalse(AllowedOrigins.DEFAULT.allows(origin, /* secure= */ false));
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://app.example/path", "https://*.example", "https://"})
  void anOriginHasNoPathOrWildcard(String text) {
    assertThrows(IllegalArgumentException.class, () -> AllowedOrigins.parse(List.of(text)));
  }
}
