package dev.stator.storage.partition.environment;

import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;

/** Counts what a replica has applied since the process started. Readable from any thread. */
public final class ApplyMeter {
  private final LongAdder entries = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder nanos = new LongAdder();
  private volatile IntConsumer onRequests = _ -> {};

  /** Sets the receiver of the number of clients' writes in each entry. */
  public void reportRequests(IntConsumer receiver) {
    onRequests = receiver;
  }

  public void applied(List<LogCommand> entry, long elapsedNanos) {
    entries.increment();
    commands.add(entry.size());
    nanos.add(elapsedNanos);
    int requests = 0;
    for (var command : entry) {
      if (command.recordIds() == null && !(command.body() instanceof PutItems)) {
        requests += command.body().writes().size();
      }
    }
    onRequests.accept(requests);
  }

  public long entries() {
    return entries.sum();
  }

  public long commands() {
    return commands.sum();
  }

  public long nanos() {
    return nanos.sum();
  }
}
