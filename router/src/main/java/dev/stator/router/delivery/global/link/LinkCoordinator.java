package dev.stator.router.delivery.global.link;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.global.Replica;
import dev.stator.model.global.link.DataHistory;
import dev.stator.model.global.link.FloorRules;
import dev.stator.model.global.link.Link;
import dev.stator.model.global.link.MembershipRules;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.key.KeyRange;
import dev.stator.model.settings.ReplicationSettings;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.router.delivery.feed.FeedFollower;
import dev.stator.router.delivery.feed.FeedStatus;
import dev.stator.router.delivery.global.LocalReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances one replica's {@link ReplicationState}: it adopts members, registers consumers, runs
 * copies and raises the floor. Used by one thread.
 *
 * <p>One router coordinates each replica, but two may overlap. Each step is therefore idempotent,
 * and its result is stored only if the state that it started from is still current.
 */
final class LinkCoordinator implements LinkTask.Work {
  private static final Logger LOG = LoggerFactory.getLogger(LinkCoordinator.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration COPY_CHECKPOINT_INTERVAL = Duration.ofSeconds(5);

  private final LinkParts parts;
  private final LinkServices services;
  private final ReplicaKey key;
  private final String tableName;
  private final Function<ChangeSender.Id, @Nullable FeedFollower> senders;
  private final PartitionLimits limits;
  private final Copies copies;

  private Map<String, ReplicationState> peers = Map.of();
  private long checkpointAtNanos = System.nanoTime();
  private long cleanedAtNanos = System.nanoTime();

  /**
   * @param wake starts the next round at once
   */
  LinkCoordinator(
      LinkParts parts,
      LocalReplica replica,
      Function<ChangeSender.Id, @Nullable FeedFollower> senders,
      Runnable wake) {
    this.parts = parts;
    this.services = parts.services();
    this.key = ReplicaKey.of(replica);
    this.tableName = replica.table().name();
    this.senders = senders;
    this.limits = new PartitionLimits(services.storage());
    this.copies = new Copies(parts, key, wake);
  }

  @Override
  public LinkTask.Next round() throws IOException, InterruptedException {
    // In this order, the record is at least as new as the one that the state was computed from.
    var state = parts.states().read(key);
    var replica = services.tables().replica(key.globalId());
    if (replica == null || !ReplicaKey.of(replica).equals(key)) {
      return LinkTask.Next.SOON;
    }
    var regions = replica.peers().stream().map(Replica::region).toList();
    peers = parts.client().states(key.globalId(), regions);
    var adopted = adopt(replica, state);
    if (state == null || !adopted.equals(state)) {
      return store(state, adopted);
    }
    var table = replica.table();
    var feeds = readFeeds(state);
    limits.applyFenceAndMinimumStamp(table.schema(), state);
    // A copy-back keeps outdated batches from a refilled partition until the fence has reached it.
    parts.states().advanceCopyBacks(key, table, state.fence(), peers);
    var next = updateConsumers(table, state, feeds);
    if (next.equals(state)) {
      next = MembershipRules.join(updateCopies(table.schema(), state), peers);
    }
    if (!next.equals(state)) {
      return store(state, next);
    }
    copies.relay(table.schema(), state, peers);
    var interval = ReplicationSettings.CLEANUP_INTERVAL.get(parts.states().image());
    if (System.nanoTime() - cleanedAtNanos >= interval.toNanos()) {
      cleanedAtNanos = System.nanoTime();
      dropTombstones(table.schema(), state, feeds);
    }
    // An outage can last long, and would otherwise make every table poll quickly.
    boolean outage = !regions.stream().allMatch(services.regions()::isReachable);
    return outage || isSettled(table, state)
        ? new LinkTask.Next.After(interval.compareTo(POLL_INTERVAL) < 0 ? interval : POLL_INTERVAL)
        : LinkTask.Next.SOON;
  }

  private ReplicationState adopt(LocalReplica replica, @Nullable ReplicationState stored) {
    long now = System.currentTimeMillis();
    var image = parts.states().image();
    var history = DataHistory.of(image, replica.table().schema());
    var state =
        stored != null
            ? stored
            : MembershipRules.initial(replica.self().region(), key.incarnation(), history, now);
    var checked = MembershipRules.checkHistory(state, history, peers, now);
    for (var copy : CopyBack.ofTable(image.propertySet(), replica.table())) {
      if (copy.needsGeneration(image, checked)) {
        checked =
            MembershipRules.startGeneration(
                checked, history, Objects.requireNonNull(copy.generation()), now);
      }
    }
    if (!checked.equals(state)) {
      LOG.warn(
          "Global table {} may have lost data in a recovery or restore. It is copied again from and to all regions",
          tableName);
    }
    return MembershipRules.adopt(checked, replica.global().replicaSet(), peers, now);
  }

  /** Returns the feed's status by peer region, for the links that have a consumer. */
  private Map<String, FeedStatus> readFeeds(ReplicationState state) throws InterruptedException {
    var feeds = new HashMap<String, FeedStatus>();
    for (var link : state.links()) {
      String region = link.peer().region();
      var sender = senders.apply(ChangeSender.Id.of(key, state, link));
      if (sender != null) {
        feeds.put(region, sender.status());
      }
      parts.metrics().link(tableName, region).state(peers.containsKey(region), feeds.get(region));
    }
    return feeds;
  }

  private ReplicationState updateConsumers(
      TableRecord table, ReplicationState state, Map<String, FeedStatus> feeds)
      throws IOException, InterruptedException {
    for (String consumer : state.retiredConsumers()) {
      services.feed().remove(key.tableId(), consumer);
    }
    var next = state.withoutRetiredConsumers();
    for (var link : state.links()) {
      var member = link.peer();
      var feed = feeds.get(member.region());
      var peer = peers.get(member.region());
      if (feed != null && feed.gap() != null) {
        LOG.warn(
            "Replication of global table {} to {} has a gap, and continues with a copy: {}",
            tableName,
            member.region(),
            feed.gap());
        next = next.with(Link.starting(member));
      } else if (!link.isRegistered() && peer != null && peer.self().equals(member)) {
        // The consumer of a peer that does not answer would only overflow again.
        var subscription = services.feed().register(table, member.consumerName(), false);
        var registered = link.registered(subscription.version());
        // A new replica thereby does not copy its peers' items back to them.
        boolean nothingToCopy = !state.hasJoined() && isEmpty(table.schema());
        next = next.with(nothingToCopy ? registered.copied(Link.ALL_SEGMENTS) : registered);
      }
    }
    return next;
  }

  private boolean isEmpty(TableSchema table) {
    var page = services.storage().scan(table, KeyRange.ALL, 0, 1);
    while (page.changes().isEmpty() && page.resume() != null) {
      page = services.storage().scan(table, new KeyRange(page.resume(), null), 0, 1);
    }
    return page.changes().isEmpty();
  }

  private ReplicationState updateCopies(TableSchema table, ReplicationState state) {
    var next = copies.update(table, state, peers);
    boolean completed =
        next.links().stream().anyMatch(link -> link.isFollowing() && !state.links().contains(link));
    if (!completed && System.nanoTime() - checkpointAtNanos < COPY_CHECKPOINT_INTERVAL.toNanos()) {
      return state;
    }
    checkpointAtNanos = System.nanoTime();
    return next;
  }

  private void dropTombstones(
      TableSchema table, ReplicationState state, Map<String, FeedStatus> feeds) {
    var delivered = new HashMap<String, Long>();
    feeds.forEach((region, feed) -> delivered.put(region, feed.deliveredVersion()));
    var next = FloorRules.advance(state, delivered, peers);
    boolean stored = next.equals(state) || parts.states().replace(key, state, next);
    // A partition that does not answer may be recovered next. It must then keep its old floor, or
    // it would ignore the copies that repair it.
    boolean intact =
        feeds.size() == state.links().size()
            && feeds.values().stream().allMatch(FeedStatus::complete);
    long floor = stored && intact ? next.watermarks().floor() : 0;
    parts.metrics().tombstones(tableName, limits.applyFloor(table, floor));
  }

  private boolean isSettled(TableRecord table, ReplicationState state) {
    return state.ready()
        && CopyBack.ofTable(parts.states().image().propertySet(), table).isEmpty()
        && state.links().stream().allMatch(Link::isFollowing)
        && peers.size() == state.links().size()
        && peers.values().stream().allMatch(peer -> peer.membership().equals(state.membership()));
  }

  private LinkTask.Next store(@Nullable ReplicationState expected, ReplicationState next) {
    return parts.states().replace(key, expected, next) ? LinkTask.Next.NOW : LinkTask.Next.SOON;
  }

  @Override
  public void close() {
    copies.close();
    parts.metrics().removeGauges(tableName);
  }
}
