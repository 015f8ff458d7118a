package dev.stator.client.operate.admin.membership;

import dev.stator.admin.membership.MembershipJson;
import dev.stator.client.CommandFailure;
import dev.stator.client.Guarded;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code stator cluster members remove}. */
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = "Removes a control plane member permanently.",
    footer = {
      "",
      "The member may be dead, running or the leader. If it runs, it exits. Its ID is",
      "never reused. The removal is refused if the rest would have no majority.",
      "It needs confirmation if one zone or member could then stop the control plane.",
      "It continues after Ctrl-C or a failover, and is safe to repeat.",
      "",
      "Example:",
      "  stator cluster members remove c1"
    })
final class RemoveMemberCommand implements Callable<Integer> {
  @Mixin private RemovalOptions options;
  @Mixin private ZoneRiskOption zoneRisk;

  @Parameters(
      paramLabel = "MEMBER",
      description = "Member ID, as shown by 'stator cluster members'.")
  private String memberId = "";

  @Override
  public Integer call() {
    return Guarded.run(this::run);
  }

  private int run() throws InterruptedException {
    try (var admin = options.connect()) {
      boolean removed =
          zoneRisk.confirm(accept -> options.removals(admin).removeMember(memberId, accept));
      options.printJson(MembershipJson.memberRemoval(memberId, removed));
      if (!removed) {
        throw new CommandFailure(
            "The removal of " + memberId + " is still in progress.",
            "It needs a majority of the other voters, and waits for any member that is catching up. See 'stator cluster members'.");
      }
      options.say(
          "Member "
              + memberId
              + " is removed. Keep its data directory until 'stator cluster members' shows that all others vote.");
      return 0;
    }
  }
}
