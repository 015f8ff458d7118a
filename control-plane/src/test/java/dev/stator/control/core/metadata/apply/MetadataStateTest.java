package dev.stator.control.core.metadata.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.clock.ClusterTime;
import dev.stator.control.core.metadata.MapHistory;
import dev.stator.control.core.metadata.MetadataCodec;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.ReplicasByNode;
import dev.stator.control.core.metadata.StateSource;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.proto.cluster.ClusterCodec;
import dev.stator.proto.cluster.ImageAssembler;
import dev.stator.proto.cluster.ImageChunks;
import dev.stator.replication.LogPosition;
import dev.stator.replication.Peer;
import dev.stator.testing.Seeds;
import dev.stator.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataStateTest {
  private static final int RANDOM_LOGS = Tier.choose(30, 500);
  private static final StateSource NOWHERE =
      (peer, out) -> {
        throw new IOException("nobody to fetch from");
      };

  @TempDir Path folder;

  /** One committed entry. */
  private record Entry(LogPosition position, long stampedMillis, List<byte[]> commands) {
    List<MetadataResult> applyTo(MetadataState state) {
      var stamp = ByteBuffer.allocate(8).putLong(0, stampedMillis);
      return state.apply(position, stamp, commands.stream().map(ByteBuffer::wrap).toList());
    }
  }

  @Test
  void everyMemberMakesTheSameOfTheSameLog() throws IOException {
    for (long seed : new Random(Seeds.get()).longs(RANDOM_LOGS).toArray()) {
      var log = randomLog(seed);
      var first = state("first" + seed, NOWHERE, new MapHistory());
      var second = state("second" + seed, NOWHERE, new MapHistory());
      for (var entry : log) {
        assertEquals(
            entry.applyTo(first),
            entry.applyTo(second),
            "seed " + seed + " at " + entry.position());
      }
      assertEquals(first.metadata(), second.metadata(), "seed " + seed);
      assertArrayEquals(bytes(first), bytes(second), "seed " + seed);
    }
  }

  @Test
  void replicaCountsFollowTheMapAndAreKeptWhileItIsUnchanged() throws IOException {
    for (long seed : new Random(Seeds.get()).longs(RANDOM_LOGS).toArray()) {
      var state = state("counts" + seed, NOWHERE, new MapHistory());
      for (var entry : randomLog(seed)) {
        var before = state.metadata();
        entry.applyTo(state);
        var after = state.metadata();
        assertEquals(ReplicasByNode.count(after.image()), after.replicas(), "seed " + seed);
        if (after.image().version() == before.image().version()) {
          assertSame(before.replicas(), after.replicas(), "seed " + seed);
        }
      }
    }
  }

  @Test
  void deltasLeadToTheImage() throws IOException {
    for (long seed : new Random(Seeds.get()).longs(RANDOM_LOGS).toArray()) {
      var history = new MapHistory();
      var state = state("deltas" + seed, NOWHERE, history);
      var followed = ClusterImage.EMPTY;
      var random = new Random(~seed);
      for (var entry : randomLog(seed)) {
        entry.applyTo(state);
        if (random.nextInt(4) == 0) {
          followed = follow(history, followed);
          assertEquals(
              state.metadata().image(), followed, "seed " + seed + " at " + entry.position());
        }
      }
      assertEquals(
          follow(history, followed),
          new ImageAssembler().add(new ImageChunks(state.metadata().image()).next()).image(),
          "seed " + seed);
    }
  }

  private static ClusterImage follow(MapHistory history, ClusterImage known) {
    return switch (history.after(known.clusterId(), known.version())) {
      case MapHistory.Catch.Image(var image) -> image;
      case MapHistory.Catch.Deltas(var deltas) -> {
        var image = known;
        for (var delta : deltas) {
          image = image.apply(ClusterCodec.decode(ClusterCodec.encode(delta)));
        }
        yield image;
      }
    };
  }

  @Test
  void whatWasFlushedAndTheRestOfTheLogMakeTheSame() throws IOException {
    for (long seed : new Random(Seeds.get()).longs(RANDOM_LOGS).toArray()) {
      var log = randomLog(seed);
      var random = new Random(~seed);
      var whole = state("whole" + seed, NOWHERE, new MapHistory());
      var flushed = LogPosition.NONE;
      for (var entry : log) {
        entry.applyTo(whole);
        if (random.nextInt(20) == 0) {
          flushed = whole.flush();
          assertEquals(entry.position(), flushed);
        }
      }
      var reopened =
          new MetadataState(
              folder.resolve("whole" + seed),
              true,
              () -> ClusterTime.exact(0),
              NOWHERE,
              new MapHistory());
      assertEquals(flushed, reopened.open(), "seed " + seed);
      for (var entry : log) {
        if (entry.position().compareTo(flushed) > 0) {
          entry.applyTo(reopened);
        }
      }
      assertArrayEquals(bytes(whole), bytes(reopened), "seed " + seed);
    }
  }

  @Test
  void aFailedFetchLeavesNoFile() throws IOException {
    var behind =
        state(
            "behind",
            (_, _) -> {
              throw new IOException("connection lost");
            },
            new MapHistory());
    assertThrows(IOException.class, () -> behind.fetch(new Peer("c2", "h:1", "h:2")));
    try (var files = Files.list(folder.resolve("behind"))) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void aMemberFarBehindTakesOverAnothersState() throws IOException {
    var log = randomLog(7);
    var ahead = state("ahead", NOWHERE, new MapHistory());
    log.forEach(entry -> entry.applyTo(ahead));
    var history = new MapHistory();
    var behind = state("behind", (peer, out) -> ahead.writeTo(out), history);
    log.getFirst().applyTo(behind);
    var before = behind.metadata();

    var unused = folder.resolve("behind/metadata.fetched");
    behind.fetch(new Peer("c2", "h:1", "h:2"));
    assertTrue(Files.exists(unused));
    behind.discardFetched();
    assertTrue(Files.notExists(unused), "it may hold keys that are destroyed later");

    var fetched = behind.fetch(new Peer("c2", "h:1", "h:2"));
    assertEquals(log.getLast().position(), fetched);
    assertEquals(before, behind.metadata(), "a fetched copy is not in use yet");
    assertEquals(fetched, behind.swap());
    assertArrayEquals(bytes(ahead), bytes(behind));
    assertEquals(ahead.metadata().image(), history.latest());

    var reopened =
        new MetadataState(
            folder.resolve("behind"), true, () -> ClusterTime.exact(0), NOWHERE, new MapHistory());
    assertEquals(fetched, reopened.open(), "a swapped copy is durable");
  }

  @Test
  void aRepeatedRequestGetsTheResultItGot() throws IOException {
    var random = new Random(Seeds.get());
    var commands = new RandomCommands(random);
    var state = state("repeated", NOWHERE, new MapHistory());
    for (int index = 0; index < 500; index++) {
      var bytes = MetadataCodec.encode(commands.requestId(), commands.next());
      var once =
          new Entry(new LogPosition(1, 2L * index), 1_000, List.of(bytes))
              .applyTo(state)
              .getFirst();
      var image = state.metadata().image();
      boolean remembered =
          once instanceof MetadataResult.Admitted
              || once instanceof MetadataResult.Table
              || once instanceof MetadataResult.Job;
      if (remembered && bytes[1] == 0x0a) {
        var again =
            new Entry(new LogPosition(1, 2L * index + 1), 1_000, List.of(bytes))
                .applyTo(state)
                .getFirst();
        assertEquals(once, again);
        assertEquals(image, state.metadata().image());
      }
    }
  }

  @Test
  void rememberedResultsGoWithTheLogsClock() throws IOException {
    var state = state("forgets", NOWHERE, new MapHistory());
    var commands = new RandomCommands(new Random(Seeds.get()));
    for (int index = 0; index < 300; index++) {
      var entry =
          new Entry(
              new LogPosition(1, index),
              index * 1_000L,
              List.of(MetadataCodec.encode(commands.requestId(), commands.next())));
      entry.applyTo(state);
    }
    assertTrue(
        state.metadata().remembered().size() <= 61, "kept " + state.metadata().remembered().size());
  }

  @Test
  void anUnknownCommandStopsTheMember() throws IOException {
    var state = state("unknown", NOWHERE, new MapHistory());
    var newer = new Entry(new LogPosition(1, 1), 0, List.of(new byte[] {2, 1, 2, 3}));
    org.junit.jupiter.api.Assertions.assertThrows(
        RuntimeException.class, () -> newer.applyTo(state));
  }

  private MetadataState state(String name, StateSource source, MapHistory history)
      throws IOException {
    var path = Files.createDirectory(folder.resolve(name));
    var state = new MetadataState(path, false, () -> ClusterTime.exact(0), source, history);
    assertEquals(LogPosition.NONE, state.open());
    return state;
  }

  private static List<Entry> randomLog(long seed) {
    var random = new Random(seed);
    var commands = new RandomCommands(random);
    var log = new ArrayList<Entry>();
    long term = 1;
    for (int index = 1; index <= 120; index++) {
      term += random.nextInt(10) == 0 ? 1 : 0;
      var batch = new ArrayList<byte[]>();
      for (int i = random.nextInt(3); i >= 0; i--) {
        batch.add(MetadataCodec.encode(commands.requestId(), commands.next()));
      }
      log.add(
          new Entry(new LogPosition(term, index), 1_000L * index + random.nextInt(5_000), batch));
    }
    return log;
  }

  private static byte[] bytes(MetadataState state) throws IOException {
    var out = new ByteArrayOutputStream();
    state.writeTo(out);
    return out.toByteArray();
  }
}
