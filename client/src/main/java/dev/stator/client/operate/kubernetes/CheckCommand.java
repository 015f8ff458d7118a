package dev.stator.client.operate.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.proto.json.JsonMappers;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code stator kubernetes check}. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description = {
      "Fails if an upgrade or rollback would change a permanent value, or could only partly be applied.",
      "It changes nothing, and does not contact the Stator cluster."
    })
final class CheckCommand implements Callable<Integer> {
  @Mixin private ReleaseOption release;

  @Option(
      names = "--wanted",
      required = true,
      paramLabel = "JSON",
      description = "The permanent values and the StatefulSets of the new revision.")
  private String wanted = "";

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      var revision = parseWanted();
      var problems =
          UpgradeCheck.problems(revision, InstalledRelease.read(KubernetesApi.ofPod(), release));
      if (!problems.isEmpty()) {
        problems.forEach(System.err::println);
        throw new CommandFailure(
            "The new revision was refused.", "Correct the problems above, and repeat the command.");
      }
      System.out.println("The new revision is compatible with the installed objects.");
      return 0;
    });
  }

  private JsonNode parseWanted() {
    String problem = "it needs the objects 'values' and 'statefulSets'";
    try {
      var json = JsonMappers.standard().readTree(wanted);
      if (json.path("values").isObject() && json.path("statefulSets").isObject()) {
        return json;
      }
    } catch (JsonProcessingException e) {
      problem = e.getOriginalMessage();
    }
    throw CommandFailure.usage(
        "--wanted is invalid: " + problem + ".", "Use the argument that the Helm chart renders.");
  }
}
