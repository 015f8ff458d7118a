package dev.stator.storage.serving;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.Limits;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.model.transaction.LockRef;
import dev.stator.model.write.ItemWrite;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LoadRows;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.proto.log.RepairIndex;
import dev.stator.proto.log.ReplicaCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.replication.Proposal;
import dev.stator.replication.ProposalOptions;
import dev.stator.replication.ReplicatedLog;
import dev.stator.rpc.node.CallContext;
import dev.stator.runtime.admission.Cost;
import dev.stator.runtime.admission.Priority;
import dev.stator.storage.partition.HybridClock;
import dev.stator.storage.partition.PartitionStateMachine;
import dev.stator.storage.read.ReplicaEmptyException;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.serving.WriteRefusal.Kind;
import dev.stator.storage.store.CacheMissException;
import dev.stator.storage.store.StoreClosedException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Admits the writes of one replica and proposes them to its log. A write holds its {@linkplain
 * WriteWeights weight} in the partition's and the node's budget until it is applied. Thread-safe;
 * never blocks.
 */
final class PartitionWrites {
  /** The tenant of commands that name no table. */
  private static final int NO_TABLE = 0;

  /** How far a deadline may be ahead of the partition clock. Its outcome is stored until then. */
  private static final long DEADLINE_AHEAD_MILLIS_MAX = 60_000;

  private static final StorageReply MISSING_KEY =
      new StorageReply.Overloaded(
          "The storage node has not loaded the table's encryption key. Run `stator keys status` to"
              + " see the state of the keys.");

  /** For a router whose map does not show yet that the cluster is encrypted. */
  private static final StorageReply NEEDS_TWO_PHASE_COMMIT =
      new StorageReply.Written(
          new Outcome.Stale("An encrypted partition executes transactions of one table only."));

  final WriteAdmission admission;
  final WriteGate gate;

  private final ReplicatedLog<Outcome> log;
  private final PartitionStateMachine state;
  private final CallResources resources;
  private final WriteRefusal refusal;

  private final WriteWeights weights;
  private final LockAdmission locks;

  private record Write(Bytes command, LogCommand.Body body, int tableId, CallContext context) {}

  PartitionWrites(
      ReplicatedLog<Outcome> log,
      PartitionStateMachine state,
      CallResources resources,
      WriteRefusal refusal) {
    this.log = log;
    this.state = state;
    this.resources = resources;
    this.refusal = refusal;
    this.admission = new WriteAdmission(resources.memory);
    this.gate = new WriteGate(state);

    this.weights = new WriteWeights(state.reader(), state.features());
    this.locks = new LockAdmission(log, state.features());
  }

  CompletableFuture<StorageReply> write(Bytes command, CallContext context) {
    var decoded = CommandCodec.decode(command);
    var rejection = rejectDistantDeadline(storedDeadlineMillis(decoded));
    if (rejection != null) {
      return CompletableFuture.completedFuture(rejection);
    }
    var body = decoded.body();
    if (state.encrypts() && needsMissingKey(body)) {
      return CompletableFuture.completedFuture(refusedByLeader(MISSING_KEY));
    }
    if (state.encrypts()
        && body instanceof TransactionCommand.Execute execute
        && !execute.isOfOneTable()) {
      return CompletableFuture.completedFuture(NEEDS_TWO_PHASE_COMMIT);
    }
    if (body.background()) {
      return proposeBackground(command, body.completesTransaction());
    }
    var held = refusal.replyToCommand(body);
    if (held != null) {
      return CompletableFuture.completedFuture(refusedByLeader(held));
    }
    if (body instanceof ReplicaCommand.RaiseBounds raise && hasOutdatedFloor(raise)) {
      return write(CommandCodec.encode(LogCommand.of(raise.withoutFloor())), context);
    }
    int tableId =
        body instanceof LogCommand.WriteItem item
            ? item.write().tableId()
            : tablesOf(body).findFirst().orElse(NO_TABLE);
    var write = new Write(command, body, tableId, context);
    return switch (body) {
      case LogCommand.WriteItem item -> writeItem(write, item.write(), true);
      case LoadRows load -> propose(write, weights.of(load), Kind.LOAD);
      case ReplicaCommand.Replicate _, PutItems _ ->
          propose(write, weights.ofRows(body, command.length()), Kind.DATA);
      case TransactionCommand.Prepare prepare -> locks.admit(prepare, () -> proposeOther(write));
      default -> proposeOther(write);
    };
  }

