package dev.stator.expression;

import dev.stator.expression.grammar.ExpressionParser.GroupedAssignedContext;
import dev.stator.expression.grammar.ExpressionParser.GroupedOperandContext;
import dev.stator.expression.grammar.ExpressionParser.GroupingContext;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTree;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;

/**
 * Rejects a pair of parentheses directly inside another pair. It runs during the parse, so later
 * errors are not reported. The parentheses of calls and of IN do not count. One instance serves one
 * parse.
 */
final class RedundantParentheses implements ParseTreeListener {
  /** The token positions of the pair that was closed last. */
  private int lastOpened = -1;

  private int lastClosed = -1;

  static ExpressionException found() {
    return new ExpressionException("The expression has redundant parentheses;");
  }

  @Override
  public void visitTerminal(TerminalNode node) {
    var pair = node.getParent();
    if (node.getText().equals(")")
        && (pair instanceof GroupingContext
            || pair instanceof GroupedOperandContext
            || pair instanceof GroupedAssignedContext)) {
      closed(position(pair.getChild(0)), position(node));
    }
  }

  private void closed(int opened, int closed) {
    if (lastOpened == opened + 1 && lastClosed == closed - 1) {
      throw found();
    }
    lastOpened = opened;
    lastClosed = closed;
  }

  private static int position(ParseTree token) {
    return ((TerminalNode) token).getSymbol().getTokenIndex();
  }

  @Override
  public void visitErrorNode(ErrorNode node) {}

  @Override
  public void enterEveryRule(ParserRuleContext context) {}

  @Override
  public void exitEveryRule(ParserRuleContext context) {}
}
