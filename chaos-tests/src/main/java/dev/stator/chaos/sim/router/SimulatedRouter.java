package dev.stator.chaos.sim.router;

import dev.stator.chaos.sim.model.Invocation;
import dev.stator.chaos.sim.model.ModelOperation;
import dev.stator.chaos.sim.model.SimulatedTables;
import dev.stator.chaos.sim.node.Defect;
import dev.stator.chaos.sim.node.SimulatedNode.World;
import dev.stator.model.Bytes;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.replication.simulation.SimulatedScheduler;
import dev.stator.router.request.routing.GroupedReads;
import dev.stator.router.request.routing.RoutingMetrics;
import dev.stator.router.request.routing.StorageClient;
import dev.stator.router.request.routing.exchange.ItemExchangeClient;
import dev.stator.router.request.routing.exchange.RoutingLimits;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.concurrent.Scheduler;
import dev.stator.runtime.memory.MemoryAccount;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A router's production {@link StorageClient}, streams and admission control, with short timeouts
 * and a cluster map that is often outdated. Each request has its own thread.
 */
public final class SimulatedRouter {
  private static final long MAP_DELAY_NANOS_MAX = 1_000_000_000;

  private static final String OWN_NODE = "n2";
  private static final int PREEMPTED_ONE_IN = 5;
  private static final ThreadLocal<RoutedWrite> WRITE_OF_THREAD = new ThreadLocal<>();

  private final World world;
  private final Random random;
  private final Scheduler scheduler;
  private final RoutingLimits limits;
  private final Duration timeout;
  private final CallFaults faults;
  private final SimulatedAdmission admission;
  private final StorageClient client;
  private final Map<String, ItemExchange> exchanges = new HashMap<>();
  private final Map<Bytes, RoutedWrite> writesByCommand = new LinkedHashMap<>();
  private final Map<String, Long> responses = new TreeMap<>();
  private ClusterImage map = ClusterImage.EMPTY;
  private int running;

  /** One key of a read request. No consistent result may be older than {@code floor}. */
  private record Read(int tableId, Bytes key, boolean strong, long floor) {}

  public SimulatedRouter(World world) {
    this.world = world;
    this.random = world.simulation().random();
    this.scheduler = SimulatedScheduler.external(world.simulation());
    this.limits =
        new RoutingLimits(random.nextLong(400, 1_200), random.nextLong(10, 120), 5, 100, 12, 8_192);
    this.timeout = Duration.ofMillis(limits.deadlineMillis());
    this.faults = new CallFaults(world.simulation(), timeout);
    this.admission = new SimulatedAdmission(world.simulation(), scheduler, timeout);
    this.client =
        new StorageClient(
            this::map,
            node -> exchanges.computeIfAbsent(node, Link::new),
            limits,
            false,
            new RoutingMetrics(new CollectorRegistry()),
            scheduler);
    world.simulation().later(0, this::refreshMap);
  }

