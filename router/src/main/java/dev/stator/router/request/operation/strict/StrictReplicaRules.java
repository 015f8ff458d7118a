package dev.stator.router.request.operation.strict;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.error.RequestException;
import dev.stator.model.fault.StrictRule;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.scaling.ScalableResource.Access;
import dev.stator.router.delivery.global.settings.RecordEditor;
import dev.stator.router.delivery.global.settings.SettingKeys;
import dev.stator.router.delivery.global.settings.TableSettings;
import dev.stator.router.request.operation.Call;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** DynamoDB's rules for adding and removing replicas. They have no effect outside strict mode. */
public final class StrictReplicaRules {
  private static final Duration SOURCE_RETENTION = Duration.ofHours(24);

  private StrictReplicaRules() {}

  public static void checkActionCount(Call call, int createsAndDeletes) {
    if (createsAndDeletes > 1 && call.context().isStrict(StrictRule.REFUSALS)) {
      throw RequestException.validation(
          "Update table operation with more than one create or delete replica actions not allowed");
    }
  }

  /** Checks a table that is about to get a replica. */
  public static void checkWriteScaling(Call call, TableRecord table) {
    if (call.context().isStrict(StrictRule.REFUSALS)
        && TableSettings.latest(table).billing() == BillingMode.PROVISIONED) {
      var settings = TableSettings.of(call.services().properties().image(), table);
      requireScalingPolicy(settings, null);
      SettingKeys.indexNames(settings).forEach(index -> requireScalingPolicy(settings, index));
    }
  }

  private static void requireScalingPolicy(Map<String, String> settings, @Nullable String index) {
    var target = TableSettings.target(settings, SettingKeys.scaling(index, Access.WRITE));
    if (target == null || target.policy() == null) {
      throw RequestException.validation(
          (index == null ? "Table" : "GSI")
              + " write capacity should either be Pay-Per-Request or AutoScaled.");
    }
  }

  /** Records the local region as the source of a new replica. */
  public static void recordSource(Call call, RecordEditor editor, String addedRegion) {
    if (call.context().isStrict(StrictRule.REFUSALS)) {
      editor.override(addedRegion, SettingKeys.SOURCE, "true");
    }
  }

  /** A source must stay for 24 hours, unless the replicas that it added are removed first. */
  public static void checkRemoval(Call call, GlobalTable global, String region) {
    for (var peer : global.peersOf(region)) {
      var source = peer.overrides().get(SettingKeys.SOURCE);
      if (source != null
          && call.context().isStrict(StrictRule.REFUSALS)
          && peer.status().isStaying()
          && source.region().equals(region)
          && call.nowMillis() < source.clock() + SOURCE_RETENTION.toMillis()
          && !call.delaysEndedSince(source.clock())) {
        throw RequestException.validation(
            "Replica cannot be deleted because it has acted as a source region for new replica(s) being added to the table in the last 24 hours.");
      }
    }
  }
}
