package dev.stator.model.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiFaultTest {
  @Test
  void parsesEveryField() {
    var fault =
        parse(
            "kind=latency table=orders operations=Query,GetItem probability=0.5 seed=-7"
                + " delay=1.5s duration=2m");
    assertEquals(
        new ApiFault(
            FaultKind.LATENCY,
            "orders",
            List.of("GetItem", "Query"),
            0.5,
            -7,
            Duration.ofMillis(1_500),
            Duration.ofMinutes(2)),
        fault);
    assertEquals(
        "latency of 1500ms on table orders (GetItem, Query, probability 0.5)", fault.describe());
    assertEquals("throttle on all tables", parse("kind=throttle").describe());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kind=slow | There is no fault 'slow'
          kind=throttle tabel=orders | no field 'tabel'
          kind=throttle table=a/b/c | A table name has
          kind=throttle probability=0 | above 0
          kind=throttle probability=50 | at most 1
          kind=throttle probability=NaN | a number such as
          kind=throttle seed=1.5 | whole number
          kind=throttle delay=1s | takes no delay
          kind=throttle duration=30 | a time such as
          kind=throttle duration=25h | from 1ms to 24h
          kind=throttle operations=CreateTable | does not apply to 'CreateTable'
          kind=unprocessed operations=PutItem | It applies to BatchGetItem, BatchWriteItem.
          kind=throttle count=0 | above 0
          kind=throttle access-key=a/b | An access key has
          kind=latency | needs a delay
          kind=latency delay=2m | needs a delay
          kind=index-delay delay=1s probability=0.5 | affects every write
          """)
  void explainsAMistake(String fields, String expected) {
    var error = assertThrows(IllegalArgumentException.class, () -> parse(fields));
    assertTrue(String.valueOf(error.getMessage()).contains(expected), error.getMessage());
  }

  @Test
  void expiresAtItsEndAndIfItWasSetByAClockThatIsFarAhead() {
    var active = new ActiveFault(parse("kind=throttle duration=10s"), 1_000_000);
    assertFalse(active.isExpired(999_999));
    assertTrue(active.isExpired(1_000_000));
    assertFalse(active.isExpired(980_000));
    assertTrue(active.isExpired(900_000));
  }

  private static ApiFault parse(String fields) {
    return ApiFault.parse(
        Stream.of(fields.split(" "))
            .map(field -> field.split("="))
            .collect(Collectors.toMap(field -> field[0], field -> field[1])));
  }
}
