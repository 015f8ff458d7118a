package dev.stator.router.security.iam;

import static dev.stator.router.security.identity.IamFixture.ARN;
import static dev.stator.router.security.identity.IamFixture.allow;
import static dev.stator.router.security.identity.IamFixture.policy;
import static dev.stator.router.security.identity.IamFixture.trust;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.router.security.auth.Principal;
import dev.stator.router.security.iam.operation.IamCall;
import dev.stator.router.security.iam.operation.Operation;
import dev.stator.router.security.iam.query.Form;
import dev.stator.router.security.iam.query.QueryService;
import dev.stator.router.security.iam.query.RecordingForm;
import dev.stator.router.security.iam.query.Xml;
import dev.stator.router.security.identity.IamFixture;
import dev.stator.router.security.identity.WebIdentity;
import dev.stator.router.security.identity.entity.IamException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every parameter that the AWS SDK has for a supported IAM or STS operation is read by the handler,
 * refused by name, or listed here as harmless.
 */
class EveryParameterTest {
  private static final Map<String, String> HARMLESS = new TreeMap<>();

  static {
    for (var simulation : List.of("SimulateCustomPolicy", "SimulatePrincipalPolicy")) {
      HARMLESS.put(
          "iam:" + simulation + " ContextEntries[].ContextKeyType",
          "A condition's operator decides how a value is compared");
    }
    HARMLESS.put(
        "sts:AssumeRoleWithWebIdentity WebIdentityToken",
        "Authentication reads it before the handler runs");
    HARMLESS.put("iam:ListVirtualMFADevices AssignmentStatus", "It filters an empty list");
    for (var list :
        List.of(
            "InstanceProfilesForRole",
            "MFADevices",
            "SSHPublicKeys",
            "ServiceSpecificCredentials",
            "SigningCertificates",
            "VirtualMFADevices")) {
      HARMLESS.put("iam:List" + list + " Marker", "The list is always empty");
      HARMLESS.put("iam:List" + list + " MaxItems", "The list is always empty");
    }
  }

  private final IamFixture iam;

  /** Valid values of the required parameters, and of one element of each list. */
  private final Map<String, String> values = new HashMap<>();

  EveryParameterTest(@TempDir Path directory) throws IOException {
    iam = new IamFixture(directory);
    var document = policy(allow("dynamodb:Scan", "*"));
    values.put("AccessKeyId", iam.user("sample").keyId());
    iam.role("sample", trust(ARN + "root"));
    iam.ok("CreateGroup", "GroupName=sample");
    iam.ok("CreatePolicy", "PolicyName=sample", "PolicyDocument=" + document);
    for (var kind : List.of("User", "Group", "Role")) {
      iam.ok(
          "Attach" + kind + "Policy", kind + "Name=sample", "PolicyArn=" + ARN + "policy/sample");
    }
    put("sample", "UserName", "GroupName", "RoleName", "PolicyName", "RoleSessionName");
    put("text", "Description", "Tags[].Key", "Tags[].Value", "TagKeys[]");
    put(document, "PolicyDocument", "PolicyInputList[]");
    put(policy(trust(ARN + "root")), "AssumeRolePolicyDocument");
    put(ARN + "policy/sample", "PolicyArn", "PolicyArns[].arn");
    put(ARN + "role/sample", "RoleArn", "PolicySourceArn", "ResourceArns[]");
    put("token", "WebIdentityToken");
    put("v1", "VersionId");
    put("Active", "Status");
    put("dynamodb:Scan", "ActionNames[]");
    put("aws:username", "ContextEntries[].ContextKeyName", "ContextEntries[].ContextKeyValues[]");
  }

  private void put(String value, String... names) {
    List.of(names).forEach(name -> values.put(name, value));
  }

  @Test
  void everyParameterIsReadRefusedOrHarmless() throws IOException {
    var published = sdkParameters();
    var ignored = new TreeSet<String>();
    for (var operation : Operation.all()) {
      var reads = reads(operation);
      for (var parameter : published.get(operation.action())) {
        if (!reads.contains(parameter) && !isRefused(operation, parameter)) {
          ignored.add(operation.action() + " " + parameter);
        }
      }
    }
    assertEquals(
        String.join("\n", HARMLESS.keySet()),
        String.join("\n", ignored),
        "Read each ignored parameter, remove it from its operation, or list it as harmless");
  }

  private static Map<String, List<String>> sdkParameters() throws IOException {
    var parameters = new HashMap<String, List<String>>();
    try (var in = EveryParameterTest.class.getResourceAsStream("sdk-parameters.txt")) {
      for (var line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
        var words = List.of(line.split(" "));
        parameters.put(words.getFirst(), words.subList(1, words.size()));
      }
    }
    return parameters;
  }

  /** Runs the handler on a draft that is then discarded, and returns the parameters it has read. */
  private Set<String> reads(Operation operation) {
    var reads = new HashSet<String>();
    var form = new RecordingForm(Form.parse(body(operation, List.of())), "", reads);
    var directory = iam.router.directory;
    var caller = caller(operation);
    assertThrows(
        CancellationException.class,
        () ->
            directory
                .store()
                .update(draft -> {
                  run(operation, new IamCall(caller, form, directory, draft, iam.now, new Xml()));
                  throw new CancellationException();
                }));
    return reads;
  }

  private Principal caller(Operation operation) {
    var admin = iam.router.principal(iam.admin);
    if (!operation.name().equals("AssumeRoleWithWebIdentity")) {
      return admin;
    }
    var identity =
        new WebIdentity("issuer", "subject", List.of("stator"), List.of("stator"))
            .asCaller(admin.account());
    return new Principal(
        admin.account(),
        "",
        admin.region(),
        admin.region(),
        identity,
        admin.origin(),
        admin.audit());
  }

  private static void run(Operation operation, IamCall call) {
    if (operation.service() == QueryService.STS) {
      // The only use of ExternalId is as a condition key of the trust policy.
      var _ = operation.access().permissions(call, operation.action());
    }
    try {
      operation.handler().accept(call);
    } catch (IamException _) {
      // Errors such as EntityAlreadyExists come after the parameters are read.
    }
  }

  private boolean isRefused(Operation operation, String parameter) {
    var reply = iam.router.send(iam.admin, body(operation, List.of(wireName(parameter) + "=x")));
    return reply.code().equals("ValidationError")
        && reply.one("Message").contains("does not support the parameter " + wireName(parameter));
  }

  private String body(Operation operation, List<String> more) {
    var pairs = new ArrayList<>(more);
    pairs.add("Action=" + operation.name());
    pairs.add("Version=" + operation.service().version());
    for (var parameter : operation.parameters()) {
      var value = values.get(parameter.name());
      if (value != null) {
        pairs.add(wireName(parameter.name()) + "=" + URLEncoder.encode(value, UTF_8));
      }
    }
    return String.join("&", pairs);
  }

  private static String wireName(String parameter) {
    return parameter.replace("[]", ".member.1");
  }
}
