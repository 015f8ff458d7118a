package dev.stator.replication;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.runtime.security.Security;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Raft servers of one JVM on loopback, and one group over them. */
public final class LoopbackCluster implements AutoCloseable {
  /** The longest election timeout that the configuration accepts. */
  public static final Duration LONG_ELECTION_TIMEOUT = Duration.ofSeconds(60);

  private final Path dir;
  private final boolean quorumReads;
  private final UUID groupId = UUID.randomUUID();
  private final List<Peer> peers = new ArrayList<>();
  private final Map<String, RatisReplication> servers = new ConcurrentHashMap<>();
  private final Map<String, ReplicatedLog<String>> logs = new ConcurrentHashMap<>();
  private final Map<String, ListState> states = new ConcurrentHashMap<>();
  private final Map<String, ListState.Disk> disks = new LinkedHashMap<>();
  private final Map<String, CuttableLink> links = new LinkedHashMap<>();
  private final Map<String, Integer> portsBehindLinks = new LinkedHashMap<>();
  private @Nullable SharedProcess sharedProcess;
  private Duration electionTimeout = ReplicationConfig.DEFAULT_ELECTION_TIMEOUT;
  private Consumer<RatisReplication> beforeOpen = _ -> {};
  private Function<String, LogLimits> logLimits = _ -> LogLimits.withOwnAccount();

  public LoopbackCluster(Path dir, int size, boolean quorumReads) throws IOException {
    this.dir = dir;
    this.quorumReads = quorumReads;
    for (int i = 1; i <= size; i++) {
      peers.add(newPeer("n" + i));
    }
  }

  /** All ways between the servers can be cut. Before they start. */
  LoopbackCluster behindLinks() throws IOException {
    for (var peer : List.copyOf(peers)) {
      var link = new CuttableLink(port(peer));
      links.put(peer.id(), link);
      portsBehindLinks.put(peer.id(), port(peer));
      peers.set(
          peers.indexOf(peer),
          new Peer(peer.id(), "127.0.0.1:" + link.port(), peer.serviceAddress()));
    }
    return this;
  }

  /** From now on no server hears of another. */
  void cutAll() {
    links.values().forEach(CuttableLink::cut);
  }

  private static int port(Peer peer) {
    return Integer.parseInt(peer.raftAddress().split(":")[1]);
  }

  public Peer newPeer(String id) throws IOException {
    disks.put(id, new ListState.Disk());
    return new Peer(id, "127.0.0.1:" + TestPorts.reserve(), "service-of-" + id);
  }

  /** Sets the log limits, by node id, of servers that start after this call. */
  LoopbackCluster logLimits(Function<String, LogLimits> limits) {
    logLimits = limits;
    return this;
  }

  /** Sets a step that runs on each server that starts after this call, before the group opens. */
  void beforeOpen(Consumer<RatisReplication> step) {
    beforeOpen = step;
  }

  /** Tells the servers that start after this call that they share one process. */
  public LoopbackCluster inSharedProcess() {
    sharedProcess = new SharedProcess();
    return this;
  }

  /** Sets the election timeout of servers that start after this call. */
  public LoopbackCluster electionTimeout(Duration timeout) {
    electionTimeout = timeout;
    return this;
  }

  /**
   * Makes leadership change only when the test asks for it, even on a slow machine. The empty
   * states count as released bases, so the first leader does not wait for a lease.
   */
  public LoopbackCluster manualElections() {
    disks.values().forEach(ListState.Disk::releaseBase);
    return electionTimeout(LONG_ELECTION_TIMEOUT);
  }

  /** Starts all servers with {@link #manualElections} and waits until n1 serves. */
  public LoopbackCluster startWithStableLeader() throws IOException {
    manualElections().startAll().log("n1").campaign();
    await("n1 serves", () -> log("n1").status().serving());
    return this;
  }

  /** Configures a server outside any cluster so that it starts no election during a test. */
  public static ReplicationConfig manualElectionConfig(Path dir, Peer peer) {
    return new ReplicationConfig(
        dir,
        peer.id(),
        "127.0.0.1",
        port(peer),
        LONG_ELECTION_TIMEOUT,
        false,
        true,
        LogLimits.withOwnAccount(),
        Security.NONE);
  }

  public List<Peer> peers() {
    return peers;
  }

  public UUID groupId() {
    return groupId;
  }

  public LoopbackCluster startAll() throws IOException {
    for (var peer : peers) {
      start(peer, peers);
    }
    return this;
  }

