package dev.stator.router.request.routing.exchange;

import dev.stator.model.error.OverloadCause;
import dev.stator.proto.item.MessageSizes;
import dev.stator.proto.item.StorageReply;
import dev.stator.router.support.memory.RequestMemory;

/**
 * Charges storage replies to their request, on the thread that receives them.
 *
 * <p>The size of a read is unknown in advance, and reserving the maximum would make every small
 * read wait like a large one. So a reply that does not fit is dropped. The request then waits for
 * that much memory and reads again. A write's reply is always kept.
 */
public final class ReplyMeter {
  private final RequestMemory memory;
  private volatile long droppedBytes;

  public ReplyMeter(RequestMemory memory) {
    this.memory = memory;
  }

  /** Returns the reply, or a reply without items if it was dropped. Never blocks. */
  public StorageReply admit(StorageReply reply) {
    if (reply instanceof StorageReply.Written) {
      memory.charge(MessageSizes.of(reply));
    } else if (reply instanceof StorageReply.FoundMany) {
      // Some of the items may fit when they are read separately.
      return memory.tryUse(MessageSizes.of(reply)) ? reply : StorageReply.FoundMany.NONE;
    } else if (reply instanceof StorageReply.Found
        || reply instanceof StorageReply.Observed
        || reply instanceof StorageReply.Ranged
        || reply instanceof StorageReply.Matched
        || reply instanceof StorageReply.Changes) {
      long bytes = MessageSizes.of(reply);
      if (!memory.tryUse(bytes)) {
        droppedBytes = bytes;
        return new StorageReply.Overloaded("", OverloadCause.ROUTER_MEMORY);
      }
    }
    return reply;
  }

  /**
   * Waits until there is memory for the last dropped reply, if there is one.
   *
   * @throws RequestException a throttling error if the memory does not become free in time
   */
  public void reserveForDroppedReply() {
    long bytes = droppedBytes;
    if (bytes > 0) {
      droppedBytes = 0;
      memory.reserveAhead(bytes);
    }
  }

  public boolean isOverBudget() {
    return memory.isOverBudget();
  }
}
