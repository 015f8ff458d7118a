package dev.stator.client.data.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.client.CommandFailure;
import dev.stator.client.data.migrate.FakeServer.Fault;
import dev.stator.client.data.migrate.stream.SourceStream;
import dev.stator.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** Reads the source with the real SDK clients, from a server that does all that DynamoDB may. */
class SdkMigrationTest extends FakeMigration {
  @AutoClose private FakeServer server;
  @AutoClose private DynamoDbClient table;
  @AutoClose private DynamoDbStreamsClient stream;

  @BeforeEach
  void connect() throws IOException {
    server = new FakeServer(source);
    table = server.connect(DynamoDbClient.builder());
    stream = server.connect(DynamoDbStreamsClient.builder());
  }

  @Test
  void convergesUnderEveryFault() throws Exception {
    var random = new Random(Seeds.get());
    source.ttlEnabled = true;
    source.stream.pageSpan = Duration.ofSeconds(5 + random.nextInt(10));
    source.stream.pageRecords = 3 + random.nextInt(10);
    source.stream.listingShards = 2;
    IntStream.range(0, 30).forEach(i -> source.put("k" + i, 0));
    IntStream.range(0, 10).forEach(i -> source.putExpiring("t" + i, Duration.ofMinutes(-1)));
    var changes = new AtomicInteger();
    source.afterRead = () -> IntStream.range(0, 6).forEach(_ -> change(random, changes));
    source.stream.beforeRead =
        () -> {
          if (source.scans.get() == options.workers) {
            source.delete("t" + random.nextInt(10));
          }
        };
    // Each operation meets the faults in turn, on every other one of its first calls.
    var calls = new ConcurrentHashMap<String, Integer>();
    var faults = Fault.values();
    server.faultOfOperation =
        operation -> {
          int call = calls.merge(operation, 1, Integer::sum);
          return call % 2 == 0 && call / 2 < faults.length ? faults[call / 2] : Fault.NONE;
        };
    assertEquals(0, migrate(table, stream).exitCode());
    assertEquals(source.items.headMap("t"), target.items.headMap("t"));
  }

  private void change(Random random, AtomicInteger changes) {
    int number = changes.incrementAndGet();
    if (number > 48) {
      return;
    }
    clock.sleep(Duration.ofSeconds(random.nextInt(8) == 0 ? 20 : 0));
    if (number % 20 == 0) {
      source.stream.roll();
    } else if (number % 15 == 0) {
      source.stream.expireIterators();
    } else if (random.nextInt(3) == 0) {
      source.delete("k" + random.nextInt(40));
    } else {
      source.put("k" + random.nextInt(40), number);
    }
  }

  @Test
  void recordTimesAreComparedWithTheSourcesClock() throws Exception {
    source.stream.pageSpan = Duration.ofSeconds(5);
    source.stream.clockLead = Duration.ofMinutes(3);
    source.stream.roll();
    crashInScan();
    source.put("a", 2);
    clock.sleep(Duration.ofMinutes(1));
    source.put("a", 3);
    assertEquals(0, migrate(table, stream).exitCode());
    assertEquals(source.items, target.items);
  }

  @Test
  void anUnmarkedEmptyPageOfStatorIsTheEndOfTheShard() throws Exception {
    server.serverName = "Stator";
    crashInScan();
    clock.sleep(Duration.ofMinutes(20));
    long start = clock.nanos();
    assertEquals(0, migrate(table, stream).exitCode());
    assertTrue(clock.since(start).toSeconds() < 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.4.0", "0.4.0 behind a proxy", "behind a proxy"})
  void failsIfStatorTrimmedAChildShardBeforeItWasListed(String kindOfSource) {
    crashInScan();
    switch (kindOfSource) {
      case "0.4.0" -> server.serverName = "Stator";
      case "0.4.0 behind a proxy" ->
          server.headersOfOperation =
              operation ->
                  operation.equals("GetShardIterator") ? "X-Stator-Sequence-Number: 1\r\n" : "";
      default -> sendTimeHeader();
    }
    source.stream.roll();
    source.put("b", 1);
    source.put("c", 1);
    source.stream.trimOpenShard();
    var failure = assertThrows(CommandFailure.class, () -> migrate(table, stream));
    assertTrue(failure.getMessage().contains(source.stream.shardId(1)), failure.getMessage());
  }

  @Test
  void theTimeOfStatorDoesNotComeFromAProxy() throws Exception {
    server.dateError = Duration.ofHours(1);
    sendTimeHeader();
    var sourceStream = new SourceStream(endpoints("stream", stream), "arn", clock);
    assertTrue(sourceStream.isEnabled());
    assertEquals(source.stream.now().toEpochMilli(), sourceStream.nowMillis());
  }

  private void sendTimeHeader() {
    server.headersOfOperation =
        _ -> "X-Stator-Time: " + source.stream.now().toEpochMilli() + "\r\n";
  }

  @Test
  void anEmptyPageThatStatorMarksIsNotTheEndOfTheShard() throws Exception {
    server.serverName = "Stator";
    crashInScan();
    var markedPages = new AtomicInteger();
    target.beforeWrite =
        () -> {
          target.beforeWrite = () -> {};
          source.put("a", 2);
          markedPages.set(10);
        };
    server.faultOfOperation =
        operation ->
            operation.equals("GetRecords") && markedPages.getAndDecrement() > 0
                ? Fault.MARKED_EMPTY_PAGE
                : Fault.NONE;
    assertEquals(0, migrate(table, stream).exitCode());
    assertEquals(source.items, target.items);
  }

  @Test
  void aVectorIndexThatTheTargetLacksIsReported() throws Exception {
    server.vectorIndexes =
        List.of(
            Map.of("IndexName", "similar", "IndexStatus", "ACTIVE"),
            Map.of("IndexName", "old", "IndexStatus", "DELETING"));
    assertEquals(0, migrate(table, stream).exitCode());
    assertTrue(log.toString().contains("vector indexes of the source: similar."), log::toString);
  }

  @Test
  void waitsUntilDescribeTableFindsTheCreatedTarget() throws Exception {
    source.put("a", 1);
    target.missingDescriptions.set(Integer.MAX_VALUE);
    assertEquals(0, migrate(table, stream).exitCode());
    assertEquals(source.items, target.items);
  }

  private void crashInScan() {
    source.put("a", 1);
    target.beforeWrite =
        () -> {
          throw new Crash();
        };
    assertThrows(Crash.class, () -> migrate(table, stream));
    target.beforeWrite = () -> {};
  }
}
