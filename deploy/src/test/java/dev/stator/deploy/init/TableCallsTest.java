package dev.stator.deploy.init;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.support.http.DynamoReply;
import dev.stator.deploy.init.document.InitException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableCallsTest {
  private record Statuses(Iterator<String> remaining) implements InitApi {
    @Override
    public DynamoReply call(String operation, String body) {
      return new DynamoReply(
          200, "{\"Table\":{\"TableStatus\":\"%s\"}}".formatted(remaining.next()));
    }

    @Override
    public boolean enforcesCapacity() {
      return false;
    }

    @Override
    public void awaitCurrentMap(Duration timeout) {}
  }

  private static TableCalls calls(String... statuses) {
    return new TableCalls(new Statuses(List.of(statuses).iterator()), "Items", Duration.ZERO);
  }

  @Test
  void aSlowTableHasNoTimeLimit() throws InterruptedException {
    assertTrue(TableCalls.isActive(calls("CREATING", "CREATING", "ACTIVE").awaitActive()));
  }

  @Test
  void anInaccessibleKeyEndsTheWait() {
    var calls = calls("UPDATING", "INACCESSIBLE_ENCRYPTION_CREDENTIALS");
    var failure = assertThrows(InitException.class, calls::delete);
    assertTrue(failure.toString().contains("Restore the key"), failure::toString);
  }
}
