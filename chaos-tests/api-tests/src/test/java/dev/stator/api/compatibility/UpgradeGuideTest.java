package dev.stator.api.compatibility;

import static dev.stator.api.compatibility.Release.NEW;
import static dev.stator.api.compatibility.Release.OLD;
import static dev.stator.testing.cluster.TestClient.expect;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.api.packaging.Guide.Example;
import dev.stator.testing.Checkout;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the steps of docs/operate/upgrade.md from the last release, and compares their output. */
@Soak
@Isolated("starts many JVMs without an AOT cache")
class UpgradeGuideTest {
  private static final Pattern BLOCK_IN_A_STEP = Pattern.compile("(?ms)^ +```\\w+\n(.*?)^ +```");

  @TempDir Path directory;

  @Test
  void theStepsPrintWhatThePageShows() throws IOException, InterruptedException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/operate/upgrade.md"));
    var blocks = BLOCK_IN_A_STEP.matcher(page).results().map(block -> block.group(1)).iterator();
    try (var _ = UpgradeTestLock.exclusive();
        var cluster = new MixedCluster(directory, 1)) {
      cluster.startAll(OLD);
      blocks.next().lines().forEach(command -> run(cluster, OLD, command));

      Stream.of(cluster.controlPlane(), MixedCluster.NODES, MixedCluster.ROUTERS)
          .flatMap(List::stream)
          .forEach(name -> cluster.restart(name, NEW));
      assertPrints(cluster, "stator upgrade status", "…" + blocks.next());

      String finalize = blocks.next();
      assertPrints(cluster, finalize, blocks.next());
    }
    assertFalse(blocks.hasNext(), "The page has a step that was not run");
  }

  private static void assertPrints(MixedCluster cluster, String command, String expected) {
    String output = run(cluster, NEW, command);
    assertTrue(new Example("bash", command, expected).matches(output), output);
  }

  private static String run(MixedCluster cluster, Release release, String command) {
    return expect(
        cluster.stator(release, command.strip().replaceFirst("^stator ", "").split(" ", -1)), 0);
  }
}
