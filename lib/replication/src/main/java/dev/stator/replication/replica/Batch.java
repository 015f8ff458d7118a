package dev.stator.replication.replica;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;

import dev.stator.replication.LogPosition;
import dev.stator.replication.Proposal;
import dev.stator.runtime.concurrent.FlushScope;
import dev.stator.runtime.observe.EntryTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The commands of one log entry and their proposers' futures. */
final class Batch<R> {
  /** The term whose lease this entry gives up, or 0. */
  final long releaseTerm;

  /** Completes true once the entry is applied here, false when that may not happen. */
  final CompletableFuture<Boolean> applied = new CompletableFuture<>();

  /** The only term in which the entry may be appended. */
  long term = ANY_TERM;

  /** Whether its single command changes the group itself. */
  boolean alone;

  /** How many of its commands no client waits for. */
  int background;

  /** When the entry was handed to the log, monotonic. */
  long sentNanos;

  /** The same in {@link System#nanoTime}, for {@link EntryTimes}. */
  long appendedNanos;

  private final List<byte[]> commands = new ArrayList<>();
  private final List<CompletableFuture<Proposal<R>>> waiting = new ArrayList<>();
  private int bytes;

  /** The group whose commands come first, and their number. Those of group 0 follow. */
  private int firstGroup;

  private int grouped;

  Batch(long releaseTerm) {
    this.releaseTerm = releaseTerm;
  }

  boolean accepts(int group) {
    return group == 0 || firstGroup == 0 || group == firstGroup;
  }

  void add(byte[] command, int group, CompletableFuture<Proposal<R>> future) {
    int position = commands.size();
    if (group != 0) {
      firstGroup = group;
      position = grouped++;
    }
    commands.add(position, command);
    waiting.add(position, future);
    bytes += command.length + EntryFrame.COMMAND_OVERHEAD_BYTES;
  }

  boolean hasRoomFor(byte[] command) {
    return commands.isEmpty()
        || (commands.size() < ReplicaLimits.ENTRY_COMMANDS_MAX
            && bytes + command.length + EntryFrame.COMMAND_OVERHEAD_BYTES
                <= ReplicaLimits.ENTRY_BYTES_MAX);
  }

  List<byte[]> commands() {
    return commands;
  }

  /** Completes the futures as one batch, so that their replies can share a message. */
  void committed(LogPosition position, List<R> results, EntryTimes times) {
    FlushScope.run(() -> times.whileCompleting(() -> complete(position, results)));
  }

  private void complete(LogPosition position, List<R> results) {
    for (int i = 0; i < waiting.size(); i++) {
      waiting.get(i).complete(new Proposal.Committed<>(position, results.get(i)));
    }
  }

  void notLeader(@Nullable String leader) {
    applied.complete(false);
    waiting.forEach(future -> future.complete(new Proposal.NotLeader<>(leader)));
  }

  void unknown(@Nullable String leader) {
    applied.complete(false);
    waiting.forEach(future -> future.complete(new Proposal.Unknown<>(leader)));
  }
}
