package dev.stator.runtime.log;

import dev.stator.runtime.text.FreeText;
import dev.stator.runtime.text.Shareable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * A log event without item data and secrets, in the plain format. Immutable.
 *
 * <p>The filter is an allow-list, so a new log statement is safe without a review. An event keeps:
 *
 * <ul>
 *   <li>its template, and any argument or exception message, if that is a string literal;
 *   <li>arguments of types that cannot hold an attribute value, such as longs and enums;
 *   <li>strings that are the name of a node or table, or another name in the cluster map;
 *   <li>{@link Shareable} arguments, and the whole messages of the {@link ReviewedLoggers};
 *   <li>the classes and stack frames of its exceptions.
 * </ul>
 */
final class FilteredEvent {

  /** Attribute values are never of these types: their numbers are decimals. */
  private static final Set<Class<?>> PLAIN_TYPES =
      Set.of(Boolean.class, Integer.class, Long.class, Double.class, Duration.class, Instant.class);

  private static final int ARGUMENT_CHARS_MAX = 500;
  private static final int ELEMENTS_MAX = 10;
  private static final int CAUSES_MAX = 5;
  private static final int FRAMES_MAX = 30;
  private static final int FRAGMENT_OVERHEAD_BYTES = 96;

  /**
   * @param name replaces the text if it is a known name
   */
  private record Fragment(String text, @Nullable String name) {}

  private final List<Fragment> fragments = new ArrayList<>();
  private final boolean reviewed;

  FilteredEvent(LogRecord event) {
    String logger = String.valueOf(event.getLoggerName());
    this.reviewed = ReviewedLoggers.contains(logger);
    add(
        "%s %-7s %s: "
            .formatted(
                event.getInstant().truncatedTo(ChronoUnit.MILLIS),
                event.getLevel().getName(),
                logger.substring(logger.lastIndexOf('.') + 1)));
    if (event instanceof TemplateRecord parts && FreeText.isLiteral(parts.template())) {
      addMessage(parts.template(), parts.arguments());
    } else if (reviewed) {
      addValue(event.getMessage());
    } else {
      add(FreeText.filter(String.valueOf(event.getMessage())));
    }
    fragments.add(new Fragment("\n" + stackTrace(event.getThrown()), null));
  }

  private void addMessage(String template, List<@Nullable Object> arguments) {
    int start = 0;
    for (Object argument : arguments) {
      int placeholder = template.indexOf("{}", start);
      if (placeholder < 0) {
        break;
      }
      add(template.substring(start, placeholder));
      if (argument instanceof Collection<?> elements) {
        addElements(elements);
      } else {
        addValue(argument);
      }
      start = placeholder + 2;
    }
    add(template.substring(start));
  }

  private void addElements(Collection<?> elements) {
    add("[");
    int count = 0;
    for (Object element : elements) {
      add(count == 0 ? "" : ", ");
      if (count++ == ELEMENTS_MAX) {
        add("...");
        break;
      }
      addValue(element);
    }
    add("]");
  }

  private void addValue(@Nullable Object value) {
    String text = value instanceof Enum<?> constant ? constant.name() : String.valueOf(value);
    if (value == null || reviewed || isPlain(value)) {
      add(
          text.length() > ARGUMENT_CHARS_MAX
              ? text.substring(0, ARGUMENT_CHARS_MAX) + "..."
              : text);
    } else if (value instanceof String) {
      fragments.add(
          new Fragment(FreeText.withhold(text), text.length() > ARGUMENT_CHARS_MAX ? null : text));
    } else {
      add(value.getClass().getSimpleName() + FreeText.withhold(text));
    }
  }

  private static boolean isPlain(Object value) {
    return switch (value) {
      case String text -> FreeText.isLiteral(text);
      case Enum<?> _, Path _, UUID _, Shareable _ -> true;
      case Record record -> record.getClass().getRecordComponents().length == 0;
      default -> PLAIN_TYPES.contains(value.getClass());
    };
  }

  private static String stackTrace(@Nullable Throwable thrown) {
    var text = new StringBuilder();
    var cause = thrown;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      text.append(depth == 0 ? "\t" : "\tCaused by: ").append(cause.getClass().getName());
      String message = cause.getMessage();
      if (message != null) {
        text.append(": ").append(LogSetup.PlainLines.escape(FreeText.filter(message)));
      }
      var frames = cause.getStackTrace();
      for (int i = 0; i < Math.min(frames.length, FRAMES_MAX); i++) {
        text.append("\n\t\tat ").append(frames[i]);
      }
      text.append(frames.length > FRAMES_MAX ? "\n\t\t...\n" : "\n");
      cause = cause.getCause();
    }
    return text.toString();
  }

  private void add(String text) {
    String escaped = LogSetup.PlainLines.escape(text);
    if (!fragments.isEmpty() && fragments.getLast().name() == null) {
      escaped = fragments.removeLast().text() + escaped;
    }
    fragments.add(new Fragment(escaped, null));
  }

  /** Returns an upper estimate. */
  int heapBytes() {
    int bytes = 0;
    for (var fragment : fragments) {
      int chars = fragment.text().length() + String.valueOf(fragment.name()).length();
      bytes += FRAGMENT_OVERHEAD_BYTES + Character.BYTES * chars;
    }
    return bytes;
  }

  String format(Predicate<String> isKnownName) {
    var text = new StringBuilder();
    for (var fragment : fragments) {
      String name = fragment.name();
      text.append(
          name != null && isKnownName.test(name)
              ? LogSetup.PlainLines.escape(name)
              : fragment.text());
    }
    return text.toString();
  }
}
