package dev.stator.router.support.timing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.timing.SlowRequest;
import dev.stator.model.timing.SlowRequestQuery;
import io.prometheus.client.CollectorRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowRequestLogTest {
  private static final long MILLISECOND = TimeUnit.MILLISECONDS.toNanos(1);
  private static final String CALLER = "arn:aws:iam::000000000000:user/app";

  private final SlowRequestLog log = new SlowRequestLog(new CollectorRegistry());
  private final long now = System.nanoTime();

  private static SlowRequest entry(String id, String table) {
    var call = new SlowRequest.Call(7, "n2", SlowRequest.ANSWERED, 0, 150_250);
    var stages = Map.of("raft", 150_250L);
    return new SlowRequest(
        id,
        0,
        150_250,
        "r",
        "PutItem",
        table,
        "",
        CALLER,
        "",
        "",
        "",
        "",
        stages,
        1,
        0,
        List.of(call));
  }

  private long admitted(long durationMillis, long atMillis) {
    return IntStream.range(0, 1_000)
        .filter(_ -> log.admits(durationMillis * MILLISECOND, now + atMillis * MILLISECOND))
        .count();
  }

  private List<String> ids(SlowRequestQuery query) {
    return log.read(query).requests().stream().map(SlowRequest::requestId).toList();
  }

  @Test
  void theDefaultThresholdIs100Milliseconds() {
    assertFalse(log.admits(100 * MILLISECOND - 1, now));
    assertTrue(log.admits(100 * MILLISECOND, now));
    assertEquals(0, log.read(SlowRequestQuery.recent(1)).dropped());
  }

  @Test
  void theRateIsLimitedAndVerySlowRequestsHaveAReserve() {
    assertEquals(100, admitted(100, 0));
    assertEquals(10, admitted(100, 1_050));
    assertEquals(100, admitted(1_000, 1_050));
    assertEquals(3_000 - 210, log.read(SlowRequestQuery.recent(1)).dropped());
  }

  @Test
  void theOldestEntriesAreRemovedAndTheRestAreFound() {
    var logger = Logger.getLogger(SlowRequestLog.class.getName());
    logger.setLevel(Level.OFF);
    try {
      IntStream.range(0, 2_000).forEach(i -> log.add(entry("id" + i, i % 2 == 0 ? "even" : "odd")));
    } finally {
      logger.setLevel(null);
    }

    assertEquals(List.of("id1999", "id1998"), ids(SlowRequestQuery.recent(2)));
    assertEquals(List.of("id1998", "id1996"), ids(new SlowRequestQuery("", "even", 2)));
    assertEquals(List.of("id1000"), ids(new SlowRequestQuery("id1000", "", 2)));
    assertEquals(List.of(), ids(new SlowRequestQuery("id0", "", 2)));
  }

  @Test
  void aLineHasTheIdTheStagesAndTheCaller() {
    assertEquals(
        "Slow request ID operation=PutItem table=Music total=150.3ms raft=150.3ms calls=1 retries=0 partition=7 replica=n2 caller="
            + CALLER,
        SlowRequestLog.line(entry("ID", "Music")));
  }
}
