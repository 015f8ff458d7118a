package dev.stator.rpc.directory;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.stator.proto.wire.PeerCountersMessage;
import dev.stator.proto.wire.StoredDirectoryCounters;
import dev.stator.runtime.file.DamagedFileException;
import dev.stator.runtime.file.DurableFile;
import dev.stator.runtime.file.MirroredFile;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.lifecycle.BackgroundLoop;
import dev.stator.runtime.security.connection.ThrottledWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The counters that show whether a data directory is an old copy of itself. Thread-safe.
 *
 * <p>Storage nodes and control plane members are each other's peers. A directory has one counter
 * for each peer, and records the highest counter that the peer has sent. A counter rises about once
 * a second, and is sent only once it is durable. So a peer can have seen a higher value only if the
 * directory has been replaced by an earlier version.
 *
 * <p>A counter rises only after it has been compared with its peer's record. An old copy therefore
 * cannot overtake the record of a peer that is down, however long it runs.
 *
 * <p>A directory is unchecked from its start until all its peers have answered, because the one
 * that is down may be the only one with a later record.
 *
 * <p>An old copy is marked as outdated until its replicas are repaired. The write that stores the
 * mark also raises all counters above every record, so that the copy is detected once.
 */
public final class DirectoryCounters implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryCounters.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration WARNING_PERIOD = Duration.ofHours(1);
  private static final String MANUAL = "docs/operate/recovery/old-copy.md";

  /** More than a counter rises in a century. */
  private static final long JUMP = 1L << 32;

  /** A repaired replica may have applied a split whose child is not open or in the map yet. */
  static final int REPAIRED_ROUNDS = 5;

  /** A member of a large cluster checks its directory with this many nodes. */
  static final int WITNESSES_MAX = 9;

  /** These limit the counters to a few megabytes. */
  private static final int PEERS_MAX = 4096;

  private static final int PEER_CHARS_MAX = 512;

  /** The Raft replicas in a directory. */
  public interface Voters {
    /** See {@code RatisReplication.setLogsOutdated}. */
    void setLogsOutdated(boolean outdated);

    /** See {@code RatisReplication.setLogsUnchecked}. */
    void setLogsUnchecked(boolean unchecked);

    /** Returns the number of the directory's peers, or {@link Integer#MAX_VALUE} if unknown. */
    int peerCount();

    /** Whether all replicas that the process should have are open, and vote as usual. */
    boolean areRepaired();

    /** Whether the cluster has several nodes. Otherwise the counters stay as they are. */
    boolean areReplicated();
  }

  private final Path directory;
  private final MirroredFile file;
  private final boolean fsync;
  private final BackgroundLoop loop = new BackgroundLoop("directory-counters", this::runRound);
  private final ThrottledWarning writeFailures = new ThrottledWarning(LOG);

  /** Held during a write, for which calls from peers do not wait. */
  private final Object writeLock = new Object();

  private final SequencedMap<String, PeerCountersMessage> peers = new LinkedHashMap<>();
  private final Set<String> compared = new HashSet<>();
  private final long startedNanos = System.nanoTime();

  /** When this process first heard from each peer. */
  private final Map<String, Long> firstHeardNanos = new HashMap<>();

  /** The peers that have been compared since the start. */
  private final Set<String> witnesses = new HashSet<>();

  private volatile StoredDirectoryCounters stored;
  private volatile @Nullable Voters voters;
  private volatile Runnable afterWrite = () -> {};
  private volatile boolean outdated;
  private volatile long warnUntilNanos = System.nanoTime();
  private boolean comparedOrLogged;
  private long ownMin;
  private int repairedRounds;

  /**
   * Reads the counters of a directory that the caller has locked.
   *
   * @param directoryId changes whenever the directory is emptied
   */
  public DirectoryCounters(Path directory, String directoryId, boolean fsync) throws IOException {
    this.directory = directory;
    this.file = MirroredFile.of(directory.resolve("counters"));
    this.fsync = fsync;
    if (fsync && file.exists()) {
      DurableFile.fsync(directory); // a killed process may have left its last rename unsynced
    }
    this.stored = read(file, directoryId);
    this.outdated = stored.getOutdated();
    this.ownMin = stored.getOwnMin();
    stored.getPeersList().forEach(peer -> peers.put(peer.getDirectoryId(), peer));
  }

  private static StoredDirectoryCounters read(MirroredFile file, String directoryId)
      throws IOException {
    try {
      var found = StoredDirectoryCounters.parseFrom(file.exists() ? file.read() : new byte[0]);
      if (found.getDirectoryId().equals(directoryId)) {
        return found;
      }
    } catch (DamagedFileException | InvalidProtocolBufferException e) {
      LOG.warn("{} is damaged, so the directory is treated as an old copy. Check the disk", file);
    }
    return StoredDirectoryCounters.newBuilder().setDirectoryId(directoryId).build();
  }

  /** Call before any replica opens. */
  public void start(Voters replicas) {
    attach(replicas);
    loop.startAfter(INTERVAL);
  }

  synchronized void attach(Voters replicas) {
    voters = replicas;
    replicas.setLogsUnchecked(true);
    if (outdated) {
      LOG.warn("{} is an old copy that is not repaired yet. See {}", directory, MANUAL);
      replicas.setLogsOutdated(true);
    }
  }

  void afterWrite(Runnable listener) {
    afterWrite = listener;
  }

  /** Returns the durable state, which is all that peers may learn of the own counters. */
  StoredDirectoryCounters stored() {
    return stored;
  }

  /** Returns a directory's counters for one of its peers. */
  static PeerCountersMessage forPeer(StoredDirectoryCounters counters, String peerId) {
    var peer =
        counters.getPeersList().stream()
            .filter(each -> each.getDirectoryId().equals(peerId))
            .findFirst()
            .orElse(PeerCountersMessage.getDefaultInstance());
    return peer.toBuilder().setOwn(Math.max(peer.getOwn(), counters.getOwnMin())).build();
  }

  long own(String peerId) {
    return forPeer(stored, peerId).getOwn();
  }

  synchronized long seen(String peerId) {
    return peers.getOrDefault(peerId, PeerCountersMessage.getDefaultInstance()).getSeen();
  }

  /** Records a peer's counter, unless it has sent a higher one. */
  synchronized void record(String peerId, String address, long counter) {
    if (peerId.length() + address.length() > PEER_CHARS_MAX) {
      throw new IllegalArgumentException("The directory's ID or address is too long");
    }
    var peer = PeerCountersMessage.newBuilder().setDirectoryId(peerId).setAddress(address);
    peers.putLast(peerId, peer.setSeen(Math.max(counter, seen(peerId))).build());
    firstHeardNanos.putIfAbsent(peerId, System.nanoTime());
    if (peers.size() > PEERS_MAX) {
      String oldest = peers.pollFirstEntry().getKey();
      compared.remove(oldest);
      firstHeardNanos.remove(oldest);
    }
  }

  /** Returns how long ago this process first heard from a peer, or 0. */
  synchronized long knownMillis(String peerId) {
    long now = System.nanoTime();
    return TimeUnit.NANOSECONDS.toMillis(now - firstHeardNanos.getOrDefault(peerId, now));
  }

  /** Classifies an answer by the peer's {@link #knownMillis} of this directory. */
  CounterCalls.Answer classify(long knownMillis) {
    return TimeUnit.MILLISECONDS.toNanos(knownMillis) > System.nanoTime() - startedNanos
        ? CounterCalls.Answer.RUNNING_PEER
        : CounterCalls.Answer.RESTARTED_PEER;
  }

  /** Compares a peer's record of this directory, and restricts all votes if it is ahead. */
  synchronized void compare(String peerId, long seenByPeer) {
    comparedOrLogged |= peers.containsKey(peerId);
    if (seenByPeer > Math.max(own(peerId), ownMin)) {
      markOutdated();
      ownMin = seenByPeer + JUMP;
      loop.wake();
    } else if (peers.containsKey(peerId)) {
      compared.add(peerId);
    }
    if (witnesses.size() < WITNESSES_MAX) {
      witnesses.add(peerId);
    }
  }

  /** Logs once that no peer has answered. That is normal while a whole cluster starts. */
  synchronized void logIfNotCompared() {
    if (!comparedOrLogged && !outdated && stored.getPeersCount() > 0) {
      comparedOrLogged = true;
      LOG.info(
          "Cannot check yet whether {} is an old copy, because no process with a record of it has answered. If it was restored from a snapshot or backup, see {}",
          directory,
          MANUAL);
    }
  }

  /** Restricts all votes, without raising a counter. */
  public synchronized void markOutdated() {
    repairedRounds = 0;
    if (!outdated) {
      outdated = true;
      LOG.error(
          "{} is an old copy: other processes have seen a later state of this directory. It may lack acknowledged writes, so its replicas do not vote until all other replicas have answered. See {}",
          directory,
          MANUAL);
    }
    if (voters != null) {
      voters.setLogsOutdated(true);
    }
  }

  public boolean isOutdated() {
    return outdated;
  }

  /** Raises the counters that have been compared, and saves all changes. */
  Duration runRound() {
    var replicas = Objects.requireNonNull(voters);
    if (hasWitnesses(replicas.peerCount())) {
      replicas.setLogsUnchecked(false);
    }
    if (outdated) {
      checkRepair(replicas, replicas.areRepaired());
    }
    if (outdated || stored.getOutdated() || replicas.areReplicated()) {
      write(next());
    }
    return INTERVAL;
  }

  private synchronized boolean hasWitnesses(int peerCount) {
    return witnesses.size() >= Math.min(peerCount, WITNESSES_MAX);
  }

  private synchronized void checkRepair(Voters replicas, boolean repaired) {
    repairedRounds = repaired ? repairedRounds + 1 : 0;
    if (repairedRounds >= REPAIRED_ROUNDS) {
      warnUntilNanos = System.nanoTime() + WARNING_PERIOD.toNanos();
      outdated = false;
      replicas.setLogsOutdated(false);
      LOG.info("All replicas in {} vote as usual again", directory);
    }
  }

  private synchronized StoredDirectoryCounters next() {
    var next = stored.toBuilder().clearPeers().setOwnMin(ownMin).setOutdated(outdated);
    peers.forEach((id, peer) ->
        next.addPeers(peer.toBuilder().setOwn(own(id) + (compared.contains(id) ? 1 : 0))));
    compared.clear();
    return next.build();
  }

  private void write(StoredDirectoryCounters next) {
    synchronized (writeLock) {
      if (loop.isClosed() || next.equals(stored)) {
        return;
      }
      try {
        file.write(next::writeTo, fsync);
        stored = next;
        afterWrite.run();
      } catch (IOException e) {
        writeFailures.warn("Cannot write %s. Check the disk: %s".formatted(file, e));
      }
    }
  }

  /** Reports an old copy until an hour after its repair. */
  public List<Finding> findings(Finding.Check check) {
    if (outdated) {
      return List.of(
          check.failure(
              List.of(),
              "It was started from an old copy of its data directory. Its replicas do not vote until all other replicas have answered.",
              "Start the storage nodes and members that are down. If one is lost for good, see %s."
                  .formatted(MANUAL)));
    }
    return System.nanoTime() - warnUntilNanos >= 0
        ? List.of()
        : List.of(
            check.warning(
                List.of(),
                "It was started from an old copy of its data directory, and votes again. Changes that no other replica had are lost.",
                "Find out what replaced the directory. See %s.".formatted(MANUAL)));
  }

  /** Waits for a write in progress, because the directory may be opened again. */
  @Override
  public void close() {
    synchronized (writeLock) {
      loop.close();
    }
  }
}
