package dev.stator.router.request.pipeline;

import dev.stator.model.Bytes;
import dev.stator.model.key.XxHash64;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Identifies one write of one request, so that its partition can deduplicate retries.
 *
 * @param isNew whether the write cannot be answered with the outcome of an earlier request
 */
public record WriteId(Bytes requestId, SdkAttempt attempt, boolean isNew) {
  public static final int BYTES = 16;

  /** Creates an ID that a client's retries share. */
  public WriteId(Bytes requestId, SdkAttempt attempt) {
    this(requestId, attempt, attempt instanceof SdkAttempt.First);
  }

  /** Returns a new ID. With it, only this router's own retries are deduplicated. */
  public static WriteId random() {
    var random = ThreadLocalRandom.current();
    var id = ByteBuffer.allocate(BYTES).putLong(random.nextLong()).putLong(random.nextLong());
    return new WriteId(Bytes.wrap(id.array()), SdkAttempt.UNKNOWN, true);
  }

  /** Returns the ID of one write of a batch. A retry of the batch gets the same IDs. */
  public WriteId part(int position) {
    var bytes = requestId.toArray();
    var part = ByteBuffer.allocate(BYTES);
    part.putLong(XxHash64.hash(bytes, 0, bytes.length, position));
    part.putLong(XxHash64.hash(bytes, 0, bytes.length, ~(long) position));
    return new WriteId(Bytes.wrap(part.array()), attempt, isNew);
  }

  LogCommand command(long notAfterMillis, LogCommand.WriteItem write) {
    return new LogCommand(
        requestId, notAfterMillis, 0, attempt, LogCommand.ENTRY_ITEM_BYTES_MAX, write);
  }
}
