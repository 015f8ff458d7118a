package dev.stator.rpc.relay;

import dev.stator.rpc.relay.RelayService.Ping;
import dev.stator.runtime.grpc.Tunnel;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the link to one server, and decides whether calls go through a relay. Only the link's own
 * thread probes; the other methods are thread-safe and never block.
 *
 * <p>Pings have their own connection, so that they do not wait behind large calls. While they fail
 * or are late, a second ping goes through a relay. Calls move to the relay if only that ping is
 * answered, or if it is repeatedly faster. They return after 64 good rounds, or when the relay
 * fails. This class repeats no call: those on the abandoned path fail, and their callers retry as
 * after any broken connection.
 *
 * <p>Every link of a busy cluster is late, and each tunnel costs a TLS handshake. A relay is
 * therefore tried only if its link is in a better state than this one, and tunnels are
 * rate-limited.
 */
final class PeerLink {
  static final int PROBE_CONNECTION = -1;

  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
  private static final Duration FIRST_TIMEOUT = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration CONFIRM_TIMEOUT = Duration.ofMillis(500);
  private static final Duration CONFIRM_MARGIN = CONFIRM_TIMEOUT.dividedBy(2);
  private static final int RELAY_TIMEOUTS_MAX = 3;

  /**
   * The time between the pings of an unused link that does not sleep, or to a server that is down.
   */
  private static final int IDLE_TICKS = 8;

  /** The grace period for calls on a slow direct link after a relay has taken over. */
  private static final int DIRECT_DRAIN_TICKS = 4;

  /** The delay before an unneeded tunnel closes, so that its calls can finish. */
  private static final int TUNNEL_DRAIN_TICKS = 60;

  private static final int TICKS_PER_TUNNEL = 20;
  private static final int TUNNEL_BURST = 4;

  private final PeerRoutes routes;
  private final String address;
  private final PingHistory history = new PingHistory();

  private volatile boolean used;
  private volatile @Nullable Runnable onUse;
  private volatile boolean degraded;
  private volatile boolean oftenLate;
  private volatile boolean prompt = true;
  private volatile boolean answering = true;
  private volatile @Nullable Detour active;
  private volatile @Nullable Fault fault;

  private @Nullable Detour candidate;
  private int nextRelay = ThreadLocalRandom.current().nextInt(1 << 16);
  private int relayTimeouts;
  private long tick;
  private long usedTick = -IDLE_TICKS;
  private long comparedTick;
  private long disconnectTick;
  private long nextTunnelTick = Long.MIN_VALUE;

  private record Detour(String relay, Tunnel tunnel) {}

  private record Fault(LinkProblem.Kind kind, long sinceNanos) {}

  PeerLink(PeerRoutes routes, String address) {
    this.routes = routes;
    this.address = address;
  }

  /** Returns the channel through a relay, or null if calls should go directly. */
  @Nullable ManagedChannel relayedChannel() {
    markUsed();
    var detour = active;
    return detour == null ? null : detour.tunnel.channel();
  }

  /** Whether a caller that has a choice should use another server. */
  boolean shouldAvoid() {
    if (degraded) {
      markUsed(); // so that the recovery is noticed soon
    }
    return degraded;
  }

  boolean isDegraded() {
    return degraded;
  }

  /** Whether another link should stop using this one for its relay. One lost ping is no reason. */
  boolean isPoorRelay() {
    markUsed();
    return active != null || oftenLate;
  }

  /** Whether this link is better than one that is silent, or than one that is only late. */
  boolean isBetterThan(boolean silent) {
    boolean better = silent ? answering : prompt;
    if (!better && silent) {
      markUsed(); // An unused link would not notice its recovery.
    }
    return better;
  }

  /** Reads first, so that request threads do not contend for the cache line. */
  private void markUsed() {
    if (!used) {
      used = true;
      var wake = onUse;
      if (wake != null) {
        wake.run();
      }
    }
  }

  /**
   * Returns whether the link is unused, and healthy or one of many, so that its next tick can wait.
   * If so, {@code wake} runs as soon as the link is used. Call this after {@link #tick}.
   */
  boolean trySleep(Runnable wake) {
    if (tick % IDLE_TICKS != 0
        || tick - usedTick < IDLE_TICKS
        || !(prompt || routes.hasManyLinks())
        || candidate != null) {
      return false;
    }
    onUse = wake; // before used is read, so that no use is missed
    return !used;
  }

