package dev.stator.chaos;

import dev.stator.chaos.fault.FaultKind;
import dev.stator.chaos.fault.mistake.Mistake;
import dev.stator.chaos.fault.mistake.MistakeKind;
import dev.stator.chaos.fault.mistake.Scope;
import dev.stator.chaos.proxy.ProxyKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The options of a chaos run.
 *
 * @param seed of the schedule and of the clients' choices
 * @param duration of the faults; start, healing and judging come on top
 * @param overlap the most faults that are in force together
 * @param powerCuts if positive, the run consists of this many power cuts and ignores the duration
 * @param mistakes if not empty, the run consists of these and ignores the duration
 * @param load which workloads run, and how fast
 * @param reshapings what is done to partitions meanwhile
 * @param plantedBug a defect that the storage nodes are told to have, which the run must find; null
 *     for an honest cluster
 * @param controlPlanes members of the control plane
 * @param storageNodes a partition has replicas on three of them
 * @param splitNewTables into how many parts every new table is cut at creation
 * @param quorumReads strong reads ask a majority
 * @param balancer an aggressive balancer runs, and one storage node is lost
 * @param secure the cluster has TLS, verified signatures and encryption at rest
 * @param restores backups and point-in-time restores are checked against a history of transfers
 * @param cache reads of a cached table are checked against the staleness bound
 * @param vectors vector searches are compared with exact search
 * @param outage at the end, some partitions lose their majority, and the others must stay writable
 * @param largeJvm storage nodes and routers have the JVM options of a large machine
 * @param servers each storage node is a {@code stator server}, and there is no other process
 * @param folder where logs and the history are kept, or null for a temporary one that is kept only
 *     when the run fails
 */
