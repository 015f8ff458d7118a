package dev.stator.model.trigger;

/**
 * Why a router delivers nothing for a trigger that it holds. The trigger keeps its checkpoints, and
 * continues when the cause is gone.
 *
 * @param detail the creator's ARN, or for {@link Cause#NOT_APPROVED} the router's directory of
 *     approvals
 */
public record TriggerStop(Cause cause, String detail) {
  public enum Cause {
    NOT_ALLOWED,
    NOT_APPROVED,
    CREATOR_DELETED,
    CREATOR_DENIED
  }

  /** Returns a sentence that contains no name or path. */
  public String reason() {
    return switch (cause) {
      case NOT_ALLOWED -> "The router does not allow commands, files and dead letters.";
      case NOT_APPROVED -> "The router's owner has not approved the trigger's command or files.";
      case CREATOR_DELETED -> "The user or role that added the trigger has been deleted.";
      case CREATOR_DENIED ->
          "The user or role that added the trigger may no longer read the stream.";
    };
  }

  /** Returns what to do about the trigger with this name. */
  public String remedy(String trigger) {
    return switch (cause) {
      case NOT_ALLOWED -> "Start a router with --local-triggers.";
      case NOT_APPROVED ->
          "Run 'stator trigger approve %s' on the router's machine as the user that runs the router, or remove the trigger."
              .formatted(trigger);
      case CREATOR_DELETED ->
          "Add a new trigger that starts at TRIM_HORIZON, and remove this one when the new one has caught up.";
      case CREATOR_DENIED ->
          "Allow it DescribeStream, GetShardIterator and GetRecords on the stream, or remove the trigger.";
    };
  }

  /** Returns the reason and the remedy, with the creator if that is the cause. */
  public String describe(String trigger) {
    boolean ofCreator = cause == Cause.CREATOR_DELETED || cause == Cause.CREATOR_DENIED;
    return reason() + " " + remedy(trigger) + (ofCreator ? " Creator: " + detail : "");
  }
}
