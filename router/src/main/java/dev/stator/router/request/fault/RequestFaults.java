package dev.stator.router.request.fault;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.ActiveFault;
import dev.stator.model.fault.FaultKind;
import dev.stator.router.request.plan.BatchPlan;
import dev.stator.router.request.plan.DataPlan;
import dev.stator.router.request.plan.IndependentBatchPlan;
import dev.stator.router.request.plan.Plan;
import dev.stator.router.request.plan.RangePlan;
import dev.stator.router.request.plan.SearchPlan;
import dev.stator.router.request.plan.StreamPlan;
import dev.stator.router.request.plan.TableAccess;
import dev.stator.router.request.plan.TableStatsPlan;
import dev.stator.router.request.plan.TransactPlan;
import dev.stator.router.request.plan.WritePlan;
import dev.stator.runtime.retry.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The faults of one request. {@link #begin} makes all decisions, after the request is validated and
 * authorized. Belongs to the request's thread; the parts of a batch only read it.
 */
public final class RequestFaults {
  /** DynamoDB's message for status 500. */
  public static final String INTERNAL_ERROR = "Internal server error";

  private static final long CLEAR_CHECK_NANOS = Duration.ofMillis(100).toNanos();

  private final List<SeededFault> candidates;
  private final Predicate<ActiveFault> isActive;
  private final IdentityHashMap<TableAccess, PartFault> byPart = new IdentityHashMap<>();
  private boolean begun;
  private boolean replacesResponse;
  private boolean dropsConnection;

  /**
   * A fault of one read or write.
   *
   * @param random from 0 to 1, for further choices such as the length of a page
   */
  public record PartFault(FaultKind kind, double random) {}

  /**
   * A fault that affects this request.
   *
   * @param parts the reads or writes that it has chosen; never empty
   */
  private record Hit(SeededFault source, List<TableAccess> parts, double random) {
    FaultKind kind() {
      return source.fault().kind();
    }
  }

  RequestFaults(List<SeededFault> candidates, Predicate<ActiveFault> isActive) {
    this.candidates = candidates;
    this.isActive = isActive;
  }

  /**
   * Chooses the faults for the request's first plan, and waits for any latency. Later plans of a
   * SELECT have no faults, so that its probabilities are those of any other request.
   *
   * @throws RequestException if the request must fail before it has an effect
   */
  public void begin(Plan<?> plan) {
    if (begun) {
      return;
    }
    begun = true;
    var parts = partsOf(plan);
    var hits = new ArrayList<Hit>();
    for (var candidate : candidates) {
      var hit = draw(candidate, plan, parts);
      if (hit != null) {
        hits.add(hit);
      }
    }
    hits.sort(Comparator.comparing(Hit::kind));
    hits.stream()
        .filter(hit -> hit.kind() == FaultKind.LATENCY)
        .map(Hit::source)
        .sorted(Comparator.comparing(source -> source.fault().delay().negated()))
        .filter(SeededFault::tryInject)
        .findFirst()
        .ifPresent(this::delay);
    for (var hit : hits) {
      if ((hit.kind() == FaultKind.ERROR_BEFORE || hit.kind() == FaultKind.DROP_BEFORE)
          && hit.source.tryInject()) {
        dropsConnection = hit.kind() == FaultKind.DROP_BEFORE;
        throw new RequestException(ErrorCode.INTERNAL_SERVER_ERROR, INTERNAL_ERROR);
      }
    }
    hits.forEach(hit -> apply(hit, parts.size()));
  }

  private static List<? extends TableAccess> partsOf(Plan<?> plan) {
    return switch (plan) {
      case DataPlan<?> single -> List.of(single);
      case SearchPlan search -> List.of(search);
      case BatchPlan.Get(var parts) -> parts;
      case BatchPlan.Write(var parts) -> parts;
      case IndependentBatchPlan(var parts) -> List.copyOf(new TreeMap<>(parts).values());
      case TransactPlan.Get(var parts) -> parts;
      case TransactPlan.Write write -> write.parts();
      case TransactPlan.Invalid<?> _, StreamPlan<?> _, TableStatsPlan _ -> List.of();
    };
  }

  /** Returns null if the fault does not affect this request. */
  private static @Nullable Hit draw(
      SeededFault source, Plan<?> plan, List<? extends TableAccess> parts) {
    var fault = source.fault();
    var matching = new ArrayList<TableAccess>();
    for (var part : parts) {
      if (fault.appliesToTable(part.table().name()) && canAffect(fault.kind(), plan, part)) {
        matching.add(part);
      }
    }
    if (matching.isEmpty()) {
      return null;
    }
    RandomGenerator random = source.nextRequest();
    var chosen = new ArrayList<TableAccess>();
    if (isDrawnPerItem(fault.kind(), plan)) {
      for (var part : matching) {
        if (random.nextDouble() < fault.probability()) {
          chosen.add(part);
        }
      }
    } else if (random.nextDouble() < fault.probability()) {
      chosen.add(matching.get(random.nextInt(matching.size())));
    }
    return chosen.isEmpty() ? null : new Hit(source, chosen, random.nextDouble());
  }

  /** PartiQL has one operation for all kinds of plans. A plain read never has a conflict. */
  private static boolean canAffect(FaultKind kind, Plan<?> plan, TableAccess part) {
    if (kind == FaultKind.CONFLICT) {
      return part instanceof WritePlan || plan instanceof TransactPlan;
    }
    return part instanceof RangePlan
        || (kind != FaultKind.SHORT_PAGE && kind != FaultKind.EMPTY_PAGE);
  }

  private static boolean isDrawnPerItem(FaultKind kind, Plan<?> plan) {
    return (plan instanceof BatchPlan || plan instanceof IndependentBatchPlan)
        && (kind == FaultKind.THROTTLE
            || kind == FaultKind.UNPROCESSED
            || kind == FaultKind.CONFLICT);
  }

  private void apply(Hit hit, int partCount) {
    switch (hit.kind()) {
      case ERROR_AFTER, DROP_AFTER -> {
        if (hit.source.tryInject()) {
          replacesResponse = true;
          dropsConnection |= hit.kind() == FaultKind.DROP_AFTER;
        }
      }
      case THROTTLE, UNPROCESSED, SHORT_PAGE, EMPTY_PAGE, CONFLICT -> assign(hit, partCount);
      case LATENCY, ERROR_BEFORE, DROP_BEFORE, INDEX_DELAY -> {}
    }
  }

  /** A part keeps its first fault. Only throttling can leave a whole batch unprocessed. */
  private void assign(Hit hit, int partCount) {
    var parts = new ArrayList<>(hit.parts);
    parts.removeIf(byPart::containsKey);
    if (hit.kind() == FaultKind.UNPROCESSED
        && !parts.isEmpty()
        && byPart.size() + parts.size() == partCount) {
      parts.remove((int) (hit.random * parts.size()));
    }
    if (!parts.isEmpty() && hit.source.tryInject()) {
      parts.forEach(part -> byPart.put(part, new PartFault(hit.kind(), hit.random)));
    }
  }

  /**
   * The wait ends early if the fault is cleared or expires. A fault with a count always waits in
   * full, because it is removed when its last request starts.
   */
  private void delay(SeededFault source) {
    var delay = source.fault().delay();
    long endNanos = System.nanoTime() + delay.toNanos();
    var poll =
        Poll.of(
            delay,
            _ -> Duration.ofNanos(Math.clamp(endNanos - System.nanoTime(), 1, CLEAR_CHECK_NANOS)));
    try {
      poll.until(() -> source.fault().count() == 0 && !isActive.test(source.active()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RequestException(ErrorCode.SERVICE_UNAVAILABLE, "The router is shutting down.");
    }
  }

  /** Returns the fault of one read, write or search of the plan, or null. */
  public @Nullable PartFault of(TableAccess part) {
    return byPart.get(part);
  }

  /** Whether status 500 takes the place of the response. */
  public boolean replacesResponse() {
    return replacesResponse;
  }

  /** Whether the connection must close without a response. */
  public boolean dropsConnection() {
    return dropsConnection;
  }
}
