package dev.stator.api.authorization;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.router.request.dispatch.Catalogue;
import dev.stator.router.security.iam.IamApi;
import dev.stator.testing.Slow;
import java.util.ArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/**
 * Calls every operation in the router's catalogues with no, wrong and insufficient credentials. A
 * new operation fails this test until {@link JsonSamples} or {@link IamSamples} has a request for
 * it.
 */
@Slow
@ExtendWith(SecureServer.Resolver.class)
class EveryOperationTest {
  private final SecureServer server;
  private final Caller admin;

  EveryOperationTest(SecureServer server) {
    this.server = server;
    this.admin = server.admin();
  }

  @Test
  void everySupportedOperationHasOneSample() {
    var operations = new ArrayList<>(Catalogue.allTargets());
    IamApi.operations().forEach(each -> operations.add(each.service() + ":" + each.action()));
    // It needs no signature. AssumeRoleWithWebIdentityTest checks its callers.
    operations.remove("sts:AssumeRoleWithWebIdentity");

    assertEquals(
        operations.stream().sorted().toList(),
        samples().map(SampleRequest::operation).sorted().toList());
  }

  @TestFactory
  Stream<DynamicTest> onlyACallerWithThePermissionSucceeds() {
    var withoutPolicy = server.newUser();
    var almostAdmin = server.newUser();
    return samples()
        .map(sample ->
            DynamicTest.dynamicTest(
                sample.operation(),
                () -> {
                  assertUnauthenticated(sample.send());
                  if (!sample.action().isEmpty()) {
                    assertDenied(sample, withoutPolicy);
                    almostAdmin.setPolicy(User.allowAllExcept(sample.action()));
                    assertDenied(sample, almostAdmin);
                  }
                  var response = sample.send().apply(admin);
                  assertEquals(sample.expected(), response.error(), response.body());
                  assertFalse(response.body().contains("AccessDenied"), response.body());
                }));
  }

  private void assertUnauthenticated(Function<Caller, Response> send) {
    var adminKeyId = server.stator().accessKeyId();
    var secret = server.stator().secretAccessKey();
    assertError(
        send.apply(admin.with(null)),
        "MissingAuthenticationTokenException",
        "MissingAuthenticationToken");
    assertError(
        send.apply(admin.with(AwsBasicCredentials.create(adminKeyId, "x".repeat(40)))),
        "InvalidSignatureException",
        "SignatureDoesNotMatch");
    assertError(
        send.apply(admin.with(AwsBasicCredentials.create("AKIA" + "A".repeat(16), secret))),
        "UnrecognizedClientException",
        "InvalidClientTokenId");
  }

  private static void assertError(Response response, String jsonError, String xmlError) {
    assertEquals(
        response.body().startsWith("<") ? xmlError : jsonError, response.error(), response.body());
  }

  private static void assertDenied(SampleRequest sample, User user) {
    var response = sample.send().apply(user.caller());
    if (sample.operation().endsWith(".BatchExecuteStatement")) {
      assertEquals("AccessDenied", response.text("/Responses/0/Error/Code"));
    } else {
      response.denied(sample.action());
    }
  }

  private Stream<SampleRequest> samples() {
    return Stream.concat(JsonSamples.all(server).stream(), IamSamples.all(admin).stream());
  }
}
