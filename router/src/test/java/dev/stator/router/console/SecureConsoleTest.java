package dev.stator.router.console;

import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.PropertyFamily;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.version.ClusterVersion;
import dev.stator.router.console.ConsoleServer.Response;
import dev.stator.router.console.endpoint.ConsoleAction;
import dev.stator.router.console.endpoint.ConsoleEndpoint;
import dev.stator.router.console.endpoint.ConsoleJson;
import dev.stator.router.console.session.ConsoleSessions;
import dev.stator.router.request.dispatch.QueryRunner;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.iam.IamApi;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.IamFixture.Caller;
import dev.stator.router.security.identity.entity.EntityKind;
import dev.stator.router.security.origin.AllowedOrigins;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.origin.TrustedProxies;
import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.security.MasterKey;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests sign-in, sessions, permissions and audit. The client acts as a proxy that ends TLS. */
class SecureConsoleTest {
  private static final String HTTPS = "X-Forwarded-Proto:https";
  private static final TrustedProxies LOOPBACK = TrustedProxies.parse(List.of("127.0.0.1"));

  private final TestRouter router = new TestRouter();
  private final List<AuditEvent> audit = new CopyOnWriteArrayList<>();
  private IamFixture iam;
  private ConsoleServer server;
  private Caller alice;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
    iam.map = iam.map.withClusterVersion(ClusterVersion.LATEST);
    alice = iam.user("alice", allow("stator:ViewStatus", "*"), allow("dynamodb:ListTables", "*"));
    server = serve(iam.masterKey, LOOPBACK);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private ConsoleServer serve(MasterKey key, TrustedProxies proxies) throws IOException {
    var parts = iam.new RouterParts(key);
    var auditor = new RequestAuditor(audit::add, () -> iam.map, new CollectorRegistry());
    var secure =
        new ConsoleAccess.Secure(new ConsoleSessions(parts.directory, key, () -> iam.now), auditor);
    var api = new IamApi(parts.directory, parts.authorizer, () -> iam.now);
    return new ConsoleServer(
        router,
        new QueryRunner(router.runner.authenticator(), api, auditor, null),
        new ConsoleAccess(
            IamFixture.ACCOUNT, "us-east-1", new AllowedHosts(List::of), parts.authorizer, secure),
        new OriginRules(AllowedOrigins.DEFAULT, proxies),
        ConsoleEndpoint.read(
            "status", call -> ConsoleJson.of(Map.of("keys", call.allows(ConsoleAction.VIEW_KEYS)))),
        ConsoleEndpoint.readAsUser("own", _ -> ConsoleJson.empty()),
        ConsoleEndpoint.change(
            "split",
            ConsoleAction.MANAGE_CLUSTER,
            call -> {
              call.audit("partition", call.body().text("id"));
              return ConsoleJson.empty();
            }));
  }

  private static String credentials(Caller caller) {
    return "{'accessKeyId':'%s','secretAccessKey':'%s','sessionToken':'%s'}"
        .formatted(caller.keyId(), caller.secret(), Objects.requireNonNullElse(caller.token(), ""));
  }

  /** Returns the Cookie header of a new session. */
  private String signIn(Caller caller) {
    var response =
        server.call("sign-in", credentials(caller), HTTPS).expect(200, "'signedIn':true");
    return "Cookie:other=1; " + response.headers().get("set-cookie").split(";", 2)[0];
  }

  private Response call(String name, String cookie) {
    return server.call(name, "{}", HTTPS, cookie);
  }

  private Caller assumeRole(String sessionPolicy) {
    iam.role("app", IamFixture.trust(ARN + "root"));
    iam.putPolicy("Role", "app", allow("*", "*"));
    var role = "RoleArn=" + ARN + "role/app";
    return iam.ok("AssumeRole", role, "RoleSessionName=s1", "Policy=" + sessionPolicy)
        .credentials();
  }

  private void assertAudited(String expected) {
    var event = audit.getLast();
    var who = Objects.requireNonNullElse(event.principal(), "-").replace(ARN, "");
    assertEquals(
        expected,
        "%s %s %s %s".formatted(event.category(), event.operation(), who, event.details()));
  }

