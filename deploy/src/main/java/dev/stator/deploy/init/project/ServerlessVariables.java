package dev.stator.deploy.init.project;

import static dev.stator.archive.text.ItemBuilder.quote;

import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.UserParameters;
import dev.stator.deploy.init.document.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Resolves the variables of a serverless.yml. A value is resolved when it is first read, so the
 * parts of a service that no table needs may refer to secrets, AWS or code.
 *
 * <p>Each reference reads the document anew, one level deeper. The limit on the depth therefore
 * ends cycles, and the limit on the total size ends references that multiply.
 */
final class ServerlessVariables {
  private static final int DEPTH_MAX = 120;
  private static final long SIZE_MAX = 32 << 20;
  private static final int SIZE_OF_VALUE = 16;
  private static final String DEFAULT_STAGE = "dev";
  private static final Pattern SOURCE =
      Pattern.compile("(?s)([a-zA-Z][\\w.-]*)(?=[(:])(?:\\((.*?)\\))?(?::(.*))?");
  private static final Pattern LOCAL_SOURCE =
      Pattern.compile("(?s)(self|opt|env|param|file)[:(].*");

  private final Node document;
  private final Path directory;
  private final Deployment deployment;
  private final UserParameters parameters;
  private final Consumer<String> notes;
  private final Map<Path, Node> files = new HashMap<>();
  private final Set<String> noted = new HashSet<>();
  private boolean resolvingStage;
  private long size;

  ServerlessVariables(
      Node document, Deployment deployment, UserParameters parameters, Consumer<String> notes) {
    this.document = document;
    this.directory = ProjectFiles.directoryOf(document.place().file());
    this.deployment = deployment;
    this.parameters = parameters;
    this.notes = notes;
    var _ = given("opt:stage", document); // Every service has a stage, even if no table uses it.
  }

  /** Returns the document with its variables replaced. */
  Node config() {
    return resolved(document, 0);
  }

  String stage() {
    return stage(0);
  }

  String region() {
    return providerOption("region", deployment.region(), 0);
  }

  private String stage(int depth) {
    boolean outer = resolvingStage;
    resolvingStage = true;
    try {
      return providerOption("stage", DEFAULT_STAGE, depth);
    } finally {
      resolvingStage = outer;
    }
  }

  private String providerOption(String name, String fallback, int depth) {
    var given = given("opt:" + name, document);
    return given.isPresent()
        ? given.text()
        : self("provider." + name, depth).or(Node.of(document.place(), fallback)).text();
  }

  private Node given(String name, Node use) {
    var service = document.get("service");
    String value = service.isText() ? parameters.get(service.text(), name) : parameters.get(name);
    return value == null ? Node.absent(use.place()) : Node.of(use.place(), value);
  }

  private Node resolved(Node value, int depth) {
    count(SIZE_OF_VALUE, value);
    return Node.deferred(
        value.place(),
        () -> {
          if (depth > DEPTH_MAX) {
            throw value.error("A variable refers to itself, or through too many others");
          }
          if (value.has("$ref")) {
            throw value.error("Cannot resolve $ref. Use ${file(PATH)} instead");
          }
          if (value.isMap()) {
            return value.mapFields(field -> resolved(field, depth + 1));
          }
          if (value.isList()) {
            return Node.of(
                value.place(),
                value.list().stream().map(each -> resolved(each, depth + 1)).toList());
          }
          return value.isText() ? substitute(value, depth + 1) : value;
        });
  }

  private void count(int amount, Node use) {
    size += amount;
    if (size > SIZE_MAX) {
      throw use.error("The values of the variables are too large");
    }
  }

  /** A text that is exactly one variable can become a map or a list. */
  private Node substitute(Node value, int depth) {
    String text = value.text();
    var result = new StringBuilder();
    int end = 0;
    for (var variable = VariableSyntax.next(value, 0);
        variable != null;
        variable = VariableSyntax.next(value, end)) {
      var found = firstPresent(variable.alternatives(), value, depth);
      if (variable.start() == 0 && variable.end() == text.length()) {
        return found;
      }
      String part = found.at(value.place()).text();
      count(4 * part.length(), value);
      result.append(text, /* start= */ end, /* end= */ variable.start()).append(part);
      end = variable.end();
    }
    return end == 0
        ? value
        : Node.of(value.place(), result.append(text, end, text.length()).toString());
  }

  private Node firstPresent(List<String> alternatives, Node use, int depth) {
    var missing = new ArrayList<String>();
    for (String alternative : alternatives) {
      count(alternative.length(), use);
      var value = resolved(Node.of(use.place(), VariableSyntax.unquoted(alternative)), depth);
      if (alternative.equals("null")) {
        value = Node.absent(use.place());
      } else if (alternative.startsWith("${")) {
        if (!value.isPresent()) {
          continue;
        }
      } else if (!VariableSyntax.isQuoted(alternative)
          && !alternative.matches("true|false|-?[\\d.]+")) {
        String name = value.text();
        value = source(name, use, depth);
        if (!value.isPresent()) {
          missing.add(name);
          continue;
        }
      }
      missing.forEach(name -> noteDefault(name, use));
      return value;
    }
    return implicitDefault(missing, use, depth);
  }

