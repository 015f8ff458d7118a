package dev.stator.router.security.iam;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static dev.stator.router.security.identity.IamFixture.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.router.security.identity.Credential;
import dev.stator.router.security.identity.CredentialLookup.Failure;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.IamFixture.Caller;
import dev.stator.router.security.identity.IamFixture.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AssumeRoleTest {
  private final IamFixture iam;

  AssumeRoleTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
  }

  @Test
  void aSessionHasTheRolesCurrentPoliciesOnEveryRouter() {
    iam.role("app", trust(ACCOUNT));
    var session = assume(iam.admin, "app").credentials();
    var other = iam.new RouterParts(iam.masterKey);
    assertEquals(
        "arn:aws:sts::" + ACCOUNT + ":assumed-role/app/s1",
        other.call(session, "GetCallerIdentity").one("Arn"));
    assertEquals("AccessDenied", other.call(session, "ListUsers").code());
    iam.putPolicy("Role", "app", allow("iam:*", "*"));
    assertEquals("OK", other.call(session, "ListUsers").code());
    assertEquals("ValidationError", other.call(session, "GetUser").code());
  }

  @Test
  void aReplacedClusterIssuesSessionsButChangesNoIdentity() {
    iam.role("app", trust(ACCOUNT));
    iam.setProperty(ReplacedProperty.KEY, ReplacedProperty.VALUE);
    var before = iam.map.properties();
    var refused = iam.router.call(iam.admin, "CreateUser", "UserName=ann");
    assertEquals("AccessDenied", refused.code());
    assertTrue(refused.one("Message").contains("stator cluster reinstate"));
    assertEquals("OK", iam.code("ListUsers"));
    assertEquals("OK", assume(iam.admin, "app").code());
    assertEquals(before, iam.map.properties());
  }

  @Test
  void theTrustPolicyDecidesWhoCanAssumeARole() {
    var ann = iam.user("ann");
    iam.role("named", trust(ARN + "user/ann"));
    iam.role("delegated", trust(ARN + "root"));
    assertEquals("OK", assume(ann, "named").code());
    assertEquals("AccessDenied", assume(iam.admin, "named").code());
    assertEquals("AccessDenied", assume(ann, "delegated").code());
    assertEquals("OK", assume(iam.admin, "delegated").code());
    assertEquals(
        assume(iam.admin, "named").one("Message").replace("named", "absent"),
        assume(iam.admin, "absent").one("Message"));
  }

  @Test
  void aRecreatedUserIsNotTrusted() {
    var ann = iam.user("ann");
    iam.role("app", trust(ARN + "user/ann"));
    iam.ok("DeleteAccessKey", "UserName=ann", "AccessKeyId=" + ann.keyId());
    iam.ok("DeleteUser", "UserName=ann");
    String[] save = {"RoleName=app", "PolicyDocument=" + policy(trust(ARN + "user/ann"))};
    assertEquals("MalformedPolicyDocument", iam.code("UpdateAssumeRolePolicy", save));

    var recreated = iam.user("ann");
    assertEquals("AccessDenied", assume(recreated, "app").code());
    iam.ok("UpdateAssumeRolePolicy", save);
    assertEquals("OK", assume(recreated, "app").code());
  }

  @Test
  void conditionsSeeTheExternalIdAndTheSessionName() {
    iam.role(
        "app",
        trust(ACCOUNT)
            + ",'Condition':{'StringEquals':{'sts:ExternalId':'x1','sts:RoleSessionName':'s1'}}");
    assertEquals("AccessDenied", assume(iam.admin, "app").code());
    assertEquals("AccessDenied", assume(iam.admin, "app", "ExternalId=x2").code());
    assertEquals("OK", assume(iam.admin, "app", "ExternalId=x1").code());
  }

  @Test
  void aSessionExpires() {
    iam.role("app", trust(ACCOUNT));
    var response = assume(iam.admin, "app", "DurationSeconds=900");
    assertEquals("2026-01-01T00:15:00Z", response.one("Expiration"));
    iam.now = iam.now.plusSeconds(899);
    assertInstanceOf(Credential.class, iam.router.find(response.credentials()));
    iam.now = iam.now.plusSeconds(1);
    assertEquals(Failure.EXPIRED, iam.router.find(response.credentials()));
  }

  @Test
  void theRoleAndChainingLimitTheDuration() {
    iam.role("first", trust(ACCOUNT));
    iam.role("second", trust(ARN + "role/first"));
    assertEquals("ValidationError", assume(iam.admin, "first", "DurationSeconds=3601").code());
    iam.ok("UpdateRole", "RoleName=first", "MaxSessionDuration=7200");
    iam.ok("UpdateRole", "RoleName=second", "MaxSessionDuration=7200");
    var first = assume(iam.admin, "first", "DurationSeconds=7200").credentials();
    assertEquals("ValidationError", assume(first, "second", "DurationSeconds=3601").code());
    assertEquals("OK", assume(first, "second", "DurationSeconds=3600").code());
  }

  @Test
  void deletingARoleEndsItsSessionsForGood() {
    iam.role("app", trust(ACCOUNT));
    var session = assume(iam.admin, "app").credentials();
    assertInstanceOf(Credential.class, iam.router.find(session));
    iam.ok("DeleteRole", "RoleName=app");
    iam.role("app", trust(ACCOUNT));
    assertEquals(Failure.UNKNOWN, iam.router.find(session));
  }

  @Test
  void olderSessionsAreRevokedByIssueTime() {
    iam.role("app", trust(ACCOUNT));
    var older = assume(iam.admin, "app").credentials();
    iam.now = iam.now.plusSeconds(60);
    iam.putPolicy(
        "Role",
        "app",
        allow("iam:*", "*"),
        "'Effect':'Deny','Action':'*','Resource':'*',"
            + "'Condition':{'DateLessThan':{'aws:TokenIssueTime':'2026-01-01T00:00:30Z'}}");
    var newer = assume(iam.admin, "app").credentials();
    assertEquals("AccessDenied", iam.router.call(older, "ListUsers").code());
    assertEquals("OK", iam.router.call(newer, "ListUsers").code());
  }

  @Test
  void sessionPoliciesOnlyRestrict() {
    iam.role("app", trust(ACCOUNT));
    iam.putPolicy("Role", "app", allow("iam:List*", "*"));
    var document = policy(allow("iam:*User*", "*"));
    var arn = iam.ok("CreatePolicy", "PolicyName=p", "PolicyDocument=" + document).one("Arn");
    var inline = assume(iam.admin, "app", "Policy=" + document).credentials();
    var managed = assume(iam.admin, "app", "PolicyArns.member.1.arn=" + arn).credentials();
    for (var session : List.of(inline, managed)) {
      assertEquals("OK", iam.router.call(session, "ListUsers").code());
      assertEquals("AccessDenied", iam.router.call(session, "ListRoles").code());
      assertEquals("AccessDenied", iam.router.call(session, "CreateUser", "UserName=x").code());
    }
    iam.ok("DeletePolicy", "PolicyArn=" + arn);
    assertEquals("AccessDenied", iam.router.call(managed, "ListRoles").code());

    var large = policy(allow("iam:*", ARN + "user/" + "x".repeat(2000)));
    assertEquals("PackedPolicyTooLarge", assume(iam.admin, "app", "Policy=" + large).code());
    assertEquals("MalformedPolicyDocument", assume(iam.admin, "app", "Policy={}").code());
  }

  @Test
  void aTokenWorksOnlyUnchangedAndWithItsOwnKey() {
    iam.role("app", trust(ACCOUNT));
    var session = assume(iam.admin, "app").credentials();
    var token = Objects.requireNonNull(session.token());
    var directory = iam.router.directory;
    assertInstanceOf(Credential.class, directory.find(session.keyId(), token));
    assertEquals(Failure.UNKNOWN, directory.find(session.keyId(), null));
    assertEquals(Failure.UNKNOWN, directory.find(iam.admin.keyId(), token));
    for (int i = 1; i < token.length() - 1; i++) {
      var changed =
          token.substring(0, i) + (token.charAt(i) == 'A' ? 'B' : 'A') + token.substring(i + 1);
      assertEquals(Failure.UNKNOWN, directory.find(session.keyId(), changed));
      assertEquals(Failure.UNKNOWN, directory.find(session.keyId(), token.substring(0, i)));
    }
  }

  private Response assume(Caller caller, String role, String... more) {
    var parameters =
        Stream.concat(
            Stream.of("RoleArn=" + ARN + "role/" + role, "RoleSessionName=s1"), Stream.of(more));
    return iam.router.call(caller, "AssumeRole", parameters.toArray(String[]::new));
  }
}
