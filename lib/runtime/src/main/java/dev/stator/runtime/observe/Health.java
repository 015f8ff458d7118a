package dev.stator.runtime.observe;

import dev.stator.runtime.health.UnexpectedExceptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The liveness and readiness checks of a process. A check returns null if it passes, and otherwise
 * the reason. Thread-safe. Checks run without a lock, so a slow readiness check cannot fail a
 * liveness probe.
 */
public final class Health {
  private final Map<String, Supplier<@Nullable String>> readiness = new ConcurrentSkipListMap<>();
  private final Map<String, Supplier<@Nullable String>> liveness = new ConcurrentSkipListMap<>();
  private final Map<String, Supplier<@Nullable String>> replicas = new ConcurrentSkipListMap<>();
  private volatile Supplier<@Nullable String> hint = () -> null;
  private volatile @Nullable String clientsBlockedBecause;

  /**
   * Fails readiness and makes the DynamoDB API reject every client, until it is called with null.
   */
  public void blockClients(@Nullable String reason) {
    clientsBlockedBecause = reason;
    requireToBeReady("clients", this::clientsBlockedBecause);
  }

  public @Nullable String clientsBlockedBecause() {
    return clientsBlockedBecause;
  }

  /** Sets a likely cause, which is reported only while a check fails. */
  public void explainUnreadiness(Supplier<@Nullable String> hint) {
    this.hint = hint;
  }

  /** Adds a check, or replaces the one with this name. */
  public void requireToBeReady(String name, Supplier<@Nullable String> check) {
    readiness.put(name, check);
  }

  /**
   * Adds or replaces a readiness check of this process's replicas, which its router does not need.
   */
  public void requireToBeCaughtUp(String name, Supplier<@Nullable String> check) {
    replicas.put(name, check);
  }

  /** Adds a check that must fail only for conditions that a restart of this process cures. */
  public void requireToBeAlive(String name, Supplier<@Nullable String> check) {
    liveness.put(name, check);
  }

  /** Returns the reasons of the failing readiness and liveness checks, by check. */
  public Map<String, String> notReadyBecause() {
    var reasons = failures(replicas);
    reasons.putAll(notRoutingBecause());
    return reasons;
  }

  /**
   * The same without the checks of replicas. Otherwise one partition without a leader would make a
   * load balancer drop every server that has a replica of it.
   */
  public Map<String, String> notRoutingBecause() {
    var reasons = failures(readiness);
    reasons.putAll(failures(liveness));
    return reasons;
  }

  /** Adds the hint, which can name internal hosts and is therefore not for the API port. */
  Map<String, String> notReadyWithHint() {
    var reasons = notReadyBecause();
    if (!reasons.isEmpty()) {
      reasons.putAll(failures(Map.of("hint", hint)));
    }
    return reasons;
  }

  /** Returns the reasons of the failing liveness checks, by check. */
  public Map<String, String> notAliveBecause() {
    return failures(liveness);
  }

  /** Returns the response body of a probe: "ok", or one line for each reason. */
  public static String describe(Map<String, String> reasons) {
    return reasons.isEmpty()
        ? "ok\n"
        : reasons.entrySet().stream()
            .map(reason -> reason.getKey() + ": " + reason.getValue() + "\n")
            .collect(Collectors.joining());
  }

  private static Map<String, String> failures(Map<String, Supplier<@Nullable String>> checks) {
    var reasons = new LinkedHashMap<String, String>();
    for (var check : checks.entrySet()) {
      String reason;
      try {
        reason = check.getValue().get();
      } catch (RuntimeException e) {
        UnexpectedExceptions.check("health-check", e);
        reason = "the check failed with " + e;
      }
      if (reason != null) {
        reasons.put(check.getKey(), reason);
      }
    }
    return reasons;
  }
}
