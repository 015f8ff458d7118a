package dev.stator.control.core.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataCommand.AdmitNode;
import dev.stator.control.core.metadata.MetadataCommand.CreateTable;
import dev.stator.control.core.metadata.MetadataCommand.SubmitJob;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.PartitionRecord;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.settings.ClusterSettings;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeyType;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.node.Registration;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;

/**
 * A control plane over fake nodes, with the requests of clients and operators and checks of their
 * results.
 */
public abstract class ControlPlaneFixture {
  @TempDir Path folder;
  protected FakeNodes nodes = new FakeNodes();
  protected FakeControlPlane control;
  protected int replicationFactor = 3;

  @SuppressWarnings("NullAway.Init")
  protected ControlPlaneFixture() {}

  /** Starts over with a leader that crashes once, before or after the effect with this number. */
  protected void begin(int crash, boolean after) {
    nodes = new FakeNodes();
    control = new FakeControlPlane(folder, nodes, replicationFactor);
    control.crashAt(crash, after);
  }

  /** Nodes n1, n2 and so on, each in a zone of its own. */
  protected void grow(int size) throws InterruptedException {
    control.settle();
    for (int i = 1; i <= size; i++) {
      register("n" + i, "h" + i, "az" + i);
      // The initial partitions are placed on the first three nodes.
      control.settle();
    }
  }

  /** Starts over with this many nodes and a leader that does not crash. */
  protected void cluster(int size) throws InterruptedException {
    begin(Integer.MAX_VALUE, false);
    grow(size);
  }

  protected void register(String expectedId, String host, String az) {
    var registration = new Registration("", "", "r", az, host, host + ":1", host + ":2", "", "");
    assertEquals(
        new MetadataResult.Admitted(expectedId), control.commit(new AdmitNode(registration)));
    nodes.start(expectedId);
  }

  protected void create(String name, int tableId) {
    create(name, tableId, 1);
  }

  protected void create(String name, int tableId, int partitions) {
    var schema = new TableSchema(tableId, 1, name, new KeyAttribute("pk", KeyType.S), null);
    var created =
        control.commit(new CreateTable("000000000000", "r", schema, "uuid", "{}", partitions));
    assertInstanceOf(MetadataResult.Table.class, created);
  }

  protected static String key(String name) {
    return ClusterImage.tableKey("000000000000", "r", name);
  }

  protected long submit(JobSpec spec) {
    var result = control.commit(new SubmitJob(spec, ""));
    return assertInstanceOf(MetadataResult.Job.class, result).job().jobId();
  }

  /** Records a job as the balancer would, without its admission checks. */
  protected long submitAutomatic(JobSpec spec) {
    var result = control.commit(new SubmitJob(spec, JobRecord.BALANCER, "a reason"));
    return assertInstanceOf(MetadataResult.Job.class, result).job().jobId();
  }

  protected void set(String setting, String value) {
    var change = ClusterSettings.named(setting).set(value);
    assertInstanceOf(
        MetadataResult.Done.class,
        control.commit(new MetadataCommand.ChangeProperties(List.of(change))));
  }

  protected PartitionRecord partition(long partitionId) {
    var partition = image().partition(partitionId);
    assertNotNull(partition);
    return partition;
  }

  protected ClusterImage image() {
    return control.metadata().image();
  }

  protected TableRecord table(String name) {
    var table = image().tables().get(key(name));
    assertNotNull(table);
    return table;
  }

  protected JobRecord job(long jobId) {
    var job = control.metadata().jobs().get(jobId);
    assertNotNull(job);
    return job;
  }

  protected FakeGroup group(long partitionId) {
    var group = nodes.groups().get(partitionId);
    assertNotNull(group);
    return group;
  }

  /** The map, the group's configuration and the disks agree. */
  protected void assertWell(long partitionId, Set<String> on, String when) {
    PartitionRecord partition = image().partition(partitionId);
    assertNotNull(partition, when);
    assertEquals(on, Set.copyOf(partition.replicas()), when);
    assertEquals(on, group(partitionId).voters, when);
    assertEquals(on, nodes.holders(partitionId), when);
    assertTrue(on.contains(group(partitionId).leader), when);
    assertTrue(on.contains(partition.firstLeader()), when);
  }
}
