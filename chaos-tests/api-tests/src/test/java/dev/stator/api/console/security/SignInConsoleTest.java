package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.authorization.SecureServer;
import dev.stator.api.authorization.User;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests sign-in, a restricted user and sign-out on a secure server. */
@InBrowser
@ExtendWith(SecureServer.Resolver.class)
class SignInConsoleTest {
  @Test
  void aUserHasTheirOwnPermissionsUntilTheSessionEnds(ConsolePage console, SecureServer server) {
    var endpoint = server.stator().endpoint();
    server.stator().process().awaitOutput("\nConsole: " + endpoint + "/\n");
    var table = server.newTable();
    var user = server.newUser();
    user.setPolicy(User.allow("dynamodb:ListTables", "*"), User.allow("dynamodb:Describe*", "*"));
    var key = user.credentials();

    var page = console.useEndpoint(endpoint).open("#/tables?filter=" + table);
    signIn(console, key.accessKeyId(), "wrong");
    assertThat(page.getByText("The credentials are wrong")).isVisible();
    console.checkAccessibility();
    console.screenshot("sign-in");
    signIn(console, key.accessKeyId(), key.secretAccessKey());
    assertThat(console.row(table)).containsText("Active");
    assertEquals("", page.evaluate("document.cookie"));

    console.open("#/backups");
    assertThat(page.getByText("policy that allows dynamodb:ListBackups").first()).isVisible();
    console.screenshot("denied");

    page.reload();
    console.button("Sign out").click();
    assertThat(console.heading("Sign in")).isVisible();
    assertEquals(List.of(), page.context().cookies());

    signIn(console, key.accessKeyId(), key.secretAccessKey());
    assertThat(console.button("Sign out")).isVisible();
    user.deactivateKey();
    console.open("#/tables");
    assertThat(console.dialog()).containsText("Sign in again");
    assertThat(page.locator("main")).isHidden();
    console.button("Close dialog").click();
    assertThat(console.heading("Sign in")).isVisible();
    assertEquals(List.of(), page.context().cookies());
  }

  @Test
  void everyTabFollowsTheSessionAndACopiedCookieStopsWorking(
      ConsolePage console, SecureServer server) {
    var first = server.newUser();
    var second = server.newUser();
    SecureConsole.signIn(console, server, first, "#/");
    var page = console.page();
    assertThat(console.button("Sign out")).isVisible();
    var otherTab = page.context().newPage();
    otherTab.navigate(page.url());
    assertThat(otherTab.locator(".shell-user")).containsText(first.name());
    var copied = page.context().cookies();

    console.button("Sign out").click();
    assertThat(otherTab.locator("h1")).hasText("Sign in");
    page.context().addCookies(copied);
    assertTrue(SecureConsole.call(console, "session", "{}").contains("\"signedIn\":false"));

    signIn(console, second.credentials().accessKeyId(), second.credentials().secretAccessKey());
    assertThat(otherTab.locator(".shell-user")).containsText(second.name());
    assertThat(page.locator(".shell-user")).containsText(second.name());

    // A sign-in at a router on another port replaces the cookie without a message to these tabs.
    SecureConsole.call(
        console,
        "sign-in",
        "{'accessKeyId':'%s','secretAccessKey':'%s'}"
            .formatted(first.credentials().accessKeyId(), first.credentials().secretAccessKey()));
    assertThat(otherTab.locator(".shell-user")).containsText(first.name());
  }

  private static void signIn(ConsolePage console, String accessKeyId, String secret) {
    console.field("Access key ID").fill(accessKeyId);
    console.field("Secret access key").fill(secret);
    console.button("Sign in").click();
  }
}
