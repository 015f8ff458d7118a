package dev.stator.storage.serving;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.runtime.memory.MemoryAccount;
import org.junit.jupiter.api.Test;

/** The memory that a partition keeps for small writes. */
class WriteAdmissionTest {
  @Test
  void aTablesLargeWritesLeaveRoomForItsSmallOnes() {
    var admission = new WriteAdmission(new MemoryAccount(16 << 20));
    assertTrue(admission.enter(1, 12 << 20, false));
    assertFalse(admission.enter(1, 16 << 10, false));
    assertTrue(admission.enter(1, 1 << 10, false));
  }
}
