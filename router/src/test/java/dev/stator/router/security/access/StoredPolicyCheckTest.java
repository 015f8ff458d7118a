package dev.stator.router.security.access;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static dev.stator.router.security.identity.IamFixture.trust;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.router.request.table.StoredResourcePolicy;
import dev.stator.router.security.identity.IamFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses policies that an earlier release accepted. */
class StoredPolicyCheckTest {
  private static final String PROVIDER =
      "'Principal':{'Federated':'" + ARN + "oidc-provider/gitlab.com'}";
  private static final String TRUSTS_PROVIDER = "'Effect':'Allow','Action':'sts:*'," + PROVIDER;
  private static final StoredResourcePolicy DENIES_PROVIDER =
      new StoredResourcePolicy(
          "1", Map.of(), policy("'Effect':'Deny','Action':'*','Resource':'*'," + PROVIDER));

  private final IamFixture iam;

  StoredPolicyCheckTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
    iam.role("ci", trust(ACCOUNT));
    iam.role("app", trust(ACCOUNT));
    iam.storeTrustPolicy("ci", policy(trust(ACCOUNT), TRUSTS_PROVIDER));
  }

  @Test
  void namesUnsafePoliciesUntilTheyAreCorrected() {
    var check = new StoredPolicyCheck(iam.router.directory.store()::image, () -> iam.map);
    String stream = ResourcePolicyKeys.STREAM_PREFIX + "Orders/1";
    iam.setProperty(stream, DENIES_PROVIDER.encode());
    assertEquals(List.of("role ci", "stream Orders/1"), subjects(check));

    iam.ok("UpdateAssumeRolePolicy", "RoleName=ci", "PolicyDocument=" + policy(trust(ACCOUNT)));
    iam.setProperty(stream, null);
    assertEquals(List.of(), subjects(check));
  }

  @Test
  void aTablesDenyOfAProviderAppliesToTheRolesThatTrustIt() {
    assertFalse(mayRead("ci"));
    assertTrue(mayRead("app"));
  }

  private boolean mayRead(String role) {
    iam.putPolicy("Role", role, allow("dynamodb:*", "*"));
    var session =
        iam.ok("AssumeRole", "RoleArn=" + ARN + "role/" + role, "RoleSessionName=s1").credentials();
    String arn = "arn:aws:dynamodb:us-east-1:" + ACCOUNT + ":table/Orders";
    var table = Resource.named(arn).withPolicy(DENIES_PROVIDER.policy(arn));
    return iam.router.authorizer.allows(
        iam.router.principal(session), new AccessCheck("dynamodb:DescribeTable", table));
  }

  private static List<String> subjects(StoredPolicyCheck check) {
    return check.findings().stream().flatMap(each -> each.subjects().stream()).toList();
  }
}
