package dev.stator.expression;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.runtime.memory.MemoryAccount;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Compiles the expressions of requests. Thread-safe. Every method throws {@link RequestException}
 * with DynamoDB's wording.
 *
 * <p>A text is parsed once and its tree kept, in a cache that is bounded in bytes; names and values
 * are substituted for every request. An operation compiles its expressions in DynamoDB's order
 * (condition before update, filter before projection), then calls {@link
 * Placeholders#rejectUnused}, and only then looks at the table.
 */
public final class Expressions {
  /** An upper estimate of a syntax tree: two characters can make a path with four objects. */
  private static final int BYTES_PER_CHARACTER = 64;

  private static final int ENTRY_BYTES = 256;

  private final MemoryAccount memory;
  private final ExpressionReader reader = new ExpressionReader();
  private final Cache<String, Syntax.Predicate> conditions;
  private final Cache<String, Syntax.Update> updates;
  private final Cache<String, Syntax.Paths> projections;

  /** Each cache takes a quarter of the limit of {@code memory}; PartiQL takes the rest. */
  public Expressions(MemoryAccount memory) {
    this.memory = memory;
    conditions = cache(memory);
    updates = cache(memory);
    projections = cache(memory);
  }

  private static <T> Cache<String, T> cache(MemoryAccount memory) {
    return Caffeine.newBuilder()
        .executor(Runnable::run)
        .maximumWeight(memory.limitBytes() / 4)
        .<String, T>weigher((text, _) -> bytes(text))
        .evictionListener((text, _, _) -> memory.release(bytes(Objects.requireNonNull(text))))
        .build();
  }

  private static int bytes(String text) {
    return ENTRY_BYTES + BYTES_PER_CHARACTER * text.length();
  }

  /**
   * Compiles a condition or filter; {@code parameter} names it in messages, for example
   * ConditionExpression.
   */
  public Condition condition(String parameter, String text, Placeholders placeholders) {
    return explained(
        parameter,
        () ->
            new ConditionResolver(placeholders)
                .resolve(parsed(conditions, text, reader::condition)));
  }

  public UpdateExpression update(String text, Placeholders placeholders) {
    return explained(
        "UpdateExpression",
        () -> new UpdateResolver(placeholders).resolve(parsed(updates, text, reader::update)));
  }

  public Projection projection(String text, Placeholders placeholders) {
    return explained(
        "ProjectionExpression",
        () -> projection(parsed(projections, text, reader::projection), placeholders));
  }

  private static Projection projection(Syntax.Paths syntax, Placeholders placeholders) {
    var resolver = new PathResolver(placeholders);
    var paths = syntax.paths().stream().map(resolver::resolve).toList();
    PathOverlaps.refuse(paths);
    return new Projection(paths);
  }

  /** Rejects the paths of an update if one contains another. */
  public static void rejectOverlaps(List<AttributePath> paths) {
    try {
      PathOverlaps.refuse(paths);
    } catch (ExpressionException overlap) {
      throw RequestException.validation("Invalid UpdateExpression: " + overlap.getMessage());
    }
  }

  private <T> T parsed(Cache<String, T> cache, String text, Function<String, T> parse) {
    var known = cache.getIfPresent(text);
    if (known != null) {
      return known;
    }
    var tree = parse.apply(text);
    if (cache.asMap().putIfAbsent(text, tree) == null) {
      memory.charge(bytes(text));
    }
    return tree;
  }

  private static <T> T explained(String parameter, Supplier<T> compile) {
    try {
      return compile.get();
    } catch (ExpressionException wrong) {
      throw RequestException.validation("Invalid " + parameter + ": " + wrong.getMessage());
    }
  }
}
