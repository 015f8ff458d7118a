package dev.stator.replication.ratis;

import static dev.stator.replication.ReplicatedLog.ANY_TERM;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.replication.Faults;
import dev.stator.replication.Futures;
import dev.stator.replication.LoopbackCluster;
import dev.stator.testing.Await;
import dev.stator.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Term, vote and voters on a disk that is full. */
@Execution(ExecutionMode.CONCURRENT)
@Slow
class HardStateTest {
  @TempDir Path dir;
  private LoopbackCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new LoopbackCluster(dir, 2, false).startAll();
    cluster.put("first");
    Await.until("n1 has it", () -> cluster.state("n1").size() > 0);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Path file(String name) {
    return dir.resolve("n1", "log", cluster.groupId().toString(), "current", name);
  }

  private void restart() throws IOException {
    cluster.stop("n1");
    cluster.start(cluster.peers().getFirst(), List.of());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aMemberThatCannotWriteItsTermStopsAndKeepsTheOneBefore() throws IOException {
    var before = Files.readAllBytes(file("raft-meta"));
    Files.createSymbolicLink(file("raft-meta.new"), Path.of("/dev/full"));
    var leader = cluster.awaitServing();
    Futures.get(
        cluster.log(leader).transferLeadership(ANY_TERM, leader.equals("n1") ? "n2" : "n1"));
    Await.until("it stops", () -> !cluster.log("n1").status().alive());
    assertEquals("No space left on device", cluster.log("n1").status().fault());
    assertArrayEquals(before, Files.readAllBytes(file("raft-meta")));
    Files.deleteIfExists(file("raft-meta.new"));
    restart();
    assertEquals("second!", cluster.put("second").result());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aMemberThatCannotWriteItsVotersStopsWithTheCause() throws IOException {
    Files.createDirectory(file("raft-meta.conf.tmp"));
    var leader = cluster.awaitServing();
    // The first entry of a term is a configuration.
    cluster.log(leader).transferLeadership(ANY_TERM, leader.equals("n1") ? "n2" : "n1");
    Await.until("it stops", () -> cluster.log("n1").status().fault().contains("Is a directory"));
    assertTrue(Faults.isIoError(cluster.log("n1").failure()));
    Files.delete(file("raft-meta.conf.tmp"));
    restart();
    assertEquals("second!", cluster.put("second").result());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "damaged"})
  void aDamagedBootstrapFileOfRatisIsReplaced(String content) throws IOException {
    var founders = cluster.peers();
    cluster.stop("n2");
    cluster.server("n1").remove(cluster.groupId());
    cluster.stop("n1");
    cluster.start(founders.getFirst(), founders);
    cluster.stop("n1");
    var before = Files.readAllBytes(file("raft-meta.bootstrap"));
    Files.writeString(file("raft-meta.bootstrap"), content);
    restart();
    assertEquals(List.of("n1", "n2"), cluster.log("n1").status().voters());
    assertArrayEquals(before, Files.readAllBytes(file("raft-meta.bootstrap")));
  }

  @Test
  void theVoteFileKeepsItsFormat() throws IOException {
    cluster.stop("n2");
    cluster.stop("n1");
    var written = Files.readString(file("raft-meta")).replaceAll("(?m)^#.*\n", "");
    assertTrue(written.matches("term=\\d+\nvotedFor=(n\\d)?\n"), written);
    Files.writeString(file("raft-meta"), "term=70\nvotedFor=n2\n");
    restart();
    assertEquals(70, cluster.log("n1").status().term());
  }

  @Test
  void votersThatRatisHasEmptiedAreKnownAgain() throws IOException {
    cluster.stop("n2");
    cluster.stop("n1");
    var before = Files.readAllBytes(file("raft-meta.conf"));
    Files.write(file("raft-meta.conf"), new byte[0]);
    restart();
    assertArrayEquals(before, Files.readAllBytes(file("raft-meta.conf")));
  }

  @Test
  void anEmptyTermWithoutACopyIsAcceptedOnlyWhereThereIsNoLog() throws IOException {
    cluster.stop("n2");
    cluster.stop("n1");
    Files.write(file("raft-meta"), new byte[0]);
    Files.delete(file("../replica-state"));
    assertThrows(IOException.class, this::restart);

    cluster.server("n1").remove(cluster.groupId());
    Files.createDirectories(file(""));
    Files.createFile(file("raft-meta"));
    restart();
    assertEquals(0, cluster.log("n1").status().term());
  }
}
