package dev.stator.router.delivery.trigger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.model.stream.SequenceNumber;
import dev.stator.model.trigger.ShardCheckpoint;
import dev.stator.router.delivery.trigger.Endpoint.Answer;
import dev.stator.router.delivery.trigger.Rig.Options;
import dev.stator.testing.Await;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A trigger over a stream in memory, delivering to a real HTTP server. */
@Execution(ExecutionMode.CONCURRENT)
class TriggerRunTest {
  @TempDir Path folder;
  private final FakeStream stream = new FakeStream().open(1);
  private final Options options = new Options();

  private static List<Long> flat(List<List<Long>> events) {
    return events.stream().flatMap(List::stream).toList();
  }

  private static List<Long> range(long from, long to) {
    return LongStream.rangeClosed(from, to).boxed().toList();
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      stream.put(1);
    }
  }

  @Test
  void eachChangeIsDeliveredOnceAndInOrderInBatchesOfTheSize() throws IOException {
    options.batchSize = 7;
    put(30);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("all came", () -> flat(endpoint.events()).size() == 30);
      put(10);
      Await.until("more came", () -> rig.next(1) == 41);
      assertEquals(range(1, 40), flat(endpoint.events()));
      assertEquals(List.of(7, 7, 7, 7, 2), sizes(endpoint).subList(0, 5));
      assertEquals(40, rig.tracker.health().delivered());
      Await.until("nothing waits", () -> rig.tracker.health().lagMillis().isEmpty());
    }
  }

  private static List<Integer> sizes(Endpoint endpoint) {
    return endpoint.events().stream().map(List::size).toList();
  }

  @Test
  void whatIsRefusedIsRepeatedUntilItIsTaken() throws IOException {
    put(3);
    var attempts = new AtomicInteger();
    try (var endpoint =
            new Endpoint(
                event -> attempts.incrementAndGet() < 5 ? new Answer(500, "no") : Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it is taken", () -> rig.next(1) == 4);
      assertEquals(5, endpoint.events().size());
      assertTrue(endpoint.events().stream().allMatch(range(1, 3)::equals));
      assertEquals("status 500", rig.tracker.health().lastError());
      assertEquals(4, rig.metric("stator_trigger_failures_total"));
      assertEquals(0, rig.tracker.health().givenUp());
    }
  }

  /**
   * If the trigger were released immediately, it would be reassigned and fail many times a second.
   */
  @Test
  void aDefectDoesNotEndATrigger() throws IOException {
    put(3);
    stream.fail(2);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it goes on", () -> rig.next(1) == 4);
      assertTrue(rig.tracker.health().lastError().contains("a defect"));
    }
  }

  @Test
  void whileNobodyAnswersNoRetryCounts() throws IOException {
    options.retriesMax = 0;
    put(5);
    int port = TestPorts.reserve();
    var placeholder = new Endpoint(port, event -> Answer.TAKEN);
    placeholder.close();
    try (var rig = new Rig(stream, placeholder, options)) {
      Await.until("it was tried", () -> rig.metric("stator_trigger_failures_total") > 5);
      assertTrue(rig.tracker.health().lastError().startsWith("no connection to"));
      assertTrue(rig.tracker.health().lagMillisMax() > 0);
      try (var endpoint = new Endpoint(port, event -> new Answer(503, ""))) {
        Await.until("it came", () -> endpoint.events().size() > 3);
        endpoint.answer(event -> Answer.TAKEN);
        Await.until("it is taken", () -> rig.next(1) == 6);
        assertEquals(0, rig.tracker.health().givenUp());
      }
    }
  }

  @Test
  void whatWasRefusedOftenEnoughIsGivenUpAndKept() throws IOException {
    options.retriesMax = 2;
    options.deadLetters = folder.resolve("dead");
    put(3);
    try (var endpoint =
            new Endpoint(event -> event.contains(1L) ? new Answer(400, "") : Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("they are given up", () -> rig.next(1) == 4);
      put(1);
      Await.until("the next is taken", () -> rig.next(1) == 5);
      assertEquals(List.of(range(1, 3), range(1, 3), range(1, 3), List.of(4L)), endpoint.events());
      assertEquals(3, rig.tracker.health().givenUp());
      assertEquals(3, rig.metric("stator_trigger_changes_given_up_total", "retries"));
    }
    var letters = letters();
    assertEquals(1, letters.size());
    assertTrue(letters.getFirst().contains("\"reason\":\"status 400\""), letters.getFirst());
    assertTrue(letters.getFirst().contains("\"attempts\":3"), letters.getFirst());
    var event = new ObjectMapper().readTree(letters.getFirst()).required("event");
    assertEquals(range(1, 3), Endpoint.numbers(event.toString()));
  }

  @ParameterizedTest
  @CsvSource({"200, Unhandled, function error: Unhandled", "502, , status 502"})
  void aFunctionErrorIsAFailureAndCountsAsARetry(int status, String functionError, String why)
      throws IOException {
    options.retriesMax = 1;
    put(2);
    Map<String, String> headers =
        functionError == null ? Map.of() : Map.of("X-Amz-Function-Error", functionError);
    try (var endpoint = new Endpoint(event -> new Answer(status, "", headers));
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("the batch is discarded", () -> rig.next(1) == 3);
      assertEquals(List.of(range(1, 2), range(1, 2)), endpoint.events());
      assertEquals(0, rig.tracker.health().delivered());
      assertEquals(why, rig.tracker.health().lastError());
    }
  }

  @Test
  void byDefaultAGatewayOutageLosesNothing() throws IOException {
    put(2);
    try (var endpoint = new Endpoint(event -> new Answer(502, ""));
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it was retried", () -> endpoint.events().size() > 10);
      endpoint.answer(event -> Answer.TAKEN);
      Await.until("it is delivered", () -> rig.next(1) == 3);
      assertEquals(2, rig.tracker.health().delivered());
    }
  }

  @Test
  void theMetricsOfAStoppedTriggerAreRemoved() throws IOException {
    options.retriesMax = 0;
    options.batchSize = 1;
    put(2);
    try (var endpoint = new Endpoint(event -> new Answer(event.contains(1L) ? 500 : 200, ""));
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("both are done", () -> rig.next(1) == 3);
      assertEquals(1, rig.metric("stator_trigger_changes_total"));
      rig.stop();
      Await.until("it ends", rig::finished);
      for (var family : Collections.list(rig.registry.metricFamilySamples())) {
        assertEquals(List.of(), family.samples);
      }
    }
  }

  private List<String> letters() throws IOException {
    var letters = new ArrayList<String>();
    try (var files = Files.list(folder.resolve("dead"))) {
      for (var file : files.sorted().toList()) {
        letters.add(Files.readString(file));
      }
    }
    return letters;
  }

  @Test
  void bisectingLosesOnlyTheChangeThatIsRefused() throws IOException {
    options.retriesMax = 1;
    options.bisect = true;
    options.deadLetters = folder.resolve("dead");
    put(16);
    var taken = new ArrayList<Long>();
    try (var endpoint =
            new Endpoint(event -> {
              if (event.contains(6L)) {
                return new Answer(500, "");
              }
              taken.addAll(event);
              return Answer.TAKEN;
            });
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("all is done", () -> rig.next(1) == 17);
      var all = new ArrayList<>(range(1, 16));
      all.remove(6L);
      assertEquals(all, taken);
      assertEquals(1, rig.tracker.health().givenUp());
    }
    assertEquals(1, letters().size());
  }

  @Test
  void fromTheFirstChangeThatFailedTheyComeAgain() throws IOException {
    options.reportFailures = true;
    options.retriesMax = 1;
    put(6);
    try (var endpoint =
            new Endpoint(event ->
                event.contains(3L)
                    ? failures(event.contains(2L) ? 5L : 4L, 3L)
                    : new Answer(200, "{\"batchItemFailures\": []}"));
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("all is done", () -> rig.next(1) == 7);
      assertEquals(List.of(range(1, 6), range(3, 6), range(4, 6)), endpoint.events());
      assertEquals(1, rig.tracker.health().givenUp(), "the third, and no other");
      assertEquals(5, rig.tracker.health().delivered());
      endpoint.answer(event -> new Answer(200, "{\"batchItemFailures\": [{\"item\": 1}]}"));
      put(1);
      Await.until("it is given up", () -> rig.next(1) == 8);
      assertEquals(2, rig.tracker.health().givenUp(), "an answer without sense is a failure");
      rig.stop();
      Await.until("the trigger has ended", rig::finished);
      assertTrue(
          rig.metrics.findings().stream()
              .anyMatch(each -> each.message().startsWith("Records were discarded")));
    }
  }

  private static Answer failures(long... numbers) {
    var named =
        LongStream.of(numbers)
            .mapToObj(
                number -> "{\"itemIdentifier\": \"" + SequenceNumber.of(number).text() + "\"}")
            .toList();
    return new Answer(200, "{\"batchItemFailures\": [" + String.join(",", named) + "]}");
  }

  @Test
  void aWindowCollectsWhatComesSlowly() throws IOException {
    options.window = Duration.ofMinutes(5);
    options.batchSize = 5;
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      for (int i = 1; i <= 5; i++) {
        put(1);
        int waiting = i;
        Await.until("it is read", () -> waiting == 5 || rig.tracker.health().lagMillisMax() > 0);
      }
      Await.until("they came", () -> rig.next(1) == 6);
      assertEquals(List.of(range(1, 5)), endpoint.events());
    }
  }

  @Test
  void aWindowEnds() throws IOException {
    options.window = Duration.ofSeconds(1);
    put(2);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("they came", () -> rig.next(1) == 3);
      assertEquals(List.of(range(1, 2)), endpoint.events());
    }
  }

  @Test
  void onlyWhatFitsIsDelivered() throws IOException {
    options.filter = "{\"number\": [{\"numeric\": [\">\", 10]}]}";
    options.batchSize = 4;
    put(13);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("all is done", () -> rig.next(1) == 14);
      assertEquals(List.of(11L, 12L, 13L), flat(endpoint.events()));
      assertEquals(10, rig.metric("stator_trigger_filtered_total"));
    }
  }

  @Test
  void whatIsTooOldIsGivenUp() throws IOException {
    options.recordAgeMaxSeconds = 60;
    stream.put(1, System.currentTimeMillis() - 61_000);
    stream.put(1, System.currentTimeMillis() - 1_000);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("all is done", () -> rig.next(1) == 3);
      assertEquals(List.of(List.of(2L)), endpoint.events());
      assertEquals(1, rig.metric("stator_trigger_changes_given_up_total", "age"));
    }
  }

  @Test
  void aRouterWhoseClockIsAheadDiscardsOnlyWhatIsOldAtTheStorageNode() throws IOException {
    options.recordAgeMaxSeconds = 60;
    stream.deletionMillis = System.currentTimeMillis() - Duration.ofDays(365).toMillis();
    stream.put(1, stream.deletionMillis - 61_000);
    stream.put(1, stream.deletionMillis - 1_000);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("both records are handled", () -> rig.next(1) == 3);
      assertEquals(List.of(List.of(2L)), endpoint.events());
    }
  }

  @Test
  void whatTheStreamKeepsNoMoreIsGivenUp() throws IOException {
    options.pace =
        new Pace(
            Duration.ofSeconds(2),
            Duration.ofSeconds(2),
            Duration.ofMillis(1),
            Duration.ofMillis(5),
            Duration.ofMillis(100));
    put(3);
    try (var endpoint = new Endpoint(event -> new Answer(500, ""));
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it was tried", () -> !endpoint.events().isEmpty());
      stream.trim(1, 3);
      endpoint.answer(event -> event.contains(1L) ? new Answer(500, "") : Answer.TAKEN);
      Await.until("the rest is taken", () -> rig.next(1) == 4);
      assertEquals(2, rig.metric("stator_trigger_changes_given_up_total", "trimmed"));
      assertEquals(List.of(3L), endpoint.events().getLast());
    }
  }

  @Test
  void whatWasTrimmedBeforeItWasReadIsSaid() throws IOException {
    put(5);
    stream.trim(1, 4);
    options.places = Map.of(FakeStream.id(1), new ShardCheckpoint(SequenceNumber.of(2), false));
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("the rest came", () -> rig.next(1) == 6);
      assertEquals(List.of(4L, 5L), flat(endpoint.events()));
      assertEquals(1, rig.metric("stator_trigger_trims_total"));
      assertTrue(rig.tracker.health().lastError().contains("trimmed"));
    }
  }

  @Test
  void childrenWaitForTheirParent() throws Exception {
    var gate = new CountDownLatch(1);
    put(3);
    stream.close(1, 2, 3);
    long left = stream.put(2);
    long right = stream.put(3);
    try (var endpoint =
            new Endpoint(event -> {
              awaitGate(event.contains(1L) ? gate : new CountDownLatch(0));
              return Answer.TAKEN;
            });
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("the parent's came", () -> endpoint.events().size() == 1);
      stream.close(2, 4);
      long grandchild = stream.put(4);
      gate.countDown();
      Await.until("all is done", () -> rig.next(4) == grandchild + 1 && rig.next(3) > right);
      var came = flat(endpoint.events());
      assertEquals(range(1, 3), came.subList(0, 3));
      assertTrue(came.indexOf(left) < came.indexOf(grandchild));
      assertEquals(6, came.size());
      Await.until("the parents are done", () -> rig.done(1) && rig.done(2));
    }
  }

  /** A receiver that has done its work must not get it again because of a pause. */
  @Test
  void whatIsUnderWayWhenATriggerIsStoppedIsFinished() throws IOException {
    var gate = new CountDownLatch(1);
    put(2);
    try (var endpoint =
            new Endpoint(event -> {
              awaitGate(gate);
              return Answer.TAKEN;
            });
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it is under way", () -> endpoint.events().size() == 1);
      rig.stop();
      int checks = rig.leaseChecks.get();
      Await.until(
          "the delivery checks its lease", () -> rig.finished() || rig.leaseChecks.get() > checks);
      gate.countDown();
      Await.until("it ends", rig::finished);
      assertEquals(3, rig.next(1));
    }
  }

  private static void awaitGate(CountDownLatch gate) {
    try {
      gate.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aStreamThatEndedIsFinished() throws IOException {
    put(2);
    stream.close(1);
    stream.disable();
    stream.refuse(2);
    try (var endpoint = new Endpoint(event -> Answer.TAKEN);
        var rig = new Rig(stream, endpoint, options)) {
      Await.until(
          "it is said", () -> rig.tracker.health().note().contains("everything is delivered"));
      assertEquals(range(1, 2), flat(endpoint.events()));
    }
  }

  @Test
  void whoFailedInTimeIsToldSo() throws IOException {
    options.timeout = Duration.ofSeconds(1);
    put(1);
    var gate = new CountDownLatch(1);
    try (var endpoint =
            new Endpoint(event -> {
              awaitGate(gate);
              return Answer.TAKEN;
            });
        var rig = new Rig(stream, endpoint, options)) {
      Await.until("it was too slow", () -> rig.tracker.health().lastError().contains("within 1 s"));
      gate.countDown();
      Await.until("it is taken", () -> rig.next(1) == 2);
    }
    assertEquals(0, gate.getCount(), Objects.toString(gate));
  }
}
