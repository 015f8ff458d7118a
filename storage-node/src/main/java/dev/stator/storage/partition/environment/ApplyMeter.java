package dev.stator.storage.partition.environment;

import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts what a replica has applied since the process started, and shows what it is applying.
 * Readable from any thread.
 */
public final class ApplyMeter {
  private record Running(List<LogCommand> entry, long startNanos) {}

  private final AtomicReference<@Nullable Running> running = new AtomicReference<>();
  private final AtomicReference<@Nullable LogCommand> runningCommand = new AtomicReference<>();
  private final LongAdder entries = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder nanos = new LongAdder();
  private volatile IntConsumer onRequests = _ -> {};

  /** Sets the receiver of the number of clients' writes in each entry. */
  public void reportRequests(IntConsumer receiver) {
    onRequests = receiver;
  }

  public void beginEntry(List<LogCommand> entry, long startNanos) {
    running.setRelease(new Running(entry, startNanos));
  }

  /** Sets the command that is being applied, or null after the last one. */
  public void setCommand(@Nullable LogCommand command) {
    runningCommand.setRelease(command);
  }

  /** Also follows an entry that has failed. */
  public void endEntry() {
    running.setRelease(null);
    runningCommand.setRelease(null);
  }

  /**
   * Returns the running command, or all commands of the entry while none runs. Returns null unless
   * an entry that began before {@code sinceNanos} is still being applied.
   */
  public @Nullable List<LogCommand> runningSince(long sinceNanos) {
    var current = running.get();
    if (current == null || current.startNanos - sinceNanos >= 0) {
      return null;
    }
    var command = runningCommand.get();
    return command == null ? current.entry : List.of(command);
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
