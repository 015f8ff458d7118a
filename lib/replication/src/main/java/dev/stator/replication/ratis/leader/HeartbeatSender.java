package dev.stator.replication.ratis.leader;

import dev.stator.replication.ratis.message.HeartbeatBatch;
import dev.stator.replication.ratis.message.HeartbeatBatch.Heartbeat;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the heartbeats of all idle groups to a peer in one {@link HeartbeatBatch}, from one thread
 * for each peer. Thread-safe.
 *
 * <p>An appender stops sending its own heartbeats only while its follower has accepted the latest
 * batch. It resumes as soon as its group is not idle, or a batch is rejected, fails or is slow. So
 * every change of state is left to Ratis's AppendEntries, and a peer of cluster version 1, which
 * refuses batches, gets ordinary heartbeats.
 */
public final class HeartbeatSender {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

  /** A batch is slow after a quarter of the interval. Followers wait for two intervals or more. */
  private static final int SLOW_DIVISOR = 4;

  /** One group's follower on the peer. No method may block, because other groups would wait. */
  public interface Member {
    /** Returns null unless the group is idle. */
    @Nullable Heartbeat heartbeat();

    void accepted(Heartbeat heartbeat, long sentNanos);

    /** Makes the appender send its own heartbeats until the next {@link #accepted}. */
    void release();
  }

  /** Sends a batch, and runs {@code meanwhile} repeatedly until the reply arrives. */
  public interface Transport {
    BitSet send(String peerId, List<Heartbeat> batch, Runnable meanwhile) throws IOException;
  }

  private record Peer(Set<Member> members, BackgroundLoop loop) {}

  private final Duration interval;
  private final Transport transport;
  private final Map<String, Peer> peers = new HashMap<>();

  public HeartbeatSender(Duration interval, Transport transport) {
    this.interval = interval;
    this.transport = transport;
  }

  public synchronized void add(String peerId, Member member) {
    peers.computeIfAbsent(peerId, this::start).members.add(member);
  }

  /** Ends the peer's thread with its last member. */
  public synchronized void remove(String peerId, Member member) {
    var peer = peers.get(peerId);
    if (peer != null && peer.members.remove(member) && peer.members.isEmpty()) {
      peers.remove(peerId);
      peer.loop.close();
    }
  }

  private Peer start(String peerId) {
    Set<Member> members = ConcurrentHashMap.newKeySet();
    var loop = new BackgroundLoop("heartbeats:" + peerId, () -> runRound(peerId, members));
    loop.start();
    return new Peer(members, loop);
  }

  private Duration runRound(String peerId, Set<Member> members) {
    long startNanos = System.nanoTime();
    var idle = new ArrayList<Member>();
    var heartbeats = new ArrayList<Heartbeat>();
    for (var member : members) {
      var heartbeat = member.heartbeat();
      if (heartbeat == null) {
        member.release();
      } else {
        idle.add(member);
        heartbeats.add(heartbeat);
      }
    }
    if (!idle.isEmpty()) {
      var accepted = send(peerId, heartbeats, idle, startNanos);
      for (int i = 0; i < idle.size(); i++) {
        if (accepted.get(i)) {
          idle.get(i).accepted(heartbeats.get(i), startNanos);
        } else {
          idle.get(i).release();
        }
      }
    }
    return interval.minusNanos(System.nanoTime() - startNanos);
  }

  private BitSet send(String peerId, List<Heartbeat> batch, List<Member> members, long startNanos) {
    try {
      return transport.send(
          peerId,
          batch,
          () -> {
            if (System.nanoTime() - startNanos > interval.toNanos() / SLOW_DIVISOR) {
              members.forEach(Member::release);
            }
          });
    } catch (IOException failed) {
      LOG.debug("{} did not accept a batch of heartbeats: {}", peerId, failed.toString());
      return new BitSet();
    }
  }
}
