package dev.stator.router.security.webidentity;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static dev.stator.router.security.webidentity.TestIssuer.SUBJECT;
import static dev.stator.router.security.webidentity.TestIssuer.sign;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.cluster.ClusterProperties;
import dev.stator.router.request.dispatch.QueryRunner;
import dev.stator.router.request.http.HttpAccess;
import dev.stator.router.request.http.HttpEndpoint;
import dev.stator.router.request.http.HttpLimits;
import dev.stator.router.request.operation.TestRouter;
import dev.stator.router.security.audit.RequestAuditor;
import dev.stator.router.security.auth.SignatureV4;
import dev.stator.router.security.auth.SignatureVerifier;
import dev.stator.router.security.iam.IamApi;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.origin.AllowedOrigins;
import dev.stator.router.security.origin.OriginRules;
import dev.stator.router.security.origin.TrustedProxies;
import dev.stator.runtime.audit.AuditEvent;
import dev.stator.runtime.lifecycle.Closing;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityResponse;
import software.amazon.awssdk.services.sts.model.ExpiredTokenException;
import software.amazon.awssdk.services.sts.model.IdpCommunicationErrorException;
import software.amazon.awssdk.services.sts.model.InvalidIdentityTokenException;
import software.amazon.awssdk.services.sts.model.StsException;

/** Calls a router's HTTP endpoint with the AWS SDK, as if through a proxy that terminates TLS. */
class AssumeRoleWithWebIdentityTest {
  private static final String FEDERATED =
      "'Action':'sts:*','Principal':{'Federated':'" + ARN + "oidc-provider/ISSUER'}";
  private static final String ALLOW = "'Effect':'Allow'," + FEDERATED;
  private static final String DENY = "'Effect':'Deny'," + FEDERATED;

  private final Closing parts = new Closing();
  private final List<AuditEvent> audit = new CopyOnWriteArrayList<>();
  private final IamFixture iam;
  private final TestIssuer issuer;
  private String token;
  private URI endpoint;
  private StsClient sts;

  AssumeRoleWithWebIdentityTest(@TempDir Path directory) throws Exception {
    iam = new IamFixture(directory);
    issuer = parts.add(new TestIssuer());
    token = sign(issuer.claims(iam.now), issuer.key);
    iam.role("app", ALLOW.replace("ISSUER", issuer.config().provider()));
    var router = iam.router;
    serve(
        new QueryRunner(
            new SignatureVerifier(ACCOUNT, "us-east-1", router.directory, () -> iam.now),
            new IamApi(router.directory, router.authorizer, () -> iam.now),
            new RequestAuditor(audit::add, () -> iam.map, new CollectorRegistry()),
            new WebIdentityVerifier(
                ACCOUNT, "us-east-1", List.of(issuer.config()), () -> iam.now)));
  }

  @AfterEach
  void stop() {
    parts.close();
  }

  @Test
  void returnsASessionOfTheRole() throws Exception {
    iam.putPolicy("Role", "app", allow("iam:List*", "*"));
    token = sign(issuer.claims(iam.now).claim("groups", "x".repeat(14_700)), issuer.key);
    var response =
        assume(request -> request.durationSeconds(900).policy(policy(allow("iam:*User*", "*"))));
    assertEquals(SUBJECT, response.subjectFromWebIdentityToken());
    assertEquals("stator", response.audience());
    assertEquals(ARN + "oidc-provider/" + issuer.config().provider(), response.provider());
    var keys = response.credentials();
    assertEquals(iam.now.plusSeconds(900), keys.expiration());

    var session =
        new IamFixture.Caller(keys.accessKeyId(), keys.secretAccessKey(), keys.sessionToken());
    var other = iam.new RouterParts(iam.masterKey);
    assertEquals(
        response.assumedRoleUser().arn(), other.call(session, "GetCallerIdentity").one("Arn"));
    assertEquals("OK", other.call(session, "ListUsers").code());
    assertEquals("AccessDenied", other.call(session, "ListRoles").code());
    assertEquals("AccessDenied", other.call(session, "CreateUser", "UserName=x").code());

    assertEquals(response.provider(), audit.getLast().principal());
    assertEquals(SUBJECT, audit.getLast().details().get("subject"));
    assertEquals(keys.accessKeyId(), audit.getLast().details().get("accessKeyId"));
    assertFalse(audit.toString().contains(token.substring(0, 30)));
  }

