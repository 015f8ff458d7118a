package dev.stator.deploy.init.project;

import dev.stator.client.TerminalText;
import dev.stator.deploy.init.definition.Definitions;
import dev.stator.deploy.init.definition.Deployment;
import dev.stator.deploy.init.definition.StackSource;
import dev.stator.deploy.init.document.InitException;
import dev.stator.deploy.init.document.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Recognizes projects, and adds their stacks to the definitions. */
public final class Projects {
  private static final String SERVICE = "serverless\\.(ya?ml|json)";
  private static final String TERRAFORM = "[^.].*\\.(tf|tofu|tfstate|tfplan)";
  private static final String AMPLIFY_OUTPUT = ".amplify/artifacts/cdk.out";
  private static final String CDK_COMMAND = "cdk synth";

  private final Deployment deployment;
  private final Definitions definitions;
  private final Consumer<SeedFile> seeds;
  private final Consumer<String> notes;

  public Projects(
      Deployment deployment,
      Definitions definitions,
      Consumer<SeedFile> seeds,
      Consumer<String> notes) {
    this.deployment = deployment;
    this.definitions = definitions;
    this.seeds = seeds;
    this.notes = notes;
  }

  /** Returns false if the directory is not a project or its output. */
  public boolean addDirectory(Path directory) {
    boolean assembly = CloudAssembly.isOne(directory);
    var stacks = assembly ? CloudAssembly.stacks(directory, CDK_COMMAND) : stacks(directory);
    boolean sam = !assembly && stacks.isEmpty();
    if (sam) {
      stacks = SamProject.stacks(directory, deployment, definitions.parameters(), notes);
    }
    if (sam && stacks.isEmpty()) {
      ProjectFiles.list(directory, "serverless.*|" + TERRAFORM)
          .forEach(Projects::rejectUnsupported);
      return false;
    }
    add(directory, stacks);
    String known =
        "\\..*|" + (assembly ? CloudAssembly.GENERATED : sam ? SamProject.FILES : SERVICE);
    if (!ProjectFiles.list(directory, "(?!(?:" + known + ")$).*").isEmpty()) {
      note(
          directory,
          "Only the files that this project refers to are read. Put other tables and items beside its directory.");
    }
    return true;
  }

  /** Returns false if the file's name does not identify it as part of a project. */
  public boolean addFile(Path file) {
    rejectUnsupported(file);
    if (SamConfig.FILES.contains(ProjectFiles.name(file))) {
      throw new InitException(
          file + ": This is the configuration of a SAM project. Give --init the directory.");
    }
    if (SamProject.isConfiguredTemplate(file)) {
      note(
          file,
          "The samconfig file beside it is ignored. To use its stack name, parameters and region, give --init the directory.");
    }
    if (AmplifyBackend.isTemplate(file)) {
      add(file, List.of(AmplifyBackend.stack(file)));
      return true;
    }
    return ProjectFiles.name(file).matches(SERVICE) && addDocument(ProjectFiles.probe(file));
  }

  /** Returns false if the document is not a Serverless service. */
  public boolean addDocument(Node document) {
    var stacks = serviceStacks(document);
    if (!stacks.isEmpty()) {
      add(document.place().file(), stacks);
    }
    return !stacks.isEmpty();
  }

  private List<StackSource> stacks(Path directory) {
    var stacks = new ArrayList<>(amplifyStacks(directory));
    var services = ProjectFiles.list(directory, SERVICE);
    if (!services.isEmpty()) {
      // The Serverless Framework prefers .yml to .yaml, and both to .json.
      stacks.addAll(serviceStacks(ProjectFiles.probe(services.getLast())));
    }
    var cdk = ProjectFiles.probe(directory.resolve("cdk.json"));
    if (cdk.has("app")) {
      var output = cdk.get("output").or(Node.of(cdk.place(), "cdk.out"));
      stacks.addAll(CloudAssembly.stacks(ProjectFiles.resolve(directory, output), CDK_COMMAND));
    }
    return stacks;
  }

  private List<StackSource> amplifyStacks(Path directory) {
    for (String backend : List.of("amplify/backend", "backend", "")) {
      if (AmplifyBackend.isOne(directory.resolve(backend))) {
        return AmplifyBackend.stacks(directory.resolve(backend), definitions.parameters(), notes);
      }
    }
    var root =
        ProjectFiles.name(directory).matches("\\.?amplify") ? directory.resolve("..") : directory;
    if (Files.exists(root.resolve(AMPLIFY_OUTPUT))
        || Files.exists(root.resolve("amplify/backend.ts"))) {
      return CloudAssembly.stacks(root.resolve(AMPLIFY_OUTPUT), "npx ampx sandbox --once");
    }
    return AmplifyBackend.resourceStacks(directory);
  }

  private List<StackSource> serviceStacks(Node document) {
    if (!document.has("service") || !(document.has("provider") || document.has("resources"))) {
      return List.of();
    }
    var service = new ServerlessService(document, deployment, definitions.parameters(), notes);
    service.seedFiles().forEach(seeds);
    return service.stacks();
  }

  private static void rejectUnsupported(Path file) {
    String name = ProjectFiles.name(file);
    if (name.matches("serverless-compose\\.(ya?ml|[jt]s)")) {
      throw new InitException(
          file
              + ": Serverless Compose is not supported. Use a directory with a link to each service.");
    }
    if (name.matches(TERRAFORM)) {
      throw new InitException(
          file
              + ": Stator reads only the JSON of a Terraform plan or state. Run `terraform plan -out=plan` and `terraform show -json plan > plan.json`, and give --init that file.");
    }
    if (name.startsWith("serverless.") && ProjectFiles.isCode(file)) {
      throw new InitException(
          file
              + ": Stator does not run code. Run `serverless print > resolved.yml` there, and use that file.");
    }
  }

  private void add(Path path, List<StackSource> stacks) {
    if (stacks.stream().mapToInt(definitions::addStack).sum() == 0) {
      note(path, "The project creates no tables.");
    }
  }

  private void note(Path path, String text) {
    notes.accept(TerminalText.escape(path + ": note: " + text));
  }
}
