package dev.stator.router.delivery.global.link;

import dev.stator.model.global.Replica;
import dev.stator.model.global.link.Link;
import dev.stator.model.global.link.MembershipRules;
import dev.stator.model.global.link.ReplicationState;
import dev.stator.model.settings.ReplicationSettings;
import dev.stator.proto.recovery.CopyBack;
import dev.stator.router.delivery.feed.FeedFollower;
import dev.stator.router.delivery.global.LocalReplica;
import dev.stator.router.delivery.global.link.copy.CopyLimits;
import dev.stator.router.delivery.global.link.rpc.LinkClient;
import dev.stator.router.delivery.global.link.rpc.LinkService;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import io.prometheus.client.CollectorRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A router's part in replication. It starts no thread until the cluster has a global table. */
public final class RouterLinks implements Links, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouterLinks.class);
  private static final Duration DELIVERY_WAIT = Duration.ofSeconds(3);

  /** The request ID of a replica that refuses writes. Its cut-off includes its last write. */
  private static final long CLOSED = 0;

  private record CutOff(long requestId, long version) {}

  private final LinkParts parts;
  private final LinkSupervisor supervisor;

  /** For the senders of leaving replicas, the version that they must deliver. */
  private final Map<FeedFollower, CutOff> cutOffs =
      Collections.synchronizedMap(new WeakHashMap<>());

  private @Nullable BackgroundLoop loop;
  private boolean closed;

  private RouterLinks(LinkParts parts) {
    this.parts = parts;
    this.supervisor = new LinkSupervisor(parts);
  }

  public static RouterLinks start(LinkServices services, CollectorRegistry registry) {
    var states = new StateStore(services.properties());
    var copyLimits =
        new CopyLimits(services.memory(), () -> ReplicationSettings.COPY_RATE.get(states.image()));
    var client = new LinkClient(services.channels());
    var links =
        new RouterLinks(
            new LinkParts(
                services, states, client, copyLimits, new LinkMetrics(registry, System::nanoTime)));
    services.tables().listen(links::wake);
    services
        .map()
        .addListener(image -> {
          if (StateStore.hasStates(image)) {
            links.wake();
          }
        });
    return links;
  }

  public List<Finding> findings() {
    return parts.metrics().findings();
  }

  private synchronized void wake() {
    if (loop != null) {
      loop.wake();
    } else if (!closed) {
      var services = parts.services();
      loop =
          LinkTask.start(
              "update the replication of global tables",
              _ -> {
                var receiver = new ChangeReceiver(parts);
                services.regionServices().register(new LinkService(receiver, services.memory()));
                return supervisor;
              });
    }
  }

  @Override
  public boolean isReady(LocalReplica replica) {
    var state = parts.states().read(ReplicaKey.of(replica));
    return state != null && state.ready();
  }

  @Override
  public boolean hasShippedAll(LocalReplica replica) {
    return hasShipped(replica, parts.states().read(ReplicaKey.of(replica)), CLOSED);
  }

  @Override
  public boolean canDisassociate(LocalReplica replica, long requestId) {
    var image = parts.states().image();
    var state = parts.states().read(image, ReplicaKey.of(replica));
    if (state == null
        || !CopyBack.ofTable(image.propertySet(), replica.table()).isEmpty()
        || !hasShipped(replica, state, requestId)) {
      return false;
    }
    try {
      var regions = replica.peers().stream().map(Replica::region).toList();
      var peers = parts.client().states(replica.global().id(), regions);
      return MembershipRules.hasAllCopies(state, peers);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private boolean hasShipped(
      LocalReplica replica, @Nullable ReplicationState state, long requestId) {
    var key = ReplicaKey.of(replica);
    boolean shipped = true;
    for (var peer : replica.peers()) {
      if (peer.status().isStaying()) {
        var link = state == null ? null : state.link(peer.region());
        shipped &=
            state != null
                && link != null
                && link.peer().incarnation() == peer.incarnation()
                && link.isFollowing()
                && isDrained(sender(key, state, link), requestId);
      }
    }
    return shipped;
  }

  private boolean isDrained(@Nullable FeedFollower sender, long requestId) {
    if (sender == null) {
      return false;
    }
    try {
      var cutOff = cutOffs.get(sender);
      if (cutOff == null || cutOff.requestId() != requestId) {
        cutOff = new CutOff(requestId, sender.currentVersion());
        cutOffs.put(sender, cutOff);
      }
      return sender.status().deliveredVersion() >= cutOff.version();
    } catch (IOException e) {
      LOG.debug("Cannot read the version of a leaving replica", e);
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public boolean hasDeliveredEarlierWrites(LocalReplica replica) {
    var key = ReplicaKey.of(replica);
    var state = parts.states().read(key);
    if (state == null || state.links().size() != replica.peers().size()) {
      return false;
    }
    try {
      for (var link : state.links()) {
        var sender = link.isFollowing() ? sender(key, state, link) : null;
        if (sender == null || !sender.awaitDelivered(DELIVERY_WAIT)) {
          return false;
        }
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public int copiedPercent(LocalReplica replica, String peer) {
    var state = parts.states().read(ReplicaKey.of(replica));
    var link = state == null ? null : state.link(peer);
    return link == null ? 0 : link.copiedPercent();
  }

  @Override
  public List<LinkStatus> status(LocalReplica replica) throws InterruptedException {
    var key = ReplicaKey.of(replica);
    var state = parts.states().read(key);
    if (state == null) {
      return List.of();
    }
    var statuses = new ArrayList<LinkStatus>();
    for (var link : state.links()) {
      String region = link.peer().region();
      var sender = sender(key, state, link);
      var feed = sender == null ? null : sender.status();
      var meters = parts.metrics().link(replica.table().name(), region);
      statuses.add(
          new LinkStatus(
              region,
              link.phase(),
              link.copiedPercent(),
              parts.services().regions().isReachable(region),
              feed == null || !feed.complete() ? null : feed.backlogBytes(),
              feed == null || !feed.complete() ? null : feed.backlogAge().toMillis(),
              meters.latencyMillis(System.currentTimeMillis()),
              meters.conflicts()));
    }
    return List.copyOf(statuses);
  }

  private @Nullable FeedFollower sender(ReplicaKey key, ReplicationState state, Link link) {
    return supervisor.sender(ChangeSender.Id.of(key, state, link));
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (loop != null) {
      loop.close();
    }
  }
}
