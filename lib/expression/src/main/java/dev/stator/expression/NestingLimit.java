package dev.stator.expression;

import dev.stator.expression.grammar.ExpressionParser;
import dev.stator.model.capacity.Limits;
import java.util.List;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;

/**
 * Bounds the recursion of the generated parser. Only an expression that is invalid for another
 * reason can reach these limits, so the errors name that reason.
 *
 * <p>Later stages recurse once per operator, up to {@link Limits#EXPRESSION_OPERATORS_MAX} times.
 * They must recurse through loops: a stream adds about ten stack frames per level.
 */
final class NestingLimit implements ParseTreeListener {
  /** Parentheses that are not redundant nest about once per operator. */
  private static final int PARENTHESES_NESTED_MAX = Limits.EXPRESSION_OPERATORS_MAX + 20;

  /** Each operator and each pair of parentheses adds one rule; the root and a path add a few. */
  private static final int RULES_NESTED_MAX =
      Limits.EXPRESSION_OPERATORS_MAX + PARENTHESES_NESTED_MAX + 10;

  @Override
  public void enterEveryRule(ParserRuleContext context) {
    if (context.depth() > RULES_NESTED_MAX) {
      throw TermReader.tooManyOperators();
    }
  }

  @Override
  public void exitEveryRule(ParserRuleContext context) {}

  @Override
  public void visitTerminal(TerminalNode node) {}

  @Override
  public void visitErrorNode(ErrorNode node) {}

  /** Runs before parsing, because the parser's lookahead also recurses into parentheses. */
  static void checkParentheses(List<Token> tokens, SyntaxErrors errors) {
    int depth = 0;
    boolean tooDeep = false;
    for (var token : tokens) {
      if (isOpening(token) && ++depth > PARENTHESES_NESTED_MAX) {
        tooDeep = true;
      }
      if (isClosing(token)) {
        depth--;
      }
    }
    if (tooDeep) {
      if (depth > 0) {
        throw errors.at(tokens.getLast());
      }
      rejectNestedCalls(tokens);
      long negations =
          tokens.stream().filter(token -> token.getType() == ExpressionParser.NOT).count();
      throw negations > Limits.EXPRESSION_OPERATORS_MAX
          ? TermReader.tooManyOperators()
          : RedundantParentheses.found();
    }
  }

  private static void rejectNestedCalls(List<Token> tokens) {
    for (int i = 0; i + 3 < tokens.size(); i++) {
      if (isCall(tokens, i) && isCall(tokens, i + 2)) {
        var name = tokens.get(i).getText();
        throw Function.named(name) == null
            ? OperandChecks.noFunction(name)
            : OperandChecks.wrongType(name, "N");
      }
    }
  }

  private static boolean isCall(List<Token> tokens, int at) {
    return tokens.get(at).getType() == ExpressionParser.NAME && isOpening(tokens.get(at + 1));
  }

  private static boolean isOpening(Token token) {
    return token.getText().equals("(");
  }

  private static boolean isClosing(Token token) {
    return token.getText().equals(")");
  }
}
