package dev.stator.storage.heat;

import dev.stator.model.Bytes;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.heat.IndexThrottle;
import dev.stator.model.write.Outcome;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.TransactionCommand;
import dev.stator.rpc.node.CallContext;
import dev.stator.storage.read.PartitionReader;
import dev.stator.storage.serving.CallHandler;
import dev.stator.storage.serving.Partition;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures a replica's calls, and applies the capacity limits to those that ask for it. It is the
 * first handler, so a throttled call has no effect. Thread-safe; never blocks.
 *
 * <p>A call without limits costs one counter update and one random number. Its key is decoded only
 * if it is sampled.
 */
final class HeatCalls implements CallHandler {
  private final Partition partition;
  private final long partitionId;
  private final PartitionReader reader;
  private final CallHandler next;
  private final LoadSampler sampler;
  private final PartitionLimits limits;
  private final IndexBackpressure backpressure;
  private final boolean consistentLimitedReads;
  private final BooleanSupplier measures;

  /**
   * @param consistentLimitedReads whether reads with limits are served as strongly consistent. They
   *     are still charged as they were sent.
   * @param measures while it is false, only calls with limits are counted
   */
  HeatCalls(
      Partition partition,
      CallHandler next,
      LoadSampler sampler,
      PartitionLimits limits,
      IndexBackpressure backpressure,
      boolean consistentLimitedReads,
      BooleanSupplier measures) {
    this.partition = partition;
    this.partitionId = partition.partitionId();
    this.reader = partition.state().reader();
    this.next = next;
    this.sampler = sampler;
    this.limits = limits;
    this.backpressure = backpressure;
    this.consistentLimitedReads = consistentLimitedReads;
    this.measures = measures;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    if (call instanceof StorageCall.Limited(var inner)) {
      return limited(inner, context);
    }
    return measures.getAsBoolean()
        ? next.call(call, context).thenApply(reply -> measure(call, reply))
        : next.call(call, context);
  }

  private StorageReply measure(StorageCall call, StorageReply reply) {
    if (call instanceof StorageCall.GetMany get
        && reply instanceof StorageReply.FoundMany(var results)) {
      results.forEach(result -> measure(get.get(result.position()), result.found()));
      return reply;
    }
    if (reply instanceof StorageReply.Written(Outcome.Each(var outcomes))) {
      var accesses = Access.of(call, reader);
      if (accesses.isEmpty()) {
        measureReplicated(call, reply, outcomes);
      }
      for (int i = 0; i < accesses.size(); i++) {
        sampler.record(accesses.get(i), kind(call, reply, i), CallCost.units(call, reply, i));
      }
      return reply;
    }
    if (reply instanceof StorageReply.Written(Outcome.ItemsPut put)) {
      measurePuts(call, put);
      return reply;
    }
    double units = CallCost.units(call, reply, 0);
    if (units > 0 && call instanceof StorageCall.SearchVectors(_, var search)) {
      var accesses = Access.ofSearch(search, reader);
      accesses.forEach(
          access -> sampler.record(access, Sample.Kind.SEARCH, units / accesses.size()));
    } else if (units > 0) {
      var kind =
          CallCost.isEventualRead(call) ? Sample.Kind.ANY_REPLICA_READ : kind(call, reply, 0);
      double weight = sampler.count(kind, units);
      if (weight > 0) {
        Access.of(call, reader).forEach(access -> sampler.add(new Sample(access, kind, weight)));
      }
    }
    return reply;
  }

  /** Counts changes from other regions as writes, so that their load can split a partition. */
  private void measureReplicated(StorageCall call, StorageReply reply, List<Outcome> outcomes) {
    var accesses = Access.ofReplicated(call, reader);
    for (int i = 0; i < accesses.size(); i++) {
      sampler.record(accesses.get(i), kind(call, reply, i), CallCost.units(outcomes.get(i)));
    }
  }

  /** The outcome has only sums, so every item counts as an insert of the average cost. */
  private void measurePuts(StorageCall call, Outcome.ItemsPut put) {
    double units = CallCost.units(put) / put.items();
    for (var access : Access.ofPuts(call, put.items(), reader)) {
      sampler.record(access, Sample.Kind.INSERT, units);
    }
  }

  private static Sample.Kind kind(StorageCall call, StorageReply reply, int access) {
    if (!(call instanceof StorageCall.Write)) {
      return Sample.Kind.READ;
    }
    return CallCost.isInsert(reply, access) ? Sample.Kind.INSERT : Sample.Kind.WRITE;
  }

