package dev.stator.control;

import dev.stator.control.cluster.keys.KeyCoordinator;
import dev.stator.control.data.clusterrestore.RestoreActions;
import dev.stator.control.service.metadata.ControlPlaneEndpoint;
import dev.stator.model.Bytes;
import dev.stator.model.encryption.KeySource;
import dev.stator.proto.cluster.NewTable;
import org.jspecify.annotations.Nullable;

/**
 * Lets a cluster restore create tables and keys as a request would.
 *
 * @param keys null on an open cluster
 */
record LeaderRestoreActions(ControlPlaneEndpoint endpoint, @Nullable KeyCoordinator keys)
    implements RestoreActions {
  @Override
  public void createTable(long term, NewTable table) throws InterruptedException {
    endpoint.createOwnTable(term, table);
  }

  @Override
  public void addCustomerKey(long term, String name, KeySource source) throws InterruptedException {
    if (keys == null) {
      throw new IllegalArgumentException("This cluster is not secure.");
    }
    var _ =
        keys.administer(
            term, Bytes.EMPTY, administration -> administration.putCustomerKey(name, source));
  }
}
