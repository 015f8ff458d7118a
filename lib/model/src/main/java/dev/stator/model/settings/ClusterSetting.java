package dev.stator.model.settings;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A setting of the whole cluster, stored in its properties. The value is the first of these that
 * exists: what an operator set, what the control plane's leader was started with, the default.
 */
public final class ClusterSetting<T> {
  /** Starts the property keys of the values that the control plane's leader was started with. */
  public static final String STARTUP_PREFIX = "startup/";

  private static final String OPERATOR_PREFIX = "setting/";

  /** Where the current value comes from. */
  public enum Source {
    OPERATOR,
    STARTUP,
    DEFAULT
  }

  private final String name;
  private final String operatorKey;
  private final String startupKey;
  private final T defaultValue;
  private final String expected;
  private final Function<String, Optional<T>> parser;
  private final Function<T, String> printer;
  private final String help;

  private ClusterSetting(
      String name,
      T defaultValue,
      String expected,
      Function<String, Optional<T>> parser,
      Function<T, String> printer,
      String help) {
    this.name = name;
    this.operatorKey = OPERATOR_PREFIX + name;
    this.startupKey = STARTUP_PREFIX + name;
    this.defaultValue = defaultValue;
    this.expected = expected;
    this.parser = parser;
    this.printer = printer;
    this.help = help;
  }

  public static ClusterSetting<Boolean> flag(String name, boolean defaultValue, String help) {
    return new ClusterSetting<>(
        name, defaultValue, "true or false", Quantity::flag, String::valueOf, help);
  }

  /** Declares the name of a zone. The default is empty, which is written as {@code none}. */
  public static ClusterSetting<String> zone(String name, String help) {
    return new ClusterSetting<>(
        name,
        "",
        "a zone as given to --az, or none",
        text ->
            Optional.of(text)
                .filter(zone -> zone.matches("[^,\\p{Cntrl}]{1,255}"))
                .map(zone -> zone.equals("none") ? "" : zone),
        zone -> zone.isEmpty() ? "none" : zone,
        help);
  }

  public static ClusterSetting<Long> number(
      String name, long defaultValue, long min, long max, String help) {
    return new ClusterSetting<>(
        name,
        defaultValue,
        "a whole number from " + min + " to " + max,
        text -> Quantity.parse(text, Map.of()).filter(value -> value >= min && value <= max),
        String::valueOf,
        help);
  }

  public static ClusterSetting<Long> bytes(String name, long defaultValue, long min, String help) {
    return new ClusterSetting<>(
        name,
        defaultValue,
        "a size such as 500MB or 2GiB, at least " + Quantity.formatBytes(min),
        text -> Quantity.bytes(text).filter(value -> value >= min),
        Quantity::formatBytes,
        help);
  }

  /** Declares a size whose default is {@link Long#MAX_VALUE}, which is written as {@code none}. */
  public static ClusterSetting<Long> optionalBytes(String name, long min, String help) {
    var size = bytes(name, Long.MAX_VALUE, min, help);
    return new ClusterSetting<>(
        name,
        Long.MAX_VALUE,
        size.expected + ", or none",
        text -> text.equals("none") ? Optional.of(Long.MAX_VALUE) : size.parser.apply(text),
        value -> value == Long.MAX_VALUE ? "none" : size.printer.apply(value),
        help);
  }

  /** Declares a duration. The upper limit keeps it representable in nanoseconds. */
  public static ClusterSetting<Duration> duration(
      String name, Duration defaultValue, Duration min, String help) {
    var max = Duration.ofDays(3_650);
    return new ClusterSetting<>(
        name,
        defaultValue,
        "a duration such as 30s or 5m, from "
            + Quantity.formatMillis(min.toMillis())
            + " to "
            + Quantity.formatMillis(max.toMillis()),
        text ->
            Quantity.millis(text)
                .filter(millis -> millis >= min.toMillis() && millis <= max.toMillis())
                .map(Duration::ofMillis),
        value -> Quantity.formatMillis(value.toMillis()),
        help);
  }

  public String name() {
    return name;
  }

  public String help() {
    return help;
  }

  public T defaultValue() {
    return defaultValue;
  }

  /**
   * Returns the current value, or the default if this release cannot read it. It parses text, so a
   * request path should keep the result while {@link ClusterImage#propertySet} is the same object.
   */
  public T get(ClusterImage image) {
    String text = image.properties().get(operatorKey);
    text = text != null ? text : image.properties().get(startupKey);
    return text == null ? defaultValue : parser.apply(text).orElse(defaultValue);
  }

  /** Returns the current value as an operator would type it. */
  public String text(ClusterImage image) {
    return printer.apply(get(image));
  }

  public Source source(ClusterImage image) {
    if (image.properties().containsKey(operatorKey)) {
      return Source.OPERATOR;
    }
    return image.properties().containsKey(startupKey) ? Source.STARTUP : Source.DEFAULT;
  }

  /**
   * Returns the standard form of a value.
   *
   * @throws IllegalArgumentException with a sentence for the operator if it is invalid
   */
  public String normalize(String text) {
    return parser
        .apply(text.strip())
        .map(printer)
        .orElseThrow(() ->
            new IllegalArgumentException(name + " must be " + expected + ", not '" + text + "'."));
  }

  /** Returns the change with which an operator sets a value. Throws like {@link #normalize}. */
  public PropertyChange set(String text) {
    return PropertyChange.put(operatorKey, normalize(text));
  }

  /** Returns the change that removes an operator's value. */
  public PropertyChange reset() {
    return PropertyChange.remove(operatorKey);
  }
}
