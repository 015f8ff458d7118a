package dev.stator.deploy.init.project;

import dev.stator.deploy.init.definition.StackSource;
import dev.stator.deploy.init.document.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The templates of Amplify Gen 1, in {@code amplify/backend/CATEGORY/RESOURCE}. */
final class AmplifyBackend {
  static final String CONFIG = "backend-config.json";

  private static final String PARAMETERS = "parameters.json";
  private static final String TEMPLATE = "([^.].*-)?cloudformation-template\\.(json|ya?ml)";
  private static final String BUILD = "build";

  private AmplifyBackend() {}

  /** Returns the stacks of the resources that the backend's configuration lists. */
  static List<StackSource> stacks(Path backend, Consumer<String> notes) {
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
                  templates.forEach(file -> stacks.add(stack(file)));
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

  static boolean isTemplate(Path file) {
    return ProjectFiles.name(file).matches(TEMPLATE)
        && ProjectFiles.read(file.resolveSibling(PARAMETERS)).isMap();
  }

  static StackSource stack(Path file) {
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
