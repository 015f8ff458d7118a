package dev.stator.deploy.role.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.deploy.settings.Environment;
import dev.stator.router.security.webidentity.IssuerConfig;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebIdentitySettingsTest {
  private final WebIdentitySettings settings =
      new WebIdentitySettings(new Environment(Map.of(), Path.of("/srv")));

  @Test
  void optionsBelongToThePrecedingIssuer() {
    assertEquals(
        List.of(
            new IssuerConfig(
                "https://a.example",
                List.of("stator"),
                null,
                Path.of("/srv/ca"),
                Path.of("/token")),
            new IssuerConfig(
                "api", List.of("x", "y"), URI.create("file:///srv/my%20keys"), null, null)),
        settings.parse(
            "issuer=https://a.example,ca-file=ca,token-file=/token, issuer = api, audience=x,audience=y,keys=my keys"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          https://a.example                                 | NAME=VALUE
          issuer=https://a.example,token=SECRET             | token-file
          issuer=https://a.example,audience=                | NAME=VALUE
          audience=x,issuer=https://a.example               | must start with issuer=
          issuer=http://a.example                           | https://
          issuer=https://user:SECRET@a.example              | without a user name
          issuer=api,keys=http://a.example/keys             | https://
          issuer=api,keys=a,keys=b                          | keys= twice
          issuer=https://a.example,issuer=a.example,keys=a  | a.example twice
          """)
  void rejectsInvalidValues(String text, String expected) {
    var message =
        assertThrows(IllegalArgumentException.class, () -> settings.parse(text)).getMessage();
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("SECRET"), message);
  }
}
