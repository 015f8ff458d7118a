package dev.stator.chaos.fuzz.growth;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.router.dax.method.DaxMethod;
import dev.stator.router.request.dispatch.Catalogue;
import dev.stator.router.security.iam.IamApi;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GrowingRequestsTest {
  private static final List<GrowingRequest> ALL = GrowingRequests.all();
  private static final Size SMALL = new Size(500, 1, 1);

  private final Set<String> operations =
      ALL.stream().map(GrowingRequest::operation).collect(toCollection(TreeSet::new));

  @Test
  void everyOperationHasRequests() {
    var missing = new TreeSet<>(Catalogue.allTargets());
    IamApi.operations().forEach(each -> missing.add(each.service() + ":" + each.action()));
    Stream.of(DaxMethod.values())
        .filter(method -> method.argumentCount() > 0)
        .forEach(method -> missing.add("dax:" + method.operation()));
    missing.addAll(List.of("ReplaceItem", "rpc:AddTrigger", "metrics:/metrics"));

    missing.removeAll(operations);
    for (var request : ALL) {
      if (request.dimension().equals("unknown:names")
          && request.request().apply(SMALL) instanceof Request.Api(var target, _)) {
        missing.remove(target);
      }
    }
    assertEquals(Set.of(), missing);
  }

  /** The console has no model, so this searches its source for calls and members. */
  @Test
  void everyCallAndMemberOfTheConsoleHasRequests() throws IOException {
    var calls = Pattern.compile("\\b(?:read|readAsUser|change|endpoint)\\(\\s*\"([a-z/-]*[a-z])\"");
    var members = Pattern.compile("\\bbody(?:\\(\\))?\\s*\\.\\w+\\(\"(\\w+)\"");
    var missing = new TreeSet<String>();
    try (var files =
        Files.walk(Checkout.ROOT.resolve("router/src/main/java/dev/stator/router/console"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        var source = Files.readString(file);
        calls.matcher(source).results().forEach(call -> missing.add(call.group(1) + "/"));
        members.matcher(source).results().forEach(name -> missing.add("/" + name.group(1) + ":"));
      }
    }
    assertTrue(missing.containsAll(Set.of("triggers/add/", "/filters:")), missing::toString);

    missing.remove("/message:"); // a member of a response
    var names = ALL.stream().map(GrowingRequest::name).filter(n -> n.startsWith("console:"));
    names.forEach(name -> missing.removeIf(name::contains));
    assertEquals(Set.of(), missing, "Add these to ConsoleRequests");
  }

  @Test
  void nestedMembersGrowAndNamesAreUnique() {
    var names = new HashSet<String>();
    ALL.forEach(request -> assertTrue(names.add(request.name()), request::name));

    for (var name :
        List.of(
            "TransactWriteItems/TransactItems[].Update.ExpressionAttributeValues[]:nested-lists",
            "CreateTable/GlobalSecondaryIndexes[].Projection.NonKeyAttributes:elements",
            "BatchExecuteStatement/Statements[].Statement:where-groups")) {
      assertTrue(names.contains(name), name);
    }
  }

  @Test
  void everyRequestGrowsAndNamesNoAddress() {
    for (var request : ALL) {
      var small = text(request, SMALL);
      assertEquals(small, text(request, SMALL), request::name);
      assertNotEquals(small, text(request, new Size(5_000, 1, 1)), request::name);
      assertFalse(small.contains("://"), request::name);
    }
  }

  private static String text(GrowingRequest request, Size size) {
    return request.preparation().apply(size)
        + switch (request.request().apply(size)) {
          case Request.Rpc rpc -> Integer.toString(rpc.message().build(text -> text).hashCode());
          case Request.Dax dax -> Integer.toString(dax.call().length());
          case Request.Encoded encoded -> Integer.toString(encoded.body().length());
          case Request other -> other.toString();
        };
  }
}
