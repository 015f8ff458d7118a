package dev.stator.router.request.routing;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.proto.item.RangePage;
import dev.stator.proto.item.RangeRead;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.support.memory.RequestMemory;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range partition by partition. Each partition reads up to the end of its range or of its
 * step, and returns the key at which to continue. The boundary in the map is not used, because the
 * partition may have split since. One instance serves one request, on its thread.
 */
final class RangeWalk {
  private final StorageClient client;
  private final boolean leader;
  private final long deadlineNanos;
  private final RequestMemory memory;

  RangeWalk(StorageClient client, boolean leader, RequestMemory memory) {
    this.memory = memory;
    this.client = client;
    this.leader = leader;
    this.deadlineNanos = client.deadlineNanos();
  }

  RangePage run(RangeRead read) {
    if (read.range().isEmpty()) {
      return RangePage.EMPTY;
    }
    var all = ask(read, RetryLoop.Purpose.REQUEST);
    var rest = read.behind(all);
    while (rest != null && !isOverdue(all)) {
      var next = ask(rest, RetryLoop.Purpose.CONTINUATION);
      all = all.and(next);
      rest = rest.behind(next);
    }
    return all;
  }

  /** After the deadline, the page ends as soon as it has a key from which the client can go on. */
  private boolean isOverdue(RangePage page) {
    return page.lastKey() != null && client.scheduler.nanoTime() - deadlineNanos >= 0;
  }

  private RangePage ask(RangeRead read, RetryLoop.Purpose purpose) {
    var local =
        leader ? LocalPage.find(client, firstOf(client.locations.image(), read), read) : null;
    return ask(read, purpose, local);
  }

  private RangePage ask(RangeRead read, RetryLoop.Purpose purpose, @Nullable LocalPage local) {
    var attempts =
        new RetryLoop(client, image -> firstOf(image, read), false, deadlineNanos, memory)
            .withPurpose(purpose);
    var reply =
        attempts.run(
            id -> local == null ? new StorageCall.Range(id, read) : local.leaderCall(id, read),
            leader);
    if (local != null && reply instanceof StorageReply.Unchanged) {
      var page = local.read(client, read, deadlineNanos, memory);
      return page != null ? page : ask(read, purpose, null);
    }
    if (reply instanceof StorageReply.Ranged(var page)) {
      return page;
    }
    throw new RequestException(ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a range read");
  }

  /** The partition in which the walk begins. */
  private static @Nullable PartitionRecord firstOf(ClusterImage image, RangeRead read) {
    return read.backwards()
        ? image.partitionBelow(read.range().end())
        : image.partitionOf(read.range().start());
  }
}
