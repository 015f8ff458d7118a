package dev.stator.storage.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TermFenceTest {
  @TempDir Path directory;

  private TermFence open() {
    return TermFence.open(directory, /* fsync= */ false);
  }

  @Test
  void theTermOfAnOrderSurvivesACrash() {
    assertTrue(open().admits(5));

    assertFalse(open().admits(4));
    assertTrue(open().admits(5));
  }

  @Test
  void aRestoredControlPlaneLowersTheTerm() {
    try (var fence = open()) {
      fence.learn(0, 2_000_007);
      fence.save();
      assertFalse(fence.admits(1_000_001));

      fence.learn(fence.term(), 1_000_001);
    }
    assertEquals(1_000_001, open().term());
  }

  @Test
  void aDelayedReplyOrOneWithoutATermDoesNotLowerIt() {
    var fence = open();
    fence.learn(0, 4);
    assertTrue(fence.admits(5));

    fence.learn(4, 4);
    fence.learn(5, 0);

    assertFalse(fence.admits(4));
  }

  @Test
  void aDamagedFileIsWrittenAgain() throws IOException {
    assertTrue(open().admits(5));
    var file = directory.resolve("fencing-term");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 2] ^= 1;
    Files.write(file, bytes);

    assertTrue(open().admits(5));
    assertEquals(5, open().term());
  }

  @Test
  void ordersRunWhileTheFileCannotBeWritten() throws IOException {
    var fence = open();
    Files.delete(directory);
    assertTrue(fence.admits(5));
    assertFalse(fence.admits(4));

    Files.createDirectory(directory);
    fence.save();
    assertEquals(5, open().term());
  }
}
