package dev.stator.deploy.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The variables and working directory against which settings are read.
 *
 * @param packaged whether this process runs from an installed distribution
 */
public record Environment(Map<String, String> variables, Path workingDirectory, boolean packaged) {
  private static final Pattern REFERENCE =
      Pattern.compile("\\$\\{([^}]*)}|(?<![^/])\\$([A-Za-z_]\\w*)");

  /** Variables of the launcher, the client commands, trigger commands and the chaos tests. */
  private static final Pattern TOOL_VARIABLE =
      Pattern.compile(
          "STATOR_(CONFIG|JAVA_OPTS|NO_BUILD|NO_JDK_DOWNLOAD|JDK_MIRROR|DEBUG|NAMESPACE|CONNECT_TIMEOUT|LAB|LAB_FAULTS|LAUNCHER|RUN_DIR|CONTAINER_VOLUME|HOST_NETWORK|PARENT_COMMAND|TRIGGER|SHARD|CHAOS_.*)");

  /** Kubernetes sets these for every Service whose name starts with "stator". */
  private static final Pattern SERVICE_LINK_NAME =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT.*|PORT_\\d+_.*)");

  private static final Pattern SERVICE_LINK_VALUE = Pattern.compile("(tcp|udp|sctp)://.*");

  /** Creates the environment of a checkout. */
  public Environment(Map<String, String> variables, Path workingDirectory) {
    this(variables, workingDirectory, false);
  }

  public static Environment ofProcess() {
    return new Environment(
        System.getenv(), Path.of("").toAbsolutePath(), Boolean.getBoolean("stator.packaged"));
  }

  /** Returns the stator command that started this server, such as "cluster" or "demo". */
  public Optional<String> parentCommand() {
    return variable("STATOR_PARENT_COMMAND");
  }

  /** Returns the data volume if this process runs in the container image. */
  public Optional<String> containerVolume() {
    return variable("STATOR_CONTAINER_VOLUME");
  }

  /** Whether this process runs in the container image, and does not share the host's network. */
  public boolean hasContainerNetwork() {
    return containerVolume().isPresent()
        && !variable("STATOR_HOST_NETWORK").equals(Optional.of("true"));
  }

  /** Returns the user's directory for state that must outlast a data disk. */
  public Path stateDirectory() {
    return variable("XDG_STATE_HOME")
        .map(Path::of)
        .filter(Path::isAbsolute)
        .orElseGet(() -> path("~/.local/state"))
        .resolve("stator");
  }

  /** Parses a path: expands {@code ~} and variables, and resolves it in the working directory. */
  public Path path(String text) {
    String path =
        REFERENCE
            .matcher(Values.text(text))
            .replaceAll(reference -> {
              String name = reference.group(reference.group(1) != null ? 1 : 2);
              return Matcher.quoteReplacement(
                  variable(name)
                      .orElseThrow(() ->
                          new IllegalArgumentException(
                              "refers to the variable " + name + ", which is not set")));
            });
    if (path.equals("~") || path.startsWith("~/")) {
      path = variable("HOME").orElse(System.getProperty("user.home")) + path.substring(1);
    } else if (path.startsWith("~")) {
      throw new IllegalArgumentException(
          "cannot expand '%s'. Write the full path, or ./%s for that literal name"
              .formatted(path, path));
    }
    return workingDirectory.resolve(path);
  }

  /** Returns the STATOR variables that are probably misspelt, given the settings of all roles. */
  public List<String> unknownVariables(List<Setting<?>> settings) {
    return variables.entrySet().stream()
        .filter(entry ->
            entry.getKey().startsWith("STATOR_")
                && !SERVICE_LINK_VALUE.matcher(entry.getValue()).matches())
        .map(Map.Entry::getKey)
        .filter(name ->
            !TOOL_VARIABLE.matcher(name).matches() && !SERVICE_LINK_NAME.matcher(name).matches())
        .filter(name -> settings.stream().noneMatch(setting -> setting.variable().equals(name)))
        .sorted()
        .toList();
  }

  /** Returns a setting's variable, unless it is empty or was not meant for this process. */
  Optional<RawValue> value(Setting<?> setting, Consumer<String> warnings) {
    String name = setting.variable();
    String text = variables.get(name);
    if (text == null || SERVICE_LINK_VALUE.matcher(text).matches()) {
      return Optional.empty();
    }
    String reason;
    if (text.isBlank()) {
      reason = "it is empty";
    } else if (parentCommand().isPresent() && !setting.inherited()) {
      reason = "'stator " + parentCommand().get() + "' configures this process";
    } else if (name.equals("STATOR_SERVICE_PORT") && isPortOfService(text)) {
      reason = "Kubernetes sets it for the Service 'stator'; use --service-port instead";
    } else {
      return Optional.of(new RawValue(text, RawValue.Source.VARIABLE, name));
    }
    warnings.accept(name + " is ignored because " + reason + ".");
    return Optional.empty();
  }

  private boolean isPortOfService(String port) {
    return variables.containsKey("STATOR_PORT_" + port + "_TCP")
        || variables.getOrDefault("STATOR_PORT", "").endsWith(":" + port);
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(variables.get(name)).filter(value -> !value.isBlank());
  }
}
