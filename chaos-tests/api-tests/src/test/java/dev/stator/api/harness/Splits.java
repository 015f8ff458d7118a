package dev.stator.api.harness;

import dev.stator.admin.AdminClient;
import dev.stator.client.HostPort;
import dev.stator.client.support.discovery.ClusterLocator;
import dev.stator.model.cluster.JobRecord;
import dev.stator.model.cluster.JobSpec;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.heat.KeyPositions;
import dev.stator.testing.Await;
import dev.stator.testing.cluster.TestAdmin;
import java.net.URI;
import java.util.List;

/** Splits tables, without starting a process for each split. */
public final class Splits implements AutoCloseable {
  private final AdminClient admin;

  public Splits(URI router) {
    var controlPlane =
        new ClusterLocator().controlPlaneOf(HostPort.parseAll(router.getAuthority()), "--endpoint");
    admin = TestAdmin.connect(List.of(controlPlane.split(",")));
  }

  public AdminClient admin() {
    return admin;
  }

  public TableRecord table(String name) {
    Await.until(
        "the map has " + name,
        () ->
            admin.image().tables().values().stream().anyMatch(table -> table.name().equals(name)));
    return admin.image().tables().values().stream()
        .filter(table -> table.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Splits a table at a share of its key range, and returns the ID of the new partition. */
  public long split(String name, double share) {
    int position = (int) (share * KeyPositions.END);
    var key =
        KeyPositions.ranges(table(name).schema().rows(), position, position + 1).getFirst().start();
    admin.submit(new JobSpec.Split(admin.image().partitionOf(key).partitionId(), key, 0));
    Await.until(
        "the split of " + name,
        () ->
            admin.image().partitions().containsKey(key)
                && admin.jobs().stream().noneMatch(JobRecord::runs));
    return admin.image().partitionOf(key).partitionId();
  }

  @Override
  public void close() {
    admin.close();
  }
}
