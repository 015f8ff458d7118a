package dev.stator.model.encryption;

/**
 * A storage node lacks a data key. The data is not damaged, so it must be neither changed nor
 * rebuilt.
 */
public final class KeyUnavailableException extends RuntimeException {
  /**
   * Part of every message about a missing key. Earlier releases look for it, so it must not change.
   */
  public static final String NEEDS_KEY = "needs a data key";

  /** Stands for whichever version of the cluster key is current. */
  public static final int CLUSTER_KEY = 0;

  private static final long serialVersionUID = 1L;

  private final int keyId;

  public KeyUnavailableException(int keyId) {
    super(
        "The replica "
            + NEEDS_KEY
            + (keyId == CLUSTER_KEY
                ? ", and the node has not received the cluster key from the control plane yet."
                : " that the node has not loaded (key ID " + keyId + ").")
            + " No data is damaged. Run `stator keys status` to see the state of the keys.",
        null,
        false,
        false);
    this.keyId = keyId;
  }

  /** Returns the ID of the missing key, or {@link #CLUSTER_KEY}. */
  public int keyId() {
    return keyId;
  }
}
