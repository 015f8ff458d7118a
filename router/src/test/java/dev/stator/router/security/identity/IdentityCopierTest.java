package dev.stator.router.security.identity;

import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static dev.stator.router.security.identity.IamFixture.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.clusterbackup.ReplacedProperty;
import dev.stator.model.error.RequestException;
import dev.stator.router.security.identity.IamFixture.Caller;
import dev.stator.router.security.identity.copy.CopyPlan;
import dev.stator.router.security.identity.copy.IdentityCopier;
import dev.stator.router.security.identity.copy.IdentitySnapshot;
import dev.stator.router.security.identity.entity.IamException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies identities between two accounts with different master keys. */
class IdentityCopierTest {
  private IamFixture us;
  private IamFixture eu;
  private Caller app;

  @BeforeEach
  void createIdentities(@TempDir Path folder) throws IOException {
    us = new IamFixture(Files.createDirectory(folder.resolve("us")));
    eu = new IamFixture(Files.createDirectory(folder.resolve("eu")));
    app = us.user("app");
    us.ok("CreatePolicy", "PolicyName=list", "PolicyDocument=" + policy(allow("iam:List*", "*")));
    us.ok("CreateGroup", "GroupName=team");
    us.ok("AttachGroupPolicy", "GroupName=team", "PolicyArn=" + ARN + "policy/list");
    us.ok("AddUserToGroup", "GroupName=team", "UserName=app");
    us.role("reader", trust(ARN + "user/app"));
  }

  @Test
  void aReplacedClusterImportsNothing() {
    eu.setProperty(ReplacedProperty.KEY, ReplacedProperty.VALUE);
    assertThrows(RequestException.class, () -> copy(us, eu, false));
  }

  private String name(IamFixture region) {
    return region.equals(us) ? "us" : "eu";
  }

  private IdentityCopier copier(IamFixture region) {
    return new IdentityCopier(region.router.directory.store(), name(region));
  }

  private IdentitySnapshot snapshot(IamFixture from, String... excluded) {
    byte[] bytes = copier(from).snapshot(List.of(excluded), from.now).encode();
    return IdentitySnapshot.decode(IamFixture.ACCOUNT, bytes);
  }

  private CopyPlan plan(IamFixture from, IamFixture to, String... excluded) {
    return copier(to).plan(snapshot(from, excluded), name(from));
  }

  private List<String> steps(IamFixture from, IamFixture to, String... excluded) {
    return plan(from, to, excluded).steps().stream()
        .map(step ->
            (step.action() + " " + step.name() + " " + step.details() + " " + step.conflict())
                .strip())
        .toList();
  }

  private void copy(IamFixture from, IamFixture to, boolean overwrite) {
    copier(to).apply(snapshot(from), name(from), overwrite);
    var properties = to.map.properties();
    assertEquals(List.of(), steps(from, to));
    copier(to).apply(snapshot(from), name(from), false);
    assertEquals(properties, to.map.properties(), "a repeated copy writes nothing");
  }

  private void assertAppWorksInEu() {
    eu.router.call(app, "ListUsers").ok();
    eu.router.call(app, "AssumeRole", "RoleArn=" + ARN + "role/reader", "RoleSessionName=s1").ok();
    assertEquals("AccessDenied", eu.router.call(app, "CreateUser", "UserName=x").code());
  }

  @Test
  void aCopyHasTheSameKeysAndPermissionsButNotTheAdministrator() {
    copy(us, eu, false);
    assertAppWorksInEu();
    eu.ok("ListUsers");
    assertEquals(CredentialLookup.Failure.UNKNOWN, eu.router.find(us.admin));
    assertFalse(eu.map.properties().toString().contains(app.secret()));
  }

  @Test
  void laterCopiesDeactivateRenameAndDelete() {
    var local = eu.user("local");
    var other = us.user("other");
    copy(us, eu, false);
    us.ok("UpdateUser", "UserName=app", "NewUserName=swap");
    us.ok("UpdateUser", "UserName=other", "NewUserName=app");
    us.ok("UpdateUser", "UserName=swap", "NewUserName=other");
    us.ok("UpdateAccessKey", "UserName=app", "AccessKeyId=" + other.keyId(), "Status=Inactive");
    assertEquals(
        List.of(
            "UPDATE user/app [renames other, deactivates key " + other.keyId() + "]",
            "UPDATE user/other [renames app]"),
        steps(us, eu));
    copy(us, eu, false);
    assertEquals(CredentialLookup.Failure.UNKNOWN, eu.router.find(other));
    eu.router.call(app, "ListUsers").ok();

    us.ok("DeleteAccessKey", "UserName=app", "AccessKeyId=" + other.keyId());
    us.ok("DeleteUser", "UserName=app");
    var successor = us.user("app");
    copy(us, eu, false);
    assertFalse(eu.map.properties().toString().contains(other.keyId()));
    eu.router.principal(successor);
    eu.router.principal(local);
  }

