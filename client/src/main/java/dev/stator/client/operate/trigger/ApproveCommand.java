package dev.stator.client.operate.trigger;

import dev.stator.admin.AdminClient;
import dev.stator.client.CommandFailure;
import dev.stator.client.Confirmation;
import dev.stator.client.Guarded;
import dev.stator.client.operate.admin.ClusterAddress;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.proto.trigger.ShownTrigger;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code stator trigger approve}. */
@Command(
    name = "approve",
    mixinStandardHelpOptions = true,
    description = {
      "Lets open routers on this machine run a trigger's command and write its files.",
      "Run it as the user that runs the routers. 'stator trigger add' approves its own trigger."
    },
    footer = {"", "Example:", "  stator trigger approve t1"})
final class ApproveCommand implements Callable<Integer> {
  /** Characters that could hide a part of the command in a terminal. */
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

  @Parameters(paramLabel = "TRIGGER", description = "Trigger name, such as t1.")
  private String name = "";

  @Mixin private ClusterAddress cluster;

  @Option(names = "--yes", description = "Approve the trigger without a prompt.")
  private boolean yes;

  @Override
  public Integer call() {
    return Guarded.run(() -> {
      long id = TriggerChange.idOf(name);
      try (var admin = cluster.connect()) {
        approve(admin, find(admin, id));
        return 0;
      }
    });
  }

  private static TriggerRecord find(AdminClient admin, long id) {
    return admin.ask(client -> client.triggers().list()).stream()
        .map(ShownTrigger::trigger)
        .filter(each -> each.triggerId() == id)
        .findFirst()
        .orElseThrow(() ->
            new CommandFailure(
                "There is no trigger t" + id + ".", "Run 'stator trigger list' for the names."));
  }

  private void approve(AdminClient admin, TriggerRecord trigger) throws InterruptedException {
    var spec = trigger.spec();
    if (!spec.local() || admin.security().enabled()) {
      System.out.println("Trigger " + trigger.name() + " needs no approval.");
      return;
    }
    print("Table: " + spec.table());
    print("Destination: " + spec.target().displayText());
    if (!spec.options().deadLetters().isEmpty()) {
      print("Dead letters: " + spec.options().deadLetters());
    }
    confirm();
    var approver = new TriggerApprover(admin, trigger);
    boolean written = approver.approve();
    boolean runs = !trigger.paused() && TriggerText.begun(approver.awaitStart());
    if (!written && !runs) {
      throw new CommandFailure(
          "The approval cannot be written to this user's home directory.",
          "Repeat the command while a router holds the trigger, which must not be paused.");
    }
    System.out.println("Trigger " + trigger.name() + " is approved.");
  }

  private static void print(String line) {
    System.out.println(
        INVISIBLE
            .matcher(line)
            .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0))));
  }

  private void confirm() {
    if (!yes) {
      Confirmation.require(
          "The approval",
          "--yes",
          "Anyone can add a trigger to an open cluster. Continue only if this one is yours.",
          "approve");
    }
  }
}
