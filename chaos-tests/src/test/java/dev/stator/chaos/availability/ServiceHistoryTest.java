package dev.stator.chaos.availability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.availability.FixedRateLoad.Kind;
import dev.stator.chaos.availability.ServiceHistory.Call;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceHistoryTest {
  @Test
  void otherPartitionsAndKindsDoNotHideAGap() {
    var history =
        new ServiceHistory(
            List.of(
                new Call(Kind.PUT, 1, 100, 9000, null),
                new Call(Kind.PUT, 2, 200, 210, null),
                new Call(Kind.EVENTUAL_READ, 1, 300, 310, null),
                new Call(Kind.PUT, 1, 4000, 4100, null)));
    assertEquals(4000, history.longestGapMillis());
    assertTrue(history.judge().passed());
  }

  @Test
  void aQuickFailureIsNotService() {
    var history =
        new ServiceHistory(
            List.of(new Call(Kind.PUT, 1, 0, 1, "503"), new Call(Kind.PUT, 2, 6990, 7000, null)));
    assertEquals(7000, history.longestGapMillis());
    assertEquals(Double.POSITIVE_INFINITY, history.p99Millis(0));
    assertFalse(history.judge().passed());
  }

  @Test
  void thePercentileOmitsEarlierCallsAndCatalogWrites() {
    var calls = new ArrayList<Call>();
    calls.add(new Call(Kind.PUT, 1, 0, 5000, null));
    calls.add(new Call(Kind.CATALOG_WRITE, 0, 1000, 5000, null));
    for (int latency = 100; latency > 0; latency--) {
      calls.add(new Call(Kind.PUT, 1, 1000, 1000 + latency, null));
    }
    assertEquals(99, new ServiceHistory(calls).p99Millis(1000));
  }
}
