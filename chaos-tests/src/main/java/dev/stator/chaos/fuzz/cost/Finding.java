package dev.stator.chaos.fuzz.cost;

/**
 * A broken rule.
 *
 * @param request the name of a growing request
 * @param bytes the size at which it broke the rule
 */
record Finding(Kind kind, String request, int bytes, String detail) {
  enum Kind {
    ALLOCATION,
    CPU,
    RETAINED,
    LARGE_ERROR,
    SERVER_ERROR,
    NO_RESPONSE,
    EXIT
  }

  /** Whether the servers must be replaced. */
  boolean isFatal() {
    return kind == Kind.NO_RESPONSE || kind == Kind.EXIT;
  }

  /** Whether background work or a slow machine can be the cause. */
  boolean needsConfirmation() {
    return kind == Kind.ALLOCATION || kind == Kind.CPU || kind == Kind.SERVER_ERROR;
  }

  @Override
  public String toString() {
    return "%s %s at %d bytes: %s".formatted(kind, request, bytes, detail);
  }
}
