package dev.stator.router.request.operation.explain;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.security.access.DryRun;
import dev.stator.router.security.policy.AccessDecision;
import dev.stator.router.security.policy.AccessExplanation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Renders the response to ExplainAccess. */
final class ExplanationJson {
  private ExplanationJson() {}

  /**
   * @param error why the explained request could not be compiled, or null
   */
  static JsonOutput write(
      String principalArn, List<DryRun.Check> checks, @Nullable RequestException error) {
    var out = new JsonOutput().beginObject();
    out.name("Principal").text(principalArn);
    out.name("Decision").text(decision(checks, error));
    if (error != null) {
      out.name("Error").beginObject().name("Code").text(error.code().wireName());
      boolean notJson = error.code() == ErrorCode.SERIALIZATION && error.text().isEmpty();
      out.message("Message", notJson ? "The request is not a JSON object" : error.text());
      out.endObject();
    }
    out.name("Checks").beginArray();
    checks.forEach(check -> check(out, check));
    return out.endArray().endObject();
  }

  private static String decision(List<DryRun.Check> checks, @Nullable RequestException error) {
    if (checks.stream().anyMatch(check -> !check.explanation().decision().allowed())) {
      return "DENIED";
    }
    return error == null ? "ALLOWED" : "INVALID";
  }

  private static void check(JsonOutput out, DryRun.Check check) {
    var decision = check.explanation().decision();
    out.beginObject().name("Action").text(check.action()).name("Resource").text(check.resource());
    out.name("Decision").text(decision.outcome().name());
    out.name("Reason").text(decision.reason(check.action()));
    out.name("Preliminary").bool(check.preliminary());
    out.name("ContextKeys").beginObject();
    check
        .keys()
        .forEach((name, values) -> {
          out.name(name).beginArray();
          values.forEach(out::text);
          out.endArray();
        });
    out.endObject().name("Statements").beginArray();
    check.explanation().statements().forEach(statement -> statement(out, statement, decision));
    out.endArray().endObject();
  }

  private static void statement(
      JsonOutput out, AccessExplanation.StatementResult statement, AccessDecision decision) {
    boolean decides =
        statement.applies()
            && statement.type() == decision.type()
            && statement.source().equals(decision.source())
            && statement.statement().equals(decision.statement());
    out.beginObject().name("PolicyType").text(statement.type().name());
    out.name("Policy").text(statement.source()).name("Statement").text(statement.statement());
    out.name("Effect").text(statement.effect()).name("Applies").bool(statement.applies());
    out.name("Decides").bool(decides).name("Reason").text(statement.reason()).endObject();
  }
}
