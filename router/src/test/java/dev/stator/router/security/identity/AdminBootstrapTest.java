package dev.stator.router.security.identity;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.BUILT_IN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.router.security.identity.CredentialLookup.Failure;
import dev.stator.router.security.identity.store.PropertyKeys;
import dev.stator.runtime.security.MasterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminBootstrapTest {
  private final IamFixture iam;

  AdminBootstrapTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
  }

  @Test
  void createsAnAdministrator() {
    assertEquals(ARN + "user/admin", iam.ok("GetCallerIdentity").one("Arn"));
    var attached = iam.ok("ListAttachedUserPolicies", "UserName=admin");
    assertEquals(BUILT_IN + "AdministratorAccess", attached.one("PolicyArn"));
    assertNull(iam.router.bootstrap.notReadyBecause());
  }

  @Test
  void aDeletedKeyDoesNotComeBack() {
    iam.ok("DeleteAccessKey", "AccessKeyId=" + iam.admin.keyId());
    var restarted = iam.new RouterParts(iam.masterKey);
    restarted.bootstrap.check();
    assertEquals(Failure.UNKNOWN, restarted.find(iam.admin));
    assertNull(restarted.bootstrap.notReadyBecause());
  }

  @Test
  void aNewKeyEndsALockoutAndReplacesTheOtherKeys() throws IOException {
    var second = iam.ok("CreateAccessKey").credentials();
    iam.putPolicy("User", "admin", "'Effect':'Deny','Action':'*','Resource':'*'");
    assertEquals("AccessDenied", iam.code("ListUsers"));

    var fresh = iam.writeBootstrap(iam.masterKey);
    iam.router.bootstrap.check();

    assertEquals("admin", iam.router.call(fresh, "ListUsers").one("UserName"));
    assertEquals(Failure.UNKNOWN, iam.router.find(iam.admin));
    assertEquals(Failure.UNKNOWN, iam.router.find(second));
    assertFalse(iam.map.properties().containsKey(new PropertyKeys(ACCOUNT).secret(second.keyId())));
  }

  @Test
  void twoRoutersApplyAFileOnce() {
    iam.map = iam.map.withProperties(ClusterProperties.EMPTY);
    var other = iam.new RouterParts(iam.masterKey);
    var afterOther = new AtomicReference<ClusterImage>();
    iam.beforeNextWrite =
        () -> {
          other.bootstrap.check();
          afterOther.set(iam.map);
        };
    iam.router.bootstrap.check();
    assertSame(afterOther.get(), iam.map);
    assertEquals("OK", iam.code("ListUsers"));
  }

  @Test
  void aRouterWithAnotherMasterKeyChangesNothing(@TempDir Path other) throws IOException {
    var wrongKey = MasterKey.create(other.resolve("other.key"));
    var router = iam.new RouterParts(wrongKey);
    var before = iam.map;
    iam.writeBootstrap(wrongKey);
    router.bootstrap.check();
    assertSame(before, iam.map);
    assertEquals(Failure.UNAVAILABLE, router.find(iam.admin));
    assertMisconfigured(router, "other.key");
  }

  @Test
  void aRouterWithoutIdentitiesSaysWhyItIsNotReady() throws IOException {
    iam.map = iam.map.withProperties(ClusterProperties.EMPTY).withClusterVersion(1);
    assertNotReady(iam.router, "stator upgrade finalize");
    assertNull(iam.router.bootstrap.misconfiguredBecause());
    assertEquals(Failure.UNAVAILABLE, iam.router.find(iam.admin));

    iam.map = iam.map.withClusterVersion(2);
    Files.writeString(iam.bootstrapFile, "text");
    assertMisconfigured(iam.router, "must have two lines");
    Files.delete(iam.bootstrapFile);
    assertMisconfigured(iam.router, "admin.bootstrap is missing");
  }

  private static void assertMisconfigured(IamFixture.RouterParts router, String expected) {
    assertNotReady(router, expected);
    assertEquals(router.bootstrap.notReadyBecause(), router.bootstrap.misconfiguredBecause());
  }

  private static void assertNotReady(IamFixture.RouterParts router, String expected) {
    router.bootstrap.check();
    var reason = String.valueOf(router.bootstrap.notReadyBecause());
    assertTrue(reason.contains(expected), reason);
  }
}
