package dev.stator.client.operate.admin.membership;

import dev.stator.admin.AdminException;
import dev.stator.client.CommandFailure;
import picocli.CommandLine.Option;

/** The confirmation of a change that lets one zone stop a partition or the control plane. */
public final class ZoneRiskOption {
  @Option(
      names = "--accept-zone-risk",
      description =
          "Continue without asking if the loss of one zone could then stop a partition or the control plane.")
  private boolean accepted;

  /** A request that the control plane may refuse because of the risk. */
  public interface Change<T> {
    T request(boolean acceptZoneRisk) throws InterruptedException;
  }

  /** Requests the change. If it needs confirmation, asks in a terminal and requests it again. */
  @SuppressWarnings("SystemConsoleNull") // JDK 25 returns null without a terminal
  public <T> T confirm(Change<T> change) throws InterruptedException {
    try {
      return change.request(accepted);
    } catch (AdminException e) {
      var console = System.console();
      if (!e.isZoneRisk() || console == null || !console.isTerminal()) {
        throw e;
      }
      String answer = console.readLine("%s%nType 'accept' to continue anyway: ", e.problem());
      if (answer == null || !answer.strip().equals("accept")) {
        throw new CommandFailure("The change was not confirmed.", "Nothing was changed.");
      }
      return change.request(/* acceptZoneRisk= */ true);
    }
  }
}
