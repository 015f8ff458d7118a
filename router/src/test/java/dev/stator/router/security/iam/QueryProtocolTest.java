package dev.stator.router.security.iam;

import static dev.stator.router.security.identity.IamFixture.ACCOUNT;
import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.BUILT_IN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueryProtocolTest {
  private final IamFixture iam;

  QueryProtocolTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
  }

  @Test
  void parametersThatAreNotImplementedAreRejected() {
    var boundary = "PermissionsBoundary=" + BUILT_IN + "IAMReadOnlyAccess";
    var response = iam.router.call(iam.admin, "CreateUser", "UserName=ann", boundary);
    assertEquals(400, response.reply().httpStatus());
    assertTrue(response.one("Message").contains("parameter PermissionsBoundary of CreateUser"));
    for (String parameter :
        List.of("Tags=x", "Tags[].Key=x", "Tags.member.0.Key=x", "Tags.member.1.Key=x", "Path=x")) {
      assertEquals("ValidationError", iam.code("CreateUser", "UserName=ann", parameter), parameter);
    }
    assertEquals("OK", iam.code("CreateUser", "UserName=ann", "Tags="));
  }

  @Test
  void malformedRequestsGetClientErrors() {
    var start = "Version=2010-05-08&Action=";
    Map.of(
            "",
            "InvalidAction",
            start + "CreateSAMLProvider",
            "InvalidAction",
            start + "AssumeRole",
            "InvalidAction",
            start + "CreateUser",
            "ValidationError",
            start + "ListUsers&MaxItems=99999999999",
            "ValidationError",
            start + "ListUsers&Marker=x",
            "ValidationError",
            start + "GetUser&UserName=%zz",
            "MalformedQueryString",
            start + "GetUser&UserName=a&UserName=b",
            "MalformedQueryString",
            start + "GetUser&%3Cb%3E%00%26=1",
            "ValidationError",
            "x".repeat(QueryRequest.BODY_BYTES_MAX + 1),
            "ValidationError")
        .forEach((body, code) -> assertEquals(code, iam.router.send(iam.admin, body).one("Code")));
  }

  @Test
  void textSurvivesStorageAndXml() {
    var description = "<a href=\"x\">&amp;\r\n\u00e9";
    var document =
        policy(
            allow("iam:GetUser", "*")
                + ",'Condition':{'StringLike':{'aws:UserAgent':'a\\' +%\\\\'}}");
    var arn =
        iam.ok(
                "CreatePolicy",
                "PolicyName=p",
                "Description=" + description,
                "PolicyDocument=" + document.replace(",", " , "))
            .one("Arn");
    assertEquals(description, iam.ok("GetPolicy", "PolicyArn=" + arn).one("Description"));
    var encoded = iam.ok("GetPolicyVersion", "PolicyArn=" + arn, "VersionId=v1").one("Document");
    assertFalse(encoded.contains("+"), encoded);
    assertEquals(document, URLDecoder.decode(encoded, StandardCharsets.UTF_8));
  }

  @Test
  void pagesSkipNothingWhenEarlierItemsAreDeleted() {
    for (String name : List.of("d", "B", "a", "c", "e")) {
      iam.ok("CreateUser", "UserName=" + name, name.equals("c") ? "Path=/" : "Path=/team/x/");
    }
    var first = iam.ok("ListUsers", "PathPrefix=/team/", "MaxItems=2");
    assertEquals(List.of("a", "B"), first.all("UserName"));
    iam.ok("DeleteUser", "UserName=a");
    var second =
        iam.ok("ListUsers", "PathPrefix=/team/", "MaxItems=2", "Marker=" + first.one("Marker"));
    assertEquals(List.of("d", "e"), second.all("UserName"));
    assertEquals("false", second.one("IsTruncated"));
  }

  @Test
  void anOpenClusterAnswersOnlyGetCallerIdentity() {
    var api = new IamApi(null, iam.router.authorizer, InstantSource.system());
    var anyone = new Principal(ACCOUNT, "test", "us-east-1", "us-east-1");
    for (var operation : IamApi.operations()) {
      var body = "Action=" + operation.action() + "&Version=" + operation.version();
      var request = QueryRequest.parse(body.getBytes(StandardCharsets.UTF_8));
      var response = new IamFixture.Response(api.run(request, anyone, "request"));
      if (operation.action().equals("GetCallerIdentity")) {
        assertEquals(ARN + "root", response.one("Arn"));
      } else {
        assertTrue(response.one("Message").contains("needs a secure cluster"));
      }
    }
  }

  @Test
  void theManualListsExactlyTheSupportedOperations() throws IOException {
    var manual = Files.readString(Checkout.ROOT.resolve("docs/reference/iam-operations.md"));
    var section = manual.split("\n## Supported operations\n", -1)[1].split("\n#", -1)[0];
    var listed = Pattern.compile("`([A-Z]\\w+)`").matcher(section).results().map(m -> m.group(1));
    assertEquals(
        IamApi.operations().stream().map(IamApi.OperationName::action).sorted().toList(),
        listed.sorted().toList());
  }
}
