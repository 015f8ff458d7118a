package dev.stator.storage.partition;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.write.Outcome;

/** The rejections that apply produces. They are outcomes, so they are equal on all replicas. */
public final class Refusals {
  public static final Outcome NO_SUCH_TABLE =
      new Outcome.Rejected(ErrorCode.RESOURCE_NOT_FOUND, "Requested resource not found");

  public static final Outcome KEY_OF_ANOTHER_TABLE =
      new Outcome.Rejected(ErrorCode.INTERNAL_SERVER_ERROR, "The row key is not one of the table");

  public static final Outcome REQUEST_ID_OF_ANOTHER_WRITE =
      new Outcome.Rejected(
          ErrorCode.INTERNAL_SERVER_ERROR, "The request id was used for another item");

  public static final Outcome FIRST_ATTEMPT_AFTER_RETRY =
      new Outcome.Rejected(
          ErrorCode.VALIDATION,
          "This request was not applied: it is a first attempt, but a retry with the same"
              + " invocation ID and body has already been applied. If this is a new write, send it"
              + " with a new invocation ID.");

  /** The leader proposes the write again: see {@code DeferredWrites}. */
  public static final Outcome ENTRY_FULL =
      new Outcome.Rejected(ErrorCode.THROTTLING, "The log entry is full. Try again.");

  public static final Outcome MALFORMED_REQUEST_ID =
      new Outcome.Rejected(ErrorCode.INTERNAL_SERVER_ERROR, "A request id has 16 bytes");

  public static final Outcome COLLECTION_TOO_LARGE =
      new Outcome.Rejected(
          ErrorCode.ITEM_COLLECTION_SIZE_LIMIT_EXCEEDED, "Collection size exceeded.");

  public static final Outcome TABLE_INACCESSIBLE =
      new Outcome.Rejected(
          ErrorCode.ACCESS_DENIED,
          "The table's encryption key has been revoked or is inaccessible.");

  public static final Outcome NEEDS_UPGRADE =
      new Outcome.Stale("The command needs a later semantics version than the partition has.");

  public static final Outcome TOO_MANY_LOCKS =
      new Outcome.Rejected(
          ErrorCode.THROTTLING, "The partition has too many transactions in progress");

  private Refusals() {}
}
