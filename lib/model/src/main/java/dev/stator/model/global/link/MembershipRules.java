package dev.stator.model.global.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides how a replica follows changes of the membership. Pure. Every method returns its argument
 * if nothing is to change, and takes the peers' states by region, of any age.
 *
 * <p>A member that leaves or loses data may have given a change to only some of the others. Each
 * remaining member therefore raises its fence and copies the table to all others again. A member
 * that joins needs copies only to itself.
 */
public final class MembershipRules {
  private MembershipRules() {}

  /** Returns the state of a new replica, before it has adopted any peer. */
  public static ReplicationState initial(
      String region, long incarnation, DataHistory history, long nowMillis) {
    var self = new Member(region, incarnation, 0);
    return new ReplicationState(
        self, nowMillis, history, List.of(), List.of(), 0, false, Watermarks.NONE);
  }

  /**
   * Adopts the replica set of the global table's record, and the generations and floors that peers
   * report.
   *
   * @param replicaSet each member's incarnation by region, including this replica's
   */
  public static ReplicationState adopt(
      ReplicationState state,
      Map<String, Long> replicaSet,
      Map<String, ReplicationState> peers,
      long nowMillis) {
    var links = new ArrayList<Link>();
    replicaSet.forEach((region, incarnation) -> {
      if (!region.equals(state.self().region())) {
        links.add(adoptedLink(state, new Member(region, incarnation, 0), peers));
      }
    });
    if (links.size() == state.links().size() && state.links().containsAll(links)) {
      return coverPeerFloors(state, peers);
    }
    var retired = new ArrayList<>(state.retiredConsumers());
    boolean lostMember = false;
    for (var old : state.links()) {
      lostMember |= links.stream().noneMatch(link -> link.peer().equals(old.peer()));
      if (links.stream().noneMatch(link -> link.peer().isSameReplica(old.peer()))) {
        retired.add(old.peer().consumerName());
      }
    }
    if (lostMember) {
      links.replaceAll(link -> link.registered(link.registeredVersion()));
    }
    links.forEach(link -> retired.remove(link.peer().consumerName()));
    return new ReplicationState(
        state.self(),
        lostMember ? nextFence(state, nowMillis) : state.fence(),
        state.history(),
        links,
        retired,
        state.usedVersionMax(),
        state.ready(),
        new Watermarks(0, 0, state.watermarks().floor()));
  }

  /** A peer's floor exceeds all stored versions only if a metadata restore has lowered them. */
  private static ReplicationState coverPeerFloors(
      ReplicationState state, Map<String, ReplicationState> peers) {
    long floor =
        peers.values().stream().mapToLong(peer -> peer.watermarks().floor()).max().orElse(0);
    return state.hasJoined() && floor > state.usedVersionMax()
        ? state.joined(floor, state.ready())
        : state;
  }

  private static Link adoptedLink(
      ReplicationState state, Member listed, Map<String, ReplicationState> peers) {
    var known = state.link(listed.region());
    var link = known != null && known.peer().isSameReplica(listed) ? known : Link.starting(listed);
    var reported = peers.get(listed.region());
    return reported != null
            && reported.self().isSameReplica(listed)
            && reported.self().generation() > link.peer().generation()
        ? new Link(reported.self(), link.registeredVersion(), 0)
        : link;
  }

  /**
   * Starts a new generation if the replica may have lost data. Its floor returns to 0, so that its
   * peers copy everything to it.
   *
   * <p>A recovery always interrupts the feed. It counts only while a link is starting, because a
   * split changes {@link DataHistory#recoveries} too.
   */
  public static ReplicationState checkHistory(
      ReplicationState state,
      DataHistory history,
      Map<String, ReplicationState> peers,
      long nowMillis) {
    long generationSeen = state.self().generation();
    for (var peer : peers.values()) {
      var link = peer.link(state.self().region());
      if (link != null && link.peer().isSameReplica(state.self())) {
        generationSeen = Math.max(generationSeen, link.peer().generation());
      }
    }
    boolean interrupted = state.links().stream().anyMatch(link -> !link.isRegistered());
    if (generationSeen == state.self().generation()
        && history.restores() == state.history().restores()
        && (history.recoveries() == state.history().recoveries() || !interrupted)) {
      return state;
    }
    return startGeneration(state, history, generationSeen, nowMillis);
  }

  /** Starts a generation above {@code generationSeen}, which is at least the current one. */
  public static ReplicationState startGeneration(
      ReplicationState state, DataHistory history, long generationSeen, long nowMillis) {
    return new ReplicationState(
        state.self().withGeneration(Math.max(generationSeen + 1, nowMillis)),
        nextFence(state, nowMillis),
        history,
        state.links().stream().map(link -> Link.starting(link.peer())).toList(),
        state.retiredConsumers(),
        state.usedVersionMax(),
        state.ready(),
        Watermarks.NONE);
  }

  /** The time keeps the fence rising when a metadata restore brings back an older state. */
  private static long nextFence(ReplicationState state, long nowMillis) {
    return Math.max(state.fence() + 1, nowMillis);
  }

  /**
   * Lets a new replica join once every peer has adopted it, and marks it ready once every peer has
   * copied the table to it.
   *
   * <p>A peer registers its consumer after it has adopted the replica. That version is therefore
   * above every watermark of a membership without the replica, and so above every floor.
   */
  public static ReplicationState join(ReplicationState state, Map<String, ReplicationState> peers) {
    if (state.ready()) {
      return state;
    }
    long version = 1;
    boolean copied = true;
    for (var link : state.links()) {
      var peer = peers.get(link.peer().region());
      var inbound = peer == null ? null : peer.link(state.self().region());
      if (peer == null
          || inbound == null
          || !peer.membership().equals(state.membership())
          || !inbound.isRegistered()
          || !link.isRegistered()) {
        return state;
      }
      version = Math.max(version, inbound.registeredVersion());
      copied &= inbound.isFollowing();
    }
    // The minimum stamp must be stored, and then reach the partitions, before the replica is ready.
    return state.hasJoined()
        ? state.joined(state.minimumStamp(), copied)
        : state.joined(version, false);
  }

  /** Whether all peers report this membership, and no copy to or from this replica is due. */
  public static boolean hasAllCopies(ReplicationState state, Map<String, ReplicationState> peers) {
    for (var link : state.links()) {
      var peer = peers.get(link.peer().region());
      var inbound = peer == null ? null : peer.link(state.self().region());
      if (peer == null
          || inbound == null
          || !peer.membership().equals(state.membership())
          || !inbound.isFollowing()
          || !link.isFollowing()) {
        return false;
      }
    }
    return true;
  }
}
