package dev.stator.runtime.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of the messages of one stream. */
class SendQueueTest {
  @ParameterizedTest
  @ValueSource(longs = {4_000, 100_000})
  void aBacklogDoesNotKeepAnotherTenantOutOfTheNextBatch(long bytes) {
    var sent = new ArrayList<AdmissionQueue.Entry>();
    var queue = new SendQueue<>(_ -> {});
    for (int i = 0; i < 1_000; i++) {
      queue.add(new AdmissionQueue.Entry("bulk", Priority.BACKGROUND, bytes));
    }
    var other = new AdmissionQueue.Entry("other", Priority.BACKGROUND, bytes);
    queue.add(other);
    sent.addAll(queue.nextBatch());
    assertTrue(sent.contains(other));
    assertFalse(queue.isEmpty());
    while (!queue.isEmpty()) {
      sent.addAll(queue.nextBatch());
    }
    assertEquals(1_001, sent.size());
  }
}
