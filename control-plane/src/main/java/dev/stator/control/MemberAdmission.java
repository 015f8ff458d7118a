package dev.stator.control;

import dev.stator.control.cluster.membership.MemberDirectory;
import dev.stator.control.service.MemberClient;
import dev.stator.control.service.MemberClient.Greeting;
import dev.stator.replication.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a member with an empty data directory may vote.
 *
 * <p>A voter that lost its disk has forgotten its votes and acknowledged entries. Together with a
 * member that missed an entry, it could form a majority without that entry. So an empty directory
 * counts as a first start only if the leader has never known this member, or no other member has
 * ever seen a cluster and no process of a cluster calls them. An operator who knows that the disk
 * is lost passes --rejoin: the member is removed from the voters, joins as a learner, and votes
 * again once it has caught up.
 *
 * <p>The first members stay in a directory for good. A member therefore neither forms nor enters a
 * group while another member lists different ones, so that a restart can correct the wrong list.
 */
final class MemberAdmission {
  private static final Logger LOG = LoggerFactory.getLogger(MemberAdmission.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final MemberFolder folder;
  private final String memberId;
  private final MemberDirectory directory;
  private final MemberClient client;
  private final boolean rejoins;
  private final Founding founding;
  private volatile @Nullable String listConflict;

  /**
   * What keeps empty members from forming a cluster.
   *
   * @param callingCluster see {@link FoundingCheck#callingCluster}
   * @param delay how long to wait for such a call
   */
  record Founding(
      BooleanSupplier awaitsRestore, Supplier<@Nullable String> callingCluster, Duration delay) {}

  /**
   * @param rejoins whether this member enters a running group as a learner
   */
  MemberAdmission(
      MemberFolder folder,
      MemberDirectory directory,
      MemberClient client,
      boolean rejoins,
      Founding founding) {
    this.founding = founding;
    this.folder = folder;
    this.memberId = directory.selfId();
    this.directory = directory;
    this.client = client;
    this.rejoins = (rejoins || folder.joins()) && !folder.started();
  }

  /** Whether {@link #await} returns at once. */
  boolean granted() {
    boolean waits = founding.awaitsRestore().getAsBoolean();
    return folder.started()
        || folder.restored()
        || (!rejoins && !waits && directory.others().isEmpty());
  }

  /**
   * Waits until this member may vote.
   *
   * @throws IOException if it must not vote because its disk was lost
   */
  void await() throws IOException, InterruptedException {
    if (rejoins) {
      // Record this before contacting the others, so that this directory can never bootstrap a
      // group.
      folder.noteJoins();
    }
    if (founding.awaitsRestore().getAsBoolean()) {
      awaitRestore();
      return;
    }
    long startNanos = System.nanoTime();
    for (int round = 0; !granted(); round++) {
      var others = directory.others();
      if (others.isEmpty()) {
        throw new IOException(
            "%s has not finished joining a control plane. Check that the right disk is mounted, and start it with --join."
                .formatted(folder.path()));
      }
      var replies = replies(false);
      var greetings = replies.values();
      String conflict = findListConflict(replies);
      if (conflict != null && (!conflict.equals(listConflict) || round % 300 == 0)) {
        LOG.warn("{} cannot start: {}", memberId, conflict);
      }
      listConflict = conflict;
      for (var greeting : greetings) {
        if (!(rejoins && greeting.leads() && knows(greeting))) {
          refuseLost(greeting);
        }
        if (greeting.leads()
            && !listsOthers(greeting)
            && (!folder.rejoining() || isLearner(greeting))) {
          listConflict = null;
          folder.noteAdmitted(greeting.generation());
          return;
        }
      }
      String calling = founding.callingCluster().get();
      if (!rejoins
          && conflict == null
          && calling == null
          && System.nanoTime() - startNanos >= founding.delay().toNanos()
          && greetings.size() == others.size()
          && greetings.stream().allMatch(Greeting::fresh)) {
        return;
      }
      if (round % 50 == 0 && round > 0 && calling != null) {
        LOG.warn(
            "{} has no data, and forms no cluster while processes of cluster {} call it. Mount the members' disks, and start the other members. If most members have lost their data, see docs/operate/recovery/metadata.md. To start a new cluster, stop those processes.",
            memberId,
            calling);
      } else if (round % 50 == 0 && conflict == null) {
        LOG.info(
            "{} waits for the other members to admit it: {} of {} answer{}",
            memberId,
            greetings.size(),
            others.size(),
            others.stream()
                .filter(each -> !replies.containsKey(each))
                .map(each -> ". No answer from " + each.serviceAddress())
                .collect(Collectors.joining()));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /**
   * Returns how the list of members differs from another member's while this one waits, or null.
   */
  @Nullable String listConflict() {
    return listConflict;
  }

  private @Nullable String findListConflict(Map<Peer, Greeting> replies) {
    for (var reply : replies.entrySet()) {
      var greeting = reply.getValue();
      if (listsOthers(greeting)) {
        return "this server lists the members %s, but %s lists %s. %s"
            .formatted(
                listedMembers(),
                reply.getKey().serviceAddress(),
                new TreeSet<>(greeting.listedMembers()),
                greeting.clusterId().isEmpty()
                    ? "Restart the server whose --join or --members is wrong with the right list."
                    : "Its cluster has formed, so restart this server with that list in --join or --members.");
      }
    }
    return null;
  }

  /** Only IDs are compared, because members may reach each other through different proxies. */
  private boolean listsOthers(Greeting greeting) {
    return !directory.current().recorded()
        && !folder.rejoining()
        && !greeting.listedMembers().isEmpty()
        && !listedMembers().equals(new TreeSet<>(greeting.listedMembers()));
  }

  private SortedSet<String> listedMembers() {
    return directory.peers().stream().map(Peer::id).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Waits until this member receives restored metadata, or a leader admits it. */
  private void awaitRestore() throws IOException, InterruptedException {
    LOG.info("{} has no data and waits for 'stator metadata restore'", memberId);
    while (!folder.restored()) {
      for (var greeting : greetings(false)) {
        if (greeting.leads()) {
          refuseLost(greeting);
          folder.noteAdmitted(greeting.generation());
          return;
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /** A leader of an earlier release can record a new directory without taking the vote away. */
  private boolean isLearner(Greeting greeting) {
    return knows(greeting) && !greeting.votes();
  }

  private boolean knows(Greeting greeting) {
    return greeting.knownFolderId().equals(folder.folderId());
  }

  /** Asks the leader for a vote until this member has one. */
  void awaitVote(BooleanSupplier leads) throws InterruptedException {
    while (!leads.getAsBoolean()
        && greetings(true).stream().noneMatch(greeting -> greeting.leads() && greeting.votes())) {
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private Collection<Greeting> greetings(boolean wantsVote) {
    return replies(wantsVote).values();
  }

  private Map<Peer, Greeting> replies(boolean wantsVote) {
    var greetings = new LinkedHashMap<Peer, Greeting>();
    for (var other : directory.others()) {
      try {
        greetings.put(
            other, client.greet(other, folder.folderId(), rejoins, folder.rejoining(), wantsVote));
      } catch (IOException e) {
        LOG.debug("No greeting from {}: {}", other.id(), e.getMessage());
      }
    }
    return greetings;
  }

  private void refuseLost(Greeting greeting) throws IOException {
    if (greeting.knownFolderId().isEmpty() || knows(greeting) || folder.rejoining()) {
      return;
    }
    if (directory.current().recorded()) {
      throw new IOException(directory.lostDataMessage());
    }
    if (!rejoins) {
      throw new IOException(
          "The data directory %s is new or was emptied, but member %s has run before. Mount its disk, or correct --data. If the disk is lost, and 'stator cluster members' shows a leader, add --rejoin."
              .formatted(folder.path(), memberId));
    }
  }
}
