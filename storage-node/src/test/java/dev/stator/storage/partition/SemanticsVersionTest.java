package dev.stator.storage.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.model.Bytes;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.model.write.Outcome;
import dev.stator.proto.log.LogCommand;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.fixture.PartitionHistory;
import dev.stator.storage.fixture.TestReplica;
import dev.stator.storage.merge.MergeFeature;
import dev.stator.storage.merge.MergeSource;
import dev.stator.storage.merge.PartDigest;
import dev.stator.storage.row.StoredPosition;
import dev.stator.storage.row.StoredRange;
import dev.stator.storage.store.StoreResources;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SemanticsVersionTest {
  @TempDir Path root;
  private final StoreResources resources = StoreResources.open(32 << 20, 16 << 20);

  @AfterEach
  void close() {
    resources.close();
  }

  @Test
  void theVersionOnlyRisesSurvivesARestartAndPassesToAChild() throws Exception {
    try (var replica = TestReplica.make(root.resolve("parent"), resources)) {
      assertEquals(1, replica.current().semanticsVersion());
      PartitionHistory.done(replica, new LogCommand.RaiseSemanticsVersion(2));
      PartitionHistory.done(replica, new LogCommand.RaiseSemanticsVersion(1));
      replica.reopen();
      assertEquals(2, replica.current().semanticsVersion());

      replica.configure("n1", "n2", "n3");
      try (var child =
          TestReplica.found(
              root.resolve("child"), resources, replica, replica.split(Bytes.ofHex("05"), 8))) {
        assertEquals(2, child.current().semanticsVersion());
      }
    }
  }

  @Test
  void anUnknownVersionStopsTheReplicaAndChangesNothing() throws Exception {
    try (var replica = TestReplica.make(root, resources)) {
      var raise = Commands.command(new LogCommand.RaiseSemanticsVersion(ClusterVersion.LATEST + 1));
      assertThrows(UnsupportedVersionException.class, () -> replica.apply(raise));
      assertInstanceOf(UnsupportedVersionException.class, replica.faults.getFirst());
      assertEquals(StoredPosition.NONE, replica.store().position());
    }
  }

  @Test
  void partitionsWithDifferentVersionsDoNotMerge() throws Exception {
    var middle = Bytes.ofHex("05");
    try (var left =
            TestReplica.make(
                root.resolve("left"), resources, new StoredRange(Bytes.EMPTY, middle, 1));
        var right =
            TestReplica.make(root.resolve("right"), resources, new StoredRange(middle, null, 1))) {
      PartitionHistory.done(right, new LogCommand.RaiseSemanticsVersion(2));
      var commit = copy(1, left, right);
      assertInstanceOf(Outcome.Stale.class, left.applyOne(commit));

      // The copy lacks the families of the new version, so the merge must start again.
      PartitionHistory.done(left, new LogCommand.RaiseSemanticsVersion(2));
      assertInstanceOf(Outcome.Stale.class, left.applyOne(commit));
      PartitionHistory.done(left, new LogCommand.MergeCancel(1, "upgraded"));
      PartitionHistory.done(left, new LogCommand.MergeSettled(1));
      assertEquals(new Outcome.Done(), left.applyOne(copy(2, left, right)));
    }
  }

  /** Begins a merge, copies all parts and returns the commit. */
  private static ByteBuffer copy(long job, TestReplica left, TestReplica right) {
    var source = new MergeSource(right.current());
    var neighbour =
        new PartitionRecord(2, right.current().range().start(), null, 1, List.of("n1"), "n1", true);
    PartitionHistory.done(left, new LogCommand.MergeBegin(job, neighbour, List.of()));
    long step = 0;
    for (var part : MergeFeature.parts(left.store()).values()) {
      PartitionHistory.done(
          left, new LogCommand.MergeRows(job, step++, source.part(part.start(), part.end())));
    }
    var digest = PartDigest.over(MergeFeature.parts(left.store()).values());
    return Commands.ranged(new LogCommand.MergeCommit(job, step, digest, source.facts()), 1);
  }
}