  @Test
  void everyCallNeedsASession() {
    var session = server.call("session", "{}", HTTPS).expect(200, "'signedIn':false");
    assertFalse(session.text().contains(IamFixture.ACCOUNT), session.text());
    assertEquals(List.of(), audit);
    for (var name : List.of("aws/dynamodb/ListTables", "none", "own", "split", "status")) {
      var response = server.call(name, "{}", HTTPS).expect(401, "NotSignedInException");
      assertNull(response.headers().get("www-authenticate"), "a browser would prompt");
    }
    assertAudited("UNAUTHENTICATED console/status - {reason=missing}");
  }

  @Test
  void signInSetsAProtectedCookieAndSignOutDeletesIt() {
    var response = server.call("sign-in", credentials(alice), HTTPS);
    response.expect(200, "'user':'" + ARN + "user/alice'").expect(200, "['stator:ViewStatus']");
    assertEquals("no-store", response.headers().get("cache-control"));
    var cookie = response.headers().get("set-cookie");
    var attributes = "; Path=/; Secure; HttpOnly; SameSite=Strict";
    assertTrue(cookie.matches("__Host-stator-\\w+=[^;]+; Max-Age=43200" + attributes), cookie);
    assertAudited("CONTROL console/sign-in user/alice {}");

    var signedOut = call("sign-out", signIn(alice)).expect(200, "'signedIn':false");
    assertEquals(
        cookie.split("=", 2)[0] + "=; Max-Age=0" + attributes,
        signedOut.headers().get("set-cookie"));
    assertAudited("CONTROL console/sign-out user/alice {}");
  }

  @Test
  void signOutEndsOnlyThatSessionAtEveryRouter() throws IOException {
    var role = assumeRole(IamFixture.policy(allow("*", "*")));
    for (var caller : List.of(alice, role)) {
      var other = signIn(caller);
      var cookie = signIn(caller);
      call("sign-out", cookie).expect(200, "'signOutWarning':null");
      try (var restarted = serve(MasterKey.load(iam.masterKey.file()), LOOPBACK)) {
        restarted.call("status", "{}", HTTPS, cookie).expect(401, "Sign in again");
        restarted.call("status", "{}", HTTPS, other).expect(200, "");
      }
      call("status", signIn(caller)).expect(200, "");
    }
  }

  @Test
  void signOutEndsTheSessionOfAnInactiveKey() {
    var cookie = signIn(alice);
    var key = "AccessKeyId=" + alice.keyId();
    iam.ok("UpdateAccessKey", "UserName=alice", key, "Status=Inactive");
    call("sign-out", cookie).expect(200, "'signOutWarning':null");
    iam.ok("UpdateAccessKey", "UserName=alice", key, "Status=Active");
    call("status", cookie).expect(401, "Sign in again");
  }

  @Test
  void signInEndsTheSessionThatItReplaces() {
    var cookie = signIn(alice);
    server.call("sign-in", credentials(new Caller(alice.keyId(), "x", null)), HTTPS, cookie);
    call("status", cookie).expect(200, "");
    server.call("sign-in", credentials(iam.admin), HTTPS, cookie).expect(200, "user/admin");
    call("status", cookie).expect(401, "Sign in again");
  }

  @Test
  void aTabCannotActAsAUserThatItDoesNotShow() {
    var cookie = signIn(iam.admin);
    var shown = "X-Stator-User:" + ARN + "user/";
    for (var name : List.of("status", "aws/dynamodb/ListTables", "aws/iam/ListUsers")) {
      server.call(name, "{}", HTTPS, cookie, shown + "alice").expect(401, "another user");
      server.call(name, "{}", HTTPS, cookie, shown + "admin").expect(200, "");
    }
  }

  @Test
  void manySignOutsTakeBoundedSpaceAndAffectNobodyElse() {
    var admin = signIn(iam.admin);
    var cookies = Stream.generate(() -> signIn(alice)).limit(30).toList();
    cookies.forEach(cookie -> call("sign-out", cookie).expect(200, "'signOutWarning':null"));
    cookies.forEach(cookie -> call("status", cookie).expect(401, "Sign in again"));
    call("status", admin).expect(200, "");
    iam.now = iam.now.minusSeconds(60); // another router's clock
    call("status", signIn(alice)).expect(200, "");
    long userBytes = signOutBytes();

    var role = assumeRole(IamFixture.policy(allow("*", "*")));
    var colleague = signIn(role);
    iam.now = iam.now.plusSeconds(1);
    for (int i = 0; i < 100; i++) {
      call("status", colleague).expect(i <= 50 ? 200 : 401, "");
      call("sign-out", signIn(role));
    }
    long worst =
        userBytes * EntityKind.USER.countMax()
            + (signOutBytes() - userBytes) * EntityKind.ROLE.countMax();
    assertTrue(worst <= PropertyFamily.CONSOLE_SESSIONS.quotaBytes(), worst + " bytes");
  }

