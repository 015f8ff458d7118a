package dev.stator.router.security.iam;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.BUILT_IN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.router.security.iam.operation.Operation;
import dev.stator.router.security.iam.query.Parameter;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.IamFixture.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IamAuthorizationTest {
  /** Valid values of all required parameters. */
  private static final Map<String, String> VALUES =
      Map.ofEntries(
          Map.entry("UserName", "admin"),
          Map.entry("GroupName", "g"),
          Map.entry("RoleName", "r"),
          Map.entry("PolicyName", "p"),
          Map.entry("PolicyArn", ARN + "policy/p"),
          Map.entry("PolicySourceArn", ARN + "user/admin"),
          Map.entry("RoleArn", ARN + "role/r"),
          Map.entry("RoleSessionName", "s1"),
          Map.entry("PolicyDocument", "{}"),
          Map.entry("AssumeRolePolicyDocument", "{}"),
          Map.entry("Description", "d"),
          Map.entry("VersionId", "v1"),
          Map.entry("AccessKeyId", "AKIAAAAAAAAAAAAAAAAA"),
          Map.entry("Status", "Active"));

  private final IamFixture iam;

  IamAuthorizationTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
  }

  @Test
  void everyOperationNeedsTheActionOfItsOwnName() {
    var ann = iam.user("ann");
    iam.role("r", trust(ACCOUNT));
    for (var operation : Operation.all()) {
      if (operation.name().equals("AssumeRoleWithWebIdentity")) {
        continue; // Only the role's trust policy decides: see AssumeRoleWithWebIdentityTest.
      }
      var parameters =
          operation.parameters().stream()
              .filter(Parameter::required)
              .map(each -> each.name() + "=" + VALUES.get(each.name()))
              .toArray(String[]::new);
      iam.putPolicy(
          "User",
          "ann",
          "'Effect':'Allow','NotAction':'" + operation.action() + "','Resource':'*'");
      assertEquals(
          operation.name().equals("GetCallerIdentity") ? "OK" : "AccessDenied",
          code(ann, operation.name(), parameters),
          operation.name());
      iam.putPolicy("User", "ann", allow(operation.action(), "*"));
      var code = code(ann, operation.name(), parameters);
      assertFalse(Set.of("AccessDenied", "ServiceFailure").contains(code), operation.name());
      if (operation.name().equals("DeleteRole")) {
        iam.role("r", trust(ACCOUNT));
      }
    }
  }

  @Test
  void aUserCanBeLimitedToItsOwnKeys() {
    var ann = iam.user("ann", allow("iam:*AccessKey*", ARN + "user/${aws:username}"));
    assertEquals("OK", code(ann, "CreateAccessKey"));
    assertEquals("OK", code(ann, "ListAccessKeys", "UserName=ANN"));
    assertEquals("AccessDenied", code(ann, "CreateAccessKey", "UserName=admin"));
    assertEquals("AccessDenied", code(ann, "CreateAccessKey", "UserName=absent"));
    assertEquals("NoSuchEntity", code(ann, "DeleteAccessKey", "AccessKeyId=" + iam.admin.keyId()));
  }

  @Test
  void aRenameNeedsBothArns() {
    var ann = iam.user("ann", allow("iam:*", ARN + "user/test/*"));
    assertEquals("AccessDenied", code(ann, "CreateUser", "UserName=bob"));
    assertEquals("OK", code(ann, "CreateUser", "UserName=bob", "Path=/test/"));
    assertEquals("OK", code(ann, "UpdateUser", "UserName=bob", "NewUserName=rob"));
    assertEquals("AccessDenied", code(ann, "UpdateUser", "UserName=rob", "NewPath=/"));
    assertEquals("AccessDenied", code(ann, "UpdateUser", "UserName=admin", "NewPath=/test/"));
  }

  @Test
  void conditionsSeeThePolicyArn() {
    var readOnly = BUILT_IN + "AmazonDynamoDBReadOnlyAccess";
    var ann =
        iam.user(
            "ann",
            allow("iam:AttachUserPolicy", "*")
                + ",'Condition':{'ArnEquals':{'iam:PolicyARN':'%s'}}".formatted(readOnly));
    assertEquals("OK", code(ann, "AttachUserPolicy", "UserName=ann", "PolicyArn=" + readOnly));
    assertEquals(
        "AccessDenied",
        code(ann, "AttachUserPolicy", "UserName=ann", "PolicyArn=" + BUILT_IN + "IAMFullAccess"));
  }

  @Test
  void conditionsSeeTagsAndTaggingNeedsItsOwnAction() {
    var create =
        allow("iam:CreateUser", "*") + ",'Condition':{'StringEquals':{'aws:RequestTag/team':'a'}}";
    var ann = iam.user("ann", create);
    String[] tagged = {"UserName=bob", "Tags.member.1.Key=team", "Tags.member.1.Value=a"};
    assertEquals("AccessDenied", code(ann, "CreateUser", tagged));

    var manage = allow("iam:*", "*") + ",'Condition':{'StringEquals':{'aws:ResourceTag/team':'a'}}";
    iam.putPolicy("User", "ann", create, manage);
    assertEquals("AccessDenied", code(ann, "CreateUser", "UserName=bob"));
    assertEquals("OK", code(ann, "CreateUser", tagged));
    assertEquals("OK", code(ann, "GetUser", "UserName=bob"));
    assertEquals("AccessDenied", code(ann, "GetUser", "UserName=admin"));
  }

  @Test
  void aPendingChangeCannotUndoTheRevocationOfItsCaller() {
    var attach = "PolicyArn=" + BUILT_IN + "AdministratorAccess";
    var ann = iam.user("ann", allow("iam:*", "*"));
    var deactivate = new String[] {"UserName=ann", "AccessKeyId=" + ann.keyId(), "Status=Inactive"};

    whileWriting("DeleteUserPolicy", "UserName=ann", "PolicyName=own");
    assertEquals("AccessDenied", code(ann, "AttachUserPolicy", "UserName=ann", attach));

    iam.role("r", trust(ARN + "user/ann"));
    iam.putPolicy("Role", "r", allow("iam:*", "*"));
    var session =
        iam.router.call(ann, "AssumeRole", "RoleArn=" + ARN + "role/r", "RoleSessionName=s1");
    whileWriting("DeleteRolePolicy", "RoleName=r", "PolicyName=own");
    assertEquals(
        "AccessDenied", code(session.credentials(), "AttachRolePolicy", "RoleName=r", attach));

    iam.putPolicy("User", "ann", allow("iam:*", "*"));
    whileWriting("UpdateAccessKey", deactivate);
    assertEquals("InvalidClientTokenId", code(ann, "CreateAccessKey"));
  }

  /** Lets the administrator make a change through another router just before the next one. */
  private void whileWriting(String action, String... parameters) {
    var other = iam.new RouterParts(iam.masterKey);
    iam.beforeNextWrite = () -> other.call(iam.admin, action, parameters).ok();
  }

  private String code(Caller caller, String action, String... parameters) {
    return iam.router.call(caller, action, parameters).code();
  }
}