  @Test
  void conditionsSeeTheSubjectTheAudienceAndTheRequest() {
    assertTrust("OK", ALLOW + when("StringEquals", "ISSUER:sub", SUBJECT));
    assertTrust("OK", ALLOW + when("StringLike", "ISSUER:SUB", "system:serviceaccount:shop:*"));
    assertTrust("AccessDenied", ALLOW + when("StringEquals", "ISSUER:sub", SUBJECT + "2"));
    assertEquals(AuditEvent.Category.DENIED, audit.getLast().category());
    assertEquals(SUBJECT, audit.getLast().details().get("subject"));
    assertTrust("OK", ALLOW + when("StringEquals", "ISSUER:aud", "stator"));
    assertTrust("AccessDenied", ALLOW + when("StringEquals", "ISSUER:aud", "reports"));
    assertTrust("OK", ALLOW + when("IpAddress", "aws:SourceIp", "127.0.0.1"));
    assertTrust("AccessDenied", ALLOW + when("StringEquals", "aws:username", SUBJECT));
    assertTrust("AccessDenied", ALLOW, DENY + when("StringEquals", "ISSUER:sub", SUBJECT));
    assertTrust("OK", ALLOW, DENY + when("StringEquals", "ISSUER:sub", "other"));
  }

  @Test
  void theAuthorizedPartyTakesThePlaceOfTheAudience() throws Exception {
    token = sign(issuer.claims(iam.now).claim("azp", "other"), issuer.key);
    assertEquals("InvalidIdentityToken", code(_ -> {}));
    token = sign(issuer.claims(iam.now).claim("azp", "stator").audience("reports"), issuer.key);
    assertTrust("OK", ALLOW + when("StringEquals", "ISSUER:aud", "stator"));
    assertTrust("AccessDenied", ALLOW + when("StringEquals", "ISSUER:aud", "reports"));
    assertTrust("OK", ALLOW + when("StringEquals", "ISSUER:oaud", "reports"));
    assertTrust("AccessDenied", ALLOW + when("StringEquals", "ISSUER:oaud", "stator"));
  }

  @Test
  void aStoredDenyAppliesHoweverItNamesTheProvider() {
    String otherAccount = "arn:aws:iam::999999999999:oidc-provider/ISSUER";
    for (String name :
        List.of("*", "ISSUER", "https://ISSUER/", ARN + "oidc-provider/*", "arn:*", otherAccount)) {
      String deny = "'Effect':'Deny','Action':'sts:*','Principal':{'Federated':'" + name + "'}";
      assertStored("AccessDenied", deny);
      assertStored("AccessDenied", deny + when("StringEquals", "ISSUER:sub", SUBJECT));
      assertStored("AccessDenied", deny + when("StringEquals", "https://ISSUER/:sub", SUBJECT));
      assertStored("AccessDenied", deny + when("StringEquals", "ISSUER:email", "x"));
      assertStored("OK", deny + when("StringEquals", "ISSUER:sub", "other"));
    }
    assertStored("OK", DENY.replace("ISSUER", "other.example.com"));
    assertStored("OK", "'Effect':'Deny','Action':'sts:*','Principal':{'Service':'*'}");
  }

  @Test
  void anUnsupportedConditionCanBeSavedAndGrantsNothing() {
    for (var key : List.of("ISSUER:email", "misspelt:sub", "")) {
      assertTrust("AccessDenied", ALLOW + when("StringNotEquals", key, "x"));
      assertTrust("AccessDenied", ALLOW, DENY + when("StringEquals", key, "x"));
    }
    assertTrust("AccessDenied", ALLOW + when("StringNotEquals", "ISSUER:sub", "${unknown}"));
  }

  @Test
  void theTrustPolicyMustNameTheProviderAndTheAction() {
    assertEquals("AccessDenied", code(request -> request.roleArn(ARN + "role/absent")));
    assertEquals(
        "AccessDenied",
        iam.code("AssumeRole", "RoleArn=" + ARN + "role/app", "RoleSessionName=s1"));
    for (var principal :
        List.of("'*'", "{'AWS':'*'}", "{'AWS':'" + ACCOUNT + "'}", "{'Federated':'*'}")) {
      assertTrust("AccessDenied", "'Effect':'Allow','Action':'sts:*','Principal':" + principal);
    }
    assertTrust("AccessDenied", ALLOW.replace("ISSUER", "ISSUER/other"));
    assertTrust("AccessDenied", ALLOW.replace(ACCOUNT, "999999999999"));
    assertTrust("AccessDenied", ALLOW.replace("sts:*", "sts:AssumeRole"));
    assertTrust("AccessDenied", ALLOW, "'Effect':'Deny','Action':'sts:*','Principal':'*'");
    assertTrust("OK", ALLOW.replace("{", "{'AWS':'" + ACCOUNT + "',"));
  }

