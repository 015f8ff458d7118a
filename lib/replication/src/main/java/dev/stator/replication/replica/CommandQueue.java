package dev.stator.replication.replica;

import dev.stator.runtime.admission.AdmissionQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the commands of each log entry. {@link GroupCommit} chooses when to send one, and
 * synchronizes all calls.
 *
 * <p><b>Two queues.</b> Clients' commands wait in an {@link AdmissionQueue}, and their proposer
 * bounds their bytes. Internal commands, such as index rows, keep their order and are never refused
 * for waiting. While both kinds wait, each gets half of the bytes.
 *
 * <p><b>Short entries.</b> A command waits for the entries in flight and for all of its own. So
 * while one tenant sends small commands, an entry takes few of another tenant's large ones. This
 * applies only on a busy machine: elsewhere a round's duration depends little on its size.
 *
 * <p><b>Groups.</b> Nearly all commands are in group 0. An entry starts with the commands of the
 * first other group in the queue. The remaining groups stay at the head of the queue.
 */
final class CommandQueue<R> {
  private static final long SMALL_COMMAND_BYTES_MAX = 8 << 10;
  private static final long SHORT_ENTRY_BYTES = 64 << 10;

  /** How long entries stay short after a small command. */
  private static final long SHORT_ENTRY_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final LongSupplier nanoClock;
  private final EntryLog log;
  private final AdmissionQueue<QueuedCommand<R>> fair =
      new AdmissionQueue<>((command, _) -> refuse(command));
  private final ArrayDeque<QueuedCommand<R>> ordered = new ArrayDeque<>();
  private final ArrayDeque<QueuedCommand<R>> alone = new ArrayDeque<>();
  private final List<QueuedCommand<R>> refused = new ArrayList<>();
  private long bytes;
  private long orderedBytes;
  private int background;

  /** How many more bytes the ordered queue has received than the fair one, while both waited. */
  private long orderedLead;

  private @Nullable Object lastLargeTenant;
  private @Nullable Object lastSmallTenant;
  private long lastSmallNanos;

  CommandQueue(LongSupplier nanoClock, EntryLog log) {
    this.log = log;
    this.nanoClock = nanoClock;
  }

  boolean hasRoomFor(QueuedCommand<R> next) {
    return !next.ordered
        || next.isControl()
        || (ordered.size() + alone.size() < ReplicaLimits.QUEUED_COMMANDS_MAX
            && orderedBytes + next.command.length <= ReplicaLimits.QUEUED_BYTES_MAX);
  }

  void add(QueuedCommand<R> next, boolean needsOwnEntry) {
    count(next, 1);
    if (next.ordered) {
      (needsOwnEntry ? alone : ordered).add(next);
      return;
    }
    long nowNanos = nanoClock.getAsLong();
    fair.add(next, nowNanos);
    var tenant = next.options.tenant();
    if (isLarge(next)) {
      lastLargeTenant = tenant;
    } else if (!next.isControl() && !tenant.equals(lastLargeTenant)) {
      lastSmallTenant = tenant;
      lastSmallNanos = nowNanos;
    }
  }

  private static boolean isLarge(QueuedCommand<?> command) {
    return command.options.bytes() > SMALL_COMMAND_BYTES_MAX;
  }

  private void count(QueuedCommand<R> each, int sign) {
    long change = (long) sign * each.command.length;
    bytes += change;
    orderedBytes += each.ordered ? change : 0;
    background += each.background ? sign : 0;
  }

  private void refuse(QueuedCommand<R> command) {
    count(command, -1);
    refused.add(command);
  }

  /**
   * Removes the commands that have waited too long, were abandoned or have outlasted their term.
   */
  List<QueuedCommand<R>> takeRefused() {
    if (!fair.isEmpty()) {
      fair.expire(nanoClock.getAsLong());
    }
    var taken = refused.isEmpty() ? List.<QueuedCommand<R>>of() : List.copyOf(refused);
    refused.clear();
    return taken;
  }

  /** Removes the next command that needs an entry of its own, or returns null. */
  @Nullable Batch<R> nextAlone() {
    while (!alone.isEmpty() && !log.isInTerm(alone.element().term)) {
      refuse(alone.remove());
    }
    if (alone.isEmpty()) {
      return null;
    }
    var batch = new Batch<R>(0);
    batch.alone = true;
    move(alone.remove(), batch);
    return batch;
  }

  /** Removes the commands of the next entry. It is empty if all of them were refused. */
  Batch<R> nextBatch(boolean shortOfCpu) {
    var batch = new Batch<R>(0);
    var skipped = new ArrayList<QueuedCommand<R>>(0);
    long nowNanos = fair.isEmpty() ? 0 : nanoClock.getAsLong();
    long largeBytes = 0;
    QueuedCommand<R> next;
    while ((next = peek(nowNanos)) != null && batch.hasRoomFor(next.command)) {
      if (next.ordered) {
        takeOrdered(batch, skipped);
        continue;
      }
      if (shortOfCpu && delaysSmallCommands(next, nowNanos)) {
        if (largeBytes > 0 && largeBytes + next.options.bytes() > SHORT_ENTRY_BYTES) {
          break;
        }
        largeBytes += next.options.bytes();
      }
      fair.take(next);
      orderedLead = ordered.isEmpty() ? 0 : orderedLead - next.command.length;
      move(next, batch);
    }
    skipped.reversed().forEach(ordered::addFirst);
    return batch;
  }

  private @Nullable QueuedCommand<R> peek(long nowNanos) {
    var next = fair.peek(nowNanos);
    return next != null && (ordered.isEmpty() || orderedLead >= 0) ? next : ordered.peek();
  }

  private void takeOrdered(Batch<R> batch, List<QueuedCommand<R>> skipped) {
    var next = ordered.remove();
    if (next.isAbandoned() || !log.isInTerm(next.term)) {
      refuse(next);
    } else if (batch.accepts(next.group)) {
      orderedLead = fair.isEmpty() ? 0 : orderedLead + next.command.length;
      move(next, batch);
    } else {
      skipped.add(next);
    }
  }

  private boolean delaysSmallCommands(QueuedCommand<R> next, long nowNanos) {
    return isLarge(next)
        && lastSmallTenant != null
        && !lastSmallTenant.equals(next.options.tenant())
        && nowNanos - lastSmallNanos < SHORT_ENTRY_PERIOD_NANOS;
  }

  private void move(QueuedCommand<R> next, Batch<R> batch) {
    count(next, -1);
    batch.add(next.command, next.group, next.future);
    batch.term = Math.min(batch.term, next.term);
    batch.background += next.background ? 1 : 0;
  }

  /** Removes all commands. */
  List<QueuedCommand<R>> drain() {
    var all = new ArrayList<>(alone);
    all.addAll(ordered);
    all.addAll(fair.drain());
    alone.clear();
    ordered.clear();
    all.forEach(each -> count(each, -1));
    return all;
  }

  /** Returns the number of commands that can share an entry. */
  int size() {
    return ordered.size() + fair.size();
  }

  int backgroundCommands() {
    return background;
  }

  long bytes() {
    return bytes;
  }
}