  @Test
  void aSignOutIsStoredUntilItsSessionHasExpiredOrItsUserIsDeleted() {
    var cookie = signIn(alice);
    call("sign-out", cookie);
    long one = signOutBytes();
    iam.now = iam.now.plus(ConsoleSessions.LIFETIME).minusSeconds(1);
    var bob = iam.user("bob");
    call("sign-out", signIn(bob));
    call("status", cookie).expect(401, "Sign in again");
    assertEquals(2 * one, signOutBytes());

    iam.ok("DeleteAccessKey", "UserName=bob", "AccessKeyId=" + bob.keyId());
    iam.ok("DeleteUser", "UserName=bob");
    iam.now = iam.now.plus(Duration.ofHours(2));
    call("sign-out", signIn(iam.admin));
    assertEquals(one, signOutBytes());
  }

  @Test
  void concurrentSignOutsOfOneUserAreBothStored() {
    var cookies = List.of(signIn(alice), signIn(alice));
    iam.beforeNextWrite = () -> call("sign-out", cookies.getFirst());
    call("sign-out", cookies.getLast());
    cookies.forEach(cookie -> call("status", cookie).expect(401, "Sign in again"));
  }

  @Test
  void aSignOutThatCannotBeStoredDeletesTheCookieAndSaysSo() {
    iam.beforeNextWrite =
        () -> {
          throw new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "No leader.");
        };
    var response = call("sign-out", signIn(alice)).expect(200, "a copy of its cookie");
    assertTrue(response.headers().get("set-cookie").contains("Max-Age=0"));