  @Nullable LinkProblem problem() {
    var current = fault;
    var detour = active;
    return current == null
        ? null
        : new LinkProblem(
            routes.nameOf(address),
            address,
            current.kind,
            detour == null ? null : routes.nameOf(detour.relay),
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - current.sinceNanos));
  }

  /** Runs a round of pings if one is due. Blocks until they end. */
  void tick() {
    tick += onUse == null ? 1 : IDLE_TICKS; // A sleep counts as one idle interval.
    onUse = null;
    if (used) {
      used = false;
      usedTick = tick;
    }
    if (tick == disconnectTick && active != null) {
      routes.channels.disconnect(address);
    }
    if (isDue()) {
      probe();
    }
    if (tick - comparedTick > TUNNEL_DRAIN_TICKS) {
      closeTunnel();
    }
  }

  private boolean isDue() {
    if (active != null) {
      return true;
    }
    boolean inUse = tick - usedTick < IDLE_TICKS;
    boolean down = history.failuresInARow() > IDLE_TICKS;
    return (!down && (tick == usedTick || (inUse && history.isSuspect())))
        || (tick % IDLE_TICKS == 0 && (inUse || routes.probesIdleLinks));
  }

  private void probe() {
    var channel = routes.channels.to(address, PROBE_CONNECTION);
    if (active == null && !history.isSuspect()) {
      record(ping(channel, FIRST_TIMEOUT).join(), null);
      degraded = history.isDegraded();
      if (history.failuresInARow() == 0) {
        return;
      }
    }
    var detour = detourToCompare();
    var direct = ping(channel, TIMEOUT);
    var relayed = detour == null ? null : ping(detour.tunnel.channel(), TIMEOUT).join();
    record(direct.join(), relayed);
    if (Thread.currentThread().isInterrupted()) {
      return;
    }
    if (detour != null && relayed != null) {
      choosePath(detour, relayed);
    }
    degraded = active != null || history.isDegraded();
    updateFault();
  }

  private void record(Ping direct, @Nullable Ping relayed) {
    history.add(direct, relayed);
    answering = direct.answered();
    prompt = history.isPrompt();
    oftenLate = history.isOftenLate();
  }

  private @Nullable Detour detourToCompare() {
    if (routes.hasManyLinks() && active == null && tick - usedTick >= IDLE_TICKS) {
      return null; // Losing a zone must not open a tunnel for each of its unused links.
    }
    var relays = routes.relaysFor(address, !answering);
    if (!relays.isEmpty() && tick >= nextTunnelTick && !Thread.currentThread().isInterrupted()) {
      if (candidate != null
          && routes.isPoorRelay(candidate.relay)
          && !relays.contains(candidate.relay)) {
        closeTunnel();
      }
      if (candidate == null) {
        openTunnel(relays.get(Math.floorMod(nextRelay++, relays.size())));
      }
    }
    if (relays.isEmpty() && active == null) {
      return null;
    }
    comparedTick = tick;
    return candidate;
  }

  private CompletableFuture<Ping> ping(Channel channel, Duration timeout) {
    return routes.service.ping(channel, CallOptions.DEFAULT, timeout.plus(history.bestRoundTrip()));
  }

  private void choosePath(Detour detour, Ping relayed) {
    if (!relayed.answered()) {
      if (!relayed.timedOut() || ++relayTimeouts >= RELAY_TIMEOUTS_MAX) {
        closeTunnel();
      }
      return;
    }
    relayTimeouts = 0;
    if (active != null) {
      if (history.hasRecovered()) {
        active = null;
        LOG.info("Calls to {} use the direct link again", routes.nameOf(address));
      }
    } else if (history.failuresInARow() > 0 && isCut(detour, relayed)) {
      activate(detour);
      routes.channels.disconnect(address);
    } else if (history.isRelayFaster()) {
      activate(detour);
      disconnectTick = tick + DIRECT_DRAIN_TICKS;
    }
  }

  /**
   * Tries the callers' own connection, because the server may just have started or resumed. A
   * server that stalls meanwhile must not lose its connections. So the link counts as cut only if a
   * later ping through the relay is answered well before the direct one times out.
   */
  private boolean isCut(Detour detour, Ping relayed) {
    var channel = routes.channels.to(address);
    channel.resetConnectBackoff();
    var timeout = CONFIRM_TIMEOUT.plusNanos(relayed.nanos());
    var direct = routes.service.ping(channel, CallOptions.DEFAULT.withWaitForReady(), timeout);
    var later = ping(detour.tunnel.channel(), TIMEOUT);
    if (direct.join().answered()) {
      return false;
    }
    var overtaking = later.join();
    return overtaking.answered() && overtaking.nanos() < timeout.minus(CONFIRM_MARGIN).toNanos();
  }

  private void activate(Detour detour) {
    active = detour;
    LOG.warn(
        "The direct link to {} at {} is {}, so calls go through {}. Check the network and firewalls between the two machines.",
        routes.nameOf(address),
        address,
        history.failuresInARow() > 0 ? "down" : "slow",
        routes.nameOf(detour.relay));
  }

  private void updateFault() {
    var before = fault;
    long sinceNanos = before == null ? System.nanoTime() : before.sinceNanos;
    if (history.isUnreachable()) {
      fault = new Fault(LinkProblem.Kind.UNREACHABLE, sinceNanos);
      if (before == null && active == null) {
        LOG.warn(
            "{} at {} does not answer, directly or through its peers. Run 'stator cluster status'.",
            routes.nameOf(address),
            address);
      }
    } else if (active != null && history.isRelayFaster()) {
      fault = new Fault(LinkProblem.Kind.SLOW, sinceNanos);
    } else if (before != null) {
      fault = null;
      LOG.info("{} at {} answers again", routes.nameOf(address), address);
    }
  }

  private void openTunnel(String relay) {
    nextTunnelTick =
        Math.max(nextTunnelTick, tick - (TUNNEL_BURST - 1L) * TICKS_PER_TUNNEL) + TICKS_PER_TUNNEL;
    var carrier = routes.channels.to(relay);
    var tunnel =
        routes.channels.tunnel(
            address, received -> routes.service.dial(carrier, address, received));
    candidate = new Detour(relay, tunnel);
  }

  void closeTunnel() {
    if (candidate != null) {
      active = null;
      candidate.tunnel.close();
      candidate = null;
      relayTimeouts = 0;
    }
  }
}