  @Test
  void failuresHaveTheSdksTypesAndAreAudited() {
    issuer.documents.remove("/keys");
    assertThrows(IdpCommunicationErrorException.class, () -> assume(_ -> {}));
    issuer.publish(issuer.key);
    iam.now = iam.now.plusSeconds(600);
    assertThrows(ExpiredTokenException.class, () -> assume(_ -> {}));
    assertThrows(
        InvalidIdentityTokenException.class,
        () -> assume(request -> request.webIdentityToken("text")));
    assertEquals("ValidationError", code(request -> request.webIdentityToken(null)));
    assertEquals(
        List.of("unavailable", "expired_token", "invalid_identity_token", "malformed"),
        audit.stream().map(event -> event.details().get("reason")).toList());
  }

  @Test
  void aTokenAuthenticatesNoOtherOperation() throws Exception {
    for (var action : List.of("AssumeRole", "GetCallerIdentity")) {
      var body = post("Version=2011-06-15&Action=" + action + "&WebIdentityToken=" + token).body();
      assertTrue(body.contains("<Code>MissingAuthenticationToken<"), body);
    }
  }

  @Test
  void refusesATokenThatWasSentWithoutTls() throws Exception {
    var form = "Version=2011-06-15&Action=AssumeRoleWithWebIdentity&RoleSessionName=s1";
    var response = post(form + "&RoleArn=" + ARN + "role/app&WebIdentityToken=" + token);
    assertEquals(403, response.statusCode());
    assertTrue(response.body().contains("requires HTTPS"), response.body());
    assertEquals("tls_required", audit.getLast().details().get("reason"));
  }

  @Test
  void aRouterWithoutIdentitiesAsksForARetry() {
    iam.map = iam.map.withProperties(ClusterProperties.EMPTY);
    assertEquals("ServiceUnavailable", code(_ -> {}));
  }

  @Test
  void anOpenRouterNamesTheCause() throws Exception {
    var api = new IamApi(null, iam.router.authorizer, () -> iam.now);
    serve(new QueryRunner(new SignatureV4(ACCOUNT, "us-east-1"), api, null, null));
    var message = assertThrows(StsException.class, () -> assume(_ -> {})).getMessage();
    assertTrue(message.contains("needs a secure cluster"), message);
    assertEquals(404, post("Action=Other").statusCode());
  }

  private void serve(QueryRunner queries) throws IOException {
    var router = new TestRouter();
    var proxies = TrustedProxies.parse(List.of("127.0.0.1"));
    var access = new HttpAccess(new OriginRules(AllowedOrigins.DEFAULT, proxies), queries, null);
    var http =
        HttpEndpoint.start(
            "127.0.0.1",
            0,
            null,
            router.runner,
            Map.of(),
            access,
            HttpLimits.forHeap(384 << 20),
            router.memory,
            new CollectorRegistry());
    endpoint = URI.create("http://127.0.0.1:" + parts.add(http).port());
    sts =
        parts.add(
            StsClient.builder()
                .endpointOverride(endpoint)
                .region(Region.US_EAST_1)
                .credentialsProvider(
                    StaticCredentialsProvider.create(AwsBasicCredentials.create("test", "test")))
                .overrideConfiguration(c ->
                    c.retryStrategy(AwsRetryStrategy.doNotRetry())
                        .putHeader("X-Forwarded-Proto", "https"))
                .build());
  }

  private HttpResponse<String> post(String form) throws Exception {
    var request =
        HttpRequest.newBuilder(endpoint)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form));
    try (var client = HttpClient.newHttpClient()) {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  private static String when(String operator, String key, String value) {
    return ",'Condition':{'%s':{'%s':'%s'}}".formatted(operator, key, value);
  }

  private void assertTrust(String expected, String... statements) {
    var document = policy(statements).replace("ISSUER", issuer.config().provider());
    iam.ok("UpdateAssumeRolePolicy", "RoleName=app", "PolicyDocument=" + document);
    assertEquals(expected, code(_ -> {}), document);
  }

  private void assertStored(String expected, String deny) {
    var document = policy(ALLOW, deny).replace("ISSUER", issuer.config().provider());
    iam.storeTrustPolicy("app", document);
    assertEquals(expected, code(_ -> {}), document);
  }

  private String code(Consumer<AssumeRoleWithWebIdentityRequest.Builder> change) {
    try {
      assume(change);
      return "OK";
    } catch (StsException e) {
      return e.awsErrorDetails().errorCode();
    }
  }

  private AssumeRoleWithWebIdentityResponse assume(
      Consumer<AssumeRoleWithWebIdentityRequest.Builder> change) {
    return sts.assumeRoleWithWebIdentity(request ->
        change.accept(
            request.roleArn(ARN + "role/app").roleSessionName("s1").webIdentityToken(token)));
  }
}
