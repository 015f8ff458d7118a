package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.stator.replication.ratis.disk.FsyncMark;
import dev.stator.replication.ratis.disk.GroupFolders;
import dev.stator.replication.ratis.disk.LogRepair;
import dev.stator.replication.ratis.disk.LogSurvey;
import dev.stator.replication.ratis.disk.SegmentFile;
import dev.stator.replication.ratis.monitor.LogTimer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which entries count as durable around truncations and failures. */
class LogDurabilityTest {
  @TempDir Path dir;
  private final List<IOException> faults = new ArrayList<>();
  private Path group;
  @AutoClose private FsyncMark mark;
  private LogDurability durability;

  @BeforeEach
  void open() throws IOException {
    try (var folders = new GroupFolders(dir, true)) {
      var state = folders.admit(new UUID(1, 2), List.of());
      group = state.group();
      mark = LogRepair.run(state, "n1", -1);
      durability = new LogDurability(state, mark, -1, new LogTimer(), faults::add);
    }
    durability.fsynced(9, true);
  }

  private long marked() throws IOException {
    return LogSurvey.take(group, -1).fsyncedIndex();
  }

  @Test
  void anFsyncOfEntriesThatAreBeingTruncatedDoesNotCount() throws IOException {
    durability.truncating(5);
    assertEquals(4, marked());
    durability.fsynced(10, false);
    assertEquals(4, durability.indexMax());
    assertEquals(4, marked());

    durability.truncating(7);
    durability.truncated(4);
    assertEquals(6, durability.indexMax());
    durability.truncated(6);
    durability.fsynced(8, true);
    assertEquals(8, marked());
  }

  @Test
  void laterSegmentsCountAgainOnceATruncationHasEnded() throws IOException {
    Files.createFile(SegmentFile.directory(group).resolve("log_0-9"));
    durability.truncating(5);
    assertEquals(4, marked());
    durability.truncated(4);
    assertEquals(9, marked());
  }

  @Test
  void nothingCountsAfterAFailedFsync() throws IOException {
    var away = Files.move(SegmentFile.directory(group), dir.resolve("away"));
    durability.fsynced(10, true);
    Files.move(away, SegmentFile.directory(group));
    durability.fsynced(11, true);
    durability.replaced(12);
    assertEquals(1, faults.size());
    assertEquals(9, durability.indexMax());
    assertEquals(9, marked());
  }
}
