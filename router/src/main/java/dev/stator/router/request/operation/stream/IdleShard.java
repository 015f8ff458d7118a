package dev.stator.router.request.operation.stream;

import dev.stator.model.definition.StreamSettings;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.stream.Shard;
import dev.stator.model.stream.ShardId;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.table.TableStream;
import org.jspecify.annotations.Nullable;

/**
 * The shard that strict mode lists first in every stream. It stands for a partition without writes,
 * so a consumer that reads only the first shard gets no records. Storage nodes do not know it.
 */
final class IdleShard {
  private static final long PARTITION_ID = 0;

  /** Makes the ID sort before those of the other shards, even if their clocks are behind. */
  private static final long EARLIER_MILLIS = 60_000;

  private static final SequenceNumber START = SequenceNumber.of(1);

  private IdleShard() {}

  /** Returns null without the strict rule. The shard closes when the stream is disabled. */
  static @Nullable Shard of(Call call, TableStream stream) {
    if (!call.context().isStrict(StrictRule.STREAM_SHARDS)) {
      return null;
    }
    long number = StreamSettings.enabledMillis(stream.label()) - EARLIER_MILLIS;
    return new Shard(
        new ShardId(number, PARTITION_ID),
        /* parent= */ null,
        START,
        stream.enabled() ? null : START,
        SequenceNumber.FIRST);
  }

  /** Returns the idle shard if it has this ID, or else null. */
  static @Nullable Shard find(Call call, TableStream stream, ShardId id) {
    var idle = of(call, stream);
    return idle != null && idle.id().equals(id) ? idle : null;
  }
}
