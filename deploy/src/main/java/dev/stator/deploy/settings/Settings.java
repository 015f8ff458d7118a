package dev.stator.deploy.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The parsed settings of one process. Each comes from the first source that has it: flag, variable,
 * config file, default. {@link #read} parses all of them and reports every invalid value at once.
 */
public final class Settings {
  /** The value that turns off a setting which a server would otherwise inherit. */
  public static final String NONE = "none";

  private final Map<String, Resolved> resolved = new LinkedHashMap<>();
  private final boolean checkOnly;

  private record Resolved(Object value, String text, RawValue.Source source) {}

  private Settings(boolean checkOnly) {
    this.checkOnly = checkOnly;
  }

  /**
   * Reads and merges all sources.
   *
   * @throws SettingsException if a name is unknown, a value is invalid or the file is unreadable
   */
  public static Settings read(
      SettingsSchema schema,
      List<String> arguments,
      Environment environment,
      Consumer<String> warnings) {
    var flags = new Flags(schema);
    var flagValues = flags.parse(arguments);
    Function<Setting<?>, Optional<RawValue>> flagOrVariable =
        setting ->
            Optional.ofNullable(flagValues.get(setting.name()))
                .or(() -> environment.value(setting, warnings));
    var fileValues =
        flagOrVariable
            .apply(ConfigFile.SETTING)
            .map(name -> ConfigFile.read(configPath(name, environment), schema, warnings))
            .orElse(Map.of());

    var settings = new Settings(flags.checkOnly());
    var errors = new ArrayList<String>();
    for (var setting : schema.settings()) {
      try {
        flagOrVariable
            .apply(setting)
            .or(() -> Optional.ofNullable(fileValues.get(setting.name())))
            .or(() -> settings.defaultOf(setting))
            .ifPresent(raw ->
                settings.resolved.put(setting.name(), settings.resolve(setting, raw, warnings)));
      } catch (SettingsException e) {
        errors.add(e.getMessage());
      }
    }
    if (!errors.isEmpty()) {
      throw new SettingsException(String.join("\n", errors));
    }
    return settings;
  }

  /** Returns the value of a setting that has a default or is required. */
  public <T> T get(Setting<T> setting) {
    return find(setting)
        .orElseThrow(() ->
            new SettingsException(
                "%s is missing. Add %s %s, or set %s."
                    .formatted(
                        setting.flag(), setting.flag(), setting.label(), setting.variable())));
  }

  @SuppressWarnings("unchecked") // The value came from the parser of the setting with this name.
  public <T> Optional<T> find(Setting<T> setting) {
    return Optional.ofNullable(resolved.get(setting.name())).map(entry -> (T) entry.value());
  }

  /** Returns a copy in which a setting has this value, as if a flag had given it. */
  public <T> Settings with(Setting<T> setting, T value) {
    var copy = new Settings(checkOnly);
    copy.resolved.putAll(resolved);
    copy.resolved.put(setting.name(), new Resolved(value, value.toString(), RawValue.Source.FLAG));
    return copy;
  }

  /** Returns a copy in which a setting's default is the cluster's value, given as {@link #text}. */
  public Settings withInherited(Setting<?> setting, String text) {
    var copy = new Settings(checkOnly);
    copy.resolved.putAll(resolved);
    var raw = new RawValue(text, RawValue.Source.DEFAULT, "The cluster's " + setting.name());
    copy.resolved.put(setting.name(), resolve(setting, raw, _ -> {}));
    return copy;
  }

  /** Returns a setting's value in a normalized form that its parser accepts. */
  public Optional<String> text(String name) {
    return Optional.ofNullable(resolved.get(name)).map(Resolved::text);
  }

  /** Returns whether {@code first} came from a source of higher precedence than {@code second}. */
  public boolean overrides(Setting<?> first, Setting<?> second) {
    return source(first).compareTo(source(second)) > 0;
  }

  /** Returns whether a flag, a variable or the config file gave the setting. */
  public boolean isSet(Setting<?> setting) {
    return isSet(setting.name());
  }

  /** The same for the setting with this name. */
  public boolean isSet(String name) {
    var entry = resolved.get(name);
    return entry != null && entry.source() != RawValue.Source.DEFAULT;
  }

  /** Returns whether {@code --check-config} was given. */
  public boolean checkOnly() {
    return checkOnly;
  }

  /** Returns one line per setting, with its value and source. */
  public List<String> describe() {
    return describe((_, _) -> true);
  }

  /** The same for the support bundle, without the values that could be secret. */
  public List<String> describeShareable() {
    return describe(ShareableSettings::allows);
  }

  private List<String> describe(BiPredicate<String, Object> shown) {
    var lines = new ArrayList<String>();
    resolved.forEach((name, entry) ->
        lines.add(
            "%s = %s  # %s"
                .formatted(
                    name,
                    shown.test(name, entry.value()) ? entry.text() : "[withheld]",
                    entry.source().name().toLowerCase(Locale.ROOT))));
    return lines;
  }

  private RawValue.Source source(Setting<?> setting) {
    var entry = resolved.get(setting.name());
    return entry == null ? RawValue.Source.DEFAULT : entry.source();
  }

  private <T> Resolved resolve(Setting<T> setting, RawValue raw, Consumer<String> warnings) {
    var inUse = raw.literal().flatMap(literal -> setting.literalInUse().apply(literal, this));
    try {
      var parsed = parse(setting, raw);
      if (inUse.isEmpty() || inUse.get().equals(parsed.value())) {
        return parsed;
      }
    } catch (IllegalArgumentException e) {
      if (inUse.isEmpty()) {
        throw invalid(raw, e);
      }
    }
    warnings.accept(
        "%s is read literally as '%s', because an earlier version stored data under that name."
                .formatted(raw.origin(), inUse.get())
            + (inUse.get() instanceof Path
                ? " To correct this, stop Stator, move the data to the intended directory and check the setting."
                : ""));
    return new Resolved(inUse.get(), inUse.get().toString(), raw.source());
  }

  private static Resolved parse(Setting<?> setting, RawValue raw) {
    String text = raw.cleaned(setting.bareText());
    if (text.contains("\uFFFD") || text.contains("\0")) {
      throw new IllegalArgumentException("is not valid text. Encode it as UTF-8");
    }
    Object value = setting.parser().apply(text);
    String shown =
        switch (value) {
          case Duration duration -> Long.toString(duration.toMillis());
          case Collection<?> _ -> String.join(",", Values.list(text));
          default -> value.toString();
        };
    return new Resolved(value, shown, raw.source());
  }

  private Optional<RawValue> defaultOf(Setting<?> setting) {
    return setting
        .storedDefault()
        .apply(this)
        .or(() -> Optional.ofNullable(setting.defaultText()))
        .map(text -> new RawValue(text, RawValue.Source.DEFAULT, setting.flag()));
  }

  static Path configPath(RawValue name, Environment environment) {
    try {
      return name.literal()
          .map(environment.workingDirectory()::resolve)
          .filter(Files::isRegularFile)
          .orElseGet(() -> environment.path(name.cleaned(null)));
    } catch (IllegalArgumentException e) {
      throw invalid(name, e);
    }
  }

  private static SettingsException invalid(RawValue raw, IllegalArgumentException cause) {
    return new SettingsException(raw.origin() + " " + cause.getMessage() + ".");
  }
}
