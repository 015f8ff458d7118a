package dev.stator.chaos.fuzz.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.stator.chaos.fuzz.cost.CostCheck.Trial;
import dev.stator.chaos.fuzz.growth.GrowingRequest;
import dev.stator.chaos.fuzz.growth.GrowingRequests;
import dev.stator.testing.ServerJars;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The quick form of {@code ./build cost}. It counts the bytes that one server process allocates and
 * keeps, and measures no time.
 */
@Slow
class RequestCostTest {
  private static final int BYTES = 400_000;

  /** Selects control characters as the symbols of a text. */
  private static final long VARIANT = 7;

  /** Requests of each port, and those that have had excessive costs. */
  private static final List<String> COSTS =
      List.of(
          "PutItem/Item:duplicate-strings",
          "TransactWriteItems/TransactItems:repeated-element",
          "BatchWriteItem/RequestItems(.*PutRequest.Item:zeros|:long-name-and-elements)",
          "UpdateItem/stored:copies",
          "ExecuteStatement/Statement:where-groups",
          "ImportTable/S3BucketSource.S3Bucket:symbols",
          "iam:PutUserPolicy/PolicyDocument:statements",
          "console:cluster/drain/node:letters",
          "dax:UpdateItem/2:value-big-integer",
          "rpc:SubmitJob/spec.drain:letters",
          "metrics:/ready/query",
          "http:gzip/members",
          "DeleteItem/stored:(Expected|contains-string)");

  private static final List<String> RETENTION =
      List.of("PutItem/Item:map-long-names", "DeleteItem/ConditionExpression:varied-nesting");

  private final List<GrowingRequest> all = GrowingRequests.all();

  @Test
  void costsGrowInProportionAndNothingRemains() throws Exception {
    ServerJars.require();
    var findings = new ArrayList<Finding>();
    var logs = Path.of("target/request-cost").toAbsolutePath();
    try (var servers = Servers.start(new Servers.Memory("512m", null), logs)) {
      var check = new CostCheck(servers, /* checksCpu= */ false, System.out::println);
      findings.addAll(check.findRetention(trials(RETENTION)));
      findings.forEach(System.out::println);
      for (var trial : trials(COSTS)) {
        var finding = check.check(trial);
        if (finding != null) {
          System.out.println(finding);
          findings.add(finding);
          assertFalse(finding.isFatal(), findings::toString);
        }
      }
    }
    assertEquals(List.of(), findings);
  }

  private List<Trial> trials(List<String> patterns) {
    var trials = new ArrayList<Trial>();
    for (var pattern : patterns) {
      var matches = Pattern.compile(pattern).asMatchPredicate();
      var selected = all.stream().filter(request -> matches.test(request.name())).toList();
      assertFalse(selected.isEmpty(), pattern);
      selected.forEach(
          each -> trials.add(new Trial(each, VARIANT, Math.min(BYTES, each.bytesMax()))));
    }
    return trials;
  }
}