  /** The retry loop reads the map between its steps, so this is where its thread is preempted. */
  private ClusterImage map() {
    var write = WRITE_OF_THREAD.get();
    if (write != null && random.nextInt(PREEMPTED_ONE_IN) == 0 && !isUpdatingLocations()) {
      try {
        write.preempt();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return map;
  }

  /** The location cache holds its monitor while it follows a new map, and must not wait there. */
  private static boolean isUpdatingLocations() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("follow")));
  }

  private void refreshMap() {
    map = world.controlPlane().map();
    world.simulation().later(random.nextLong(MAP_DELAY_NANOS_MAX), this::refreshMap);
  }

  /** Starts a write. The future tells whether a partition has answered it. */
  public CompletableFuture<Boolean> write(ModelOperation.Write operation) {
    return start(operation.tableId(), memory -> write(operation, memory));
  }

  /** Starts concurrent writes that share one turn at the admission controller. */
  public void writeBatch(List<ModelOperation.Write> operations) {
    var _ =
        start(
            operations.getFirst().tableId(),
            memory -> {
              count("batch writes");
              return runAll(operations, operation -> write(operation, memory));
            });
  }

  private boolean write(ModelOperation.Write operation, RequestMemory memory) {
    var write = new RoutedWrite(world.cluster(), world.violations(), scheduler, timeout);
    WRITE_OF_THREAD.set(write);
    var requestId = new byte[16];
    random.nextBytes(requestId);
    LongFunction<Bytes> encoder =
        notAfterMillis -> {
          var command = Invocation.of(operation, Bytes.wrap(requestId), notAfterMillis);
          write.encoded(command);
          writesByCommand.put(command.bytes(), write);
          return command.bytes();
        };
    try {
      var schema = SimulatedTables.schema(operation.tableId(), 1);
      var outcome = anyView().write(schema, Invocation.rowKey(operation), encoder, memory);
      write.answered(outcome);
      count(outcome.getClass().getSimpleName());
      return !(outcome instanceof Outcome.Expired);
    } catch (RequestException e) {
      write.failed(e.code());
      failed(e);
      return false;
    }
  }

  /** Starts a read. The future tells whether a partition has answered it. */
  public CompletableFuture<Boolean> read(int tableId, Bytes key, boolean strong) {
    return start(tableId, memory -> read(beginRead(tableId, key, strong), memory));
  }

  /** Starts a consistent Query of one row, which the follower beside the router may serve. */
  public void readPage(int tableId, Bytes key) {
    var _ = start(tableId, memory -> readPage(beginRead(tableId, key, true), memory));
  }

  private boolean readPage(Read read, RequestMemory memory) {
    var next = Bytes.wrap(Arrays.copyOf(read.key.toArray(), read.key.length() + 1));
    var query =
        new RangeRead(
            read.tableId, new KeyRange(read.key, next), false, 2, 1 << 20, true, null, null, false);
    try {
      var items = anyView().range(SimulatedTables.schema(read.tableId, 1), query, memory).items();
      var item = items.isEmpty() ? null : items.getFirst();
      world.cluster().readItem("the router's page", read.key, item, read.floor);
      count("pages");
      return true;
    } catch (RequestException e) {
      failed(e);
      return false;
    }
  }

  /** Starts reads that are grouped by partition, as those of BatchGetItem are. */
  public void readBatch(int tableId, List<Bytes> keys, boolean strong) {
    var _ =
        start(
            tableId,
            memory ->
                readBatch(
                    keys.stream().map(key -> beginRead(tableId, key, strong)).toList(), memory));
  }

  private boolean readBatch(List<Read> reads, RequestMemory memory) {
    var grouped = new GroupedReads(client);
    for (int i = 0; i < reads.size(); i++) {
      var read = reads.get(i);
      boolean strong = read.strong && world.defect() != Defect.BATCH_READ_NOT_CONSISTENT;
      grouped.add(i, read.tableId, read.key, strong);
    }
    var unread = new ArrayList<>(reads);
    grouped.run(
        memory,
        new GroupedReads.Listener() {
          @Override
          public void found(int i, StorageReply.Found found) {
            unread.remove(reads.get(i));
            check("the router's batch", reads.get(i), found);
            count("grouped reads");
          }

          @Override
          public void failed(int i, RequestException failure) {
            unread.remove(reads.get(i));
            SimulatedRouter.this.failed(failure);
          }
        });
    return runAll(unread, read -> read(read, memory));
  }

  private Read beginRead(int tableId, Bytes key, boolean strong) {
    return new Read(tableId, key, strong, world.cluster().floor(key));
  }

  private boolean read(Read read, RequestMemory memory) {
    try {
      check("the router", read, anyView().read(read.tableId, read.key, read.strong, memory));
      count("Found");
      return true;
    } catch (RequestException e) {
      failed(e);
      return false;
    }
  }

  private void check(String source, Read read, StorageReply.Found found) {
    if (read.strong) {
      world.cluster().read(source, read.key, found.version(), read.floor);
    } else {
      world.cluster().readEventually(source, read.key, found.version());
    }
  }

  private static <T> boolean runAll(List<T> parts, Function<T, Boolean> run) {
    try {
      return !Parallel.map(parts, run).contains(false);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private StorageClient anyView() {
    return random.nextInt(4) > 0
        ? client
        : client.limited(
            _ -> new RequestException(ErrorCode.PROVISIONED_THROUGHPUT_EXCEEDED, "Over the limit"));
  }

  private CompletableFuture<Boolean> start(int tableId, Function<RequestMemory, Boolean> request) {
    var answered = new CompletableFuture<Boolean>();
    running++;
    scheduler.start(
        "request",
        () -> {
          try {
            answered.complete(admission.run(tableId, request));
          } catch (RequestException e) {
            admission.markOverloaded();
            count("not admitted");
            answered.complete(false);
          }
          running--;
        });
    return answered;
  }

  private void failed(RequestException error) {
    count(error.code().name());
    if (error.code() == ErrorCode.THROTTLING) {
      admission.markOverloaded();
    }
    if (error.overloadCause() == OverloadCause.ROUTER_BUSY) {
      count("not admitted again");
    }
  }

  private void count(String event) {
    responses.merge(event, 1L, Long::sum);
  }

  /** Whether every request has ended. */
  public boolean isIdle() {
    return running == 0;
  }

  /** Returns the number of responses, by outcome or error. */
  public Map<String, Long> responses() {
    return responses;
  }

  /** Compares the responses to all writes with the logs. */
  public void checkEffects() {
    var writes = writesByCommand.values().stream().distinct().toList();
    writes.forEach(RoutedWrite::checkEffects);
    long repeated = writes.stream().filter(RoutedWrite::isUnreportedChange).count();
    world
        .violations()
        .check(
            repeated == 0 || world.semanticsVersion() < 4,
            "a write was answered as unchanged, and another copy of it changed the item");
    responses.put("known defects", repeated);
  }

  private Optional<RoutedWrite> writeOf(StorageCall call) {
    return CallFaults.withoutLimit(call) instanceof StorageCall.Write(_, var command)
        ? Optional.ofNullable(writesByCommand.get(command))
        : Optional.empty();
  }

  /** Shows the calls to one node, and their replies, to the checks. */
  private final class Link implements ItemExchange {
    private final String node;
    private final ItemExchange stream;

    Link(String node) {
      this.node = node;
      var member = Objects.requireNonNull(world.members().get(node));
      Consumer<StorageCall> onLost = call -> writeOf(call).ifPresent(RoutedWrite::replyLost);
      var channel =
          new ItemChannel(
              node, () -> new ItemStream(world.simulation(), scheduler, member, faults, onLost));
      var counters = new ItemExchangeClient.ByteCounters(new Counter.Child(), new Counter.Child());
      this.stream =
          new ItemExchangeClient(
              node, channel, limits, new MemoryAccount(64 << 20), counters, scheduler);
    }

    @Override
    public CompletableFuture<StorageReply> call(StorageCall call) {
      return call(call, CallContext.NONE);
    }

    @Override
    public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
      var listener = writeOf(call).map(write -> write.sending(node, call.partitionId()));
      if (call instanceof StorageCall.Range(_, _, var check) && check != null) {
        count(check.confirmed() ? "local pages" : "version checks");
        if (!check.confirmed() && world.defect() == Defect.PAGE_NOT_CONFIRMED) {
          return CompletableFuture.completedFuture(new StorageReply.Unchanged());
        }
      }
      var reply = stream.call(call, context);
      if (world.defect() == Defect.UNKNOWN_WRITE_THROTTLED) {
        reply =
            reply.thenApply(each ->
                each instanceof StorageReply.Unknown ? new StorageReply.Overloaded() : each);
      }
      return listener.map(reply::whenComplete).orElse(reply);
    }

    /** Calls to the router's own node use a stream too, so that they can be late or lost. */
    @Override
    public @Nullable ReplicaVersion followerVersion(long partitionId) {
      var replica = Objects.requireNonNull(world.members().get(node)).replica(partitionId);
      return replica != null && node.equals(OWN_NODE)
          ? replica.partition().followerVersion()
          : null;
    }

    @Override
    public long voterTerm(long partitionId, String leader) {
      var replica = Objects.requireNonNull(world.members().get(node)).replica(partitionId);
      return replica != null && node.equals(OWN_NODE)
          ? replica.partition().log().voterTerm(leader)
          : 0;
    }

    @Override
    public boolean isInProcess() {
      return false;
    }
  }
}
