package dev.stator.storage.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.model.recovery.FaultCause;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.log.UnreadableMessageException;
import dev.stator.replication.Faults;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReplicaFaultsTest {
  @Test
  void theTypeOfAWrappedFailureDecides() {
    assertCause(FaultCause.missingKey(7), new KeyUnavailableException(7));
    assertCause(FaultCause.NEWER_RELEASE, new UnsupportedVersionException("A file", "it is new"));
    assertCause(FaultCause.NEWER_RELEASE, new Faults.NewerFormatException("any text"));
    assertCause(FaultCause.OTHER, new UnreadableMessageException("The command is corrupt"));
    assertCause(FaultCause.OTHER, new IOException(KeyUnavailableException.NEEDS_KEY));
  }

  private static void assertCause(FaultCause expected, Throwable failure) {
    assertEquals(expected, ReplicaFaults.causeOf(new IOException("apply failed", failure)));
  }
}