  /**
   * A floor states that this partition has all changes up to it. One that was computed before a
   * recovery would make the partition ignore the copies of its lost items. Omitting a floor only
   * keeps tombstones until the next one.
   */
  private boolean hasOutdatedFloor(ReplicaCommand.RaiseBounds raise) {
    return raise.floor() > 0
        && !state
            .features()
            .get(FeedCoverage.class)
            .hasRecordedSince(raise.tableId(), raise.floor());
  }

  private CompletableFuture<StorageReply> proposeOther(Write write) {
    return propose(
        write,
        write.command.length() + weights.ofReturnedItems(write.body.writes()),
        write.body.addsData() ? Kind.DATA : Kind.DERIVED);
  }

  /**
   * Returns the deadline until which the command's result may be stored, or 0 to skip the check.
   */
  private long storedDeadlineMillis(LogCommand command) {
    // Older routers cannot adopt the partition's time, and a transaction has only one deadline.
    if (state.semanticsVersion() < HybridClock.JUMP_RULES_VERSION) {
      return 0;
    }
    return switch (command.body()) {
      case LogCommand.WriteItem _, PutItems _ -> command.notAfterMillis();
      case TransactionCommand.Decide decide when decide.commit() != null -> decide.notAfterMillis();
      case TransactionCommand.Execute execute -> execute.notAfterMillis();
      default -> 0;
    };
  }

  /**
   * Tells a router whose clock is ahead the partition's time. Returns null for a usable deadline.
   */
  private @Nullable StorageReply rejectDistantDeadline(long notAfterMillis) {
    long earliestMillis = notAfterMillis - DEADLINE_AHEAD_MILLIS_MAX;
    if (state.clockMillis() >= earliestMillis) {
      return null;
    }
    long nowMillis = state.physicalMillis();
    // A node whose clock is not trusted refuses the write anyway.
    if (nowMillis == 0 || nowMillis >= earliestMillis) {
      return null;
    }
    return log.servingTerm() == 0
        ? new StorageReply.NotLeader(log.status().leader())
        : new StorageReply.Written(new Outcome.Expired(nowMillis));
  }

  /** Whether applying the command would stop this replica. After a barrier, apply rejects it. */
  private boolean needsMissingKey(LogCommand.Body body) {
    return tablesOf(body).anyMatch(this::lacksKeyOf);
  }

  /** Returns the IDs of the tables whose items the command reads or writes. */
  private IntStream tablesOf(LogCommand.Body body) {
    if (!(body instanceof TransactionCommand.Finish finish)) {
      return body.writtenTables();
    }
    return finish.locks().stream()
        .filter(lock -> !lock.equals(LockRef.discard(lock.rowKey())))
        .map(lock -> state.reader().tableOf(lock.rowKey()))
        .filter(Objects::nonNull)
        .mapToInt(TableSchema::tableId);
  }

  private boolean lacksKeyOf(int tableId) {
    return !state.reader().canReadItems(tableId) && state.reader().isAccessible(tableId);
  }

  private CompletableFuture<StorageReply> writeItem(
      Write write, ItemWrite item, boolean cachedOnly) {
    int bytes = write.command.length();
    long weight;
    try {
      weight = weights.of(item, bytes, cachedOnly);
    } catch (CacheMissException e) {
      return resources.diskReads.submit(
          new ReadPool.Source(write.tableId, ReadPool.Kind.ITEM, write.context),
          () -> writeItem(write, item, false));
    } catch (StoreClosedException | ReplicaEmptyException | StoreException e) {
      weight = Limits.ITEM_BYTES_MAX; // the log refuses the write, or apply reports the failure
    }
    var rowKey = item.rowKey();
    var options = optionsOf(write, weight);
    return admit(
        write.tableId,
        weight,
        item.operation() instanceof ItemWrite.Operation.Delete ? Kind.DELETION : Kind.DATA,
        false,
        () -> {
          var proposal = throughGate(write, options);
          weights.proposed(rowKey, bytes);
          return proposal.whenComplete((_, _) -> weights.settled(rowKey, bytes));
        });
  }

