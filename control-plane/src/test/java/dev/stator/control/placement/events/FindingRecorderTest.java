package dev.stator.control.placement.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.placement.history.EventCollector;
import dev.stator.control.placement.history.LoadHistory;
import dev.stator.control.placement.history.TimelineFile;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.history.HistoryPage;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import dev.stator.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FindingRecorderTest {
  private static final String ENDED = "No longer reported: ";

  @TempDir Path directory;
  private long seconds;
  private final InstantSource clock = () -> Instant.ofEpochSecond(seconds);
  private LoadHistory history = newHistory();
  private FindingRecorder recorder = new FindingRecorder("", history, clock);

  private LoadHistory newHistory() {
    return new LoadHistory(() -> ClusterImage.EMPTY, clock, 128 << 20);
  }

  private static Finding disk(int free, String... nodes) {
    return Finding.Check.DISKS.warning(List.of(nodes), free + " GB free.", "Add space.");
  }

  private void survey(int times, Finding... findings) {
    for (int i = 0; i < times; i++) {
      seconds += 10;
      recorder.record(1, FindingLimits.apply(List.of(findings)), ClusterImage.EMPTY);
    }
  }

  private List<String> events() {
    return history.events("", 0).reversed().stream()
        .map(each -> each.millis() / 1000 + " " + each.text())
        .toList();
  }

  private TimelineFile restart(String clusterId) {
    history = newHistory();
    recorder = new FindingRecorder("", history, clock);
    var file = new TimelineFile(directory, history, () -> clusterId);
    file.load();
    return file;
  }

  @Test
  void aFindingOrANewTermEndsAQuietPeriod() {
    survey(6);
    assertTrue(recorder.isQuiet());
    survey(1, disk(9, "n1"));
    assertFalse(recorder.isQuiet());
    survey(8); // the third one ends the finding
    assertFalse(recorder.isQuiet());
    survey(1);
    assertTrue(recorder.isQuiet());
    recorder.record(2, List.of(), ClusterImage.EMPTY);
    assertFalse(recorder.isQuiet());
  }

  @Test
  void eachSubjectStartsAndEndsOnceDespiteChangingFiguresAndShortGaps() {
    survey(1, disk(9, "n1"));
    survey(1);
    survey(1, disk(8, "n1", "n2"));
    survey(5, disk(7, "n2"));
    survey(1, disk(6, "n1", "n2"));
    assertEquals(
        List.of(
            "10 n1: 9 GB free.",
            "30 n2: 8 GB free.",
            "40 " + ENDED + "n1: 9 GB free.",
            "90 n1: 6 GB free."),
        events());
  }

  @Test
  void manyPartitionsAreOneEventWithoutTheQuotedCause() {
    for (int first = 0; first < 5_000; first += 500) {
      var partitions = IntStream.range(first, 5_000).mapToObj(id -> "partition " + id).toList();
      survey(1, Finding.Check.REPLICAS.failure(partitions, "Stopped: key alice", "Wait."));
    }
    assertEquals(1, events().size());
    assertFalse(events().getFirst().contains("alice"));
  }

  @Test
  void anOpenFindingSurvivesARestartAndIsNotRepeated() {
    try (var _ = restart("a")) {
      survey(1, disk(9, "n1", "n2"));
    }
    try (var _ = restart("a")) {
      survey(4);
      survey(4, disk(8, "n2"));
    }
    assertEquals(
        List.of("10 n1: 9 GB free.", "10 n2: 9 GB free.", "20 " + ENDED + "n1: 9 GB free."),
        events());
  }

  @Test
  void theFileIsWrittenOnlyAfterAChangeAndIgnoredIfForeignOrDamaged() throws IOException {
    var path = directory.resolve("events");
    try (var file = restart("a")) {
      survey(1, disk(9, "n1"));
      file.save();
      Files.delete(path);
      survey(3, disk(8, "n1"));
      file.save();
      assertFalse(Files.exists(path));
      survey(3);
    }
    restart("a").close();
    assertEquals(2, events().size());
    restart("b").close();
    assertEquals(List.of(), events());
    FileDamage.TRUNCATE.applyAt(path, (int) Files.size(path) - 1);
    restart("a").close();
    assertEquals(List.of(), events());
  }

  @Test
  void theLeaderCollectsAnotherMembersFindingOnceAndDoesNotEndIt() {
    var other = newHistory();
    new FindingRecorder("c2", other, clock).record(0, List.of(disk(9, "n1")), ClusterImage.EMPTY);
    new EventCollector(
            history, (address, cursor) -> address.equals("c2") ? other.eventsAfter(cursor) : null)
        .collectFrom(List.of("down", "c2"));
    survey(10);
    assertEquals(List.of("0 n1: 9 GB free. (Seen by member c2 while it had no leader.)"), events());

    var cursor = other.eventsAfter(HistoryPage.Cursor.START).next();
    other.recordEvents(history.events("", 0));
    assertEquals(List.of(), other.eventsAfter(cursor).records());
  }

  @Test
  void theStartAndEndOfATablesFindingBelongToThatTable() {
    var schema = new TableSchema(7, 1, "Orders", new KeyAttribute("pk", KeyType.S), null);
    var table = new TableRecord("0", "r", schema, TableRecord.Status.ACTIVE, 0, "uuid", "");
    var image =
        new ClusterImage(
            "a",
            1,
            Map.of(),
            new TreeMap<>(),
            Map.of(ClusterImage.tableKey("0", "r", "Orders"), table));
    recorder.record(1, List.of(disk(9, "table Orders", "n1")), image);
    survey(3);
    assertEquals(2, history.events("", 7).size());
  }
}
