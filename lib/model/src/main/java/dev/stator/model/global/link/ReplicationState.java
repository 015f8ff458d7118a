package dev.stator.model.global.link;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one replica of a global table stores about replication. It is one cluster
 * property, changed only by compare-and-set, and peers read the same record. A peer can therefore
 * act on a copy of any age: each one states what was true when it was stored.
 *
 * <p>{@link MembershipRules} and {@link FloorRules} compute the next state.
 *
 * @param fence rises when a member leaves or loses data. Partitions refuse changes that a router
 *     admitted under a lower fence
 * @param links one for each other member
 * @param retiredConsumers feed consumers of former members, which are still to be removed
 * @param minimumStamp local writes get higher stamps. It is 0 until the replica has joined, and
 *     rises to the watermarks when they are reset, and to a peer's higher floor
 * @param ready whether the replica has ever had complete copies from all its peers
 */
public record ReplicationState(
    Member self,
    long fence,
    DataHistory history,
    List<Link> links,
    List<String> retiredConsumers,
    long minimumStamp,
    boolean ready,
    Watermarks watermarks) {

  /** Starts the key of the cluster property that holds a state. */
  public static final String PROPERTY_PREFIX = "global-link/";

  public ReplicationState {
    links = links.stream().sorted(Comparator.comparing(link -> link.peer().region())).toList();
    retiredConsumers = List.copyOf(retiredConsumers);
  }

  /** Returns the ID of the local table, which ends the key of a state's property. */
  public static int tableIdOf(String propertyKey) {
    return Integer.parseUnsignedInt(propertyKey.substring(propertyKey.lastIndexOf('/') + 1));
  }

  /** Returns the members that this replica has adopted, including itself. */
  public Set<Member> membership() {
    return Stream.concat(Stream.of(self), links.stream().map(Link::peer))
        .collect(Collectors.toUnmodifiableSet());
  }

  public @Nullable Link link(String region) {
    for (var link : links) {
      if (link.peer().region().equals(region)) {
        return link;
      }
    }
    return null;
  }

  /** Whether all members have adopted this replica, which may then take changes from them. */
  public boolean hasJoined() {
    return minimumStamp != 0;
  }

  /** Returns the highest version up to which a peer may ignore this replica's changes. */
  public long usedVersionMax() {
    return Math.max(minimumStamp, Math.max(watermarks.delivered(), watermarks.floor()));
  }

  /**
   * Whether {@link #usedVersionMax} covers the floors that peers derived from states which a
   * metadata restore has lost. A peer's floor can rise from those until it adopts the new
   * generation. A complete copy to it and a stable version each show that it has.
   *
   * @param restores the generation of the last metadata restore
   */
  public boolean knowsPeerFloors(long restores) {
    return history.restores() == restores
        && (watermarks.stable() > 0 || links.stream().allMatch(Link::isFollowing));
  }

  /** Whether to apply changes that {@code source} has addressed to {@code target}. */
  public boolean admits(Member source, Member target) {
    var link = link(source.region());
    return hasJoined() && self.equals(target) && link != null && link.peer().equals(source);
  }

  /** Replaces the link to the same region. */
  public ReplicationState with(Link changed) {
    var region = changed.peer().region();
    var next = links.stream().map(old -> old.peer().region().equals(region) ? changed : old);
    return new ReplicationState(
        self, fence, history, next.toList(), retiredConsumers, minimumStamp, ready, watermarks);
  }

  public ReplicationState with(Watermarks next) {
    return new ReplicationState(
        self, fence, history, links, retiredConsumers, minimumStamp, ready, next);
  }

  public ReplicationState withoutRetiredConsumers() {
    return new ReplicationState(
        self, fence, history, links, List.of(), minimumStamp, ready, watermarks);
  }

  ReplicationState joined(long version, boolean hasCopies) {
    return new ReplicationState(
        self, fence, history, links, retiredConsumers, version, hasCopies, watermarks);
  }
}
