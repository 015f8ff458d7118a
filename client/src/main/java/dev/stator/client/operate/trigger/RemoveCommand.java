package dev.stator.client.operate.trigger;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code stator trigger remove}. */
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = "Removes a trigger and its checkpoints.",
    footer = {"", "Example:", "  stator trigger remove t1"})
final class RemoveCommand implements Callable<Integer> {
  @Mixin private TriggerChange change;

  @Override
  public Integer call() {
    return change.run(
        (client, id) -> client.remove(id),
        "is removed",
        (admin, removed) -> new TriggerApprover(admin, removed).revoke());
  }
}
