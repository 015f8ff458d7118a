package dev.stator.storage.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.model.Bytes;
import dev.stator.model.version.ClusterVersion;
import dev.stator.model.version.UnsupportedVersionException;
import dev.stator.proto.log.CommandCodec;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.node.FencingToken;
import dev.stator.proto.node.ReplicaReport;
import dev.stator.storage.fixture.Commands;
import dev.stator.storage.store.file.ReplicaFolder;
import dev.stator.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How nodes follow the cluster version, and what they do with a version that is too new. */
class NodeVersionTest extends StorageNodesFixture {
  private static final int NEWER = ClusterVersion.LATEST + 1;

  @Test
  void leadersFollowTheMapUntilItIsTooNew() {
    createPartition();
    assertEquals(1, replica(leader(), 1).semanticsVersion());
    publishVersion(2);
    for (String id : nodes.keySet()) {
      Await.until(id + " has version 2", () -> replica(id, 1).semanticsVersion() == 2);
    }

    publishVersion(NEWER);
    for (var node : nodes.values()) {
      var failure =
          assertThrows(
              ExecutionException.class,
              () ->
                  node.rejected()
                      .toCompletableFuture()
                      .get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
      assertInstanceOf(UnsupportedVersionException.class, failure.getCause());
    }
  }

  static List<Bytes> commandsOfANewerRelease() {
    return List.of(
        CommandCodec.encode(LogCommand.of(new LogCommand.RaiseSemanticsVersion(NEWER))),
        Bytes.ofHex("c23e00")); // an empty message in field 1000
  }

  @ParameterizedTest
  @MethodSource("commandsOfANewerRelease")
  void onlyThatReplicaStopsAndItsDataIsKept(Bytes command) throws IOException {
    createPartition();
    propose(new LogCommand.SetTable(Commands.TABLE));
    split(1, 1, Commands.row(Commands.TABLE, "k"), 2);
    String leader = leader();
    var _ = client(leader).proposeCommand(FencingToken.NONE, 1, command);
    Await.until("the replica stops", () -> !replica(leader, 1).alive());

    assertTrue(replica(leader, 1).needsNewerRelease(), replica(leader, 1).fault());
    assertTrue(replica(leader, 2).alive());
    put(2, "k", 1);
    var directory = root.resolve(leader.substring(1).toUpperCase(Locale.ROOT), "partitions", "1");
    assertTrue(Files.exists(new ReplicaFolder(directory).current().resolve("CURRENT")));
  }

  private ReplicaReport replica(String nodeId, long partitionId) {
    return await(() ->
        client(nodeId).status().replicas().stream()
            .filter(each -> each.partitionId() == partitionId)
            .findFirst()
            .orElse(null));
  }
}
