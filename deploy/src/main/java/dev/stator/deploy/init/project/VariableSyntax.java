package dev.stator.deploy.init.project;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.document.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the variables of the Serverless Framework in a text: {@code ${source:address, default}}.
 */
final class VariableSyntax {
  /** References such as ${AWS::Region} and ${Stage} belong to Fn::Sub. */
  private static final Pattern START =
      Pattern.compile("(?<!\\\\)\\$\\{\\s*+[a-zA-Z][\\w.-]*+(?:\\(|:(?!:))");

  /**
   * @param end the index after the closing brace
   * @param alternatives sources or literals, which can contain further variables
   */
  record Variable(int start, int end, List<String> alternatives) {}

  private VariableSyntax() {}

  /** Returns the first variable at or after an index, or null if there is none. */
  static @Nullable Variable next(Node value, int from) {
    String text = value.text();
    var start = START.matcher(text);
    if (!start.find(from)) {
      return null;
    }
    var alternatives = new ArrayList<String>();
    int begin = start.start() + 2;
    int depth = 0;
    char quote = 0;
    for (int i = begin; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quote != 0) {
        quote = c == quote ? 0 : quote;
      } else if (c == '\'' || c == '"') {
        quote = c;
      } else if (c == '{' || c == '(') {
        depth++;
      } else if (depth > 0 && (c == '}' || c == ')')) {
        depth--;
      } else if (depth == 0 && (c == ',' || c == '}')) {
        alternatives.add(text.substring(begin, i).strip());
        begin = i + 1;
        if (c == '}') {
          return new Variable(start.start(), begin, alternatives);
        }
      }
    }
    throw value.error("The variable in " + quote(text) + " is not closed");
  }

  static boolean isQuoted(String text) {
    return text.matches("(?s)'.*'|\".*\"");
  }

  static String unquoted(String text) {
    return isQuoted(text) ? text.substring(1, text.length() - 1) : text;
  }
}