  /** Starts a server and opens the group on it. */
  public void start(Peer peer, List<Peer> founding) throws IOException {
    int port = portsBehindLinks.getOrDefault(peer.id(), port(peer));
    var server =
        RatisReplication.start(
            new ReplicationConfig(
                    dir.resolve(peer.id()),
                    peer.id(),
                    "127.0.0.1",
                    port,
                    electionTimeout,
                    quorumReads,
                    true,
                    logLimits.apply(peer.id()),
                    Security.NONE)
                .withSharedProcess(sharedProcess));
    servers.put(peer.id(), server);
    beforeOpen.accept(server);
    var state = new ListState(disk(peer.id()), states);
    states.put(peer.id(), state);
    logs.put(peer.id(), server.open(groupId, founding, state));
  }

  /** Stops a server; {@code forget} loses what its state wrote since the last flush before now. */
  public void stop(String id) {
    logs.remove(id);
    states.remove(id);
    var server = servers.remove(id);
    if (server != null) {
      server.close();
    }
  }

  /** Stops a server, allowing its leadership transfers as long as they need. */
  void stopAfterTransfer(String id) {
    servers.remove(id).close(Await.TIMEOUT.toMillis());
    stop(id);
  }

  public ListState.Disk disk(String id) {
    var disk = disks.get(id);
    if (disk == null) {
      throw new IllegalArgumentException(id);
    }
    return disk;
  }

  public void setDisk(String id, ListState.Disk disk) {
    disks.put(id, disk);
  }

  public RatisReplication server(String id) {
    var server = servers.get(id);
    if (server == null) {
      throw new IllegalArgumentException(id);
    }
    return server;
  }

  public ReplicatedLog<String> log(String id) {
    var log = logs.get(id);
    if (log == null) {
      throw new IllegalArgumentException(id);
    }
    return log;
  }

  public ListState state(String id) {
    var state = states.get(id);
    if (state == null) {
      throw new IllegalArgumentException(id);
    }
    return state;
  }

  public Map<String, ReplicatedLog<String>> logs() {
    return logs;
  }

  public Map<String, ListState> states() {
    return states;
  }

  /** The id of the one that serves; waits for it. */
  public String awaitServing() {
    await("a serving leader", () -> serving() != null);
    var id = serving();
    if (id == null) {
      return awaitServing();
    }
    return id;
  }

  private @Nullable String serving() {
    for (var log : logs.entrySet()) {
      if (log.getValue().status().serving()) {
        return log.getKey();
      }
    }
    return null;
  }

  public String statuses() {
    var all = new StringBuilder();
    logs.forEach((id, log) -> all.append(id).append(' ').append(log.status()).append('\n'));
    return all.toString();
  }

  /** Like {@link Await#until}, but a timeout reports the state of every replica. */
  public void await(String description, Callable<Boolean> condition) {
    try {
      Await.until(description, condition);
    } catch (ConditionTimeoutException timeout) {
      var entries = states.values().stream().map(ListState::entries).toList();
      throw new AssertionError(description + "\n" + statuses() + entries, timeout);
    }
  }

  /** Commits a command exactly once, even across leader changes. Commands must be distinct. */
  public Proposal.Committed<String> put(String command) {
    while (true) {
      var outcome =
          Futures.get(
              log(awaitServing()).propose(ANY_TERM, command.getBytes(StandardCharsets.UTF_8)));
      if (outcome instanceof Proposal.Committed<String> committed) {
        return committed;
      }
      if (outcome instanceof Proposal.Unknown<String>) {
        var state = upToDateState();
        if (state.entries().contains(command)) {
          return new Proposal.Committed<>(state.position(), command + "!");
        }
      }
    }
  }

  /**
   * Also waits until every running replica has applied the command. Ratis ignores the vote of an
   * empty log, so a voter that has received nothing cannot help to replace the leader.
   */
  public void putOnAll(String command) {
    put(command);
    await(
        "all replicas have " + command,
        () -> states.values().stream().allMatch(state -> state.entries().contains(command)));
  }

  /** Returns a state that has applied everything committed before this call. */
  private ListState upToDateState() {
    while (true) {
      var leader = awaitServing();
      if (Futures.get(log(leader).read(() -> state(leader)))
          instanceof Reading.Value<ListState>(var state)) {
        return state;
      }
    }
  }

  /** Ends the links, so that what waits for an answer learns that none will come. */
  void closeLinks() {
    links.values().forEach(CuttableLink::close);
  }

  /** Stops a server on a thread of its own. */
  Thread stopping(String id) {
    return Thread.ofVirtual().start(() -> stop(id));
  }

  @Override
  public void close() {
    closeLinks();
    var stopping = List.copyOf(servers.keySet()).stream().map(this::stopping).toList();
    try {
      for (var thread : stopping) {
        thread.join();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
