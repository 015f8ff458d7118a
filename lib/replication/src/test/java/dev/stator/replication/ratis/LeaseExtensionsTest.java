package dev.stator.replication.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.replication.Reading;
import dev.stator.replication.lease.LeaseExtension;
import dev.stator.replication.ratis.message.ExtensionBatch;
import dev.stator.replication.replica.EntryFrame;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LaterTerm;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lease extensions over real Ratis. LeaseStoriesTest shows why each condition is needed. */
@Slow
class LeaseExtensionsTest {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  @TempDir Path dir;
  private LoopbackCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void readsOutlastALeaseWithoutAnEntry() throws IOException {
    cluster = new LoopbackCluster(dir, 3, false).electionTimeout(ELECTION_TIMEOUT).startAll();
    // An extension can time out on a slow machine. An entry then replaces it, and this starts over.
    cluster.await(
        "a second of reads without an entry",
        () -> {
          var log = cluster.log(cluster.awaitServing());
          long index = log.status().committedIndex();
          long endNanos = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
          boolean[] served = {true};
          Await.until(
              "the end of the reads",
              () -> {
                served[0] &= Futures.get(log.read(() -> 1)) instanceof Reading.Value;
                return System.nanoTime() - endNanos > 0;
              });
          return served[0] && log.status().committedIndex() == index;
        });
  }

  @Test
  void everyVoterMustGrantAnExtension() throws Exception {
    var extension = startAndExtend();
    cluster.stop("n3");
    assertFalse(Futures.get(LeaseExtensions.ask(division("n1"), extension)));
  }

  @Test
  void aVoterGrantsOnlyTheLastEntry() throws Exception {
    var extension = startAndExtend();
    assertTrue(grants("n2", "n2", extension));
    cluster.putOnAll("later");
    assertFalse(grants("n2", "n2", extension));
    assertThrows(IOException.class, () -> grants("n2", "n3", extension));
  }

  @Test
  void aVoterOfALaterTermRefuses() throws Exception {
    var extension = startAndExtend();
    LaterTerm.enter(division("n2"));
    assertFalse(grants("n2", "n2", extension));
  }

  /** Returns an extension of the last entry of n1, which all voters have granted. */
  private LeaseExtension startAndExtend() throws Exception {
    cluster = new LoopbackCluster(dir, 3, false).startWithStableLeader();
    cluster.putOnAll("before");
    var log = division("n1").getRaftLog();
    var entry = log.getEntryWithData(log.getLastCommittedIndex()).getEntry(TimeDuration.ONE_MINUTE);
    var data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
    var extension = new LeaseExtension(entry.getTerm(), EntryFrame.decode(data).lease());
    cluster.await("all grants", () -> Futures.get(LeaseExtensions.ask(division("n1"), extension)));
    return extension;
  }

  private boolean grants(String node, String addressee, LeaseExtension extension)
      throws IOException {
    var item = new ExtensionBatch.Item(cluster.groupId(), extension);
    var batch = new ExtensionBatch("n1", addressee, List.of(item));
    assertEquals(batch, ExtensionBatch.decode(batch.encode()));
    return LeaseExtensions.answer(division(node).getRaftServer(), batch).get(0);
  }

  private RaftServer.Division division(String node) throws IOException {
    return ((RatisGroup<?>) cluster.log(node)).log().division();
  }
}
