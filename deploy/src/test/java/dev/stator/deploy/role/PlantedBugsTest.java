package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.testing.ServerJars;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("sets the system property that names the installation")
class PlantedBugsTest extends RoleFixture {
  private static final String HOME = "stator.home";
  private static final String NODE_A = NODE + " --az A --data d";

  @AfterEach
  void clearHome() {
    System.clearProperty(HOME);
  }

  @Test
  void theFlagIsAcceptedInABuiltCheckout() {
    System.setProperty(HOME, ServerJars.require().toString());

    assertEquals("halt", check(NODE_A + " --planted-bug halt").value("planted-bug"));
  }

  @Test
  void theFlagIsRefusedWithoutTheJar() {
    System.setProperty(HOME, directory.toString());

    check(NODE_A + " --planted-bug halt").assertMessage(2, refusal("--planted-bug", directory));
  }

  @Test
  void theVariableIsRefusedWithoutTheJar() {
    System.setProperty(HOME, directory.toString());
    variables.put("STATOR_PLANTED_BUG", "drop-acked-write");

    check("local").assertMessage(2, refusal("STATOR_PLANTED_BUG", directory));
  }

  private static String refusal(String origin, Path home) {
    return "%s needs the file %s/planted/planted-bugs.jar, which the packages and the image do not contain. Run ./build in a checkout of this version, and copy deploy/target/stator/planted/planted-bugs.jar to that path."
        .formatted(origin, home);
  }
}
