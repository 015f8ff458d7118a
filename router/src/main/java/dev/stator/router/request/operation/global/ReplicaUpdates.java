package dev.stator.router.request.operation.global;

import dev.stator.model.cluster.TableRecord;
import dev.stator.model.error.RequestException;
import dev.stator.model.global.GlobalTable;
import dev.stator.model.global.Replica;
import dev.stator.model.global.Replica.Status;
import dev.stator.router.delivery.global.change.GlobalTableChanges;
import dev.stator.router.delivery.global.settings.RecordEditor;
import dev.stator.router.delivery.global.settings.SettingKeys;
import dev.stator.router.delivery.global.settings.SettingKeys.Encryption;
import dev.stator.router.request.definition.rules.InvalidParameter;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.strict.StrictReplicaRules;
import dev.stator.router.request.validation.Members;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** The ReplicaUpdates of an UpdateTable request, which add, change and remove replicas. */
public final class ReplicaUpdates {
  private final Call call;
  private final TableRecord table;
  private final ReplicaActions actions;

  private ReplicaUpdates(Call call, TableRecord table, ReplicaActions actions) {
    this.call = call;
    this.table = table;
    this.actions = actions;
  }

  /** Checks and records the request's actions, and returns the resulting record. */
  public static GlobalTable apply(Call call, TableRecord table, ReplicaActions actions) {
    if (!actions.disassociates().isEmpty()) {
      return ReplicaDisassociation.start(call, table, actions.disassociates().iterator().next());
    }
    StrictReplicaRules.checkActionCount(call, actions.creates().size() + actions.deletes().size());
    var updates = new ReplicaUpdates(call, table, actions);
    updates.checkWithRegions();
    return call.services().globalTables().changes().edit(table, updates::edit);
  }

  private void checkWithRegions() {
    var checks = call.services().globalTables().checks();
    var known = GlobalTableLookup.find(call, table);
    var members = new TreeSet<>(actions.creates().keySet());
    if (members.contains(table.region()) || actions.deletes().contains(table.region())) {
      throw RequestException.validation(
          "Cannot add or delete the local region through ReplicaUpdates. Use CreateTable, DeleteTable, or UpdateTable as required.");
    }
    members.add(table.region());
    if (known != null) {
      members.addAll(known.replicaSet().keySet());
    }
    actions
        .creates()
        .forEach((region, action) -> {
          if (known != null && known.replicaSet().containsKey(region)) {
            throw alreadyExists();
          }
          var keyArn = ReplicaOverrides.customerKey(action, table.account());
          if (checks.requireCanJoin(region, table, members, keyArn) != null) {
            throw alreadyExists();
          }
        });
    actions
        .updates()
        .forEach((region, action) -> {
          if (known == null || !known.replicaSet().containsKey(region)) {
            throw notFoundForUpdate();
          }
          var keyArn = ReplicaOverrides.customerKey(action, table.account());
          if (keyArn != null) {
            checks.requireUsableKey(region, table, keyArn);
          }
        });
    actions.deletes().stream()
        .filter(region -> known != null && known.replicaSet().containsKey(region))
        .forEach(region -> checks.requireUnprotected(region, table));
  }

  /** A replica that is being deleted can still remove the lost region for which it waits. */
  private void edit(RecordEditor editor) {
    boolean onlyDeletes = actions.creates().isEmpty() && actions.updates().isEmpty();
    var status = editor.self().status();
    if (status != Status.ACTIVE && !(status == Status.DELETING && onlyDeletes)) {
      throw GlobalTableChanges.inUse(table);
    }
    if (!SettingKeys.shared(editor.record(), SettingKeys.VERSION)
        .equals(SettingKeys.CURRENT_VERSION)) {
      editor.share(SettingKeys.VERSION, SettingKeys.CURRENT_VERSION);
    }
    actions.deletes().forEach(region -> delete(editor, region));
    actions.creates().forEach((region, action) -> create(editor, region, action));
    actions.updates().forEach((region, action) -> update(editor, region, action));
    if (!onlyDeletes) {
      checkKeys(editor);
    }
  }

  private void create(RecordEditor editor, String region, Members action) {
    if (editor.record().replicaSet().containsKey(region)) {
      throw alreadyExists();
    }
    ReplicaDisassociation.requireNoneInProgress(editor.record());
    StrictReplicaRules.checkWriteScaling(call, table);
    var overrides = new TreeMap<>(editor.inheritedOverrides());
    overrides.putAll(ReplicaOverrides.of(action, editor.record()));
    editor.add(region, "");
    StrictReplicaRules.recordSource(call, editor, region);
    overrides.forEach((key, value) -> editor.override(region, key, value));
  }

  private void update(RecordEditor editor, String region, Members action) {
    var replica = editor.record().replica(region);
    if (replica == null || !replica.status().isStaying()) {
      throw notFoundForUpdate();
    }
    ReplicaDisassociation.requireNotLeaving(editor.self());
    ReplicaDisassociation.requireNotLeaving(replica);
    Map<String, String> overrides = ReplicaOverrides.of(action, editor.record());
    if (overrides.isEmpty()) {
      throw RequestException.validation(
          "There are no actions specified in the Replica Update Action of the request.");
    }
    overrides.forEach((key, value) -> editor.override(region, key, value));
  }

  private void delete(RecordEditor editor, String region) {
    var replica = editor.record().replica(region);
    if (replica == null || replica.status().compareTo(Status.DELETING) > 0) {
      throw RequestException.validation(
          "Update global table operation failed because one or more replicas were not part of the global table. Please retry the request without these replicas: [%s]."
              .formatted(region));
    }
    ReplicaRemoval.remove(call, table, editor, replica, Replica.Removal.BY_PEER);
  }

  /** Customer keys are regional, so either every replica names one or none does. */
  private static void checkKeys(RecordEditor editor) {
    var global = editor.record();
    var staying = global.members().stream().filter(each -> each.status().isStaying()).toList();
    var keys = new TreeMap<String, String>();
    for (var replica : staying) {
      var key = replica.overrides().get(SettingKeys.KEY_ARN);
      if (key != null) {
        keys.put(replica.region(), key.value());
      }
    }
    boolean customer =
        SettingKeys.shared(global, SettingKeys.ENCRYPTION).equals(Encryption.CUSTOMER.name());
    if ((customer || !keys.isEmpty()) && keys.size() < staying.size()) {
      throw keyRequired();
    }
    if (!customer && !keys.isEmpty()) {
      editor.share(SettingKeys.ENCRYPTION, Encryption.CUSTOMER.name());
      keys.forEach((region, key) -> editor.override(region, SettingKeys.KEY_ARN, key));
    }
  }

  static RequestException keyRequired() {
    return InvalidParameter.because("KMSMasterKeyId must be specified for each replica.");
  }

  private RequestException alreadyExists() {
    return RequestException.validation(
        "Failed to create a the new replica of table with name: '%s' because one or more replicas already existed as tables."
            .formatted(table.name()));
  }

  private static RequestException notFoundForUpdate() {
    return RequestException.validation(
        "Replica specified in the Replica Update or Replica Delete action of the request was not found.");
  }
}
