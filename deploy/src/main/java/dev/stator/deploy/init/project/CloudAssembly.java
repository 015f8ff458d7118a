package dev.stator.deploy.init.project;

import dev.stator.deploy.init.definition.StackSource;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The directory that {@code cdk synth} or Amplify Gen 2 writes. Its manifest decides what is read,
 * because the templates of removed stacks stay in the directory.
 */
final class CloudAssembly {
  /** The names of the files that CDK writes. */
  static final String GENERATED =
      "cdk\\.out|(manifest|tree|.*-report|.*\\.(template|assets|metadata))\\.json|asset\\..*|assembly-.*|.*\\.lock";

  private static final String MANIFEST = "manifest.json";
  private static final int DEPTH_MAX = 20;

  private final Path directory;
  private final Collection<Map.Entry<String, Node>> artifacts;

  private CloudAssembly(Path directory) {
    this.directory = directory;
    this.artifacts = manifest(directory).require("artifacts").fields().entrySet();
  }

  private static Node manifest(Path directory) {
    return ProjectFiles.read(directory.resolve(MANIFEST), "metadata");
  }

  static boolean isOne(Path directory) {
    if (Files.isRegularFile(directory.resolve("cdk.out"))) {
      return true;
    }
    try {
      var manifest = manifest(directory);
      return manifest.has("version") && manifest.get("artifacts").isMap();
    } catch (InitException _) {
      return false; // The file may have the items of a table, and is checked as such.
    }
  }

  /**
   * @param command what creates the directory
   */
  static List<StackSource> stacks(Path directory, String command) {
    if (!Files.isRegularFile(directory.resolve(MANIFEST))) {
      throw new InitException(
          "%s: There is no such file. Run `%s` first."
              .formatted(directory.resolve(MANIFEST), command));
    }
    return new CloudAssembly(directory).stacks(0);
  }

  private List<StackSource> stacks(int depth) {
    var stacks = new ArrayList<StackSource>();
    for (var entry : artifacts) {
      var artifact = entry.getValue();
      var properties = artifact.get("properties");
      if (artifact.require("type").is("aws:cloudformation:stack")) {
        var name = properties.get("stackName").or(Node.of(artifact.place(), entry.getKey()));
        // The display name is the construct path, and then the stack's name if that differs.
        String label =
            artifact.has("displayName")
                ? artifact.get("displayName").text().replaceFirst(" \\(.*\\)$", "")
                : entry.getKey();
        stacks.add(
            new StackSource(
                label,
                name,
                template(properties.require("templateFile")),
                properties.get("parameters"),
                properties.get("tags"),
                this::nestedTemplate));
      } else if (artifact.get("type").is("cdk:cloud-assembly")) {
        if (depth == DEPTH_MAX) {
          throw artifact.error("The assembly contains itself. Build the project again");
        }
        var stage = ProjectFiles.resolve(directory, properties.require("directoryName"));
        var _ = ProjectFiles.existing(stage, Node.of(artifact.place(), MANIFEST));
        stacks.addAll(new CloudAssembly(stage).stacks(depth + 1));
      }
    }
    return stacks;
  }

  private Node template(Node path) {
    return ProjectFiles.template(ProjectFiles.existing(directory, path));
  }

  /** Without asset metadata, the hash in the URL identifies the file in an asset manifest. */
  private Node nestedTemplate(Node resource) {
    var path = resource.get("Metadata").get("aws:asset:path");
    String hash = ProjectFiles.templateName(resource).replaceFirst("\\..*", "");
    for (var entry : artifacts) {
      if (!path.isPresent() && entry.getValue().get("type").is("cdk:asset-manifest")) {
        var assets =
            ProjectFiles.existing(directory, entry.getValue().get("properties").require("file"));
        path =
            ProjectFiles.read(assets, "destinations")
                .get("files")
                .get(hash)
                .get("source")
                .get("path");
      }
    }
    return path.isPresent() ? template(path) : path;
  }
}