public record Options(
    long seed,
    Duration duration,
    Set<FaultKind> faults,
    int overlap,
    int powerCuts,
    List<Mistake> mistakes,
    Load load,
    Duration electionTimeout,
    Set<Reshaping> reshapings,
    @Nullable PlantedBug plantedBug,
    DriverKind driver,
    int controlPlanes,
    int storageNodes,
    int splitNewTables,
    boolean quorumReads,
    boolean balancer,
    boolean secure,
    boolean restores,
    boolean cache,
    boolean vectors,
    boolean outage,
    boolean largeJvm,
    boolean servers,
    @Nullable ProxyKind proxy,
    @Nullable Path folder) {

  static final String USAGE =
      """
      usage: ./build chaos [--minutes N | --seconds N] [--seed N] [options]
      Starts a multi-process cluster, injects faults while clients run, then checks the clients' histories.

        --minutes N, --seconds N   how long to inject faults (default: 1 minute)
        --seed N                   seed of the fault schedule (default: random, printed)
        --faults LIST              faults to inject: basic (default), all, none, or some of these, of which the first
                                   nine are basic: %s
        --overlap 1|2|3            the most faults in force at the same time (default: 1)
        --power-cuts N             inject only N power cuts, each as soon as new writes are acknowledged
        --mistakes LIST            inject no faults, but make and undo these operator mistakes, each as KIND or
                                   KIND:SCOPE. The kinds are all, or: %s.
                                   The scopes are: %s (default: each in turn). The cluster gets
                                   3 AZs, by default 3 control-plane members, and --secure for a mistake with keys
        --load full|low|minimal    low: about 70 calls a second; minimal: about 20, only of the register, set and
                                   bank workloads, or also of the counters through --proxy. It needs only one router,
                                   except for --proxy, hidden-pause and a router's mistakes (default: full)
        --election-timeout-ms N    Raft election timeout (default: 2000)
        --reshape LIST             partition jobs to run: %s (default: all)
        --balancer                 run an aggressive balancer and lose a node for good; the defaults become
                                   5 storage nodes in 3 AZs and --reshape none
        --secure                   use TLS, signatures and encryption at rest, and rotate keys (netns driver only)
        --restores                 also take backups and restore during the faults, then restore to 20 random
                                   seconds, and check every restore against bank transfers (netns driver only)
        --cache                    also read a cached table through every router, and check how stale the reads are
        --vectors                  also write and search a vector index, and compare the results with exact search
        --outage                   at the end, kill two storage nodes during transactions, and check that the items
                                   of partitions with a majority stay writable
        --jvm small|large          large: storage nodes and routers use the collector and the optimizing compiler
                                   of a large server (default: small; netns driver only)
        --planted-bug NAME         enable a bug that the checkers must find: %s
        --reads lease|quorum       how the cluster serves strongly consistent reads (default: quorum)
        --servers                  run each storage node as a 'stator server', three of them with a control-plane
                                   member, and no other process (netns driver only)
        --proxy haproxy|nginx      send the clients' requests through this load balancer, with its file from
                                   deploy/examples/proxy (netns driver only)
        --control-planes 1|3       number of control-plane members (default: 1)
        --storage-nodes 3|4|5      number of storage nodes; moves need at least 4 (default: 4)
        --split-new-tables N       split every new table into N parts, a power of two (default: 1)
        --driver netns|docker      run in network namespaces (default) or containers
        --folder DIR               directory in which to keep the logs, history.jsonl and, after a failure, the data

      Exit codes: 0 no violation, or the planted bug was found; 1 a violation, or the bug was missed; 2 invalid arguments;
      3 no verdict, or the cluster did not recover; 77 this machine lacks a prerequisite, which the output names.

      Example: ./build chaos --minutes 15 --seed 7
      """
          .formatted(
              names(FaultKind.values()),
              names(MistakeKind.values()),
              names(Scope.values()),
              names(Reshaping.values()),
              names(PlantedBug.values()));

  /** How much work the clients generate. */
  public enum Load {
    FULL,
    LOW,
    MINIMAL;

    /** Returns the longest pause between two calls of a client. */
    int pauseMillisMax() {
      return this == FULL ? 40 : 1_000;
    }

    boolean includes(String workload) {
      return this != MINIMAL || Set.of("register", "set", "bank").contains(workload);
    }
  }

  /** The ways to run a cluster. */
  public enum DriverKind {
    NETNS,
    DOCKER
  }

  /** The defects that storage nodes can be told to have. */
  public enum PlantedBug {
    STALE_READ,
    DROP_ACKED_WRITE,
    RETRY_TWICE,
    DIVERGE,
    CHILD_STARTS_EMPTY,
    MOVED_KEY_WRITTEN,
    CHILD_RESURRECTED,
    OUTCOMES_LOST_AT_SPLIT,
    RECORD_LOST_AT_LEADER_CHANGE,
    RECORD_DOUBLED_AT_SPLIT,
    RENEWED_ITEM_EXPIRED,
    LOCAL_INDEX_ROW_LEFT,
    BACKFILL_OVERWRITES,
    INDEX_CHANGES_LOST_AT_SPLIT,
    LATE_INDEX_ROWS_TAKEN,
    INVALIDATION_LOST,
    /** Planted by the driver, not by the storage node's flag. */
    SKIPPED_FSYNC;

    /** As the storage node's flag names it. */
    public String flag() {
      return shown(this);
    }
  }

  public static Options parse(String... arguments) {
    long seed = new java.util.Random().nextLong(1_000_000);
    var duration = Duration.ofMinutes(1);
    Set<FaultKind> faults = FaultKind.basic();
    int overlap = 1;
    int powerCuts = 0;
    List<Mistake> mistakes = List.of();
    var load = Load.FULL;
    var electionTimeout = Duration.ofSeconds(2);
    Set<Reshaping> reshapings = null;
    PlantedBug bug = null;
    var driver = choice(DriverKind.class, System.getProperty("chaos.driver", "netns"));
    int controlPlanes = 0;
    int storageNodes = 0;
    int splitNewTables = 1;
    boolean quorumReads = true;
    boolean balancer = false;
    boolean secure = false;
    boolean restores = false;
    boolean cache = false;
    boolean vectors = false;
    boolean outage = false;
    boolean largeJvm = false;
    boolean servers = false;
    ProxyKind proxy = null;
    Path folder = null;
    for (int i = 0; i < arguments.length; i++) {
      var flag = arguments[i];
      if (flag.equals("--balancer")) {
        balancer = true;
        continue;
      }
      if (flag.equals("--secure")) {
        secure = true;
        continue;
      }
      if (flag.equals("--restores")) {
        restores = true;
        continue;
      }
      if (flag.equals("--servers")) {
        servers = true;
        continue;
      }
      if (flag.equals("--cache")) {
        cache = true;
        continue;
      }
      if (flag.equals("--vectors")) {
        vectors = true;
        continue;
      }
      if (flag.equals("--outage")) {
        outage = true;
        continue;
      }
      if (i + 1 == arguments.length) {
        throw new IllegalArgumentException(flag + " needs a value");
      }
      var value = arguments[++i];
      switch (flag) {
        case "--seed" -> seed = Long.parseLong(value);
        case "--minutes" -> duration = Duration.ofMinutes(Long.parseLong(value));
        case "--seconds" -> duration = Duration.ofSeconds(Long.parseLong(value));
        case "--faults" ->
            faults = value.equals("basic") ? FaultKind.basic() : choices(FaultKind.class, value);
        case "--overlap" -> overlap = 1 + oneOf(flag, value, "1", "2", "3");
        case "--power-cuts" -> powerCuts = positive(flag, value);
        case "--mistakes" -> mistakes = mistakes(value);
        case "--load" -> load = choice(Load.class, value);
        case "--election-timeout-ms" -> electionTimeout = Duration.ofMillis(positive(flag, value));
        case "--reshape" -> reshapings = choices(Reshaping.class, value);
        case "--planted-bug" -> bug = choice(PlantedBug.class, value);
        case "--jvm" -> largeJvm = oneOf(flag, value, "small", "large") == 1;
        case "--reads" -> quorumReads = oneOf(flag, value, "lease", "quorum") == 1;
        case "--control-planes" -> controlPlanes = 1 + 2 * oneOf(flag, value, "1", "3");
        case "--storage-nodes" -> storageNodes = 3 + oneOf(flag, value, "3", "4", "5");
        case "--split-new-tables" -> splitNewTables = Integer.parseInt(value);
        case "--driver" -> driver = choice(DriverKind.class, value);
        case "--proxy" -> proxy = choice(ProxyKind.class, value);
        case "--folder" -> folder = Path.of(value).toAbsolutePath();
        default -> throw new IllegalArgumentException("no option " + flag);
      }
    }
    if (balancer && (bug != null || storageNodes == 3 || storageNodes == 4)) {
      // The lost node's AZ needs a second node, and so does another AZ for the later moves.
      throw new IllegalArgumentException("--balancer needs 5 storage nodes and no --planted-bug");
    }
    if (secure && driver == DriverKind.DOCKER) {
      throw new IllegalArgumentException("--secure needs --driver netns");
    }
    if (largeJvm && driver == DriverKind.DOCKER) {
      throw new IllegalArgumentException("--jvm large needs --driver netns");
    }
    if (restores && (driver == DriverKind.DOCKER || bug != null)) {
      throw new IllegalArgumentException("--restores needs --driver netns and no --planted-bug");
    }
    if (powerCuts > 0 || bug == PlantedBug.SKIPPED_FSYNC) {
      faults = EnumSet.of(FaultKind.POWER_CUT);
    } else if (bug != null || !mistakes.isEmpty()) {
      faults = Set.of();
    }
    if (controlPlanes == 0) {
      controlPlanes = mistakes.isEmpty() ? 1 : 3;
    }
    if (storageNodes == 0) {
      storageNodes = balancer ? 5 : 4;
    }
    if (reshapings == null) {
      reshapings = balancer ? EnumSet.noneOf(Reshaping.class) : EnumSet.allOf(Reshaping.class);
    }
    var options =
        new Options(
            seed,
            duration,
            faults,
            overlap,
            powerCuts,
            mistakes,
            load,
            electionTimeout,
            reshapings,
            bug,
            driver,
            servers ? 3 : controlPlanes,
            storageNodes,
            splitNewTables,
            quorumReads,
            balancer,
            secure || mistakes.stream().anyMatch(mistake -> mistake.kind().needsKeys()),
            restores,
            cache,
            vectors,
            outage,
            largeJvm,
            servers,
            proxy,
            folder);
    options.checkFaults();
    return options;
  }

  private void checkFaults() {
    if (servers && (driver == DriverKind.DOCKER || plantedBug != null)) {
      throw new IllegalArgumentException("--servers needs --driver netns and no --planted-bug");
    }
    if (proxy != null && (driver == DriverKind.DOCKER || plantedBug != null)) {
      throw new IllegalArgumentException("--proxy needs --driver netns and no --planted-bug");
    }
    if (balancer && (powerCuts > 0 || faults.contains(FaultKind.FILE_DAMAGE))) {
      throw new IllegalArgumentException(
          "--balancer loses a node, so it excludes --power-cuts and the fault file-damage");
    }
    if (!mistakes.isEmpty()
        && (driver == DriverKind.DOCKER || plantedBug != null || balancer || powerCuts > 0)) {
      throw new IllegalArgumentException(
          "--mistakes needs --driver netns, and excludes --planted-bug, --balancer and --power-cuts");
    }
    if (outage && (storageNodes == 3 || servers || balancer || plantedBug != null)) {
      throw new IllegalArgumentException(
          "--outage needs 4 or 5 storage nodes, and excludes --servers, --balancer and --planted-bug");
    }
    if (restores && faults.contains(FaultKind.CLOCK_JUMP)) {
      throw new IllegalArgumentException(
          "--restores checks times, so it excludes the fault clock-jump");
    }
    if (cache && faults.contains(FaultKind.HIDDEN_PAUSE)) {
      throw new IllegalArgumentException(
          "--cache checks times, so it excludes the fault hidden-pause");
    }
    if (load != Load.FULL && (cache || plantedBug != null)) {
      throw new IllegalArgumentException("--cache and --planted-bug need --load full");
    }
    if (overlap > 1 && driver == DriverKind.DOCKER) {
      throw new IllegalArgumentException("--overlap needs --driver netns");
    }
  }

  private static List<Mistake> mistakes(String list) {
    var mistakes = new ArrayList<Mistake>();
    for (var entry : list.split(",", -1)) {
      var parts = entry.split(":", 2);
      var kinds =
          parts[0].equals("all")
              ? List.of(MistakeKind.values())
              : List.of(choice(MistakeKind.class, parts[0]));
      var scopes =
          parts.length == 1 ? List.of(Scope.values()) : List.of(choice(Scope.class, parts[1]));
      kinds.forEach(kind -> scopes.forEach(scope -> mistakes.add(new Mistake(kind, scope))));
    }
    return List.copyOf(mistakes);
  }

  private static int positive(String flag, String value) {
    if (!value.matches("[1-9]\\d{0,8}")) {
      throw new IllegalArgumentException(flag + " needs a positive integer");
    }
    return Integer.parseInt(value);
  }

  private static <E extends Enum<E>> Set<E> choices(Class<E> type, String list) {
    if (list.equals("all")) {
      return EnumSet.allOf(type);
    }
    var chosen = EnumSet.noneOf(type);
    for (var name : list.split(",")) {
      if (!name.isBlank() && !name.equals("none")) {
        chosen.add(choice(type, name));
      }
    }
    return chosen;
  }

  private static <E extends Enum<E>> E choice(Class<E> type, String name) {
    for (var constant : type.getEnumConstants()) {
      if (shown(constant).equals(name)) {
        return constant;
      }
    }
    throw new IllegalArgumentException(
        "no '" + name + "': one of " + names(type.getEnumConstants()));
  }

  private static int oneOf(String flag, String value, String... choices) {
    int at = Arrays.asList(choices).indexOf(value);
    if (at < 0) {
      throw new IllegalArgumentException(flag + " is one of " + String.join(", ", choices));
    }
    return at;
  }

  static String shown(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String names(Enum<?>[] constants) {
    return Arrays.stream(constants).map(Options::shown).collect(Collectors.joining(", "));
  }
}
