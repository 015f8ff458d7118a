package dev.stator.admin;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.cluster.TableRecord;
import dev.stator.proto.definition.DeletedTableAccess;
import dev.stator.rpc.control.PropertiesClient;
import java.time.Duration;
import java.util.List;

/** Removes resource-based policies without asking a router, so that no policy can prevent it. */
public final class ResourcePolicyAdmin {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final AdminClient admin;

  public ResourcePolicyAdmin(AdminClient admin) {
    this.admin = admin;
  }

  /**
   * @param streamLabel empty for the table's own policy
   * @return false if there was no policy
   * @throws AdminException if the control plane does not answer or the policy changes meanwhile
   */
  public boolean remove(TableRecord table, String streamLabel) {
    return remove(ResourcePolicyKeys.of(table, streamLabel));
  }

  /**
   * Removes the policy that still protects a deleted table. Returns false if there was none.
   *
   * @throws AdminException as {@link #remove(TableRecord, String)} does
   */
  public boolean removeOfDeleted(TableDescriptor table) {
    var tableKey = ClusterImage.tableKey(table.account(), table.region(), table.name());
    return remove(DeletedTableAccess.policyKey(tableKey, table.tableUuid()));
  }

  private boolean remove(String key) {
    var policy = admin.image().properties().get(key);
    if (policy == null) {
      return false;
    }
    var changes = List.of(PropertyChange.replace(key, policy, null));
    if (admin
        .ask(controlPlane -> new PropertiesClient(controlPlane).change(changes, TIMEOUT))
        .isEmpty()) {
      throw new AdminException("The policy was changed by another request.", "Try again.");
    }
    return true;
  }
}
