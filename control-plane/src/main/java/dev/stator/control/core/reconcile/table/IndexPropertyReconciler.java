package dev.stator.control.core.reconcile.table;

import dev.stator.control.core.metadata.Metadata;
import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.core.reconcile.Reconciler;
import dev.stator.model.cluster.IndexProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.proto.definition.DeletedTableAccess;
import java.util.List;
import java.util.stream.Stream;

/** Removes the cluster properties of deleted global indexes and tables, and of expired streams. */
public final class IndexPropertyReconciler implements Reconciler {
  private static final int KEYS_PER_COMMAND_MAX = 100;

  private long checkedVersion = -1;
  private List<PropertyChange> removals = List.of();

  @Override
  public List<Work> due(Metadata metadata) {
    var image = metadata.image();
    if (image.version() != checkedVersion) {
      checkedVersion = image.version();
      removals =
          Stream.of(
                  IndexProperties.orphans(image),
                  ResourcePolicyKeys.orphans(image),
                  DeletedTableAccess.orphans(image))
              .flatMap(List::stream)
              .limit(KEYS_PER_COMMAND_MAX)
              .map(PropertyChange::remove)
              .toList();
    }
    if (removals.isEmpty()) {
      return List.of();
    }
    var command = new MetadataCommand.ChangeProperties(removals);
    return List.of(
        new Work(
            "index-properties",
            context -> context.propose(command) instanceof MetadataResult.Done));
  }
}
