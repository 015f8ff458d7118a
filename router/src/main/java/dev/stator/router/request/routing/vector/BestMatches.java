package dev.stator.router.request.routing.vector;

import dev.stator.model.Bytes;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.key.KeyRange;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.proto.vector.VectorMatches.Match;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.routing.ScatterRead;
import dev.stator.router.support.memory.RequestMemory;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * Merges the partitions' results of one search. It copies the best matches and releases each reply,
 * so the request's memory does not grow with the number of partitions.
 */
final class BestMatches implements ScatterRead.Reader {
  /** The item bytes that concurrent calls ask for in total. Each can exceed its part by an item. */
  private static final int REPLY_ITEM_BYTES = 4 << 20;

  private final SearchPlan plan;
  private final boolean consistent;
  private final Runnable beforeAttempt;
  private final RequestMemory memory;
  private final Comparator<Match> order;
  private final TreeSet<Match> best;
  private long examinedBytes;

  /**
   * @param beforeAttempt throws if the search must end
   */
  BestMatches(SearchPlan plan, boolean consistent, Runnable beforeAttempt, RequestMemory memory) {
    this.plan = plan;
    this.consistent = consistent;
    this.beforeAttempt = beforeAttempt;
    this.memory = memory;
    var distance = plan.index().distance();
    Comparator<Match> byScore =
        (left, right) -> distance.compare((float) left.score(), (float) right.score());
    this.order = byScore.thenComparing(Match::rowKey);
    this.best = new TreeSet<>(order);
  }

  @Override
  public StorageCall call(long partitionId, List<KeyRange> ranges, int concurrentCalls) {
    beforeAttempt.run();
    return new StorageCall.SearchVectors(
        partitionId, plan.search().with(ranges, REPLY_ITEM_BYTES / concurrentCalls, consistent));
  }

  @Override
  public KeyRange accept(StorageReply reply) {
    if (!(reply instanceof StorageReply.Matched(var found))) {
      throw new RequestException(ErrorCode.INTERNAL_SERVER_ERROR, "Unexpected reply to a search");
    }
    examinedBytes += found.examinedBytes();
    long releasedBytes = MessageSizes.of(reply);
    for (var match : found.matches()) {
      if (best.size() == plan.search().topK()) {
        if (order.compare(match, best.last()) > 0) {
          continue;
        }
        releasedBytes += bytes(best.removeLast());
      }
      best.add(copy(match));
      releasedBytes -= bytes(match);
    }
    memory.release(releasedBytes);
    return found.range();
  }

  private static Match copy(Match match) {
    var item = match.item();
    return new Match(
        Bytes.wrap(match.rowKey().toArray()),
        match.score(),
        item == null ? null : Bytes.wrap(item.toArray()));
  }

  private static long bytes(Match match) {
    return match.rowKey().length() + (match.item() == null ? 0L : match.item().length());
  }

  /** Returns the matches, best first. */
  List<Match> matches() {
    return List.copyOf(best);
  }

  long examinedBytes() {
    return examinedBytes;
  }

  Comparator<Match> order() {
    return order;
  }
}
