package dev.stator.deploy.role;

import dev.stator.deploy.role.check.StartException;
import dev.stator.deploy.settings.Settings;
import dev.stator.deploy.settings.SettingsException;
import dev.stator.replication.Peer;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.net.Hosts;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whether a server runs a control plane member, and how that member finds its group.
 *
 * <p>A member with an empty directory never starts alone. It is either one of three, which form a
 * cluster only if none of them has ever seen one, or it joins a running control plane. IDs come
 * from addresses, so the order of {@code --join} does not matter, and a wrong list cannot give two
 * machines one ID.
 *
 * @param members the group's first members in the syntax of {@code --members}, or empty
 * @param join without {@code members}, the addresses of the other members
 * @param awaitsRestore whether an empty member must not form a cluster even with two other empty
 *     ones
 */
record MemberPlan(String id, String members, List<String> join, boolean awaitsRestore) {
  /**
   * Returns null if the server runs no member.
   *
   * @param self this server's host and internal port
   */
  static @Nullable MemberPlan of(Settings settings, String self, ServerDirectory directory)
      throws IOException {
    var listed = settings.get(ServerSettings.JOIN);
    var others = listed.stream().filter(each -> !each.equalsIgnoreCase(self)).toList();
    var givenId = settings.find(ServerSettings.ID);
    var storedId = directory.memberId();
    if (directory.memberWasRemoved()) {
      require(
          givenId.isEmpty() || givenId.equals(storedId),
          "%s holds a removed member. Move that directory aside to add a new member."
              .formatted(directory.member()));
      return null;
    }
    if (others.size() == listed.size()) {
      require(
          storedId.isEmpty(),
          "%s holds a control plane member, but --join does not list this server, %s. Check that the right disk is mounted, and list this server. If 'stator cluster members' shows that the member was removed, move that directory aside."
              .formatted(directory.member(), self));
      require(givenId.isEmpty(), "--id needs this server, %s, in --join.".formatted(self));
      return null;
    }
    // A node's data proves that the cluster exists.
    boolean awaitsRestore =
        settings.get(ControlPlaneRole.AWAIT_RESTORE) || directory.nodeHasCluster();
    String members = initialMembers(settings, directory);
    var peers = parse(members);
    if (storedId.isPresent()) {
      require(
          !peers.isEmpty() || others.isEmpty() || directory.hasMembership(),
          "The member in %s does not know the other members. Add the --members that it was started with."
              .formatted(directory.member()));
    } else {
      require(
          peers.isEmpty()
              ? !others.isEmpty()
              : peers.size() == 3 || (peers.size() == 1 && awaitsRestore),
          "A new cluster needs three servers in --join. To add a server without a member, leave it out of the list. To add a control plane member, list the others too and give it a new --id. For one machine, use 'stator local'.");
    }
    if (storedId.isPresent() && !directory.hasMembership()) {
      rejectOtherServersDisk(peers, self, storedId.get(), directory);
    }
    String id = givenId.or(() -> storedId).orElseGet(() -> idIn(peers, self));
    return new MemberPlan(id, members, peers.isEmpty() ? others : List.of(), awaitsRestore);
  }

  private static void rejectOtherServersDisk(
      List<Peer> peers, String self, String storedId, ServerDirectory directory) {
    for (var peer : peers) {
      if (peer.serviceAddress().equalsIgnoreCase(self) && !peer.id().equals(storedId)) {
        throw new StartException(
            "%s holds member %s, but this server, %s, runs member %s."
                .formatted(directory.root(), storedId, self, peer.id()),
            "Mount this server's own disk, or correct --host. Nothing was changed.");
      }
    }
  }

  /** Once the member has run, a change of {@code --join} does not change its group. */
  private static String initialMembers(Settings settings, ServerDirectory directory)
      throws IOException {
    if (settings.isSet(ServerSettings.MEMBERS)) {
      return settings.get(ServerSettings.MEMBERS);
    }
    if (directory.memberId().isPresent()) {
      var file = MirroredFile.of(directory.initialMembers());
      return file.exists() ? file.readString().strip() : "";
    }
    return settings.isSet(ServerSettings.ID)
        ? ""
        : settings.get(ServerSettings.JOIN).stream()
            .map(MemberPlan::entry)
            .sorted()
            .collect(Collectors.joining(","));
  }

  private static String entry(String address) {
    int port = Hosts.portOf(address);
    String host = Hosts.hostOf(address);
    String name = host.toLowerCase(Locale.ROOT).replaceAll("[^\\w.-]", "_");
    return String.format(
        Locale.ROOT,
        "c-%s%s=%s:%d:%d",
        name,
        port == ServerSettings.DEFAULT_PORT ? "" : "-" + port,
        host,
        port + ServerSettings.MEMBER_RAFT_OFFSET,
        port);
  }

  private static String idIn(List<Peer> peers, String self) {
    return peers.stream()
        .filter(peer -> peer.serviceAddress().equalsIgnoreCase(self))
        .map(Peer::id)
        .findFirst()
        .orElseThrow(() ->
            new SettingsException(
                "--members has no entry for this server, "
                    + self
                    + ". Correct it, or name the entry with --id."));
  }

  private static List<Peer> parse(String members) {
    return members.isEmpty() ? List.of() : ControlPlaneRole.MEMBERS.parser().apply(members);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new SettingsException(otherwise);
    }
  }

  /** Returns the settings with this plan as those of {@code stator control-plane}. */
  Settings applyTo(Settings settings) {
    return settings
        .with(ControlPlaneRole.ID, id)
        .with(ControlPlaneRole.MEMBERS, parse(members))
        .with(ControlPlaneRole.JOIN, join)
        .with(ControlPlaneRole.AWAIT_RESTORE, awaitsRestore);
  }

  /** Records a new member's group. Call it before the member starts. */
  void storeIn(ServerDirectory directory) throws IOException {
    DurableFile.createDirectories(directory.root(), /* fsync= */ true);
    var file = MirroredFile.repaired(directory.initialMembers());
    if (directory.memberId().isEmpty()) {
      file.write(members + "\n", /* fsync= */ true);
    }
  }
}
