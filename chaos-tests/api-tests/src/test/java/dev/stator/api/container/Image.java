package dev.stator.api.container;

import dev.stator.testing.Checkout;
import dev.stator.testing.DockerEngine;
import dev.stator.testing.SharedPackages;
import dev.stator.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Builds deploy/docker/Dockerfile without a registry. Local images get the names of the two images
 * that the Dockerfile starts from, so the manual's commands run unchanged.
 */
final class Image {
  private Image() {}

  /** Returns the name that the Compose files use. */
  static String name() throws IOException {
    return "stator:" + argument("VERSION");
  }

  /** Returns the default of a build argument. */
  static String argument(String name) throws IOException {
    var prefix = "ARG " + name + "=";
    return Files.readAllLines(Checkout.ROOT.resolve("deploy/docker/Dockerfile")).stream()
        .filter(line -> line.startsWith(prefix))
        .findFirst()
        .orElseThrow()
        .substring(prefix.length());
  }

  /**
   * Provides a minimal Debian as BASE_IMAGE, and a BUILD_IMAGE that already has the distribution.
   * That is packaged from this checkout, unless there are {@link SharedPackages}. It has the AOT
   * cache, because every health check starts a JVM.
   */
  static void provideBases(DockerEngine engine, Path directory) throws IOException {
    var tree = SharedPackages.tree().orElse(null);
    if (tree == null) {
      tree = directory.resolve("distribution");
      var makeTree = Checkout.ROOT.resolve("deploy/packaging/make-tree").toString();
      DockerEngine.run(TestProcess.command(List.of(makeTree, tree.toString())));
    }
    provideBasesWith(engine, tree);
  }

  /** The same with a given distribution. */
  static void provideBasesWith(DockerEngine engine, Path tree) throws IOException {
    var base = argument("BASE_IMAGE");
    engine.importDebian("minimal", "curl");
    // The servers run too briefly to gain from the optimizing compiler.
    var options = "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining";
    derive(
        engine,
        base,
        tree.resolve("bin"),
        "FROM minimal\nENV STATOR_JAVA_OPTS=\"" + options + "\"");
    derive(
        engine,
        argument("BUILD_IMAGE"),
        tree,
        "FROM " + base + "\nCOPY . /src/deploy/target/dist/stator");
  }

  /** Builds an image from the text of a Dockerfile. */
  static void derive(DockerEngine engine, String image, Path context, String dockerfile)
      throws IOException {
    var file = Files.writeString(Files.createTempFile("stator-", ".Dockerfile"), dockerfile);
    try {
      var build = engine.command("docker", "build", "-f", "-", "-t", image, context.toString());
      DockerEngine.run(build.redirectInput(file.toFile()));
    } finally {
      Files.delete(file);
    }
  }

  /** Runs the manual's build command, and returns its output. */
  static String build(DockerEngine engine) throws IOException {
    var build =
        engine.command(
            "docker", "build", "-f", "deploy/docker/Dockerfile", "-t", "stator", "-t", name(), ".");
    return DockerEngine.run(build.directory(Checkout.ROOT.toFile()));
  }
}
