package dev.stator.storage.replica;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.log.UnreadableMessageException;
import dev.stator.replication.Faults;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Classifies the failures that stop a replica, or keep it from opening. */
public final class ReplicaFaults {
  /** The replica is intact, and {@link Replicas#block} keeps it from running. */
  public static final class BlockedException extends IOException {
    public BlockedException(String reason) {
      super(reason);
    }
  }

  private ReplicaFaults() {}

  public static FaultCause causeOf(@Nullable Throwable failure) {
    for (var cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof KeyUnavailableException missing) {
        return FaultCause.missingKey(missing.keyId());
      }
      if (cause instanceof UnsupportedVersionException
          || cause instanceof Faults.NewerFormatException
          || (cause instanceof UnreadableMessageException unreadable
              && unreadable.needsNewerRelease())) {
        return FaultCause.NEWER_RELEASE;
      }
    }
    return FaultCause.OTHER;
  }
}
