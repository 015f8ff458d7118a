package dev.stator.deploy.role;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.deploy.settings.Environment;
import dev.stator.deploy.settings.Settings;
import dev.stator.runtime.lifecycle.LivenessLimit;
import dev.stator.runtime.observe.Health;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class StartLivenessTest {
  @Test
  void aProcessWhoseThreadsDeadlockDuringItsStartExits(@TempDir Path directory) {
    var environment = new Environment(Map.of(), directory);
    var schema = RoleCommand.all(environment).getFirst().schema();
    var settings = Settings.read(schema, List.of(), environment, _ -> {});
    var exitCode = new CompletableFuture<Integer>();

    new Lifecycle(settings, new Health(), exitCode::complete)
        .watchStart(() -> Map.of("threads", "deadlocked"));

    Await.until("the exit", exitCode::isDone);
    assertEquals(LivenessLimit.EXIT_CODE, exitCode.join());
  }
}
