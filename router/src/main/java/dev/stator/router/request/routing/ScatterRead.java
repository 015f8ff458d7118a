package dev.stator.router.request.routing;

import dev.stator.model.key.KeyRange;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.support.memory.RequestMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads key ranges with one call for each partition, several at a time. Runs on the request's
 * thread.
 *
 * <p><b>Every key is read exactly once.</b> The map only divides the ranges into disjoint groups. A
 * partition reads the part of a group that it holds, and reports its range. The rest of the group,
 * which a split has moved, is divided again. A partition that has grown in a merge gets a call for
 * each group, and reads only that group's keys.
 */
public final class ScatterRead {
  private static final int CONCURRENCY = 16;

  /** Creates the calls and receives their replies. */
  public interface Reader {
    /**
     * Creates one attempt of a call, on any thread.
     *
     * @param ranges sorted; the partition is expected to hold the start of the first
     * @param concurrentCalls the number of calls that are in flight together
     */
    StorageCall call(long partitionId, List<KeyRange> ranges, int concurrentCalls);

    /** Receives a reply on the request's thread, and returns the range of its partition. */
    KeyRange accept(StorageReply reply);
  }

  private ScatterRead() {}

  /** Reads all keys or throws. */
  static void run(
      StorageClient client, List<KeyRange> ranges, RequestMemory memory, Reader reader) {
    long deadlineNanos = client.deadlineNanos();
    var pending = new ArrayDeque<>(PartitionWalk.byPartition(client, ranges));
    for (boolean first = true; !pending.isEmpty(); first = false) {
      int count = Math.min(pending.size(), CONCURRENCY);
      var groups = new ArrayList<List<KeyRange>>(count);
      var calls = new ConcurrentCalls(client.timeouts);
      while (groups.size() < count) {
        var group = pending.remove();
        var start = group.getFirst().start();
        groups.add(group);
        var loop =
            new RetryLoop(client, image -> image.partitionOf(start), false, deadlineNanos, memory)
                .withPurpose(RetryLoop.Purpose.ofReadStep(first));
        if (!client.readsFromLeaders()) {
          loop.useAnyReplica(client.searchReplicas);
        }
        calls.start(loop, partitionId -> reader.call(partitionId, group, count));
      }
      var replies = new StorageReply[count];
      calls.await((position, reply) -> replies[position] = reply.get());
      for (int i = 0; i < count; i++) {
        var rest = unread(groups.get(i), reader.accept(replies[i]));
        pending.addAll(PartitionWalk.byPartition(client, rest));
      }
    }
  }

  private static List<KeyRange> unread(List<KeyRange> group, KeyRange held) {
    if (!held.contains(group.getFirst().start())) {
      throw new IllegalStateException("A partition answered for keys that it does not hold");
    }
    var rest = new ArrayList<KeyRange>(0);
    group.forEach(range -> rest.addAll(range.minus(held)));
    return rest;
  }
}
