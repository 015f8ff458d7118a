package dev.stator.deploy.role.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.runtime.net.ListenException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.junit.jupiter.api.Test;

class StartExceptionTest {
  @Test
  void suggestsFreeingSpaceWhenTheDiskIsFull() {
    var full = StartException.of(new IOException("No space left on device"), "--port");
    assertEquals("No space left on device.", full.getMessage());
    assertEquals("Free some disk space and start again.", full.remedy());
  }

  @Test
  void suggestsAnotherPortInAnyLanguage() {
    var inUse = new ListenException("127.0.0.1:1", "Die Adresse wird bereits verwendet", null);
    assertEquals(StartException.portRemedy("--port"), StartException.of(inUse, "--port").remedy());
  }

  @Test
  void namesTheFileAndTheRootCause() {
    var root = new AccessDeniedException("/data/raft/log_0-9");
    var failure = new IOException("no group", new IllegalStateException("no log", root));
    assertEquals("no group: no log: " + root, StartException.of(failure, "--port").getMessage());
  }
}