    iam.map = iam.map.withClusterVersion(5);
    call("sign-out", signIn(alice)).expect(200, "stator upgrade finalize");
    assertEquals(0, signOutBytes());
  }

  private long signOutBytes() {
    return iam.map.propertySet().heapBytes(PropertyFamily.CONSOLE_SESSIONS);
  }

  @Test
  void anInlinePolicyIsReplacedOnlyIfItsAuthorHasSeenIt() {
    var admin = signIn(iam.admin);
    var first = IamFixture.policy(allow("dynamodb:Scan", "*"));
    var second = IamFixture.policy(allow("dynamodb:Query", "*"));
    iam.ok("CreateGroup", "GroupName=alice");
    iam.role("alice", IamFixture.trust(ARN + "root"));
    for (var kind : List.of("User", "Group", "Role")) {
      var put = "Put" + kind + "Policy";
      var policy = "'" + kind + "Name':'alice','PolicyName':'limits'";
      edit(admin, put, policy, "", first).expect(200, "");
      edit(admin, put, policy.replace("limits", "LIMITS"), "", second)
          .expect(409, "An inline policy has this name");
      edit(admin, put, policy, second, second).expect(409, "ConcurrentModification");
      edit(admin, put, policy, first, second).expect(200, "");

      // The check and the write are atomic.
      iam.beforeNextWrite =
          () -> iam.ok("Delete" + kind + "Policy", kind + "Name=alice", "PolicyName=limits");
      edit(admin, put, policy, second, first).expect(409, "ConcurrentModification");
    }
    var parameters =
        new String[] {
          "UserName=alice", "PolicyName=p", "PolicyDocument=" + first, "ExpectedDocument="
        };
    assertEquals("ValidationError", iam.code("PutUserPolicy", parameters), "only in the console");
  }

  @Test
  void aTrustPolicyIsReplacedOnlyIfItsAuthorHasSeenIt() {
    var admin = signIn(iam.admin);
    iam.role("app", IamFixture.trust(ARN + "root"));
    var first = IamFixture.policy(IamFixture.trust(ARN + "root"));
    var second = IamFixture.policy(IamFixture.trust(ARN + "user/alice"));
    edit(admin, "UpdateAssumeRolePolicy", "'RoleName':'app'", first, second).expect(200, "");
    edit(admin, "UpdateAssumeRolePolicy", "'RoleName':'app'", first, first)
        .expect(409, "ConcurrentModification");
  }

  @Test
  void aFailedSaveOfAManagedPolicyDeletesNoVersion() {
    var admin = signIn(iam.admin);
    var arn = ARN + "policy/p";
    var first = IamFixture.policy(allow("dynamodb:Scan", "*"));
    var second = IamFixture.policy(allow("dynamodb:Query", "*"));
    iam.ok("CreatePolicy", "PolicyName=p", "PolicyDocument=" + first);
    for (int version = 2; version <= 5; version++) {
      iam.ok(
          "CreatePolicyVersion",
          "PolicyArn=" + arn,
          "PolicyDocument=" + first,
          "SetAsDefault=true");
    }
    var save = "'PolicyArn':'" + arn + "','SetAsDefault':'true','DeleteVersionId':'v1'";
    var large = IamFixture.policy("'Sid':'" + "x".repeat(6144) + "'," + allow("*", "*"));
    iam.putPolicy("User", "alice", allow("iam:CreatePolicyVersion", "*"));

    edit(admin, "CreatePolicyVersion", save, first, large).expect(409, "PolicySize");
    edit(admin, "CreatePolicyVersion", save, second, second).expect(409, "ConcurrentModification");
    edit(admin, "CreatePolicyVersion", save.replace("v1", "v5"), first, second)
        .expect(409, "default version");
    edit(signIn(alice), "CreatePolicyVersion", save, first, second)
        .expect(403, "iam:DeletePolicyVersion");
    Supplier<List<String>> versions =
        () -> iam.ok("ListPolicyVersions", "PolicyArn=" + arn).all("VersionId");
    assertEquals(List.of("v5", "v4", "v3", "v2", "v1"), versions.get());

    edit(admin, "CreatePolicyVersion", save, first, second).expect(200, "'v6'");
    assertEquals(List.of("v6", "v5", "v4", "v3", "v2"), versions.get());
    assertEquals("v1", audit.getLast().details().get("deleteVersionId"));
    var use = "{'PolicyArn':'" + arn + "','VersionId':'v2','ExpectedDocument':'%s'}";
    var name = "aws/iam/SetDefaultPolicyVersion";
    server.call(name, use.formatted(escaped(first)), HTTPS, admin).expect(409, "Concurrent");
    server.call(name, use.formatted(escaped(second)), HTTPS, admin).expect(200, "");
  }

  private Response edit(
      String cookie, String operation, String members, String expected, String document) {
    var json =
        "{%s,'ExpectedDocument':'%s','PolicyDocument':'%s'}"
            .formatted(members, escaped(expected), escaped(document));
    return server.call("aws/iam/" + operation, json, HTTPS, cookie);
  }

  private static String escaped(String json) {
    return json.replace("\"", "\\\"");
  }

  @Test
  void theSessionHasTheActionsThatCanBeAllowed() {
    var table = "arn:aws:dynamodb:*:*:table/Notes";
    var bob =
        iam.user(
            "bob",
            allow("dynamodb:*Table*", table),
            allow("dynamodb:Query", table)
                + ",'Condition':{'Bool':{'aws:SecureTransport':'false'}}",
            allow("dynamodb:Scan", "arn:aws:iam::*:user/*"),
            "'Effect':'Deny','Action':'dynamodb:DeleteTable','Resource':'*'",
            "'Effect':'Deny','Action':'dynamodb:CreateTable','Resource':'" + table + "2'");
    call("session", signIn(bob))
        .expect(
            200, "'apiActions':['dynamodb:CreateTable','dynamodb:DescribeTable','dynamodb:Query']");
    var limited = assumeRole(IamFixture.policy(allow("dynamodb:Scan", "*")));
    call("session", signIn(limited)).expect(200, "'apiActions':['dynamodb:Scan']");
  }

  @Test
  void aDenialNamesTheConditionsThatCausedIt() {
    var met = "'Bool':{'aws:SecureTransport':'true'}";
    var unmet = "'StringEquals':{'aws:username':'carol'}";
    var bob =
        signIn(
            iam.user(
                "bob",
                allow("stator:ViewStatus", "*") + ",'Condition':{" + met + "," + unmet + "}",
                "'Effect':'Deny','Action':'iam:ListUsers','Resource':'*','Condition':{"
                    + unmet
                    + "}",
                "'Effect':'Deny','Action':'iam:ListUsers','Resource':'*','Condition':{"
                    + met
                    + "}"));
    call("status", bob)
        .expect(400, "'conditionKeys':['aws:username']")
        .expect(400, "perform: stator:ViewStatus");
    call("aws/iam/ListUsers", bob).expect(403, "'conditionKeys':['aws:SecureTransport']");
    assertFalse(call("split", bob).expect(400, "AccessDenied").text().contains("conditionKeys"));
  }

  @Test
  void iamCallsAreAuthorizedAndAuditedLikeTheApi() {
    server.call("aws/iam/ListUsers", "{}", HTTPS).expect(401, "NotSignedInException");
    call("aws/iam/ListUsers", signIn(alice)).expect(403, "'AccessDeniedException'");
    var admin = signIn(iam.admin);
    call("aws/iam/ListUsers", admin).expect(200, "{'Users':[{'UserName':'admin'");
    call("aws/iam/AssumeRole", admin).expect(400, "InvalidAction");
    server
        .call("aws/iam/ListUsers", "{'Action':'CreateUser'}", HTTPS, admin)
        .expect(400, "more than once");
    server
        .call("aws/iam/CreateUser", "{'UserName':'a+b=c'}", HTTPS, admin)
        .expect(200, "user/a+b=c'");
    assertAudited("CHANGE CreateUser user/admin {via=console, userName=a+b=c}");
  }

  @Test
  void failedSignInsLookAlikeAndAreAudited() {
    var wrong = server.call("sign-in", credentials(new Caller(alice.keyId(), "x", null)), HTTPS);
    assertNull(wrong.expect(401, "SignInFailedException").headers().get("set-cookie"));
    assertAudited("UNAUTHENTICATED console/sign-in - {reason=wrong_secret}");
    assertEquals(alice.keyId(), audit.getLast().accessKeyId());

    var swapped = new Caller(alice.secret(), alice.keyId(), null);
    assertEquals(wrong.text(), server.call("sign-in", credentials(swapped), HTTPS).text());
    assertAudited("UNAUTHENTICATED console/sign-in - {reason=unknown_key}");
    assertFalse(audit.toString().contains(alice.secret()));
  }

  @Test
  void signInAndSessionsNeedTls() throws IOException {
    server.call("session", "{}").expect(200, "'signInRefusal':'Sign-in needs HTTPS");
    server.call("sign-in", credentials(alice)).expect(401, "--trusted-proxies");
    assertAudited("UNAUTHENTICATED console/sign-in - {reason=tls_required}");
    server.call("status", "{}", signIn(alice)).expect(401, "HTTPS");
    try (var direct = serve(iam.masterKey, TrustedProxies.NONE)) {
      direct.call("sign-in", credentials(alice), HTTPS).expect(401, "HTTPS");
    }
  }

  @Test
  void aSessionDoesNotHelpAnotherOrigin() {
    var cookie = signIn(iam.admin);
    server.call("status", "{}", HTTPS, cookie, "Origin:https://localhost:8000").expect(200, "");
    server.call("status", "{}", HTTPS, cookie, "Origin:http://localhost:8000").expect(403, "");
    assertAudited("UNAUTHENTICATED console/call - {reason=origin_not_allowed}");
    server
        .call("status", "{}", HTTPS, cookie, "X-Forwarded-Host:other.example")
        .expect(403, "--console-hosts");
  }

  @Test
  void callsHaveTheCurrentPermissionsOfTheUser() {
    var cookie = signIn(alice);
    call("status", cookie).expect(200, "{'keys':false}");
    assertAudited("CONTROL console/sign-in user/alice {}");
    call("aws/dynamodb/ListTables", cookie).expect(200, "TableNames");
    server
        .call("aws/dynamodb/Scan", "{'TableName':'Music'}", HTTPS, cookie)
        .expect(400, "not authorized to perform: dynamodb:Scan");
    call("split", cookie).expect(400, "not authorized to perform: stator:ManageCluster");
    assertAudited("DENIED console/split user/alice {}");

    iam.putPolicy("User", "alice", allow("stator:ManageCluster", "*"));
    server.call("split", "{'id':'7'}", HTTPS, cookie).expect(200, "{}");
    assertAudited("CHANGE console/split user/alice {partition=7}");
    call("status", cookie).expect(400, "stator:ViewStatus");
    call("own", cookie).expect(200, "{}");
  }

  @Test
  void onlyRoutersOfTheSameClusterAcceptACookie(@TempDir Path directory) throws IOException {
    var cookie = signIn(alice);
    try (var second = serve(MasterKey.load(iam.masterKey.file()), LOOPBACK);
        var foreign = serve(MasterKey.create(directory.resolve("other.key")), LOOPBACK)) {
      second.call("status", "{}", HTTPS, cookie).expect(200, "");
      foreign.call("status", "{}", HTTPS, cookie).expect(401, "");
      foreign.call("sign-in", credentials(alice), HTTPS).expect(503, "cannot verify");
    }
    int dot = cookie.indexOf('.');
    for (var damaged :
        List.of(
            cookie.replace(".", ".AAAA"), cookie.replace(".", "0."), cookie.substring(0, dot))) {
      call("status", damaged).expect(401, "Sign in again");
    }
  }

  @Test
  void aSessionExpires() {
    var cookie = signIn(alice);
    iam.now = iam.now.plus(ConsoleSessions.LIFETIME).minusSeconds(1);
    call("status", cookie).expect(200, "");
    iam.now = iam.now.plusSeconds(1);
    call("status", cookie).expect(401, "Sign in again");
    call("session", cookie).expect(200, "'signedIn':false");
  }

  @Test
  void revokingAKeyEndsItsSessions() {
    var cookie = signIn(alice);
    var key = "AccessKeyId=" + alice.keyId();
    iam.ok("UpdateAccessKey", "UserName=alice", key, "Status=Inactive");
    call("status", cookie).expect(401, "Sign in again");
    iam.ok("DeleteAccessKey", "UserName=alice", key);
    iam.ok("DeleteUserPolicy", "UserName=alice", "PolicyName=own");
    iam.ok("DeleteUser", "UserName=alice");
    iam.user("alice", allow("*", "*"));
    call("status", cookie).expect(401, "Sign in again");
  }

  @Test
  void aSessionThatEndsDuringAnUploadIsRefused() {
    server.beforeBody = () -> iam.now = iam.now.plus(ConsoleSessions.LIFETIME);
    for (var name : List.of("aws/dynamodb/ListTables", "status")) {
      server.call(name, "{}", HTTPS, signIn(alice), "Expect:100-continue").expect(401, "again");
    }
  }

  @Test
  void signOutWorksWhileIdentitiesAreUnavailable() {
    var cookie = signIn(alice);
    iam.map = iam.map.withProperties(ClusterProperties.EMPTY);
    call("session", cookie).expect(503, "cannot verify");
    var response = call("sign-out", cookie).expect(200, "a copy of its cookie");
    assertTrue(response.headers().containsKey("set-cookie"));
  }

  @Test
  void aRoleSessionKeepsItsPolicyAndItsExpiry() {
    byte[] noise = new byte[900];
    new Random(1).nextBytes(noise);
    var sid = "'Sid':'" + HexFormat.of().formatHex(noise) + "',";
    var session = assumeRole(IamFixture.policy(sid + allow("stator:ViewStatus", "*")));
    var cookie = signIn(session);
    call("session", cookie).expect(200, "assumed-role/app/s1");
    call("status", cookie).expect(200, "{'keys':false}");
    iam.now = iam.now.plusSeconds(3_600);
    call("status", cookie).expect(401, "Sign in again");
    server.call("sign-in", credentials(session), HTTPS).expect(401, "has expired");
  }

  @Test
  void deletingARoleEndsItsSessions() {
    var cookie = signIn(assumeRole(IamFixture.policy(allow("*", "*"))));
    iam.ok("DeleteRolePolicy", "RoleName=app", "PolicyName=own");
    iam.ok("DeleteRole", "RoleName=app");
    call("own", cookie).expect(401, "Sign in again");
  }

  @Test
  void recoveringTheAdministratorEndsRoleSessions() throws IOException {
    var cookie = signIn(assumeRole(IamFixture.policy(allow("*", "*"))));
    iam.recoverAdministrator();
    call("own", cookie).expect(401, "Sign in again");
  }
}
