package dev.stator.router.security.identity.entity;

import dev.stator.model.error.ErrorMessage;

/** A rejected IAM or STS request. */
public final class IamException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final IamError error;

  IamException(IamError error, String message) {
    super(ErrorMessage.of(message), null, false, false);
    this.error = error;
  }

  public static IamException quota(String name, int limit) {
    return IamError.LIMIT_EXCEEDED.because("Cannot exceed quota for " + name + ": " + limit);
  }

  public IamError error() {
    return error;
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
