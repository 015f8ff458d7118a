package dev.stator.router.request.routing;

import dev.stator.model.cluster.PartitionRecord;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.ReplicaVersion;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageCall.VersionCheck;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.request.routing.exchange.ReplyMeter;
import dev.stator.router.support.memory.RequestMemory;
import dev.stator.rpc.node.ItemExchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a strongly consistent page from the follower in this process, so that its items do not
 * cross the network (INV-4).
 *
 * <p>The call to the leader names the follower's {@link ReplicaVersion}. If the leader has the same
 * version and no fence, it answers Unchanged instead of the page. It checks that like any strongly
 * consistent read. The follower then reads the page only if it still has exactly that version. The
 * page is therefore the one that the leader would have returned.
 *
 * <p>A follower that is <i>ahead</i> is not enough: it can apply an entry before its leader does,
 * so a later read at the leader could return an older value. And waiting for a follower that is
 * behind would add latency. In both cases the leader returns the page in the same call.
 */
record LocalPage(long partitionId, String node, ItemExchange exchange, ReplicaVersion version) {
  /** After the follower has not answered, as with a stalled disk, the leaders serve all pages. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Returns null if the leader should return the page. */
  static @Nullable LocalPage find(
      StorageClient client, @Nullable PartitionRecord partition, RangeRead read) {
    // Only the leader counts capacity, and a count or one item is as small as a confirmation.
    if (partition == null
        || client.capacityErrors != null
        || client.readsFromLeaders()
        || read.countOnly()
        || read.itemsMax() == 1
        || client.scheduler.nanoTime() - client.localPagesFromNanos.get() < 0) {
      return null;
    }
    for (String node : partition.replicas()) {
      var exchange = client.exchanges.withoutConnecting(node);
      var version = exchange == null ? null : exchange.followerVersion(partition.partitionId());
      if (exchange != null && version != null) {
        return new LocalPage(partition.partitionId(), node, exchange, version);
      }
    }
    return null;
  }

  /** Returns the call to a leader. After a split, that may be another partition's. */
  StorageCall leaderCall(long leaderPartitionId, RangeRead read) {
    var check = leaderPartitionId == partitionId ? new VersionCheck(version, false) : null;
    return new StorageCall.Range(leaderPartitionId, read, check);
  }

  /** Call after the leader has answered Unchanged. Returns null if the follower cannot answer. */
  @Nullable RangePage read(
      StorageClient client, RangeRead read, long deadlineNanos, RequestMemory memory) {
    long startNanos = client.scheduler.nanoTime();
    var attempts = new SentAttempts(client, new ReplyMeter(memory), startNanos, deadlineNanos);
    var call = new StorageCall.Range(partitionId, read, new VersionCheck(version, true));
    try {
      var reply = attempts.send(exchange, node, call, /* urgent= */ false, null, List.of());
      if (!await(client, reply, startNanos + client.attemptNanos())) {
        client.localPagesFromNanos.set(client.scheduler.nanoTime() + PAUSE_NANOS);
      } else if (reply.state() == Future.State.SUCCESS
          && reply.resultNow() instanceof StorageReply.Ranged(var page)) {
        client.metrics.localPage();
        return page;
      }
      return null;
    } catch (InterruptedException e) {
      throw RetryBackoff.interrupted();
    } finally {
      attempts.cancel();
      attempts.report(memory.timeline());
    }
  }

  private static boolean await(StorageClient client, CompletableFuture<?> reply, long untilNanos)
      throws InterruptedException {
    if (!client.timeouts.await(reply)) {
      client.timeouts.awaitUntil(reply, untilNanos);
    }
    return reply.isDone();
  }
}
