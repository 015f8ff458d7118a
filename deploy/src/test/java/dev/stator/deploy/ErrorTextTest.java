package dev.stator.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keeps decisions from depending on the text of errors, which gets reworded and translated. Use an
 * exception type, a code or an enum, and {@code SystemError} for errors of the operating system.
 *
 * <p>It searches the sources for comparisons of a message with a constant, and of anything with a
 * phrase.
 */
class ErrorTextTest {
  private static final List<String> MODULES =
      List.of("lib", "proto", "storage-node", "control-plane", "router", "client", "deploy");

  /** The number of such comparisons in each class. Add one only if a listed reason applies. */
  private static final String ALLOWED =
      """
      The only place that reads the text of the operating system:
        SystemError=1
      Text that a released version stores or sends, and that therefore cannot change:
        ClusterCheck=1 DiskFacts=2 FaultCauseCodec=2 KinesisDestination=1 PeerSockets=1
      Messages and codes of DynamoDB's API, which conformance tests fix:
        CallResult=2 ErrorText=1 LegacyErrorMessages=2 RequestAuditor=1 RestoreBackupCommand=1
        SerializationErrors=1 StartKeyRules=1 ThrottlingFinding=5 Violation=1
      Untranslated text of a library or service that has no code for the error:
        ChannelDiagnosis=2 CsvRowReader=2 DiagnosticsClient=1 JsonItemReader=2 MachineFacts=1
        PeerConnection=1 S3Calls=1 TlsFailure=1 TlsFailures=2 VaultClient=1
      A constant that the same process has put into the text:
        AccessDecision=1 FileImport=1 IonSource=1 ItemFiles=1 JsonSource=1 LoggedExceptions=1
      Removes secrets from a message, or finds a file's name in it:
        FindingFilter=1 FreeText=1 ImportTaskHandler=1 ObjectStoreConfig=1 ReopenSchedule=1
        ServiceErrors=1
      Not error text:
        JobRecord=1 Pem=1 SourceComparisons=1 ThreadLimit=1
      """;

  private static final String COMPARES =
      "(?:contains|startsWith|endsWith|equals|equalsIgnoreCase|matches|indexOf|compareTo)";
  private static final String PHRASE = "\"[^\"\\n]*[A-Za-z:] [A-Za-z][^\"\\n]*\"";
  private static final String MESSAGE =
      "(?:get\\w*(?:Message|Description|Reason)\\(\\)|\\be\\.text\\(\\)|\\bdescribe\\(\\w+\\)|\\b(?:message|reason|description|detail|problem|fault|error|why)\\b(?:\\(\\))?)";
  private static final String CONSTANT = "\\b(?:(\\w++)\\.)?([A-Z][A-Z_]++)\\b";
  private static final String CALL = "\\." + COMPARES + "\\(\\s*";
  private static final List<Pattern> DIRECT =
      Stream.of(
              CALL + PHRASE,
              PHRASE + CALL,
              MESSAGE + "\\)?(?:\\.toLowerCase\\([\\w.]*\\))?\\s*" + CALL + "(?:\"[^\"]*\\w|[A-Z])",
              "\"" + CALL + "[\\w.]*" + MESSAGE,
              "\\.matcher\\([\\w.(]*" + MESSAGE,
              "switch \\([\\w.(]*get\\w*(?:Message|Description)\\(\\)\\)+ ")
          .map(Pattern::compile)
          .toList();
  private static final List<Pattern> WITH_CONSTANT =
      Stream.of(CALL + CONSTANT, CONSTANT + "(?:\\.|::)" + COMPARES).map(Pattern::compile).toList();
  private static final Pattern PHRASE_CONSTANT = Pattern.compile("String ([A-Z_]+) =\\s+" + PHRASE);
  private static final Pattern COMMENT = Pattern.compile("(?ms)^ *(?:/\\*.*?\\*/|//[^\\n]*)");

  @Test
  void noNewDecisionDependsOnText() throws IOException {
    var sources = sources();
    var phrases = new HashMap<String, Set<String>>();
    sources.forEach((file, text) -> phrases.put(className(file), phraseConstants(text)));
    var found = new TreeMap<String, Long>();
    sources.forEach((file, text) -> {
      long count = count(className(file), text, phrases);
      if (count > 0) {
        found.merge(className(file), count, Long::sum);
      }
    });
    var allowed = new TreeMap<String, Long>();
    Pattern.compile("(\\w+)=(\\d+)")
        .matcher(ALLOWED)
        .results()
        .forEach(each -> allowed.put(each.group(1), Long.parseLong(each.group(2))));
    var added = new TreeMap<>(found);
    added.entrySet().removeAll(allowed.entrySet());
    assertEquals(Map.of(), added, "These classes compare error text. See this test's comment");
    assertEquals(allowed, found, "Remove the classes that no longer compare error text");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "String.valueOf(e.getMessage()).contains(\"refused\")",
        "status.getDescription().toLowerCase(ROOT).startsWith(\"io\")",
        "\"Broken pipe\".equals(e.getMessage())",
        "\"refused\".equals(e.getMessage())",
        "text.contains(Other.NEEDS_KEY)",
        "revive(Other.NEEDS_KEY::equals)",
        "IO_ERROR.matcher(e.getMessage()).find()",
        "IO_ERROR.matcher(e.text()).find()",
        "switch (e.getMessage()) {}"
      })
  void theSearchFindsEachForm(String code) {
    assertEquals(1, count("Sample", code, Map.of("Other", Set.of("NEEDS_KEY"))));
  }

  private static long count(String className, String source, Map<String, Set<String>> phrases) {
    var lines = new HashSet<Integer>();
    for (var pattern : DIRECT) {
      pattern.matcher(source).results().forEach(match -> lines.add(lineOf(source, match.start())));
    }
    for (var pattern : WITH_CONSTANT) {
      pattern
          .matcher(source)
          .results()
          .filter(match ->
              phrases
                  .getOrDefault(match.group(1) == null ? className : match.group(1), Set.of())
                  .contains(match.group(2)))
          .forEach(match -> lines.add(lineOf(source, match.start())));
    }
    return lines.size();
  }

  private static int lineOf(String source, int offset) {
    return source.lastIndexOf('\n', offset);
  }

  private static Set<String> phraseConstants(String source) {
    return PHRASE_CONSTANT
        .matcher(source)
        .results()
        .map(each -> each.group(1))
        .collect(Collectors.toSet());
  }

  private static String className(Path file) {
    return file.getFileName().toString().replace(".java", "");
  }

  private static Map<Path, String> sources() throws IOException {
    var sources = new HashMap<Path, String>();
    for (String module : MODULES) {
      try (var roots =
          Files.find(
              Checkout.ROOT.resolve(module), 4, (path, _) -> path.endsWith("src/main/java"))) {
        for (var root :
            roots.filter(path -> !path.endsWith("test-support/src/main/java")).toList()) {
          try (var files = Files.walk(root)) {
            for (var file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
              sources.put(file, COMMENT.matcher(Files.readString(file)).replaceAll(""));
            }
          }
        }
      }
    }
    return sources;
  }
}
