package dev.stator.deploy.init.project;

import dev.stator.deploy.init.definition.StackSource;
import dev.stator.deploy.init.definition.StackTags;
import dev.stator.deploy.init.definition.UserParameters;
import dev.stator.deploy.init.document.Node;
import dev.stator.deploy.init.document.Place;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The templates of Amplify Gen 1, in {@code amplify/backend/CATEGORY/RESOURCE}. */
final class AmplifyBackend {
  private static final String CONFIG = "backend-config.json";
  private static final String PARAMETERS = "parameters.json";
  private static final String TEMPLATE = "([^.].*-)?cloudformation-template\\.(json|ya?ml)";
  private static final String BUILD = "build";

  private AmplifyBackend() {}

  /** Whether the directory has a configuration that lists a resource. */
  static boolean isOne(Path directory) {
    return ProjectFiles.probe(directory.resolve(CONFIG)).fields().values().stream()
        .filter(Node::isMap)
        .flatMap(category -> category.fields().values().stream())
        .anyMatch(resource -> resource.has("service") && resource.get("service").isText());
  }

  /** Returns the stacks of the resources that the backend's configuration lists. */
  static List<StackSource> stacks(Path backend, UserParameters parameters, Consumer<String> notes) {
    var stacks = new ArrayList<StackSource>();
    ProjectFiles.read(backend.resolve(CONFIG))
        .without("parameters")
        .fields()
        .forEach((category, resources) ->
            resources
                .fields()
                .forEach((name, resource) -> {
                  var directory =
                      ProjectFiles.resolve(
                          backend, Node.of(resource.place(), category + "/" + name));
                  var templates =
                      templates(directory, TEMPLATE + "|([^.].*-)?template\\.(json|ya?ml)");
                  templates.forEach(
                      file -> stacks.add(stack(file, tags(backend, parameters.get("env")))));
                  if (templates.isEmpty()) {
                    reportMissing(name, resource, notes);
                  }
                }));
    return stacks;
  }

  private static void reportMissing(String name, Node resource, Consumer<String> notes) {
    var service = resource.get("service");
    if (service.is("DynamoDB") && resource.get("serviceType").is("imported")) {
      notes.accept(
          resource
              .place()
              .note(
                  "The imported table "
                      + name
                      + " is not created, because the project does not define it."));
    } else if (service.is("AppSync") || service.is("DynamoDB") || service.is("customCDK")) {
      throw resource.error(
          "%s has no template. Run `amplify %s` first"
              .formatted(name, service.is("AppSync") ? "api gql-compile" : BUILD));
    }
  }

  /** Returns the stack of one resource's directory, or none for any other directory. */
  static List<StackSource> resourceStacks(Path directory) {
    return templates(directory, TEMPLATE).stream()
        .filter(AmplifyBackend::isTemplate)
        .map(AmplifyBackend::stack)
        .toList();
  }

  private static List<Path> templates(Path directory, String pattern) {
    var built = ProjectFiles.list(directory.resolve(BUILD), pattern);
    return built.isEmpty() ? ProjectFiles.list(directory, pattern) : built;
  }

  /** Other projects use the same file names, but lack Amplify's parameter env. */
  static boolean isTemplate(Path file) {
    if (!ProjectFiles.name(file).matches(TEMPLATE)) {
      return false;
    }
    var env = ProjectFiles.probe(file).get("Parameters").get("env");
    return env.isPresent()
        && (!env.has("Default") || env.get("Default").is("NONE"))
        && ProjectFiles.probe(file.resolveSibling(PARAMETERS)).isMap();
  }

  private static Node tags(Path backend, @Nullable String chosenEnvironment) {
    var amplify = backend.resolve("..");
    var pairs = ProjectFiles.read(backend.resolve("tags.json"));
    return StackTags.fromList(
        pairs,
        value -> {
          var name =
              ProjectFiles.read(amplify.resolve(".config/project-config.json")).get("projectName");
          var env =
              chosenEnvironment == null
                  ? environment(amplify)
                  : Node.of(value.place(), chosenEnvironment);
          return replace(replace(value, "{project-name}", name), "{project-env}", env);
        });
  }

  private static Node replace(Node text, String variable, Node value) {
    if (!text.text().contains(variable)) {
      return text;
    }
    if (!value.isPresent()) {
      throw text.error("The project has no value for " + variable);
    }
    return Node.of(text.place(), text.text().replace(variable, value.text()));
  }

  /** Returns the stack of a template that is read without its project. */
  static StackSource stack(Path file) {
    return stack(file, Node.absent(new Place(file, 1)));
  }

  private static StackSource stack(Path file, Node tags) {
    var directory = ProjectFiles.directoryOf(file);
    var resource = ProjectFiles.name(directory).equals(BUILD) ? directory.resolve("..") : directory;
    var arguments =
        ProjectFiles.read(directory.resolve(PARAMETERS))
            .withAll(ProjectFiles.read(resource.resolve(PARAMETERS)));
    var template = ProjectFiles.template(file);
    var environment =
        environment(resource.resolve("../../.."))
            .or(arguments.get("env"))
            .or(template.get("Parameters").get("env").get("Default"))
            .or(Node.of(template.place(), "NONE"));
    return new StackSource(
        ProjectFiles.name(resource),
        StackSource.defaultName(template),
        template,
        arguments.with("env", environment),
        tags,
        nested -> nestedTemplate(directory, nested));
  }

  /** Returns the environment that is checked out, or else the project's only one. */
  private static Node environment(Path amplify) {
    var current = ProjectFiles.read(amplify.resolve(".config/local-env-info.json")).get("envName");
    if (current.isPresent()) {
      return current;
    }
    var all = ProjectFiles.read(amplify.resolve("team-provider-info.json"));
    return all.fields().size() == 1
        ? Node.of(all.place(), all.fields().keySet().iterator().next())
        : current;
  }

  private static Node nestedTemplate(Path directory, Node resource) {
    String name = ProjectFiles.templateName(resource);
    var path = Node.of(resource.place(), "stacks/" + name);
    boolean model =
        resource.get("Properties").get("Parameters").fields().containsKey("DynamoDBBillingMode");
    return model || Files.isRegularFile(ProjectFiles.resolve(directory, path))
        ? ProjectFiles.template(ProjectFiles.existing(directory, path))
        : Node.absent(resource.place());
  }
}
