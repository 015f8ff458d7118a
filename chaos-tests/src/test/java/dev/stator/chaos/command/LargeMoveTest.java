package dev.stator.chaos.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.chaos.crash.Moves;
import dev.stator.client.support.cluster.ClusterSpec;
import dev.stator.client.support.cluster.ServerProcess;
import dev.stator.client.support.cluster.ThrowawayCluster;
import dev.stator.model.cluster.JobSpec;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.storage.failpoint.Failpoint;
import dev.stator.testing.Await;
import dev.stator.testing.ProductionJvm;
import dev.stator.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Moves a large partition under continuous writes, and kills the receiving node during the snapshot
 * transfer. InterruptedTransferTest and LogLimitsTest check resumption and the log hold in CI.
 */
@NullMarked
@Soak
@Isolated("its load needs all cores")
@ProductionJvm
class LargeMoveTest {
  private static final long PARTITION_BYTES = 3_000_000_000L;
  private static final long WRITE_BYTES_PER_SECOND = 4_000_000;
  private static final long KILL_AFTER_BYTES = PARTITION_BYTES / 2;

  /** Written while the receiver is down. */
  private static final long OUTAGE_BYTES = 60_000_000L;

  private long phaseStartNanos = System.nanoTime();

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aMoveResumesAfterTheReceiverIsKilledAndLosesNoWrite() throws Exception {
    var spec =
        new ClusterSpec(1, 4, 1, null).withStorageNodeFlags(List.of("--planted-bug", "halt"));
    try (var cluster = ThrowawayCluster.start(spec);
        var items = new RandomItems(cluster.endpoints())) {
      items.load(PARTITION_BYTES);
      endPhase("loaded %,d bytes", PARTITION_BYTES);

      var move = moveOfBusiestPartition(cluster);
      items.startWriting(WRITE_BYTES_PER_SECOND);
      moveWithCrash(cluster, items, move);
      run(cluster, "verify");
      endPhase("verified, %,d bytes written since the move began", items.liveBytes());
      items.stopWriting();

      run(cluster, "transfer %d --to %s".formatted(move.partitionId(), move.to()));
      endPhase("read %,d items from the new replica", items.assertAllPresent());
      assertFalse(cluster.processes().stream().anyMatch(ServerProcess::endedByItself));
    }
  }

  private void moveWithCrash(ThrowawayCluster cluster, RandomItems items, JobSpec.Move move)
      throws Exception {
    var receiver = cluster.process(move.to());
    var command =
        Typed.begin(
            cluster,
            "move %d --from %s --to %s".formatted(move.partitionId(), move.from(), move.to()));
    Await.until("half has arrived", () -> receivedBytes(cluster, move) >= KILL_AFTER_BYTES);
    haltAtNextChunk(receiver);
    Await.until("the receiver dies", receiver::endedByItself);
    endPhase("the receiver died, %,d bytes written so far", items.liveBytes());
    long resumeAt = items.liveBytes() + OUTAGE_BYTES;
    Await.until("writes continue", () -> items.liveBytes() >= resumeAt);
    receiver.start();
    endPhase("the receiver restarted, %,d bytes written so far", items.liveBytes());

    var said = command.end();
    assertEquals(0, said.exitCode(), said.toString());
    endPhase("moved, %,d bytes written so far", items.liveBytes());
    assertResumedOnce(receiver, move.partitionId());
  }

  private static void haltAtNextChunk(ServerProcess node) throws IOException {
    var draft =
        Files.writeString(node.dataFolder().resolve("halt-at.new"), Failpoint.COPYING.name());
    Files.move(draft, draft.resolveSibling("halt-at"));
  }

  private static void assertResumedOnce(ServerProcess receiver, long partitionId)
      throws IOException {
    var fetches =
        Pattern.compile(
                "fetched partition "
                    + partitionId
                    + " from \\w+: [^(]+\\((\\d+) bytes, (\\d+) of them")
            .matcher(Files.readString(receiver.logFile()))
            .results()
            .toList();
    assertEquals(1, fetches.size(), () -> receiver.logTail(60));
    var fetch = fetches.getFirst();
    System.out.println(fetch.group() + " reused");
    assertTrue(Long.parseLong(fetch.group(1)) >= PARTITION_BYTES, fetch.group());
    assertTrue(Long.parseLong(fetch.group(2)) >= KILL_AFTER_BYTES, fetch.group());
  }

  private static long receivedBytes(ThrowawayCluster cluster, JobSpec.Move move) {
    var replica = cluster.admin().snapshot().replica(move.to(), move.partitionId());
    return replica == null ? 0 : replica.snapshot().receivedBytes();
  }

  private static JobSpec.Move moveOfBusiestPartition(ThrowawayCluster cluster) {
    var now = cluster.admin().snapshot();
    long partitionId =
        now.reports().values().stream()
            .flatMap(node -> node.replicas().stream())
            .max(Comparator.comparingLong(ReplicaReport::commandsApplied))
            .orElseThrow()
            .partitionId();
    return Moves.toFreeNode(
        now.image(), Objects.requireNonNull(now.image().partition(partitionId)));
  }

  private static void run(ThrowawayCluster cluster, String arguments) throws Exception {
    var said = Typed.begin(cluster, arguments).end();
    System.out.print(said.err() + said.out());
    assertEquals(0, said.exitCode(), said.toString());
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the test class path
  private void endPhase(String format, long number) {
    long now = System.nanoTime();
    System.out.printf("%6.1f s  %s%n", (now - phaseStartNanos) / 1e9, format.formatted(number));
    phaseStartNanos = now;
  }
}
