package dev.stator.runtime.admission;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Shares turns among tenants by cost, with self-clocked fair queueing. A tenant without entries has
 * no state. Not thread-safe.
 *
 * <p>A tenant's entries run in order until one has waited too long. In that order, every later
 * entry could run just as its client gives up. So the newest runs first, until the tenant's backlog
 * is small enough to be served in time. This causes more refusals, because the whole backlog
 * expires. A queue can therefore tolerate a longer backlog while its clients keep waiting.
 *
 * <p>A tenant's retries are queued apart, with a small share. Clients repeat a burst's requests for
 * many seconds after it, and would otherwise cause new requests to be refused and repeated too.
 */
final class FairQueue<T extends AdmissionQueue.Entry> {
  private static final long PERIOD_NANOS = AdmissionQueue.WAIT_NANOS_MAX / 2;

  /** A tenant's clients count as timing out if they abandon one entry for so many served ones. */
  private static final int SERVED_PER_ABANDONED = 8;

  private static final int TIMING_OUT_PERIODS = 4;
  private static final int FIRST_ATTEMPTS_PER_RETRY = 16;

  private record Retries(Object tenant) {}

  /** The weighted cost that this queue has received. {@link AdmissionQueue} maintains it. */
  long position;

  private final Map<Object, Flow> flows = new HashMap<>();
  private final TreeSet<Flow> byFinish = new TreeSet<>();
  private final int toleratedPeriods;
  private long virtualTime;
  private long sequence;

  /**
   * @param toleratedBacklogNanos a backlog that can be served in this time keeps its order
   */
  FairQueue(long toleratedBacklogNanos) {
    this.toleratedPeriods = (int) Math.max(1, toleratedBacklogNanos / PERIOD_NANOS);
  }

  /** The entries of one tenant. Never empty. */
  private final class Flow implements Comparable<Flow> {
    final ArrayDeque<T> entries = new ArrayDeque<>(2);
    long start = virtualTime;
    long finish;
    long order;
    boolean overloaded;
    long periodStartNanos;
    int servedInPeriod;
    int servedInPrevious;
    int abandonedInPeriod;
    int timingOutPeriods;

    T next() {
      return overloaded ? entries.getLast() : entries.getFirst();
    }

    void advance(long nowNanos) {
      if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
        periodStartNanos = nowNanos;
        servedInPrevious = servedInPeriod;
        servedInPeriod = 0;
        abandonedInPeriod = 0;
        timingOutPeriods = Math.max(0, timingOutPeriods - 1);
        overloaded &= hasLongBacklog();
      }
    }

    boolean hasLongBacklog() {
      return entries.size() > servedInPrevious * (timingOutPeriods > 0 ? 1 : toleratedPeriods);
    }

    @Override
    public int compareTo(Flow other) {
      return finish != other.finish
          ? Long.compare(finish, other.finish)
          : Long.compare(order, other.order);
    }
  }

  int tenants() {
    return flows.size();
  }

  int firstAttempts(Object tenant) {
    return backlog(tenant);
  }

  int retries(Object tenant) {
    return backlog(new Retries(tenant));
  }

  private int backlog(Object flowKey) {
    var flow = flows.get(flowKey);
    return flow == null ? 0 : flow.entries.size();
  }

  List<T> entries() {
    return byFinish.stream().flatMap(flow -> flow.entries.stream()).toList();
  }

  void add(T entry) {
    var flow = flows.computeIfAbsent(flowKey(entry), _ -> new Flow());
    flow.entries.add(entry);
    if (flow.entries.size() == 1) {
      flow.periodStartNanos = entry.queuedNanos;
      schedule(flow);
    }
  }

  @Nullable T peek(long nowNanos) {
    if (byFinish.isEmpty()) {
      return null;
    }
    var flow = byFinish.first();
    flow.advance(nowNanos);
    return flow.next();
  }

  /** Returns whether the entry was queued. Only an entry that is {@code served} is charged. */
  boolean remove(T entry, boolean served) {
    var flow = flows.get(flowKey(entry));
    if (flow == null) {
      return false;
    }
    if (flow.entries.getLast().equals(entry)) {
      flow.entries.removeLast();
    } else if (!flow.entries.remove(entry)) {
      return false;
    }
    if (served) {
      virtualTime = Math.max(virtualTime, byFinish.first().finish);
      flow.start += weightedCost(entry);
      flow.servedInPeriod++;
    }
    if (flow.entries.isEmpty()) {
      byFinish.remove(flow);
      flows.remove(flowKey(entry));
    } else if (served) {
      byFinish.remove(flow);
      schedule(flow);
    }
    return true;
  }

  void recordLate(T entry, Refusal reason, long nowNanos) {
    var flow = flows.get(flowKey(entry));
    if (flow == null) {
      return;
    }
    flow.advance(nowNanos);
    if (reason == Refusal.QUEUE_DELAY) {
      flow.overloaded |= flow.hasLongBacklog();
    } else if (++flow.abandonedInPeriod * SERVED_PER_ABANDONED > flow.servedInPrevious) {
      flow.timingOutPeriods = TIMING_OUT_PERIODS;
      flow.overloaded = true;
    }
  }

  private Object flowKey(T entry) {
    return entry.retry ? new Retries(entry.tenant) : entry.tenant;
  }

  private long weightedCost(T entry) {
    return entry.retry ? FIRST_ATTEMPTS_PER_RETRY * entry.cost : entry.cost;
  }

  private void schedule(Flow flow) {
    flow.finish = flow.start + weightedCost(flow.next());
    flow.order = sequence++;
    byFinish.add(flow);
  }
}
