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
 * again once it has caught up. With --auto-rejoin, an empty member that finds a leader starts a
 * {@link Rejoin} instead; docs/internals/rejoin.md explains why that is safe.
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
  private final boolean autoRejoins;
  private final Founding founding;
  private volatile @Nullable String waitsBecause;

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
   * @param autoRejoins whether it starts a {@link Rejoin} on finding a leader, or else forms a
   *     group
   */
  MemberAdmission(
      MemberFolder folder,
      MemberDirectory directory,
      MemberClient client,
      boolean rejoins,
      boolean autoRejoins,
      Founding founding) {
    this.founding = founding;
    this.folder = folder;
    this.memberId = directory.selfId();
    this.directory = directory;
    this.client = client;
    this.rejoins = (rejoins || folder.joins()) && !folder.started();
    this.autoRejoins = autoRejoins && !this.rejoins;
  }

  /** Whether {@link #await} returns at once. */
  boolean granted() {
    boolean waits = founding.awaitsRestore().getAsBoolean();
    return folder.started()
        || folder.restored()
        || (!rejoins && !waits && directory.others().isEmpty());
  }

  /**
   * Waits until this member may open its log, or must rejoin first.
   *
   * @return the control plane to rejoin, or null
   * @throws IOException if it must not vote because its disk was lost
   */
  @Nullable Rejoin await() throws IOException, InterruptedException {
    if (rejoins) {
      // Record this before contacting the others, so that this directory can never bootstrap a
      // group.
      folder.noteJoins();
    }
    var rejoin = founding.awaitsRestore().getAsBoolean() ? awaitRestore() : awaitOthers();
    waitsBecause = null;
    return rejoin;
  }

  private @Nullable Rejoin awaitOthers() throws IOException, InterruptedException {
    long delayStartNanos = System.nanoTime();
    boolean allAnswered = false;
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
      report(conflict == null ? findObstacle(greetings) : conflict, round);
      for (var greeting : greetings) {
        if (!(rejoins && greeting.leads() && knows(greeting))) {
          refuseLost(greeting);
        }
        if (greeting.leads()
            && !listsOthers(greeting)
            && (!folder.rejoining() || isLearner(greeting))) {
          return enter(greeting);
        }
      }
      if (autoRejoins && !allAnswered) {
        // A member that this one could not reach may not have been reached by the nodes either.
        delayStartNanos = System.nanoTime();
      }
      allAnswered = greetings.size() == others.size();
      if (!rejoins
          && waitsBecause == null
          && System.nanoTime() - delayStartNanos >= founding.delay().toNanos()
          && allAnswered
          && greetings.stream().allMatch(Greeting::fresh)) {
        return null;
      }
      if (round % 50 == 0 && waitsBecause == null) {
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
    return null;
  }

  /**
   * Follows a leader's reply. An automatic rejoin does not rely on the leader's record, because a
   * founding member votes before its directory is recorded. After a restore, no member does.
   */
  private @Nullable Rejoin enter(Greeting leader) throws IOException {
    if (autoRejoins && (leader.generation() == 0 || !knows(leader))) {
      LOG.info("{} has no data, and joins cluster {} as a learner", memberId, leader.clusterId());
      return new Rejoin(leader.clusterId(), leader.generation(), directory.current());
    }
    folder.noteAdmitted(leader.generation());
    return null;
  }

  /** Returns why this member, whose log is not open, may need an operator, or null. */
  @Nullable String waitsBecause() {
    return waitsBecause;
  }

  private void report(@Nullable String reason, int round) {
    if (reason != null && (!reason.equals(waitsBecause) || round % 300 == 0)) {
      LOG.warn("{} cannot start: {}", memberId, reason);
    }
    waitsBecause = reason;
  }

  /** Returns why this member can neither enter a cluster nor form one, or null. */
  private @Nullable String findObstacle(Collection<Greeting> greetings) {
    String refusal = findRefusal(greetings);
    if (refusal != null || greetings.stream().anyMatch(Greeting::leads)) {
      return refusal;
    }
    String cluster =
        greetings.stream()
            .map(Greeting::clusterId)
            .filter(id -> !id.isEmpty())
            .findFirst()
            .orElse(null);
    if (cluster != null) {
      return "this member has no data, and needs a leader of cluster %s. Start the other members, and mount their disks. If most members have lost their data, see docs/operate/recovery/metadata.md."
          .formatted(cluster);
    }
    String calling = founding.callingCluster().get();
    return calling == null
        ? null
        : "this member has no data, and forms no cluster while processes of cluster %s call it. Mount the members' disks, and start the other members. If most members have lost their data, see docs/operate/recovery/metadata.md. To start a new cluster, stop those processes."
            .formatted(calling);
  }

  private static @Nullable String findRefusal(Collection<Greeting> greetings) {
    return greetings.stream()
        .map(Greeting::refusal)
        .filter(refusal -> !refusal.isEmpty())
        .findFirst()
        .orElse(null);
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
  private @Nullable Rejoin awaitRestore() throws IOException, InterruptedException {
    LOG.info("{} has no data and waits for 'stator metadata restore'", memberId);
    for (int round = 0; !folder.restored(); round++) {
      var greetings = greetings(false);
      report(findRefusal(greetings), round);
      for (var greeting : greetings) {
        if (greeting.leads() && !(autoRejoins && listsOthers(greeting))) {
          refuseLost(greeting);
          return enter(greeting);
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return null;
  }

  /** A leader of an earlier release can record a new directory without taking the vote away. */
  private boolean isLearner(Greeting greeting) {
    return knows(greeting) && !greeting.votes();
  }

  private boolean knows(Greeting greeting) {
    return greeting.knownFolderId().equals(folder.folderId());
  }

  /**
   * Asks the leader for a vote until this member has one.
   *
   * @param followsAsVoter whether this member's own log agrees, so that the leader has not given
   *     the vote to another process with this ID
   */
  void awaitVote(BooleanSupplier leads, BooleanSupplier followsAsVoter)
      throws InterruptedException {
    while (!leads.getAsBoolean()
        && !(greetings(true).stream().anyMatch(greeting -> greeting.leads() && greeting.votes())
            && followsAsVoter.getAsBoolean())) {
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
            other,
            autoRejoins
                ? client.askToRejoin(other, folder.folderId())
                : client.greet(other, folder.folderId(), rejoins, folder.rejoining(), wantsVote));
      } catch (IOException e) {
        LOG.debug("No greeting from {}: {}", other.id(), e.getMessage());
      }
    }
    return greetings;
  }

  private void refuseLost(Greeting greeting) throws IOException {
    if (greeting.knownFolderId().isEmpty()
        || knows(greeting)
        || folder.rejoining()
        || autoRejoins) {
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
