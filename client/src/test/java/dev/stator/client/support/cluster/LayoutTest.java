package dev.stator.client.support.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.stator.client.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LayoutTest {
  @TempDir Path folder;

  private final OrphanGuard guard = new OrphanGuard();

  @AfterEach
  void closeGuard() {
    guard.close();
  }

  @Test
  void anAddedNodeReturnsAndNoOtherProcessChanges() throws IOException {
    var first = layout(3);
    var original = commands(first.processes());
    var added = first.addStorageNode("C");

    var restarted = layout(3).processes();

    assertEquals(List.of("c1", "n1", "n2", "n3", "n4", "r1"), ids(restarted));
    assertEquals(added.command(), restarted.get(4).command());
    assertEquals(original, commands(restarted.stream().filter(p -> !p.id().equals("n4")).toList()));
  }

  @Test
  void anAddedNodeKeepsItsZoneAndPortsWhenTheClusterIsStartedWithMoreNodes() throws IOException {
    var first = layout(3);
    var _ = first.processes();
    var added = first.addStorageNode("C");

    var larger = layout(5).processes();

    assertEquals(List.of("c1", "n1", "n2", "n3", "n4", "n5", "r1"), ids(larger));
    assertEquals("C", larger.get(4).zone());
    assertEquals(added.raftPort(), larger.get(4).raftPort());
  }

  @Test
  void anAddedNodeNeverTakesAnExistingDirectory() throws IOException {
    Files.createDirectory(folder.resolve("n4"));
    var layout = layout(3);
    var _ = layout.processes();

    assertEquals("n5", layout.addStorageNode("A").id());
    assertEquals("n6", layout.addStorageNode("A").id());
  }

  @Test
  void rejectsADamagedListOfAddedNodes() throws IOException {
    Files.writeString(folder.resolve(AddedNodes.FILE), "n4 A 12001\n");
    assertThrows(CommandFailure.class, () -> layout(3));
  }

  @Test
  void theRegionFlagsAreKeptUntilTheyAreReplaced() throws IOException {
    var _ = layout(3, "--region=eu-west-1", "--region-port=7400", "--cors=*").processes();
    var _ = layout(3, "--region-port=7500").processes();

    var command = layout(3).processes().getLast().command();

    assertEquals(
        List.of("--region-port=7500", "--region=eu-west-1"),
        command.stream().filter(flag -> flag.contains("=")).sorted().toList());
  }

  @Test
  void serversKeepTheirAddressesWhenOneIsAdded() throws IOException {
    var three = layout(new ClusterSpec(3, 3, 3, folder).withCombinedRoles()).processes();
    var four = layout(new ClusterSpec(3, 4, 4, folder).withCombinedRoles()).processes();

    assertEquals(
        List.of("s1", "s2", "s3"),
        ids(four.stream().filter(each -> each.runs(ServerRole.CONTROL_PLANE)).toList()));
    for (var role : ServerRole.values()) {
      assertEquals(three.getLast().addressOf(role), four.get(2).addressOf(role));
    }
  }

  @Test
  void aDirectoryKeepsItsLayout() throws IOException {
    Files.createDirectory(folder.resolve("s1"));

    assertThrows(
        CommandFailure.class, () -> ClusterFolder.prepare(new ClusterSpec(3, 3, 3, folder)));
  }

  private Layout layout(int nodes, String... routerFlags) throws IOException {
    return layout(new ClusterSpec(1, nodes, 1, folder).withRouterFlags(List.of(routerFlags)));
  }

  private Layout layout(ClusterSpec spec) throws IOException {
    return new Layout(
        spec,
        spec.storageNodes(),
        spec.divideMemory(),
        new ClusterFolder(folder, null),
        Path.of("stator"),
        guard);
  }

  private static List<String> ids(List<ServerProcess> processes) {
    return processes.stream().map(ServerProcess::id).toList();
  }

  private static List<List<String>> commands(List<ServerProcess> processes) {
    return processes.stream().map(ServerProcess::command).toList();
  }
}
