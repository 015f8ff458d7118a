package dev.stator.model.fault;

/**
 * A fault that was set.
 *
 * @param expiresAtMillis since 1970, by the clock of the router that set it
 * @param account the namespace of the fault's access key, or empty on a server without namespaces
 * @param remaining how many more requests it affects, if the fault has a count
 */
public record ActiveFault(ApiFault fault, long expiresAtMillis, String account, long remaining) {
  private static final long CLOCK_TOLERANCE_MILLIS = 60_000;

  public ActiveFault(ApiFault fault, long expiresAtMillis) {
    this(fault, expiresAtMillis, "", fault.count());
  }

  public ActiveFault withRemaining(long requests) {
    return new ActiveFault(fault, expiresAtMillis, account, requests);
  }

  /** Returns the fault as it was set, which identifies it while its count runs down. */
  public ActiveFault asSet() {
    return withRemaining(fault.count());
  }

  public boolean appliesToCaller(String callerAccount, String accessKeyId) {
    return account.isEmpty()
        ? fault.accessKeyId().isEmpty() || fault.accessKeyId().equals(accessKeyId)
        : account.equals(callerAccount);
  }

  /** A fault whose start is far in the future has expired, so a wrong clock cannot prolong it. */
  public boolean isExpired(long nowMillis) {
    long leftMillis = expiresAtMillis - nowMillis;
    return leftMillis <= 0 || leftMillis > fault.duration().toMillis() + CLOCK_TOLERANCE_MILLIS;
  }
}