  private CompletableFuture<StorageReply> propose(Write write, long weight, Kind kind) {
    var options =
        optionsOf(write, weight + Cost.CALL * Math.max(0, write.body.writes().size() - 1));
    return admit(
        write.tableId,
        weight,
        kind,
        write.body.completesTransaction(),
        () -> throughGate(write, options));
  }

  private static ProposalOptions optionsOf(Write write, long bytes) {
    var priority =
        switch (write.body) {
          case LogCommand.WriteItem _,
              TransactionCommand.Prepare _,
              TransactionCommand.Execute _,
              TransactionCommand.Claim _,
              ReplicaCommand.Replicate _ ->
              write.context.isUrgent() ? Priority.CONTROL : Priority.REQUEST;
          case LoadRows _, PutItems _, RepairIndex _ -> Priority.BACKGROUND;
          default -> Priority.CONTROL;
        };
    return new ProposalOptions(write.tableId, priority, bytes, write.context::isAbandoned);
  }

  private CompletableFuture<Proposal<Outcome>> throughGate(Write write, ProposalOptions options) {
    var command = write.command;
    int retryGroup = write.tableId == NO_TABLE ? Keyspace.TABLE_ID_MIN : write.tableId;
    return gate.pass(() ->
        DeferredWrites.propose(
            group -> log.proposeInGroup(command.toArray(), group, options), () -> retryGroup));
  }

  CompletableFuture<StorageReply> derived(Bytes command) {
    return proposeBackground(command, false);
  }

  private CompletableFuture<StorageReply> proposeBackground(Bytes command, boolean ignoresLoad) {
    return admit(
        NO_TABLE,
        command.length(),
        Kind.DERIVED,
        ignoresLoad,
        () -> log.proposeBackground(ANY_TERM, command.toArray()));
  }

  boolean acceptsData() {
    return refusal.replyTo(Kind.DATA) == null;
  }

  private CompletableFuture<StorageReply> admit(
      int tableId,
      long weight,
      Kind kind,
      boolean ignoresLoad,
      Supplier<CompletableFuture<Proposal<Outcome>>> proposal) {
    var refused = refusal.replyTo(kind);
    if (refused != null) {
      return CompletableFuture.completedFuture(refusedByLeader(refused));
    }
    long bytes = admission.bytesOf(weight);
    if (!admission.enter(tableId, bytes, ignoresLoad)) {
      return CompletableFuture.completedFuture(refusedByLeader(new StorageReply.Overloaded()));
    }

    try {
      return proposal
          .get()
          .handle((proposed, failure) -> {
            admission.leave(tableId, bytes);
            return proposed == null ? new StorageReply.Unknown(null) : reply(proposed);
          });
    } catch (RuntimeException e) {
      admission.leave(tableId, bytes);
      throw e;
    }
  }

  /** A follower with a full disk must redirect the router, because only the leader decides. */
  private StorageReply refusedByLeader(StorageReply refused) {
    var status = log.status();
    return refused instanceof StorageReply.Overloaded && !status.role().equals("LEADER")
        ? new StorageReply.NotLeader(status.leader())
        : refused;
  }

  private StorageReply reply(Proposal<Outcome> proposal) {
    return switch (proposal) {
      case Proposal.Committed<Outcome>(var position, var outcome) ->
          outcome instanceof Outcome.Moved
              ? MovedReply.of(log, state)
              : new StorageReply.Written(outcome);
      case Proposal.NotLeader<Outcome>(var leader) -> new StorageReply.NotLeader(leader);
      case Proposal.Overloaded<Outcome>() -> new StorageReply.Overloaded();
      case Proposal.Unknown<Outcome>(var leader) -> new StorageReply.Unknown(leader);
    };
  }
}
