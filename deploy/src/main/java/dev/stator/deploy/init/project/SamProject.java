package dev.stator.deploy.init.project;

import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.StackSource;
import dev.stator.deploy.init.definition.UserParameters;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory of a SAM project: its template, nested stacks and configuration. */
final class SamProject {
  static final String FILES = "template\\.(ya?ml|json)|samconfig\\.(toml|ya?ml)";

  private static final List<String> TEMPLATES =
      List.of("template.yaml", "template.yml", "template.json");
  private static final String CODE =
      ".*\\.(py|[cm]?[jt]s|java|kt|scala|go|cs|fs|rb|rs|php|swift|graphql|asl\\.(json|ya?ml))";

  /** The files that mark another tool's project, whose code does not count. */
  private static final String OTHER =
      "serverless\\..*|cdk\\.(json|out)|amplify|backend(\\.ts|-config\\.json)|.*cloudformation-template\\..*";

  private static final int CODE_DEPTH_MAX = 8;

  private SamProject() {}

  /**
   * Returns the project's stack, or nothing if the directory is not a project. A template alone
   * does not identify one, because a plain directory can have item files beside a template.
   */
  static List<StackSource> stacks(
      Path directory, Deployment deployment, UserParameters parameters, Consumer<String> notes) {
    var standard = first(directory, TEMPLATES);
    var configFile = SamConfig.find(directory);
    if (configFile == null && (standard == null || !isSam(standard) || !hasCode(directory, 0))) {
      return List.of();
    }
    String label = ProjectFiles.name(directory);
    var config = new SamConfig(directory, parameters.get(label, "opt:config-env"), notes);
    var path = config.get("template_file").or(config.get("template"));
    // The output of `sam build` may be missing or outdated.
    var file =
        path.isPresent() && !path.text().contains(".aws-sam")
            ? ProjectFiles.existing(directory, path)
            : standard;
    if (file == null) {
      throw new InitException(
          directory + ": The SAM project has no template.yaml. Give --init its template.");
    }
    var template = ProjectFiles.template(file);
    var region = config.get("region");
    return List.of(
        new StackSource(
            label,
            config.get("stack_name").or(StackSource.defaultName(template)),
            template,
            config.assignments("parameter_overrides"),
            config.assignments("tags"),
            SamProject::nestedTemplate,
            own -> deployment.choseRegion() || !region.isPresent() ? own : region.text()));
  }

  static @Nullable Path first(Path directory, List<String> names) {
    return names.stream()
        .map(directory::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .orElse(null);
  }

  /** Whether the file is a template that has its project's configuration beside it. */
  static boolean isConfiguredTemplate(Path file) {
    return TEMPLATES.contains(ProjectFiles.name(file))
        && SamConfig.find(ProjectFiles.directoryOf(file)) != null;
  }

  private static boolean isSam(Path file) {
    var transform = ProjectFiles.probe(file).get("Transform");
    return (transform.isList() ? transform.list().stream() : Stream.of(transform))
        .anyMatch(name -> name.isText() && name.text().startsWith("AWS::Serverless-"));
  }

  private static boolean hasCode(Path directory, int depth) {
    var entries = ProjectFiles.list(directory, "[^.].*");
    if (depth > 0 && entries.stream().anyMatch(entry -> ProjectFiles.name(entry).matches(OTHER))) {
      return false;
    }
    return entries.stream()
            .anyMatch(entry -> ProjectFiles.name(entry).matches(CODE) && Files.isRegularFile(entry))
        || (depth < CODE_DEPTH_MAX
            && entries.stream()
                .anyMatch(entry -> !Files.isSymbolicLink(entry) && hasCode(entry, depth + 1)));
  }

  /** SAM uploads a nested template that is named by a path, relative to the outer template. */
  private static Node nestedTemplate(Node resource) {
    var properties = resource.get("Properties");
    var path = properties.get("Location").or(properties.get("TemplateURL"));
    if (!path.isText() || path.text().contains("://")) {
      return Node.absent(resource.place());
    }
    var directory = ProjectFiles.directoryOf(resource.place().file());
    return ProjectFiles.template(ProjectFiles.existing(directory, path));
  }
}
