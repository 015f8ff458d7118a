package dev.stator.chaos.fuzz.growth;

import dev.stator.router.security.iam.QueryRequest;
import dev.stator.router.security.iam.operation.Operation;
import dev.stator.router.security.iam.query.Parameter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Grows every parameter of IAM and STS. The parameters come from the router's operations. */
final class IamRequests {
  private static final String ARN = "arn:aws:iam::000000000000:";
  private static final int BYTES_MAX = QueryRequest.BODY_BYTES_MAX - 10_000;

  /** Optional parameters that are sent. Without a UserName, a request could change the caller. */
  private static final Set<String> USUAL = Set.of("UserName", "PolicyInputList[]", "ActionNames[]");

  private final Operation operation;

  /** Deletions name an absent entity, so that the other requests still find theirs. */
  private final String entity;

  private IamRequests(Operation operation) {
    this.operation = operation;
    this.entity = operation.name().startsWith("Delete") ? "absent" : "sample";
  }

  static List<GrowingRequest> all() {
    return Operation.all().stream().flatMap(each -> new IamRequests(each).requests()).toList();
  }

  /** Returns the requests that create the entities which the others name. */
  static List<Request> preparation() {
    return Operation.all().stream()
        .filter(each -> each.name().matches("Create(User|Group|Role|Policy)"))
        .map(each -> new IamRequests(each).request("", ""))
        .toList();
  }

  private Stream<GrowingRequest> requests() {
    var all = new ArrayList<GrowingRequest>();
    for (var parameter : operation.parameters()) {
      var name = parameter.name();
      var texts = new ArrayList<>(JsonGrowths.texts(sample(parameter)));
      texts.addAll(LanguageGrowths.of(name));
      for (var text : texts) {
        add(all, name, text.prefixed(name + ":").map(value -> pair(name, 0, value)));
      }
      if (name.contains("[]")) {
        add(all, name, new Growth(name + ":elements", size -> elements(size, parameter)));
      }
    }
    add(all, "", new Growth("unknown:names", size -> size.join("", i -> "&" + size.name(i) + "=")));
    add(all, "", new Growth("unknown:long-name", size -> "&" + size.letters() + "="));
    add(all, "", new Growth("unknown:indexes", size -> "&a" + size.repeat(".member.1") + "="));
    if (operation.name().equals("SimulateCustomPolicy")) {
      add(all, "", new Growth("product", IamRequests::simulation));
    }
    return all.stream();
  }

  /** Grows the policy, the actions and the resources together. */
  private static String simulation(Size size) {
    var part = size.divide(4);
    var resource = "'Resource':'" + Samples.TABLE_ARN + "*a*a*b%s'";
    var statements = part.join(",", i -> LanguageGrowths.statement(resource, i));
    return pair("PolicyInputList[]", 1, LanguageGrowths.policy(statements))
        + part.join("", i -> pair("ActionNames[]", i + 1, "dynamodb:Scan"))
        + part.join("", i -> pair("ResourceArns[]", i, Samples.TABLE_ARN + "aaa" + i));
  }

  /** Returns a list whose elements have all their members. */
  private String elements(Size size, Parameter parameter) {
    var list = parameter.name().substring(0, parameter.name().indexOf("[]"));
    var members = operation.parameters().stream().filter(p -> p.name().startsWith(list)).toList();
    return size.join(
        "",
        i ->
            members.stream()
                .map(each -> pair(each.name(), i, sample(each).replace("text", "text" + i)))
                .collect(Collectors.joining()));
  }

  private void add(List<GrowingRequest> all, String replaced, Growth pairs) {
    all.add(pairs.upTo(BYTES_MAX).in(operation.action(), text -> request(replaced, text)));
  }

  private Request request(String replaced, String pairs) {
    var service = operation.service();
    var form = new StringBuilder("Action=" + operation.name() + "&Version=" + service.version());
    for (var parameter : operation.parameters()) {
      var name = parameter.name();
      if ((parameter.required() || USUAL.contains(name)) && !name.equals(replaced)) {
        form.append(pair(name, 0, sample(parameter)));
      }
    }
    return new Request.Query(service.signingName(), form + pairs);
  }

  private static String pair(String name, int index, String value) {
    var key = name.replaceFirst("\\[]", ".member." + (index + 1)).replace("[]", ".member.1");
    return "&" + key + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  private String sample(Parameter parameter) {
    return switch (parameter.name()) {
      case "UserName", "GroupName", "RoleName", "PolicyName" -> entity;
      case "PolicyArn", "PolicyArns[].arn" -> ARN + "policy/" + entity;
      case "RoleArn", "PolicySourceArn", "ResourceArns[]" -> ARN + "role/" + entity;
      case "PolicyDocument", "PolicyInputList[]", "Policy" ->
          LanguageGrowths.policy(LanguageGrowths.statement("'Resource':'*'"));
      case "AssumeRolePolicyDocument" ->
          LanguageGrowths.policy(
              Json.of(
                  "{'Effect':'Allow','Action':'sts:AssumeRole','Principal':{'AWS':'%sroot'}}",
                  ARN));
      case "ActionNames[]" -> "dynamodb:Scan";
      default ->
          Stream.of("text", "/", "v1", "Active", "string", "A".repeat(20))
              .filter(value -> parameter.rule().apply(value) == null)
              .findFirst()
              .orElse("1");
    };
  }
}
