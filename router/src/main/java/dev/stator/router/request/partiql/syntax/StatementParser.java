package dev.stator.router.request.partiql.syntax;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.Bytes;
import dev.stator.router.request.partiql.grammar.PartiqlLexer;
import dev.stator.router.request.partiql.grammar.PartiqlParser;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.Objects;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.atn.PredictionMode;

/** Parses statements and caches the results by text. Thread-safe; one per router. */
public final class StatementParser {
  /** An upper estimate of a syntax tree: two characters can make a path with six objects. */
  private static final int BYTES_PER_CHARACTER = 96;

  private static final int ENTRY_BYTES = 256;

  private final MemoryAccount memory;
  private final Cache<String, ParsedStatement> cache;

  /** The cache takes a quarter of the limit of {@code memory}; expressions take the rest. */
  public StatementParser(MemoryAccount memory) {
    this.memory = memory;
    cache =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(memory.limitBytes() / 4)
            .<String, ParsedStatement>weigher((text, _) -> bytes(text))
            .evictionListener((text, _, _) -> memory.release(bytes(Objects.requireNonNull(text))))
            .build();
  }

  /**
   * @throws RequestException if the text is not a statement
   */
  public ParsedStatement parse(String text) {
    var cached = cache.getIfPresent(text);
    if (cached != null) {
      return cached;
    }
    var parsed = new StatementBuilder().build(syntaxTree(text));
    if (cache.asMap().putIfAbsent(text, parsed) == null) {
      memory.charge(bytes(text));
    }
    return parsed;
  }

  /** Like {@link #parse}, but uncached, and refuses what only Stator accepts. */
  public static ParsedStatement parseStrictly(String text) {
    var tree = syntaxTree(text);
    SyntaxExtensions.refuse(tree);
    return new StatementBuilder().build(tree);
  }

  private static int bytes(String text) {
    return ENTRY_BYTES + BYTES_PER_CHARACTER * text.length();
  }

  private static PartiqlParser.TextContext syntaxTree(String text) {
    // Replaces unpaired surrogates, so that different names stay different in UTF-8.
    var lexer = new PartiqlLexer(CharStreams.fromString(Bytes.utf8(text).utf8()));
    lexer.removeErrorListeners();
    var tokens = new CommonTokenStream(lexer);
    tokens.fill();
    StatementSyntaxErrors.checkNesting(tokens.getTokens());

    var parser = new PartiqlParser(tokens);
    parser.getInterpreter().setPredictionMode(PredictionMode.SLL);
    parser.removeErrorListeners();
    parser.addErrorListener(new StatementSyntaxErrors());
    return parser.text();
  }
}
