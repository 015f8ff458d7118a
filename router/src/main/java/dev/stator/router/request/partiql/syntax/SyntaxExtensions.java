package dev.stator.router.request.partiql.syntax;

import dev.stator.router.request.partiql.grammar.PartiqlParser;
import java.util.Locale;
import java.util.Set;
import org.antlr.v4.runtime.tree.ParseTree;

/** Refuses the syntax that Stator accepts and DynamoDB does not. */
final class SyntaxExtensions {
  /** Plausible names among the PartiQL project's reserved keywords. DynamoDB publishes no list. */
  private static final Set<String> KEYWORDS =
      Set.of(
          ("all case check column count create current date default end group join key left limit"
                  + " max min right size sum table time timestamp to union user value values when")
              .split(" ", -1));

  private SyntaxExtensions() {}

  static void refuse(PartiqlParser.TextContext text) {
    if (text.EXPLAIN() != null) {
      throw StatementSyntaxErrors.at(
          text.getStart(), "DynamoDB and strict mode do not support EXPLAIN");
    }
    refuseKeywords(text);
  }

  private static void refuseKeywords(ParseTree tree) {
    if (tree instanceof PartiqlParser.NameContext name
        && KEYWORDS.contains(name.getText().toLowerCase(Locale.ROOT))) {
      throw StatementSyntaxErrors.at(
          name.getStart(), "Put double quotes around the reserved word " + name.getText());
    }
    for (int i = 0; i < tree.getChildCount(); i++) {
      refuseKeywords(tree.getChild(i));
    }
  }
}
