package dev.stator.expression;

import dev.stator.expression.grammar.ExpressionLexer;
import dev.stator.expression.grammar.ExpressionParser;
import dev.stator.model.capacity.Limits;
import java.util.concurrent.atomic.AtomicInteger;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.atn.ParserATNSimulator;
import org.antlr.v4.runtime.atn.PredictionContextCache;
import org.antlr.v4.runtime.dfa.DFA;
import org.jspecify.annotations.Nullable;

/**
 * Parses expressions into {@link Syntax}. Errors are reported in this order: length, then syntax or
 * redundant parentheses (whichever the parser meets first), then too many operators.
 *
 * <p>The generated parser caches its prediction decisions. The cache is reset periodically, so that
 * unusual inputs cannot exhaust the memory.
 */
final class ExpressionReader {
  private static final int CHARACTERS_UNTIL_FORGETTING = 500_000;

  private final AtomicInteger characters = new AtomicInteger();

  /** Created on first use, because loading the grammar would delay every start. */
  private volatile @Nullable Learned learned;

  Syntax.Predicate condition(String text) {
    var tree = parse(text, ExpressionParser::conditionText);
    return new ConditionReader().read(tree.condition());
  }

  Syntax.Update update(String text) {
    var tree = parse(text, ExpressionParser::updateText);
    return new UpdateReader().read(tree);
  }

  Syntax.Paths projection(String text) {
    var tree = parse(text, ExpressionParser::projectionText);
    var reader = new TermReader();
    return new Syntax.Paths(tree.path().stream().map(reader::path).toList());
  }

  /** A rule of the grammar from which a text is parsed. */
  private interface Rule<T> {
    T parse(ExpressionParser parser);
  }

  private <T> T parse(String text, Rule<T> start) {
    if (text.isEmpty()) {
      throw new ExpressionException("The expression can not be empty;");
    }
    if (text.length() > Limits.EXPRESSION_BYTES_MAX) {
      throw new ExpressionException("Expression size has exceeded the maximum allowed size;");
    }
    var lexer = new ExpressionLexer(CharStreams.fromString(text));
    lexer.removeErrorListeners();
    var tokens = new CommonTokenStream(lexer);
    tokens.fill();
    var errors = new SyntaxErrors(text, tokens);
    NestingLimit.checkParentheses(tokens.getTokens(), errors);
    var parser = new ExpressionParser(tokens);
    parser.setInterpreter(learned(text).simulator(parser));
    parser.removeErrorListeners();
    parser.addErrorListener(errors);
    parser.addParseListener(new RedundantParentheses());
    parser.addParseListener(new NestingLimit());
    return start.parse(parser);
  }

  private Learned learned(String text) {
    var current = learned;
    if (current == null || characters.addAndGet(text.length()) > CHARACTERS_UNTIL_FORGETTING) {
      characters.set(0);
      current = new Learned();
      learned = current;
    }
    return current;
  }

  /** The generated parser's prediction caches. */
  private static final class Learned {
    private final DFA[] decisions;
    private final PredictionContextCache contexts = new PredictionContextCache();

    Learned() {
      var atn = ExpressionParser._ATN;
      decisions = new DFA[atn.getNumberOfDecisions()];
      for (int i = 0; i < decisions.length; i++) {
        decisions[i] = new DFA(atn.getDecisionState(i), i);
      }
    }

    ParserATNSimulator simulator(ExpressionParser parser) {
      return new ParserATNSimulator(parser, ExpressionParser._ATN, decisions, contexts);
    }
  }
}
