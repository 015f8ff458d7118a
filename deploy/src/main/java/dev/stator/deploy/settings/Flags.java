package dev.stator.deploy.settings;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses one command line. Values stay text until all sources have been merged. */
final class Flags {
  private static final String CHECK_CONFIG = "--check-config";

  private final SettingsSchema schema;
  private final Map<String, RawValue> values = new HashMap<>();
  private boolean checkOnly;

  Flags(SettingsSchema schema) {
    this.schema = schema;
  }

  CommandLine commandLine() {
    var spec = CommandSpec.create().name(schema.command());
    schema.settings().forEach(setting -> spec.addOption(option(setting)));
    spec.addOption(option(ConfigFile.SETTING));
    spec.addOption(
        OptionSpec.builder(CHECK_CONFIG)
            .description("Validate and print the settings, then exit.")
            .build());
    spec.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("Show this help message and exit.")
            .build());
    spec.usageMessage()
        .customSynopsis("stator " + schema.command() + " [OPTIONS]")
        .description(
            schema.description(),
            "",
            "Each setting is a flag (--log-level), a variable (STATOR_LOG_LEVEL) or a config file key (log-level).",
            "Flags override variables, and variables override the file.",
            "")
        .footerHeading("%n")
        .footer(schema.footer().toArray(String[]::new))
        .sortOptions(false)
        .width(120)
        .longOptionsMaxWidth(32);
    spec.parser()
        .expandAtFiles(false)
        .overwrittenOptionsAllowed(true)
        .posixClusteredShortOptionsAllowed(false);
    return new CommandLine(spec);
  }

  /** Returns the values by setting name. The last occurrence of a flag wins; assignments add up. */
  Map<String, RawValue> parse(List<String> arguments) {
    return readPlain(arguments) ? values : parseWithPicocli(arguments);
  }

  /**
   * Reads arguments of the forms {@code --name}, {@code --name value} and {@code --name=value}, or
   * returns false if there is any other. The AOT cache cannot hold picocli's classes, so loading
   * them would add 70 ms to every start.
   */
  private boolean readPlain(List<String> arguments) {
    var settings = new HashMap<String, Setting<?>>();
    schema.settings().forEach(setting -> settings.put(setting.flag(), setting));
    settings.put(ConfigFile.SETTING.flag(), ConfigFile.SETTING);
    var remaining = new ArrayDeque<>(arguments);
    while (!remaining.isEmpty()) {
      String[] parts = remaining.pop().split("=", 2);
      var setting = settings.get(parts[0]);
      if (setting == null) {
        return false;
      }
      store(
          setting,
          parts.length == 2
              ? parts[1]
              : isValue(setting, remaining.peek()) ? remaining.pop() : null);
    }
    return true;
  }

  Map<String, RawValue> parseWithPicocli(List<String> arguments) {
    values.clear();
    try {
      checkOnly =
          commandLine().parseArgs(arguments.toArray(String[]::new)).hasMatchedOption(CHECK_CONFIG);
      return values;
    } catch (UnmatchedArgumentException e) {
      String argument = e.getUnmatched().getFirst();
      throw new SettingsException(
          argument.startsWith("-")
              ? schema.unknown(argument.split("=", 2)[0])
              : "Unexpected argument '" + argument + "'. Write settings as --name value.");
    } catch (ParameterException e) {
      throw new SettingsException(e.getMessage() + ".");
    }
  }

  boolean checkOnly() {
    return checkOnly;
  }

  private OptionSpec option(Setting<?> setting) {
    String description = setting.description();
    if (!setting.isSwitch() && setting.defaultText() != null) {
      description += " Default: " + setting.defaultText() + ".";
    }
    return OptionSpec.builder(setting.flag())
        .type(setting.isSwitch() ? boolean.class : String.class)
        .hidden(setting.hidden())
        .paramLabel(setting.label())
        .description(description.replace("%", "%%"))
        .preprocessor(capture(setting))
        .build();
  }

  /** Records a flag's value. A switch may have a value, and a missing value is reported later. */
  private IParameterPreprocessor capture(Setting<?> setting) {
    return (remaining, _, _, context) -> {
      boolean attached = "=".equals(context.get("separator"));
      boolean hasValue = !remaining.isEmpty() && (attached || isValue(setting, remaining.peek()));
      store(setting, hasValue ? remaining.pop() : null);
      return true;
    };
  }

  private static boolean isValue(Setting<?> setting, @Nullable String nextArgument) {
    return nextArgument != null && !nextArgument.startsWith(setting.isSwitch() ? "-" : "--");
  }

  private void store(Setting<?> setting, @Nullable String text) {
    var earlier = values.get(setting.name());
    String all = text;
    if (setting.takesAssignments() && text != null && earlier != null && earlier.text() != null) {
      all = earlier.text() + "," + text;
    }
    values.put(setting.name(), new RawValue(all, RawValue.Source.FLAG, setting.flag()));
  }
}
