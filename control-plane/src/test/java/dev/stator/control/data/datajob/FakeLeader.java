package dev.stator.control.data.datajob;

import dev.stator.archive.file.ArchiveKeys;
import dev.stator.archive.store.ObjectStoreConfig;
import dev.stator.archive.store.ObjectStores;
import dev.stator.control.core.clock.ClusterClock;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.metadata.apply.PropertyRules;
import dev.stator.control.core.nodes.NodeReports;
import dev.stator.control.core.nodes.OrderClient;
import dev.stator.control.core.reconcile.ReconcileContext;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.runtime.clock.RetentionClock;
import dev.stator.runtime.security.Security;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A control plane without nodes, which applies changes of properties. */
public final class FakeLeader implements ReconcileContext {
  private volatile ClusterImage image =
      new ClusterImage("cluster", 1, Map.of(), new TreeMap<>(), Map.of());

  /** Returns the services of a new process. */
  public DataServices services(Path store) {
    return services(store, Security.NONE);
  }

  public DataServices services(Path store, Security security) {
    return new DataServices(
        new MapChanges(() -> image),
        () -> null,
        this,
        null,
        new NodeTasks(() -> image, new NodeReports(() -> 0, () -> 0), null, null, 1),
        new ObjectStores(ObjectStoreConfig.directory(store)),
        new ArchiveKeys(security, () -> image),
        new ClusterClock(
            System::currentTimeMillis,
            () -> List.of(System.currentTimeMillis()),
            RetentionClock.inMemory(System::nanoTime)));
  }

  static DataJob job(long startedMillis) {
    return DataJob.start(
        DataJob.Kind.VERIFY, "123456789012", "us-east-1", "Orders", startedMillis, Map.of());
  }

  synchronized DataJob put(DataJob job) {
    propose(new MetadataCommand.ChangeProperties(List.of(job.replacing(image))));
    return job;
  }

  /** Replaces everything in the map except its properties. */
  public synchronized void setMap(ClusterImage map) {
    image = map.withProperties(image.propertySet());
  }

  DataJob current(DataJob job) {
    return DataJob.find(image, job.id());
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public OrderClient orders() {
    throw new UnsupportedOperationException();
  }

  @Override
  public synchronized MetadataResult propose(MetadataCommand command) {
    var properties = image.propertySet();
    for (var change : ((MetadataCommand.ChangeProperties) command).changes()) {
      if (change.conditional()
          && !Objects.equals(change.expected(), properties.values().get(change.key()))) {
        return PropertyRules.CONFLICT;
      }
      properties = properties.with(change.key(), change.value());
    }
    image = image.withProperties(properties);
    return new MetadataResult.Done();
  }
}
