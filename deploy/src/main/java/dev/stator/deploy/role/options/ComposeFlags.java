package dev.stator.deploy.role.options;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Translates the command line that a Compose file passes to DynamoDB Local into Stator's flags. */
public final class ComposeFlags {
  private static final Pattern FLAG = Pattern.compile("--?([A-Za-z]+)(=.*|)");
  private static final Pattern JVM_OPTION = Pattern.compile("-(D.+=|Xm[xsn]|Xss|XX:).*");

  private ComposeFlags() {}

  public static List<String> translate(List<String> arguments, Consumer<String> warnings) {
    var translated = new ArrayList<String>();
    var remaining = new ArrayDeque<>(arguments);
    while (!remaining.isEmpty()) {
      String argument = remaining.remove();
      var flag = FLAG.matcher(argument);
      if (JVM_OPTION.matcher(argument).matches()) {
        warnings.accept(argument + " is ignored. Pass JVM options in STATOR_JAVA_OPTS.");
        continue;
      }
      switch (flag.matches() ? flag.group(1).toLowerCase(Locale.ROOT) : "") {
        case "inmemory" -> translated.add("--in-memory" + flag.group(2));
        case "dbpath" -> translated.add("--data" + flag.group(2));
        case "port" -> translated.add("--port" + flag.group(2));
        case "cors" -> translated.add("--cors" + flag.group(2));
        case "jar", "shareddb", "disabletelemetry", "optimizedbbeforestartup" ->
            skipValue(remaining);
        case "delaytransientstatuses" ->
            warnings.accept(argument + " is ignored: Stator adds no artificial delays.");
        default -> translated.add(argument);
      }
    }
    return translated;
  }

  private static void skipValue(Deque<String> remaining) {
    if (!remaining.isEmpty() && !remaining.getFirst().startsWith("-")) {
      remaining.remove();
    }
  }
}
