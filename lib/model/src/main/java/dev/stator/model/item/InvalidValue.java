package dev.stator.model.item;

/**
 * Stands in for an invalid item or attribute value. DynamoDB reports it only after all member
 * constraints, in an order that depends on the operation, so the error is deferred until the
 * operation reads the value.
 */
public record InvalidValue(String message) {}
