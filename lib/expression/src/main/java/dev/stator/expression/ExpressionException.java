package dev.stator.expression;

/**
 * An error in an expression, with DynamoDB's message. The caller prefixes it with the parameter's
 * name.
 */
final class ExpressionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ExpressionException(String message) {
    super(message, null, false, false);
  }
}
