package dev.stator.deploy.init.project;

import dev.stator.deploy.init.definition.UserParameters;
import dev.stator.deploy.init.document.Documents;
import dev.stator.deploy.init.document.Node;
import dev.stator.deploy.init.document.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.regex.Pattern;

/** Reads a .env file. Errors never quote it, because it can hold secrets. */
final class DotenvFile {
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?m)^\\h*+(?:export\\h+)?([\\w.-]++)\\h*+[=:]\\h*+(?:(['\"`])((?s:.*?))\\2|([^#\\v]*))");
  private static final Pattern EXPANSION = Pattern.compile("\\$[{\\w]|\\\\");

  private DotenvFile() {}

  /** Returns the variables as a map, or an absent value if there is no such file. */
  static Node read(Path file) {
    var place = new Place(file, 1);
    if (!Files.isRegularFile(file)) {
      return Node.absent(place);
    }
    var variables = new LinkedHashMap<String, Node>();
    for (var match = ASSIGNMENT.matcher(text(file)); match.find(); ) {
      String name = match.group(1);
      var value = Node.of(place, match.group(2) == null ? match.group(4).strip() : match.group(3));
      variables.put(
          name,
          Node.deferred(
              place,
              () -> {
                if (EXPANSION.matcher(value.text()).find()) {
                  throw UserParameters.unresolved(
                      "env:" + name, "its value has a variable or an escape", value);
                }
                return value;
              }));
    }
    return Node.of(place, variables);
  }

  private static String text(Path file) {
    try {
      return Documents.text(file);
    } catch (IOException e) {
      throw ProjectFiles.unreadable(file, e);
    }
  }
}