  /** A deployment may have a value that is not available here. */
  private void noteDefault(String name, Node use) {
    if (!name.startsWith("self:") && !name.startsWith("opt:") && noted.add(name)) {
      notes.accept(
          use.place()
              .note(
                  "%s has no value, so its default is used. To set it, add --init-parameters %s=VALUE."
                      .formatted(name, name)));
    }
  }

  private Node implicitDefault(List<String> missing, Node use, int depth) {
    if (missing.contains("self:provider.stage")) {
      return Node.of(use.place(), DEFAULT_STAGE);
    }
    if (missing.contains("self:provider.region")) {
      return source("aws:region", use, depth);
    }
    String name = missing.getFirst();
    String reason =
        LOCAL_SOURCE.matcher(name).matches() ? "it has no value" : "it needs AWS or a plugin";
    throw UserParameters.unresolved(
        name, name.startsWith("file(") ? "the file or its value is missing" : reason, use);
  }

  private Node source(String name, Node use, int depth) {
    var given = given(name, use);
    if (given.isPresent()) {
      return given;
    }
    var source = SOURCE.matcher(name);
    if (!source.matches()) {
      throw use.error(quote(name) + " is not a variable. Put a default value in quotes");
    }
    var place = use.place();
    var argument =
        Node.of(place, VariableSyntax.unquoted(Objects.toString(source.group(2), "").strip()));
    String address = VariableSyntax.unquoted(Objects.toString(source.group(3), "").strip());
    return switch (source.group(1)) {
      case "self" -> self(address, depth);
      case "opt" -> given("opt:" + address, use);
      case "env" -> environment(address, use, depth);
      case "param" -> parameter(address, depth);
      case "file" -> select(resolved(file(name, argument), depth), address);
      case "strToBool" ->
          Node.of(
              place, String.valueOf(argument.is("1") || (!argument.is("0") && argument.flag())));
      default ->
          switch (source.group(1) + ":" + address) {
            case "sls:stage" -> Node.of(place, stage(depth));
            case "aws:region" ->
                Node.of(place, providerOption("region", deployment.region(), depth));
            case "aws:accountId" -> Node.of(place, deployment.account());
            default -> Node.absent(place);
          };
    };
  }

  private Node self(String address, int depth) {
    var config = resolved(document, depth);
    if (address.equals("service") || address.equals("service.name")) {
      return select(config, "service.name").or(config.get("service"));
    }
    return select(config, address);
  }

  private static Node select(Node root, String address) {
    var value = root;
    for (String key : address.isEmpty() ? new String[0] : address.split("\\.", -1)) {
      if (value.isList()
          && key.matches("\\d{1,9}")
          && Integer.parseInt(key) < value.list().size()) {
        value = value.list().get(Integer.parseInt(key));
      } else {
        value = value.isMap() ? value.get(key) : Node.absent(value.place());
      }
    }
    return value;
  }

  private Node parameter(String name, int depth) {
    var config = resolved(document, depth);
    for (String stage : List.of(stage(depth), "default")) {
      var value =
          config
              .get("stages")
              .get(stage)
              .get("params")
              .get(name)
              .or(config.get("params").get(stage).get(name));
      if (value.isPresent()) {
        return value;
      }
    }
    return Node.absent(document.place());
  }

  /** Paths are relative to the service's directory, also in an included file. */
  private Node file(String name, Node path) {
    var file = ProjectFiles.resolve(directory, path);
    if (!ProjectFiles.name(file).matches(".*\\.(json|ya?ml)")) {
      throw UserParameters.unresolved(
          name, "Stator reads only JSON and YAML, and does not run code", path);
    }
    return files.computeIfAbsent(file, ProjectFiles::read);
  }

  /**
   * Version 4 reads .env.STAGE and .env. Earlier versions read only the first that exists, and only
   * with useDotenv, unless they have the dotenv plugin.
   */
  private Node environment(String name, Node use, int depth) {
    String value = deployment.environment().get(name);
    if (value != null) {
      return Node.of(use.place(), value);
    }
    var version = document.get("frameworkVersion");
    var plugins = document.get("plugins");
    boolean readsBoth =
        !(version.isText() && version.text().matches("[\\^~=\\s]*[123]\\b[^|]*|.*<\\s*[234]\\b.*"))
            || (plugins.isList()
                && plugins.list().stream().anyMatch(each -> each.is("serverless-dotenv-plugin")));
    if (document.get("useDotenv").is("false") || !(readsBoth || document.has("useDotenv"))) {
      return Node.absent(use.place());
    }
    var shared = dotenv(".env", use);
    var staged = resolvingStage ? shared : dotenv(".env." + stage(depth), use);
    return (readsBoth ? shared.withAll(staged) : staged.or(shared)).get(name);
  }

  private Node dotenv(String name, Node use) {
    return files.computeIfAbsent(
        ProjectFiles.resolve(directory, Node.of(use.place(), name)), DotenvFile::read);
  }
}
