package dev.stator.client.operate.admin.membership;

import dev.stator.admin.AdminException;
import dev.stator.client.Confirmation;
import dev.stator.client.Terminals;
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
  public <T> T confirm(Change<T> change) throws InterruptedException {
    try {
      return change.request(accepted);
    } catch (AdminException e) {
      if (!e.isZoneRisk() || !Terminals.isInteractive()) {
        throw e;
      }
      Confirmation.require("The change", "--accept-zone-risk", e.problem(), "accept");
      return change.request(/* acceptZoneRisk= */ true);
    }
  }
}
