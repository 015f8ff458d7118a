package dev.stator.client.operate.top;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.stator.admin.AdminException;
import dev.stator.model.error.OverloadCause;
import dev.stator.model.error.ThrottlingReason;
import dev.stator.model.history.Throttles;
import dev.stator.model.history.UsageKey;
import dev.stator.testing.TestPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class TopOutputTest {
  private final TopSnapshot snapshot = HeatSamples.snapshot(null);

  private static JsonNode json(TopSnapshot snapshot) throws IOException {
    return new ObjectMapper().readTree(HeatJson.top(snapshot, 100, false));
  }

  @Test
  void showsPartitionsTablesNodesAndKeys() {
    var lines = TopText.lines(snapshot, SortOrder.LOAD, 20);

    assertEquals(
        """
        1970-01-01T00:00:00Z   nodes 2   partitions 3   sorted by load

        PARTITION  LEADER  RCU/s  WCU/s  THROTTLED/s      SIZE  APPLY  TABLE   NOTE
        3          -           -      -            -         -      -          no report
        1          n1        2.5  1,200           40  2.93 KiB    42%  Music   hot key (90%) pk="hit"
        2          n1          0      0            0  4.77 MiB     0%  Orders

        TABLE   RCU/s  WCU/s  THROTTLED/s      SIZE
        Music       0  1,200           40  1.95 KiB
        Orders    2.5      0            0  4.77 MiB

        NODE  AZ     REPLICAS  CPU  DISK  NOTE
        n2    az-n2         3    -     -  no report
        n1    az-n1         3  50%   25%

        TABLE  PARTITION LIMIT  THROTTLED/s  HOT KEY\
        """,
        String.join("\n", lines.subList(0, lines.size() - 1)));
    assertTrue(
        lines.getLast().startsWith("Music             100%           40  pk=\"a"), lines.getLast());
    HeatSamples.assertSafeForTerminals(lines);
  }

  @Test
  void namesEachThrottledTableAndCause() throws IOException {
    int music = HeatSamples.MUSIC.schema().tableId();
    var busy = Throttles.of(OverloadCause.NODE_BUSY);
    var throttles =
        Map.of(
            new UsageKey(music, "ByYear"), Throttles.of(ThrottlingReason.Limit.PROVISIONED),
            new UsageKey(HeatSamples.ORDERS.schema().tableId(), ""), busy.plus(busy).plus(busy),
            new UsageKey(music + 99, ""), busy);

    assertEquals(
        """
        TABLE         THROTTLED/s  THROTTLED BY
        Orders                1.5  an overloaded storage node
        Music/ByYear          0.5  provisioned capacity
        """,
        String.join(
            "\n",
            TopText.lines(HeatSamples.snapshot(null, throttles), SortOrder.LOAD, 20)
                .subList(2, 6)));
    assertEquals(
        List.of("provisioned"),
        json(HeatSamples.snapshot(music, throttles)).findValuesAsText("reason"));
  }

  @Test
  void sortsByTheChosenColumn() throws IOException {
    var bySize = json(snapshot.sorted(SortOrder.parse("size")));
    assertEquals(List.of("3", "2", "1"), bySize.findValuesAsText("partition"));
    assertEquals("Orders", bySize.at("/tables/0/table").asText());
  }

  @Test
  void aTableFilterShowsOnlyThatTablesShareOfAPartition() throws IOException {
    var music = json(HeatSamples.snapshot(HeatSamples.MUSIC.schema().tableId()));
    assertEquals(List.of("1"), music.findValuesAsText("partition"));
    assertEquals(0, music.at("/partitions/0/readUnitsPerSecond").asDouble(-1));
    assertEquals(2_000, music.at("/partitions/0/bytes").asLong());
    assertEquals(1, music.path("tables").size());
  }

  @Test
  void aSmallScreenShowsFewerRowsOfEachSection() {
    var lines = TopText.fit(snapshot, SortOrder.LOAD, Integer.MAX_VALUE, 16);
    assertEquals(16, lines.size());
    assertTrue(lines.contains("(2 more)"), lines.toString());
  }

  @Test
  void jsonHasTheExactKeyOnOneSafeLine() throws IOException {
    assertEquals(HeatSamples.HOSTILE, json(snapshot).at("/hotKeys/0/key/pk/S").asText());
    HeatSamples.assertSafeForTerminals(List.of(HeatJson.top(snapshot, 100, false)));
  }

  @Test
  void refreshingContinuesAfterTheControlPlaneFails() throws InterruptedException {
    var calls = new AtomicInteger();
    var shown = new ArrayList<String>();
    Supplier<TopSnapshot> source =
        () -> {
          if (calls.incrementAndGet() == 1) {
            throw new AdminException("No leader.", "Wait.");
          }
          return snapshot;
        };

    new RefreshLoop(source, Duration.ZERO)
        .run(
            snapshot,
            new RefreshLoop.Output() {
              @Override
              public boolean show(TopSnapshot latest) {
                shown.add("snapshot");
                return calls.get() < 2;
              }

              @Override
              public void warn(String message) {
                shown.add(message);
              }
            });

    assertEquals(List.of("snapshot", "Retrying. No leader. Wait.", "snapshot"), shown);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--interval=0", "--interval=NaN", "--limit=0", "--sort=name"})
  void invalidOptionsAreRejected(String option) throws IOException {
    assertEquals(
        2,
        new CommandLine(new TopCommand())
            .execute(option, "--control-plane=127.0.0.1:" + TestPorts.reserve()));
  }
}
