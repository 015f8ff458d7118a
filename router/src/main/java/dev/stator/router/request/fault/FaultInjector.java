package dev.stator.router.request.fault;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.fault.ActiveFault;
import dev.stator.proto.fault.StoredFaults;
import dev.stator.router.security.auth.Principal;
import dev.stator.router.support.property.PropertyStore;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.Counter;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The API faults that one router injects. They come from the cluster map. While there are none, a
 * request costs one volatile read. Thread-safe.
 */
public final class FaultInjector {
  private final InstantSource clock;
  private final Counter injected;
  private final FaultCounts counts;

  /** Null if there are none. */
  private volatile @Nullable List<SeededFault> faults;

  public FaultInjector(PropertyStore properties, InstantSource clock, CollectorRegistry registry) {
    this.clock = clock;
    this.counts = new FaultCounts(properties, clock);
    this.injected =
        Counter.build("stator_router_injected_faults", "API faults that the lab has injected")
            .labelNames("kind")
            .register(registry);
  }

  /** Takes the faults of a new map. An unchanged fault continues its random sequence. */
  public synchronized void update(ClusterImage image) {
    replace(StoredFaults.active(image, clock.millis()).stream().map(ActiveFault::asSet).toList());
  }

  private synchronized void replace(List<ActiveFault> active) {
    faults = active.isEmpty() ? null : active.stream().map(this::seeded).toList();
  }

  private SeededFault seeded(ActiveFault active) {
    var existing = find(active);
    return existing != null
        ? existing
        : new SeededFault(active, counts, injected.labels(active.fault().kind().id()));
  }

  private @Nullable SeededFault find(ActiveFault active) {
    return current().stream().filter(each -> each.active().equals(active)).findAny().orElse(null);
  }

  private List<SeededFault> current() {
    var current = faults;
    return current == null ? List.of() : current;
  }

  /** Returns the faults that can affect one request of the DynamoDB API, or null if none can. */
  public @Nullable RequestFaults select(String operation, Principal caller) {
    var current = faults;
    if (current == null) {
      return null;
    }
    long nowMillis = clock.millis();
    if (current.stream().anyMatch(each -> each.active().isExpired(nowMillis))) {
      removeExpired(nowMillis);
    }
    var selected =
        current().stream()
            .filter(each -> each.fault().appliesToOperation(operation))
            .filter(each -> each.active().appliesToCaller(caller.account(), caller.accessKeyId()))
            .toList();
    return selected.isEmpty() ? null : new RequestFaults(selected, this::isActive);
  }

  private synchronized void removeExpired(long nowMillis) {
    replace(
        current().stream()
            .map(SeededFault::active)
            .filter(each -> !each.isExpired(nowMillis))
            .toList());
  }

  private boolean isActive(ActiveFault fault) {
    return !fault.isExpired(clock.millis()) && find(fault) != null;
  }
}