  private CompletableFuture<StorageReply> limited(StorageCall call, CallContext context) {
    var body =
        call instanceof StorageCall.Write(_, var command)
            ? CommandCodec.decode(command).body()
            : null;
    boolean write = body != null;
    var accesses = body == null ? Access.of(call, reader) : Access.ofWrites(body.writes(), reader);
    var served = consistentLimitedReads ? asConsistent(call) : call;
    if (accesses.isEmpty()) {
      return next.call(served, context);
    }
    Long transaction =
        body instanceof TransactionCommand.Prepare prepare ? prepare.id().attempt() : null;
    for (var access : accesses) {
      var throttled = throttle(call, access, write, transaction);
      if (throttled != null) {
        return CompletableFuture.completedFuture(throttled);
      }
    }
    // Debit an estimate now, or all concurrent calls would be admitted on the same balance.
    double estimate = CallCost.estimate(call, accesses);
    accesses.forEach(access -> limits.debit(partitionId, access, write, estimate, transaction));
    return next.call(served, context).thenApply(reply -> settle(call, accesses, estimate, reply));
  }

  private static StorageCall asConsistent(StorageCall call) {
    return switch (call) {
      case StorageCall.Get get ->
          new StorageCall.Get(get.partitionId(), get.tableId(), get.rowKey(), true);
      case StorageCall.Range(var partitionId, var read, _) ->
          new StorageCall.Range(partitionId, read.asConsistent());
      default -> call;
    };
  }

  private StorageReply.@Nullable Throttled throttle(
      StorageCall call, Access access, boolean write, @Nullable Long transaction) {
    if (!limits.admits(partitionId, access, write, transaction) && serves(call, access)) {
      var kind = write ? Sample.Kind.THROTTLED_WRITE : Sample.Kind.THROTTLED_READ;
      sampler.record(access, kind, 1);
      limits.markThrottled(partitionId, access, write);
      limits.sample(partitionId, access, write, kind, 1);
      return new StorageReply.Throttled(write, access.tableId(), access.indexId());
    }
    if (write && backpressure.isPaused(access.tableId()) && serves(call, access)) {
      int indexId = backpressure.reject(access.order().table());
      return indexId == 0 ? null : new StorageReply.Throttled(true, access.tableId(), indexId);
    }
    return null;
  }

  /** A call that belongs to another replica or partition must be redirected, not throttled. */
  private boolean serves(StorageCall call, Access access) {
    var range = partition.state().range();
    return range != null
        && (call instanceof StorageCall.Range(_, var read, _)
            ? range.reach(read.range(), read.backwards()) != null
            : range.contains(access.key()))
        && (CallCost.isEventualRead(call) || partition.log().status().role().equals("LEADER"));
  }

  private StorageReply settle(
      StorageCall call, List<Access> accesses, double estimate, StorageReply reply) {
    boolean write = call instanceof StorageCall.Write;
    for (int i = 0; i < accesses.size(); i++) {
      var access = accesses.get(i);
      double units = CallCost.units(call, reply, i);
      // Only the first round of a read transaction is limited, so it pays for both.
      double correction = (call instanceof StorageCall.Observe ? 2 * units : units) - estimate;
      if (correction != 0) {
        limits.debit(partitionId, access, write, correction, null);
      }
      var kind = kind(call, reply, i);
      sampler.record(access, kind, units);
      limits.sample(partitionId, access, write, kind, units);
    }
    return reply;
  }

  /** See {@link IndexLoad#applied}. */
  List<IndexThrottle> indexRowsApplied(Bytes command) {
    if (!(CommandCodec.decode(command).body() instanceof LogCommand.IndexRows(_, var rows))) {
      return List.of();
    }
    var longestByIndex = new HashMap<Integer, IndexThrottle>();
    for (var row : rows) {
      var access = Access.ofIndexRow(row.key(), reader);
      if (access == null) {
        continue;
      }
      double units = CapacityUnits.write(0, row.size());
      var kind = row.item() == null ? Sample.Kind.WRITE : Sample.Kind.INSERT;
      if (measures.getAsBoolean()) {
        sampler.record(access, kind, units);
      }
      // A backfill's rows are stamped later than their items. It ignores capacity limits, so
      // debiting them would throttle the table until the index is built.
      if (row.stamp() == row.version() && limits.isEnforced(access)) {
        long millis = (long) Math.ceil(1e3 * limits.debit(partitionId, access, true, units, null));
        if (millis > 0) {
          limits.markThrottled(partitionId, access, true);
          longestByIndex.merge(
              access.id(),
              new IndexThrottle(access.tableId(), access.id(), millis, access.copy().key()),
              (old, latest) -> old.millis() > latest.millis() ? old : latest);
        }
        limits.sample(partitionId, access, true, kind, units);
      }
    }
    return List.copyOf(longestByIndex.values());
  }
}
