package dev.stator.router.request.routing.exchange;

import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.StorageCall;
import dev.stator.proto.item.StorageReply;
import dev.stator.rpc.node.CallContext;
import dev.stator.rpc.node.ItemExchange;
import dev.stator.runtime.admission.SendQueue;
import dev.stator.runtime.concurrent.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The direct streams to one node. Large calls, and reads whose replies are likely to be large, use
 * connections of their own, so that small calls do not wait while megabytes are transferred. A
 * connection opens at its first call. Thread-safe.
 */
final class NodeStreams implements ItemExchange {
  private static final int HINTS = 1_021;
  private static final byte SMALL_REPLIES_MIN = 8;

  private final Scheduler scheduler;
  private final List<? extends ItemExchange> small;
  private final List<? extends ItemExchange> large;

  /**
   * How many more replies must be small before reads return to the streams for small calls, by a
   * hash of table and kind of read. Races are harmless.
   */
  private final byte[] hints = new byte[HINTS];

  NodeStreams(
      List<? extends ItemExchange> small, List<? extends ItemExchange> large, Scheduler scheduler) {
    this.scheduler = scheduler;

    this.small = small;
    this.large = large;
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call) {
    return call(call, CallContext.NONE);
  }

  @Override
  public CompletableFuture<StorageReply> call(StorageCall call, CallContext context) {
    var body = call instanceof StorageCall.Limited(var inner) ? inner : call;
    if (body instanceof StorageCall.Write(_, var command)) {
      return any(SendQueue.isSmall(command.length()) ? small : large).call(call, context);
    }
    int kind =
        body instanceof StorageCall.Range(_, var read, _) && read.isQuery()
            ? 0
            : body.getClass().getName().hashCode();
    int hint = Math.floorMod(body.tenant() + kind, HINTS);
    return any(hints[hint] > 0 ? large : small)
        .call(call, context)
        .thenApply(reply -> {
          if (!SendQueue.isSmall(MessageSizes.of(reply))) {
            hints[hint] = SMALL_REPLIES_MIN;
          } else if (hints[hint] > 0 && !(reply instanceof StorageReply.Overloaded)) {
            hints[hint]--;
          }
          return reply;
        });
  }

  private ItemExchange any(List<? extends ItemExchange> streams) {
    return streams.get(scheduler.random().nextInt(streams.size()));
  }

  @Override
  public boolean isInProcess() {
    return false;
  }
}
