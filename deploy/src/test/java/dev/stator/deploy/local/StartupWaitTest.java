package dev.stator.deploy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.rpc.control.ControlPlaneUnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartupWaitTest {
  private final StartupWait startup = new StartupWait();

  @Test
  void aStepIsRepeatedUntilTheControlPlaneAnswers() throws IOException {
    var reasons = new ArrayList<String>();
    startup.untilAnswered(
        "pair",
        () -> {
          reasons.add(String.valueOf(startup.reason()));
          if (reasons.size() == 1) {
            throw new ControlPlaneUnavailableException("late", new IOException());
          }
          if (reasons.size() == 2) {
            throw new RequestException(ErrorCode.CONCURRENT_UPDATE, "old map");
          }
        },
        () -> null);
    assertEquals(
        List.of(
            "null",
            "the control plane has not answered yet, and is needed to pair",
            "the router needs the current cluster map to pair"),
        reasons);
    assertNull(startup.reason());
  }

  @Test
  void aRefusalEndsTheWait() {
    Runnable refused =
        () -> {
          throw RequestException.validation("wrong region");
        };
    assertThrows(RequestException.class, () -> startup.untilAnswered("pair", refused, () -> null));
  }

  @Test
  void otherStepsAreNamed() throws IOException {
    assertTrue(
        SlowStartLog.step(Thread.currentThread().getStackTrace())
            .startsWith("StartupWaitTest.otherStepsAreNamed"));
    startup.until(() -> {
      assertNull(SlowStartLog.step(Thread.currentThread().getStackTrace()));
      return null;
    });
  }
}
