package dev.stator.runtime.memory;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * The heap that a process may fill with user data, divided into one account for each {@link
 * MemoryUse}. The accounts do not lend to each other, so one use cannot starve another: a backlog
 * of requests never takes the memory that the Raft log needs to complete them.
 *
 * <p>A process has one budget. In local mode the router and the three storage nodes share it.
 */
public final class MemoryBudget {
  // The roles' shares of the heap of a server. The rest is for its control plane member.
  private static final double SERVER_ROUTER_SHARE = 0.4;
  private static final double SERVER_NODE_SHARE = 0.5;

  private final double routerShare;
  private final Map<MemoryUse, MemoryAccount> accounts = new EnumMap<>(MemoryUse.class);

  private MemoryBudget(long heapBytes, double routerShare, ToDoubleFunction<MemoryUse> percent) {
    this.routerShare = routerShare;
    for (var use : MemoryUse.values()) {
      if (percent.applyAsDouble(use) > 0) {
        accounts.put(
            use, new MemoryAccount((long) ((double) heapBytes * percent.applyAsDouble(use) / 100)));
      }
    }
  }

  public static MemoryBudget forRouter(long heapBytes) {
    return new MemoryBudget(heapBytes, 1, MemoryUse::routerPercent);
  }

  public static MemoryBudget forStorageNode(long heapBytes) {
    return new MemoryBudget(heapBytes, 1, MemoryUse::storageNodePercent);
  }

  public static MemoryBudget forLocalCluster(long heapBytes) {
    return new MemoryBudget(heapBytes, 1, MemoryUse::localPercent);
  }

  /** Returns the budget of a process that runs all roles. */
  public static MemoryBudget forServer(long heapBytes) {
    return new MemoryBudget(
        heapBytes,
        SERVER_ROUTER_SHARE,
        use ->
            use.routerPercent() * SERVER_ROUTER_SHARE
                + use.storageNodePercent() * SERVER_NODE_SHARE);
  }

  /** Returns the part of this JVM's heap from which a router derives its connection limit. */
  public long routerHeapBytes() {
    return (long) ((double) heapBytes() * routerShare);
  }

  /** Returns the maximum heap size of this JVM. */
  public static long heapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /**
   * Returns the account for {@code use}.
   *
   * @throws IllegalArgumentException if this kind of process has no such account
   */
  public MemoryAccount account(MemoryUse use) {
    var account = accounts.get(use);
    if (account == null) {
      throw new IllegalArgumentException("this process has no memory account for " + use);
    }
    return account;
  }

  public Map<MemoryUse, MemoryAccount> accounts() {
    return Collections.unmodifiableMap(accounts);
  }
}
