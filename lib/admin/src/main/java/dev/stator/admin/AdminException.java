package dev.stator.admin;

import dev.stator.rpc.control.RefusedException.ZoneRiskException;

/** An administration request failed. The message says what is wrong and what to do next. */
public final class AdminException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private enum Kind {
    REFUSED,
    INVALID_INPUT,
    UNAVAILABLE,
    ZONE_RISK
  }

  private final Kind kind;
  private final String problem;

  public AdminException(String problem, String remedy) {
    this(problem, remedy, Kind.REFUSED);
  }

  private AdminException(String problem, String remedy, Kind kind) {
    super(problem + " " + remedy);
    this.kind = kind;
    this.problem = problem;
  }

  /** Returns a failure caused by the operator's input, not by the state of the cluster. */
  public static AdminException invalidInput(String problem, String remedy) {
    return new AdminException(problem, remedy, Kind.INVALID_INPUT);
  }

  /** Returns a failure to reach the control plane. A requested change may have been made. */
  public static AdminException unavailable(String problem, String remedy) {
    return new AdminException(problem, remedy, Kind.UNAVAILABLE);
  }

  /** Returns the refusal of a change that needs the operator's confirmation. */
  static AdminException of(ZoneRiskException refusal) {
    return new AdminException(
        String.valueOf(refusal.getMessage()),
        "Nothing was changed. To continue anyway, pass --accept-zone-risk.",
        Kind.ZONE_RISK);
  }

  /** Returns the message without the remedy. */
  public String problem() {
    return problem;
  }

  public boolean isZoneRisk() {
    return kind == Kind.ZONE_RISK;
  }

  public boolean isInvalidInput() {
    return kind == Kind.INVALID_INPUT;
  }

  public boolean isUnavailable() {
    return kind == Kind.UNAVAILABLE;
  }
}
