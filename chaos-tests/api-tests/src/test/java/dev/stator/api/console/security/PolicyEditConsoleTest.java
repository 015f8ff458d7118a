package dev.stator.api.console.security;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static dev.stator.api.console.security.SecureConsole.press;
import static dev.stator.api.console.security.SecureConsole.signIn;
import static dev.stator.api.console.security.SecureConsole.submit;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import dev.stator.api.authorization.SecureServer;
import dev.stator.api.authorization.User;
import dev.stator.api.console.ConsolePage;
import dev.stator.api.console.InBrowser;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Edits policies while another client changes them. */
@InBrowser
@ExtendWith(SecureServer.Resolver.class)
class PolicyEditConsoleTest {
  private ConsolePage console;
  private User operator;

  @BeforeEach
  void signInAsOperator(ConsolePage page, SecureServer server) {
    console = page;
    operator = server.newUser();
    operator.setPolicy(User.allow("iam:*", "*"));
    signIn(console, server, operator, "#/");
    assertThat(console.button("Sign out")).isVisible();
  }

  @Test
  void anInlinePolicyIsNotReplacedUnseen(SecureServer server) {
    var user = server.newUser();
    console.open("#/access/users/" + user.name());
    console.button("Add inline policy").click();
    console.field("Policy name").fill("test");
    user.setPolicy(User.allow("dynamodb:Scan", "*"));
    press(console, "Save");
    assertThat(console.dialog()).containsText("An inline policy has this name");
    submit(console, "Cancel");

    console.button("Edit test").click();
    assertThat(editor()).containsText("dynamodb:Scan");
    editor().fill(policy("Mine"));
    user.setPolicy(User.allow("dynamodb:Query", "*"));
    press(console, "Save");
    assertThat(console.field("Their version")).containsText("dynamodb:Query");
    console.screenshot("access-policy-conflict");
    submit(console, "Replace with my text");
    console.button("Edit test").click();
    assertThat(editor()).containsText("Mine");
  }

  @Test
  void aFailedSaveOfAManagedPolicyKeepsItsVersionsAndTheText() {
    var name = operator.name() + "-policy";
    var arn = "arn:aws:iam::000000000000:policy/" + name;
    operator
        .admin()
        .query("iam:CreatePolicy", "PolicyName", name, "PolicyDocument", policy("V1"))
        .ok();
    for (int version = 2; version <= 4; version++) {
      addVersion(arn, "V" + version);
    }
    console.open("#/access/policies");
    console.link(name).click();
    assertThat(console.row("v4")).containsText("In effect");
    console.button("Edit policy").click();
    editor().fill(policy("Mine" + "x".repeat(6144)));
    addVersion(arn, "Theirs");
    press(console, "Save");
    assertThat(console.field("Their version")).containsText("Theirs");
    assertThat(console.dialog()).containsText("saving deletes version v1");

    press(console, "Replace with my text");
    assertThat(console.dialog()).containsText("PolicySize");
    assertThat(editor()).containsText("xxx");
    operator.admin().query("iam:GetPolicyVersion", "PolicyArn", arn, "VersionId", "v1").ok();

    editor().fill(policy("Mine"));
    submit(console, "Replace with my text");
    assertThat(console.row("v6")).containsText("In effect");
    assertThat(console.field("Current policy")).containsText("Mine");
    assertThat(console.button("View v1")).hasCount(0);
    console.button("Use v5").click();
    submit(console, "Use");
    assertThat(console.field("Current policy")).containsText("Theirs");
  }

  @Test
  void aTrustPolicyIsNotReplacedUnseen() {
    var trust =
        """
        {"Version": "2012-10-17", "Statement": {"Sid": "%s", "Effect": "Allow",
         "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:aws:iam::000000000000:root"}}}\
        """;
    var role = operator.name() + "-role";
    var admin = operator.admin();
    admin
        .query(
            "iam:CreateRole",
            "RoleName",
            role,
            "AssumeRolePolicyDocument",
            trust.formatted("First"))
        .ok();
    console.open("#/access/roles/" + role);
    console.button("Edit trust policy").click();
    console.role(AriaRole.TEXTBOX, "Trust policy").fill(trust.formatted("Mine"));
    admin
        .query(
            "iam:UpdateAssumeRolePolicy",
            "RoleName",
            role,
            "PolicyDocument",
            trust.formatted("Theirs"))
        .ok();
    press(console, "Save");
    assertThat(console.field("Their version")).containsText("Theirs");
    submit(console, "Replace with my text");
    assertThat(console.field("Current trust policy")).containsText("Mine");
  }

  private void addVersion(String arn, String sid) {
    operator
        .admin()
        .query(
            "iam:CreatePolicyVersion",
            "PolicyArn",
            arn,
            "PolicyDocument",
            policy(sid),
            "SetAsDefault",
            "true")
        .ok();
  }

  private Locator editor() {
    return console.role(AriaRole.TEXTBOX, "Policy");
  }

  private static String policy(String sid) {
    return """
    {"Version": "2012-10-17", "Statement":
     {"Sid": "%s", "Effect": "Allow", "Action": "dynamodb:ListTables", "Resource": "*"}}\
    """
        .formatted(sid);
  }
}
