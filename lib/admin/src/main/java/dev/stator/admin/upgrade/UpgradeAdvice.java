package dev.stator.admin.upgrade;

import dev.stator.model.version.ClusterVersion;
import dev.stator.proto.upgrade.UpgradeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes the state of an upgrade and the operator's next step. */
public final class UpgradeAdvice {
  private static final int NAMES_SHOWN = 10;
  private static final String UNFENCED_JOBS_WARNING =
      "Finish the upgrade soon. Below version 3, splits and merges are unsafe,"
          + " and a leader change can restore a deleted row of a global index."
          + " Afterwards, run 'stator cluster verify --indexes'.";

  private UpgradeAdvice() {}

  public static String of(UpgradeStatus status) {
    return status.clusterVersion() < ClusterVersion.FENCED_JOBS
        ? nextStep(status) + "\n" + UNFENCED_JOBS_WARNING
        : nextStep(status);
  }

  private static String nextStep(UpgradeStatus status) {
    return switch (status.state()) {
      case CURRENT ->
          "The cluster and all partitions are at version %d. No reachable member supports a newer one."
              .formatted(status.clusterVersion());
      case BLOCKED -> blocked(status);
      case READY ->
          "All members support version %d. Run 'stator upgrade finalize' to use it. After that, you cannot roll back."
              .formatted(status.targetVersion());
      case FINALIZING ->
          "These partitions are not yet known to be at version %d: %s. Each follows by itself once it has a leader. Check 'stator cluster status'."
              .formatted(status.clusterVersion(), abbreviate(status.pendingPartitions()));
    };
  }

  private static String blocked(UpgradeStatus status) {
    var older = new ArrayList<String>();
    var unreachable = new ArrayList<String>();
    for (var member : status.blockers()) {
      (member.supported() == null ? unreachable : older).add(member.role() + " " + member.name());
    }
    var text = new StringBuilder("Version " + status.targetVersion() + " cannot be finalized yet.");
    if (!older.isEmpty()) {
      text.append("\n  On an older release: ").append(abbreviate(older));
      text.append(". Restart each with the new release.");
    }
    if (!unreachable.isEmpty()) {
      text.append("\n  Unreachable: ").append(abbreviate(unreachable));
      text.append(". Start each with the new release.");
      text.append(" Drain or replace a lost storage node, and rejoin a lost control plane member.");
    }
    return text.toString();
  }

  private static String abbreviate(List<?> all) {
    String shown =
        all.stream().limit(NAMES_SHOWN).map(Object::toString).collect(Collectors.joining(", "));
    return all.size() > NAMES_SHOWN
        ? shown + " and " + (all.size() - NAMES_SHOWN) + " more"
        : shown;
  }
}
