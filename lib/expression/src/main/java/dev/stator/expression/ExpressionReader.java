package dev.stator.expression;

import dev.stator.expression.grammar.ExpressionLexer;
import dev.stator.expression.grammar.ExpressionParser;
import dev.stator.model.capacity.Limits;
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
 * <p>The generated parser caches its prediction decisions. Nested operands can add a state of a few
 * kilobytes for each token, so the cache is discarded when it has too many states.
 */
final class ExpressionReader {
  /** Expressions without deep nesting need about a hundred. */
  static final int CACHED_STATES_MAX = 500;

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
    var cache = learned();
    parser.setInterpreter(cache.simulator(parser));
    parser.removeErrorListeners();
    parser.addErrorListener(errors);
    parser.addParseListener(new RedundantParentheses());
    parser.addParseListener(new NestingLimit());
    try {
      return start.parse(parser);
    } finally {
      if (cache.states() > CACHED_STATES_MAX) {
        learned = null;
      }
    }
  }

  int cachedStates() {
    return learned().states();
  }

  private Learned learned() {
    var current = learned;
    if (current == null) {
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

    /** May miss the states that other threads are adding. Those threads then count them. */
    int states() {
      int states = 0;
      for (var decision : decisions) {
        states += decision.states.size();
      }
      return states;
    }

    ParserATNSimulator simulator(ExpressionParser parser) {
      return new ParserATNSimulator(parser, ExpressionParser._ATN, decisions, contexts);
    }
  }
}
