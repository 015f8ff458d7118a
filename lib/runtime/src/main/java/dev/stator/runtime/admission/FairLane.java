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
 * entry would also run just as its client gives up. So the newest runs first, until the tenant's
 * backlog is small enough to be served in time.
 */
final class FairLane<T extends AdmissionQueue.Entry> {
  private static final long OVERLOAD_PERIOD_NANOS = AdmissionQueue.WAIT_NANOS_MAX / 2;

  /** The weighted cost that this lane has received. {@link AdmissionQueue} maintains it. */
  long position;

  private final Map<Object, Flow> flows = new HashMap<>();
  private final TreeSet<Flow> byFinish = new TreeSet<>();
  private long virtualTime;
  private long sequence;

  /** The entries of one tenant. Never empty. */
  private final class Flow implements Comparable<Flow> {
    final ArrayDeque<T> entries = new ArrayDeque<>(2);
    long start = virtualTime;
    long finish;
    long order;
    boolean overloaded;
    long periodStartNanos;
    int servedInPeriod;

    T next() {
      return overloaded ? entries.getLast() : entries.getFirst();
    }

    void startPeriod(boolean isOverloaded, long nowNanos) {
      overloaded = isOverloaded;
      periodStartNanos = nowNanos;
      servedInPeriod = 0;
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

  List<T> entries() {
    return byFinish.stream().flatMap(flow -> flow.entries.stream()).toList();
  }

  void add(T entry) {
    var flow = flows.computeIfAbsent(entry.tenant, _ -> new Flow());
    flow.entries.add(entry);
    if (flow.entries.size() == 1) {
      schedule(flow);
    }
  }

  @Nullable T peek(long nowNanos) {
    if (byFinish.isEmpty()) {
      return null;
    }
    var flow = byFinish.first();
    if (flow.overloaded && nowNanos - flow.periodStartNanos >= OVERLOAD_PERIOD_NANOS) {
      flow.startPeriod(flow.entries.size() > flow.servedInPeriod, nowNanos);
    }
    return flow.next();
  }

  /** Returns whether the entry was queued. Only an entry that is {@code served} is charged. */
  boolean remove(T entry, boolean served) {
    var flow = flows.get(entry.tenant);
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
      flow.start += entry.cost;
      flow.servedInPeriod++;
    }
    if (flow.entries.isEmpty()) {
      byFinish.remove(flow);
      flows.remove(entry.tenant);
    } else if (served) {
      byFinish.remove(flow);
      schedule(flow);
    }
    return true;
  }

  void markOverloaded(Object tenant, long nowNanos) {
    var flow = flows.get(tenant);
    if (flow != null && !flow.overloaded) {
      flow.startPeriod(true, nowNanos);
    }
  }

  private void schedule(Flow flow) {
    flow.finish = flow.start + flow.next().cost;
    flow.order = sequence++;
    byFinish.add(flow);
  }
}
