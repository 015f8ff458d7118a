package dev.stator.client.operate.trigger;

import dev.stator.admin.AdminClient;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.rpc.control.TriggerClient;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The shared options and logic of the commands that change one trigger. */
final class TriggerChange {
  private static final Pattern NAME = Pattern.compile("t?(\\d{1,18})");

  @Parameters(paramLabel = "TRIGGER", description = "Trigger name, such as t1.")
  private String name = "";

  @Mixin private ClusterAddress cluster;

  @Option(names = "--json", description = "Print the trigger as JSON.")
  private boolean json;

  /** Changes the trigger with an ID. */
  interface Change {
    TriggerRecord make(TriggerClient client, long triggerId);
  }

  static long idOf(String name) {
    var id = NAME.matcher(name);
    if (!id.matches()) {
      throw CommandFailure.usage(
          "'" + name + "' is not a trigger name.", "Run 'stator trigger list' for the names.");
    }
    return Long.parseLong(id.group(1));
  }

  /** Applies the change, and returns the command's exit code. */
  int run(Change change, String done) {
    return run(change, done, (_, _) -> {});
  }

  int run(Change change, String done, BiConsumer<AdminClient, TriggerRecord> after) {
    return Guarded.run(() -> {
      long id = idOf(name);
      try (var admin = cluster.connect()) {
        var trigger = admin.ask(client -> change.make(client.triggers(), id));
        after.accept(admin, trigger);
        System.out.print(
            json ? TriggerText.json(trigger) : "Trigger " + trigger.name() + " " + done + ".\n");
        return 0;
      }
    });
  }
}
