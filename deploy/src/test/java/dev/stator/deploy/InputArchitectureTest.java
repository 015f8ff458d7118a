package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Forbids the calls with which a caller's input can take unbounded memory, time or stack. */
class InputArchitectureTest {
  private static final Pattern MESSAGE_AS_TEXT =
      Pattern.compile("\\.name\\((\"\\w*[mM]essage\"|messageName\\(\\w+\\))\\)");

  /**
   * @param target a pattern for the full name of a method or constructor, with its parameters
   * @param allowed a pattern for the simple names of the classes that may use it
   */
  private static void forbid(String target, String allowed, String reason) {
    var pattern = Pattern.compile(target);
    ArchRuleDefinition.noClasses()
        .that()
        .haveNameNotMatching(".*\\.(" + allowed + ")(\\$.*)?")
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                "it matches " + target,
                access -> pattern.matcher(access.getTarget().getFullName()).matches()))
        .because(reason)
        .check(ArchitectureTest.STATOR);
  }

  /** The other listed classes check the length themselves, or read what Stator has encoded. */
  @Test
  void bigNumbersHaveABoundedLength() {
    forbid(
        "java\\.math\\.Big(Decimal|Integer)\\.<init>\\((java\\.lang\\.String|(int, )?\\[[BC]).*",
        "BoundedNumbers|DecimalNumber|CborReader",
        "parsing takes quadratic time. Use BoundedNumbers");
    forbid(
        ".*Parser\\.get(Decimal|BigInteger|Number)Value.*|.*IonReader\\.(bigDecimal|bigInteger|decimal)Value.*",
        "CborReader|IonItemReader",
        "binary formats have numbers of any length. Use BoundedNumbers");
  }

  /** {@code BundleFileClient} reads only what a server has compressed. */
  @Test
  void gzipIsReadWithoutRecursion() {
    forbid(
        "java\\.util\\.zip\\.GZIPInputStream\\..*",
        "BundleFileClient",
        "many members overflow its stack. Use GzipMembers");
  }

  /** The listed caches have keys and values of a fixed size, or names of existing tables. */
  @Test
  void cachesAreBoundedInBytes() {
    forbid(
        ".*\\.Caffeine\\.maximumSize.*",
        "CacheConfiguration|PendingGsiWrites|RouterShares|StreamReads|TableStatsReader",
        "a count does not bound callers' text. Use maximumWeight");
  }

  @Test
  void everyErrorForCallersHasABoundedMessage() {
    var bounding =
        ArchitectureTest.STATOR.stream()
            .filter(type ->
                type.getMethodCallsFromSelf().stream()
                    .anyMatch(call -> call.getTarget().getFullName().contains("ErrorMessage.of(")))
            .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
            .collect(Collectors.toSet());
    var required =
        Set.of(
            "RequestException",
            "ConsoleException",
            "IamException",
            "MalformedFileException",
            "CancellationReason",
            "JsonOutput",
            "DaxReply",
            "QueryReply");
    assertEquals(List.of(), required.stream().filter(name -> !bounding.contains(name)).toList());
  }

  @Test
  void responsesWriteMessagesWithTheBoundedMethod() throws IOException {
    var offenders = new ArrayList<String>();
    try (var files = Files.walk(Checkout.ROOT.resolve("router/src/main/java"))) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        if (MESSAGE_AS_TEXT.matcher(Files.readString(file)).find()) {
          offenders.add(file.getFileName().toString());
        }
      }
    }
    assertEquals(List.of(), offenders, "Use JsonOutput.message");
  }
}
