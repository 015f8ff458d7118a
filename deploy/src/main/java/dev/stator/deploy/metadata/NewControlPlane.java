package dev.stator.deploy.metadata;

import dev.stator.admin.AdminClient;
import dev.stator.admin.AdminException;
import dev.stator.client.CommandFailure;
import dev.stator.control.cluster.metadatabackup.MetadataBackup;
import dev.stator.rpc.control.ControlPlaneClient;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import dev.stator.rpc.control.MetadataBackupClient;
import dev.stator.rpc.control.MetadataBackupClient.MemberState;
import dev.stator.rpc.control.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The members that receive a restore. */
final class NewControlPlane {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final AdminClient admin;
  private final MetadataBackupClient client;

  /** Sorted by ID. The first member receives the metadata, and the others copy it. */
  private final List<MemberState> members = new ArrayList<>();

  /**
   * @throws CommandFailure unless every member answers
   */
  NewControlPlane(AdminClient admin) {
    this.admin = admin;
    this.client = admin.ask(controlPlane -> new MetadataBackupClient(controlPlane, admin::channel));
    var addresses = admin.ask(ControlPlaneClient::addresses);
    var found =
        addresses.stream().map(this::describe).filter(Objects::nonNull).findFirst().orElse(null);
    if (found == null) {
      admin.throwIfTlsRefused();
      throw new CommandFailure(
          "No control plane member answers at " + String.join(", ", addresses) + ".",
          "Move the old members' directories aside, and start the new members with --await-restore.");
    }
    for (var member : found.members().active()) {
      var state = member.id().equals(found.memberId()) ? found : describe(member.serviceAddress());
      if (state == null) {
        throw new CommandFailure(
            "Member %s does not answer at %s.".formatted(member.id(), member.serviceAddress()),
            "Move its directory aside, and start it with --await-restore.");
      }
      members.add(state);
    }
  }

  private @Nullable MemberState describe(String address) {
    return MetadataBackupClient.describe(admin::channel, address);
  }

  /** Returns whether a restore has already taken effect. */
  boolean isRestored() {
    return members.getFirst().generation() > 0;
  }

  /** Returns the first member's cluster, or empty. */
  String clusterId() {
    return members.getFirst().clusterId();
  }

  void requireWaiting() {
    for (var member : members) {
      if (!member.waiting()) {
        throw new CommandFailure(
            "Member %s is not waiting for a restore%s."
                .formatted(
                    member.memberId(),
                    member.clusterId().isEmpty()
                        ? ""
                        : ": it has the data of cluster " + member.clusterId()),
            "Nothing was changed. If 'stator cluster members' shows a leader of your cluster, no restore is needed. Otherwise move the member's directory aside, and start it with --await-restore and without --join or --rejoin.");
      }
    }
  }

  /** Returns the metadata in a cluster's newest intact cluster backup, or null if there is none. */
  @Nullable MetadataBackup savedBackup(String clusterId) throws IOException {
    byte[] state = client.fetchSaved(members.getFirst().address(), clusterId);
    return state.length == 0 ? null : MetadataBackup.ofSavedState(state);
  }

  void send(byte[] state, boolean checkOnly) throws InterruptedException {
    try {
      client.restore(members.getFirst().address(), state, checkOnly);
    } catch (RefusedException e) {
      throw new CommandFailure(String.valueOf(e.getMessage()), "Nothing was changed.");
    } catch (ControlPlaneUnavailableException e) {
      throw new CommandFailure(
          String.valueOf(e.getMessage()),
          "Repeat the command; it continues a restore that has taken effect.");
    }
  }

  /** Waits until every member votes and the given storage nodes send heartbeats. */
  void awaitRunning(Set<String> nodeIds, Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    String shown = "";
    for (String missing = missing(nodeIds); missing != null; missing = missing(nodeIds)) {
      if (System.nanoTime() - deadline > 0) {
        throw new CommandFailure(
            "The metadata is restored, but the cluster is still waiting for " + missing + ".",
            "Check the logs, and that every process's --control-plane names the new members. If the control plane has lost its majority since the restore, move all members' directories aside and restore again.");
      }
      if (!missing.equals(shown)) {
        System.out.println("Waiting for " + missing + " ...");
        shown = missing;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private @Nullable String missing(Set<String> nodeIds) throws InterruptedException {
    try {
      if (!admin.memberReport().healthy()) {
        return "all control plane members to vote";
      }
      var silent = new TreeSet<>(nodeIds);
      admin.members().reports().forEach(report -> silent.remove(report.nodeId()));
      return silent.isEmpty() ? null : "the heartbeats of " + String.join(", ", silent);
    } catch (AdminException e) {
      return "a control plane leader";
    }
  }
}
