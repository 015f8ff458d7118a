package dev.stator.router.security.iam;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.BUILT_IN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.entity.BuiltInPolicies;
import dev.stator.router.security.identity.entity.PolicyDocument;
import dev.stator.router.security.identity.store.IdentityDraft;
import dev.stator.router.security.policy.PolicyKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas and references between entities, also when two routers make changes at the same time. */
class IamRulesTest {
  private static final String DOCUMENT = "PolicyDocument=" + policy(allow("iam:ListUsers", "*"));
  private static final String POLICY_ARN = "PolicyArn=" + ARN + "policy/p";

  private final IamFixture iam;

  IamRulesTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
  }

  @Test
  void namesAreUniqueInAnyCase() {
    iam.ok("CreateUser", "UserName=Ann");
    assertEquals("Ann", iam.ok("GetUser", "UserName=ANN").one("UserName"));
    assertEquals("EntityAlreadyExists", iam.code("CreateUser", "UserName=ann", "Path=/other/"));
    assertEquals(
        "EntityAlreadyExists", iam.code("UpdateUser", "UserName=ann", "NewUserName=Admin"));
    iam.ok("UpdateUser", "UserName=Ann", "NewUserName=ann");
    assertEquals(List.of("admin", "ann"), iam.ok("ListUsers").all("UserName"));
  }

  @Test
  void costlySimulationsShortenThePage() {
    var costly = policy(allow("*", "arn:aws:dynamodb:*:*:*" + "a".repeat(1_000) + "b"));
    var parameters = new ArrayList<>(List.of("PolicyInputList.member.1=" + costly));
    parameters.add("ResourceArns.member.1=arn:aws:dynamodb:r:1:" + "a".repeat(2_000));
    for (int i = 1; i <= 60; i++) {
      parameters.add("ActionNames.member." + i + "=dynamodb:GetItem");
    }
    var first = iam.ok("SimulateCustomPolicy", parameters.toArray(String[]::new));
    parameters.add("Marker=" + first.one("Marker"));
    var second = iam.ok("SimulateCustomPolicy", parameters.toArray(String[]::new));

    assertEquals("false", second.one("IsTruncated"));
    assertEquals(60, first.all("EvalDecision").size() + second.all("EvalDecision").size());
  }

  @Test
  void renamingKeepsKeysAndMemberships() {
    var ann = iam.user("ann");
    iam.ok("CreateGroup", "GroupName=staff");
    iam.putPolicy("Group", "staff", allow("iam:ListUsers", "*"));
    iam.ok("AddUserToGroup", "GroupName=staff", "UserName=ann");
    iam.ok("UpdateGroup", "GroupName=staff", "NewGroupName=team");
    iam.ok("UpdateUser", "UserName=ann", "NewUserName=anna", "NewPath=/a/");

    assertEquals(ARN + "user/a/anna", iam.router.call(ann, "GetCallerIdentity").one("Arn"));
    assertEquals("OK", iam.router.call(ann, "ListUsers").code());
    assertEquals("NoSuchEntity", iam.code("GetUser", "UserName=ann"));
    iam.ok("RemoveUserFromGroup", "GroupName=team", "UserName=anna");
    assertEquals("AccessDenied", iam.router.call(ann, "ListUsers").code());
  }

  @Test
  void anEntityWithDependentsCannotBeDeleted() {
    var ann = iam.user("ann", allow("iam:*", "*"));
    iam.ok("CreateGroup", "GroupName=staff");
    iam.ok("AddUserToGroup", "GroupName=staff", "UserName=ann");
    iam.ok("CreatePolicy", "PolicyName=p", DOCUMENT);
    iam.ok("AttachUserPolicy", "UserName=ann", POLICY_ARN);
    assertEquals("DeleteConflict", iam.code("DeleteGroup", "GroupName=staff"));
    assertEquals("DeleteConflict", iam.code("DeletePolicy", POLICY_ARN));

    for (var step :
        List.of(
            List.of("RemoveUserFromGroup", "GroupName=staff"),
            List.of("DeleteAccessKey", "AccessKeyId=" + ann.keyId()),
            List.of("DetachUserPolicy", POLICY_ARN),
            List.of("DeleteUserPolicy", "PolicyName=own"))) {
      assertEquals("DeleteConflict", iam.code("DeleteUser", "UserName=ann"), step::toString);
      iam.ok(step.getFirst(), "UserName=ann", step.getLast());
    }
    iam.ok("DeleteUser", "UserName=ann");
    assertFalse(iam.map.properties().toString().contains(ann.keyId()));
  }

  @Test
  void theDefaultVersionAppliesAndNumbersAreNotReused() {
    var ann = iam.user("ann");
    iam.ok("CreatePolicy", "PolicyName=p", "PolicyDocument=" + policy(allow("iam:GetUser", "*")));
    iam.ok("AttachUserPolicy", "UserName=ann", POLICY_ARN);
    for (int i = 2; i <= 5; i++) {
      iam.ok("CreatePolicyVersion", POLICY_ARN, DOCUMENT);
    }
    assertEquals("LimitExceeded", iam.code("CreatePolicyVersion", POLICY_ARN, DOCUMENT));
    assertEquals("AccessDenied", iam.router.call(ann, "ListUsers").code());
    iam.ok("SetDefaultPolicyVersion", POLICY_ARN, "VersionId=v2");
    assertEquals("OK", iam.router.call(ann, "ListUsers").code());

    assertEquals("DeleteConflict", iam.code("DeletePolicyVersion", POLICY_ARN, "VersionId=v2"));
    iam.ok("DeletePolicyVersion", POLICY_ARN, "VersionId=v5");
    iam.ok("CreatePolicyVersion", POLICY_ARN, DOCUMENT);
    assertEquals(
        List.of("v6", "v4", "v3", "v2", "v1"),
        iam.ok("ListPolicyVersions", POLICY_ARN).all("VersionId"));
  }

  @Test
  void builtInPoliciesAreValidAndReadOnly() {
    for (var entity : BuiltInPolicies.ALL) {
      var text = entity.policy().current().document().text();
      assertEquals(text, PolicyDocument.checked(text, PolicyKind.IDENTITY).text());
      assertEquals("AccessDenied", iam.code("DeletePolicy", "PolicyArn=" + entity.arn()));
    }
    var ann = iam.user("ann");
    iam.ok("AttachUserPolicy", "UserName=ann", "PolicyArn=" + BUILT_IN + "IAMReadOnlyAccess");
    assertEquals("OK", iam.router.call(ann, "ListUsers").code());
    assertEquals("AccessDenied", iam.router.call(ann, "CreateAccessKey").code());
  }

  @Test
  void quotasOfOneUser() {
    for (int i = 1; i <= 11; i++) {
      var expected = i <= 10 ? "OK" : "LimitExceeded";
      iam.ok("CreateGroup", "GroupName=g" + i);
      assertEquals(expected, iam.code("AddUserToGroup", "UserName=admin", "GroupName=g" + i));
      iam.ok("CreatePolicy", "PolicyName=p" + i, DOCUMENT);
      assertEquals(expected, iam.code("AttachGroupPolicy", "GroupName=g1", POLICY_ARN + i));
    }
    for (int i = 1; i <= 51; i++) {
      assertEquals(
          i <= 50 ? "OK" : "LimitExceeded",
          iam.code("TagUser", "UserName=admin", "Tags.member.1.Key=k" + i, "Tags.member.1.Value="));
    }
  }

  @Test
  void policySizesDoNotCountWhitespace() {
    assertEquals("OK", iam.code("PutUserPolicy", "UserName=admin", "PolicyName=a", sized(2048)));
    assertEquals(
        "LimitExceeded", iam.code("PutUserPolicy", "UserName=admin", "PolicyName=b", DOCUMENT));
    assertEquals("OK", iam.code("CreatePolicy", "PolicyName=p", sized(6144)));
    assertEquals("LimitExceeded", iam.code("CreatePolicy", "PolicyName=q", sized(6145)));
  }

  @Test
  void theNumberOfGroupsIsLimited() {
    for (int i = 0; i < 300; i++) {
      iam.ok("CreateGroup", "GroupName=g" + i);
    }
    assertEquals("LimitExceeded", iam.code("CreateGroup", "GroupName=more"));
  }

  @Test
  void keysCanBeRevokedWhenTheStorageQuotaIsUsedUp() {
    var key = "AccessKeyId=" + iam.user("ann").keyId();
    iam.setProperty("iam/" + ACCOUNT + "/filler", "x".repeat((int) IdentityDraft.STORED_BYTES_MAX));
    assertEquals("LimitExceeded", iam.code("CreateUser", "UserName=bob"));
    iam.ok("UpdateAccessKey", "UserName=ann", key, "Status=Inactive");
    iam.ok("DeleteAccessKey", "UserName=ann", key);
  }

  @Test
  void concurrentRoutersCannotExceedAQuota() {
    concurrently("CreateAccessKey");
    assertEquals("LimitExceeded", iam.code("CreateAccessKey"));
    assertEquals(2, iam.ok("ListAccessKeys").all("AccessKeyId").size());
  }

  @Test
  void concurrentRoutersLeaveNoDanglingReference() {
    iam.ok("CreatePolicy", "PolicyName=p", DOCUMENT);
    concurrently("DeletePolicy", POLICY_ARN);
    assertEquals("NoSuchEntity", iam.code("AttachUserPolicy", "UserName=admin", POLICY_ARN));

    iam.ok("CreateGroup", "GroupName=staff");
    concurrently("AddUserToGroup", "GroupName=staff", "UserName=admin");
    assertEquals("DeleteConflict", iam.code("DeleteGroup", "GroupName=staff"));
  }

  @Test
  void aRequestIsAuthorizedAgainAfterAConflict() {
    var ann = iam.user("ann", allow("iam:*", ARN + "user/test/*"));
    iam.ok("CreateUser", "UserName=bob", "Path=/test/");
    concurrently("UpdateUser", "UserName=bob", "NewPath=/production/");
    assertEquals("AccessDenied", iam.router.call(ann, "CreateAccessKey", "UserName=bob").code());
  }

  /** Makes another router win the race against the next change. */
  private void concurrently(String action, String... parameters) {
    iam.beforeNextWrite =
        () -> iam.new RouterParts(iam.masterKey).call(iam.admin, action, parameters).ok();
  }

  /** Returns an indented document that has this many other characters. */
  private static String sized(int chars) {
    var resource = ARN + "user/";
    int padding = chars - policy(allow("iam:GetUser", resource)).length();
    var json = policy(allow("iam:GetUser", resource + "x".repeat(padding)));
    return "PolicyDocument=" + json.replace(",", ",\n    ");
  }
}
