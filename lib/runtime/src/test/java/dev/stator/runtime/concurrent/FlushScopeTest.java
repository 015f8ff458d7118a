package dev.stator.runtime.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FlushScopeTest {
  private final List<String> events = new ArrayList<>();
  private final Runnable first = recording("first");
  private final Runnable second = recording("second");

  private Runnable recording(String event) {
    return () -> events.add(event);
  }

  @Test
  void eachFlushRunsOnceAfterTheBatch() {
    FlushScope.run(() -> {
      List.of(first, second, first).forEach(flush -> assertTrue(FlushScope.defer(flush)));
      events.add("batch");
    });
    assertEquals(List.of("batch", "first", "second"), events);
  }

  @Test
  void nothingIsDeferredOutsideABatchOrDuringItsFlushes() {
    assertFalse(FlushScope.defer(first));
    FlushScope.run(
        () -> FlushScope.defer(() -> events.add("deferred: " + FlushScope.defer(first))));
    assertEquals(List.of("deferred: false"), events);
  }

  @Test
  void aTaskOutsideTheBatchDefersNothing() {
    FlushScope.run(() -> {
      FlushScope.runOutside(() -> assertFalse(FlushScope.defer(first)));
      assertTrue(FlushScope.defer(second));
    });
    assertEquals(List.of("second"), events);
  }

  @Test
  void aFailureSkipsNoFlush() {
    Runnable failing =
        () -> {
          throw new IllegalStateException();
        };
    assertThrows(
        IllegalStateException.class,
        () ->
            FlushScope.run(() -> {
              List.of(first, failing, second).forEach(FlushScope::defer);
              failing.run();
            }));
    assertEquals(List.of("first", "second"), events);
  }
}
