package dev.stator.deploy.role;

import dev.stator.deploy.role.check.DataDirectory;
import dev.stator.deploy.role.check.StartException;
import dev.stator.model.membership.ControlPlaneMembers;
import dev.stator.runtime.file.MirroredFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The data directory of {@code stator server}. It has a subdirectory for each role, which that
 * role's own command can also use.
 */
record ServerDirectory(Path root) {
  Path member() {
    return root.resolve("control-plane");
  }

  Path node() {
    return root.resolve("storage-node");
  }

  Path router() {
    return root.resolve("router");
  }

  /**
   * The members with which this server's control plane began, in the syntax of {@code --members}.
   */
  Path initialMembers() {
    return root.resolve("initial-members");
  }

  /** A server would not find such data, and would start as if its disk were lost. */
  void rejectOtherLayouts() {
    for (String file : List.of("identity", "member", "map", "node-a/identity")) {
      if (MirroredFile.of(root.resolve(file)).exists()) {
        throw new StartException(
            root + " is the data directory of a single role or of 'stator local'.",
            "Give --data an empty directory, or one with the subdirectories control-plane, storage-node and router.");
      }
    }
  }

  boolean nodeHasCluster() {
    return DataDirectory.recorded(node(), "cluster-id").isPresent();
  }

  /** Returns the member's ID once it has opened its log or belongs to a cluster. */
  Optional<String> memberId() {
    boolean used = memberEntry("started").equals("true") || !memberEntry("cluster").isEmpty();
    return used ? Optional.of(memberEntry("member")) : Optional.empty();
  }

  /** Whether the member has stored the list of members, which it does from the first change on. */
  boolean hasMembership() {
    return !memberEntry("members").isEmpty();
  }

  boolean memberWasRemoved() {
    var self = ControlPlaneMembers.parse(memberEntry("members")).find(memberEntry("member"));
    return self != null && self.removed();
  }

  private String memberEntry(String name) {
    return DataDirectory.recorded(member(), name).orElse("");
  }
}
