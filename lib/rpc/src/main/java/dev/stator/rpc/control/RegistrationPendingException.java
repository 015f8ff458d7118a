package dev.stator.rpc.control;

/** The control plane does not admit a node yet. The message is a clause for the operator. */
public final class RegistrationPendingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RegistrationPendingException(String reason) {
    super(reason);
  }
}
