package dev.stator.model.item;

/**
 * Stands in for an invalid item or attribute value. DynamoDB reports it only after all member
 * constraints, in an order that depends on the operation, so the error is deferred until the
 * operation reads the value.
 */
public record InvalidValue(String message) {
  /** A value that was discarded because it is larger than any that is legal in its place. */
  public static final InvalidValue TOO_LARGE = new InvalidValue(ItemWriter.TOO_LARGE);
}
