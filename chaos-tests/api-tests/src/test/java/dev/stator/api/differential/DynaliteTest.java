package dev.stator.api.differential;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.differential.generator.RequestStream;
import dev.stator.api.differential.generator.Step;
import dev.stator.api.differential.generator.TableShape;
import dev.stator.api.harness.RawClient;
import dev.stator.testing.LocalStator;
import dev.stator.testing.Seeds;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares Stator with dynalite, an independent implementation of the DynamoDB API. */
@Soak
class DynaliteTest {
  private static final int STEPS = 6_000;
  private static final List<KnownDifference> KNOWN =
      Stream.of(
              DynaliteErrorDifferences.WORDING,
              DynaliteErrorDifferences.MISSING_CHECKS,
              DynaliteErrorDifferences.PRECEDENCE,
              DynaliteResultDifferences.REJECTED,
              DynaliteResultDifferences.RESPONSES,
              DynaliteResultDifferences.CONDITIONS)
          .flatMap(List::stream)
          .toList();

  @Test
  void responsesDifferOnlyInKnownWays() throws IOException {
    long seed = Seeds.get();
    var tally = new Tally("dynalite-" + seed, KNOWN);
    try (tally;
        var dynalite = Dynalite.start();
        var stator = LocalStator.inMemory();
        var ours = new Side(new RawClient(stator.endpoint()), Side.Order.IGNORED);
        var theirs = new Side(new RawClient(dynalite.endpoint()), Side.Order.IGNORED)) {
      var comparison = new Comparison(ours, theirs, tally);
      TableShape.all()
          .forEach(table -> comparison.prepare(new Step("CreateTable", table.createRequest())));
      var requests = new RequestStream(seed, TableShape.all());
      for (int i = 0; i < STEPS; i++) {
        DynaliteScope.restrict(requests.next()).ifPresent(comparison::compare);
      }
    }
    tally.assertAllExplained();

    // Skipped requests and known differences count against these shares.
    assertTrue(tally.equal() > STEPS * 0.5, "Too few requests had equal responses");
    assertTrue(tally.equalSuccesses() > STEPS * 0.3, "Too few requests succeeded on both servers");
    for (var operation :
        List.of(
            "PutItem",
            "UpdateItem",
            "DeleteItem",
            "GetItem",
            "BatchGetItem",
            "BatchWriteItem",
            "Query",
            "Scan")) {
      assertTrue(
          tally.equalSuccesses(operation) > STEPS / 200, "Too few equal results of " + operation);
    }
  }
}