  @Test
  void accessThatTheReceiverWithdrewIsNotRestoredWithoutPermission() {
    copy(us, eu, false);
    eu.ok("UpdateAccessKey", "UserName=app", "AccessKeyId=" + app.keyId(), "Status=Inactive");
    eu.ok("DeleteRole", "RoleName=reader");
    assertEquals(
        List.of(
            "UPDATE user/app [activates key %s] was changed in eu since the last copy"
                .formatted(app.keyId()),
            "CREATE role/reader [] was deleted in eu"),
        steps(us, eu));
    assertEquals(List.of(), steps(us, eu, "user/APP", "role/reader"));
    assertThrows(IamException.class, () -> copy(us, eu, false));
    assertEquals(CredentialLookup.Failure.UNKNOWN, eu.router.find(app));
    copy(us, eu, true);
    assertAppWorksInEu();
  }

  @Test
  void overwritingAnEntityOfTheSameNameKeepsLocalReferences() {
    var replaced = eu.user("app");
    var member = eu.user("member");
    eu.ok("CreateGroup", "GroupName=team");
    eu.ok("AddUserToGroup", "GroupName=team", "UserName=member");
    assertTrue(
        steps(us, eu)
            .contains(
                "UPDATE user/app [adds key %s, deletes key %s] exists in eu and differs"
                    .formatted(app.keyId(), replaced.keyId())));
    copy(us, eu, true);
    assertAppWorksInEu();
    assertEquals(CredentialLookup.Failure.UNKNOWN, eu.router.find(replaced));
    eu.router.call(member, "ListUsers").ok();

    us.ok("RemoveUserFromGroup", "GroupName=team", "UserName=app");
    us.ok("DetachGroupPolicy", "GroupName=team", "PolicyArn=" + ARN + "policy/list");
    us.ok("DeleteGroup", "GroupName=team");
    assertEquals(
        List.of("The copy removes group/team, but user/member in eu uses it. Change that first."),
        plan(us, eu).obstacles());
    assertFalse(plan(us, eu).isAllowed(true));
  }

  @Test
  void aCopyBackBringsNewUsersButNotThoseThatTheOriginDeleted() {
    copy(us, eu, false);
    var added = eu.user("added");
    copy(eu, us, false);
    us.router.principal(added);
    us.ok("DeleteRole", "RoleName=reader");
    assertEquals(List.of("CREATE role/reader [] was deleted in us"), steps(eu, us));
    assertEquals(List.of("DELETE role/reader []"), steps(us, eu));
  }

  @Test
  void aLargeCopyTakesSeveralChangesAndWarnsOfRegionalArns() {
    String resource = "arn:aws:dynamodb:us:" + IamFixture.ACCOUNT + ":table/" + "t".repeat(5000);
    for (int i = 0; i < 60; i++) {
      us.ok(
          "CreatePolicy",
          "PolicyName=p" + i,
          "PolicyDocument=" + policy(allow("dynamodb:*", resource)));
    }
    assertEquals(60, plan(us, eu).warnings().size());
    eu.beforeNextWrite =
        () ->
            eu.beforeNextWrite =
                () -> {
                  throw new IllegalStateException("the router has stopped");
                };
    assertThrows(IllegalStateException.class, () -> copy(us, eu, false));
    assertTrue(plan(us, eu).unchanged() > 0);
    copy(us, eu, false);
    assertAppWorksInEu();
  }

  @Test
  void anOlderSnapshotCannotUndoARevocation() {
    var older = snapshot(us);
    us.now = us.now.plusSeconds(1);
    us.ok("UpdateAccessKey", "UserName=app", "AccessKeyId=" + app.keyId(), "Status=Inactive");
    copy(us, eu, false);
    assertThrows(IamException.class, () -> copier(eu).apply(older, "us", true));
    assertEquals(CredentialLookup.Failure.UNKNOWN, eu.router.find(app));
  }
}
