package dev.stator.router.request.definition.update;

import dev.stator.model.definition.IndexDefinition;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.ErrorMessage;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.KeyType;
import dev.stator.router.request.definition.rules.IndexRules;
import dev.stator.router.request.definition.rules.InvalidParameter;
import dev.stator.router.request.definition.rules.KeyRules;
import dev.stator.router.request.definition.rules.ProjectionRules;
import dev.stator.router.request.validation.Members;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The GlobalSecondaryIndexUpdates and VectorIndexUpdates of an UpdateTable. */
final class IndexUpdates {
  private final List<IndexAction> actions;
  private final @Nullable Map<String, KeyType> types;

  private IndexUpdates(List<IndexAction> actions, @Nullable Map<String, KeyType> types) {
    this.actions = actions;
    this.types = types;
  }

  /** Reads the actions and runs the checks that do not depend on the table. */
  static IndexUpdates of(Members request) {
    var entries = request.list("GlobalSecondaryIndexUpdates");
    checkIndexesDiffer(entries);
    var actions = new ArrayList<>(entries.stream().map(IndexAction::of).toList());
    if (request.has("GlobalSecondaryIndexUpdates") && actions.isEmpty()) {
      throw InvalidParameter.because("List of GlobalSecondaryIndexUpdates is empty");
    }
    request.list("VectorIndexUpdates").forEach(entry -> actions.add(IndexAction.ofVector(entry)));
    boolean creates = actions.stream().anyMatch(IndexAction::creates);
    // Attribute definitions are validated only if the request creates an index.
    var types =
        creates && request.has("AttributeDefinitions")
            ? KeyRules.types(request.list("AttributeDefinitions"))
            : null;
    var updates = new IndexUpdates(actions, types);
    actions.forEach(updates::check);
    return updates;
  }

  private static void checkIndexesDiffer(List<Members> entries) {
    var names = new HashSet<String>();
    for (var entry : entries) {
      for (var name : IndexAction.indexNames(entry)) {
        if (!names.add(name)) {
          throw InvalidParameter.because(
              "Only one global secondary index update per index is allowed simultaneously. Index: "
                  + name);
        }
      }
    }
  }

  private void check(IndexAction action) {
    switch (action) {
      case IndexAction.Create(var name, var index) -> {
        if (types == null) {
          throw InvalidParameter.because(
              "AttributeDefinitions is not specified for index: " + name);
        }
        KeyRules.checkAdded(IndexRules.keys(index), types);
        ProjectionRules.of(index);
      }
      case IndexAction.Update(var name, var change) -> {
        var warm = change.members("WarmThroughput");
        if (warm != null && !warm.has("ReadUnitsPerSecond") && !warm.has("WriteUnitsPerSecond")) {
          throw InvalidParameter.because(
              "WarmThroughput must have at least one of ReadUnitsPerSecond or WriteUnitsPerSecond"
                  + " specified for index: "
                  + name);
        }
      }
      case IndexAction.Delete _, IndexAction.CreateVector _, IndexAction.DeleteVector _ -> {}
    }
  }

  boolean create() {
    return actions.stream().anyMatch(IndexAction::creates);
  }

  boolean createOrDelete() {
    return actions.stream().anyMatch(action -> !(action instanceof IndexAction.Update));
  }

  /** Whether all actions change warm throughput. */
  boolean onlyWarm() {
    return actions.stream()
        .allMatch(action ->
            action instanceof IndexAction.Update(_, var change) && change.has("WarmThroughput"));
  }

  /** A warm throughput change can be combined only with those of the table and other indexes. */
  void checkWarmAlone(Set<UpdateCategory> categories) {
    boolean more =
        !EnumSet.of(UpdateCategory.INDEXES, UpdateCategory.WARM_THROUGHPUT).containsAll(categories);
    for (var action : actions) {
      if (action instanceof IndexAction.Update(var name, var change)
          && change.has("WarmThroughput")
          && (more || change.has("ProvisionedThroughput") || change.has("OnDemandThroughput"))) {
        throw InvalidParameter.because(
            "WarmThroughput must be the only operation in the request for index: " + name);
      }
    }
  }

  /** Only one index can be created or deleted at a time. */
  void checkOneAtATime() {
    if (actions.stream().filter(action -> !(action instanceof IndexAction.Update)).count() > 1) {
      throw onlyOne();
    }
  }

  /** While an index is backfilling, no index can be created, and only that index can be deleted. */
  void checkAgainst(Set<String> backfillingIndexes) {
    boolean another =
        actions.stream()
            .anyMatch(action ->
                switch (action) {
                  case IndexAction.Create _, IndexAction.CreateVector _ -> true;
                  case IndexAction.Delete _, IndexAction.DeleteVector _ ->
                      !backfillingIndexes.contains(action.indexName());
                  case IndexAction.Update _ -> false;
                });
    if (!backfillingIndexes.isEmpty() && another) {
      throw onlyOne();
    }
  }

  static RequestException onlyOne() {
    return new RequestException(
        ErrorCode.LIMIT_EXCEEDED,
        "Subscriber limit exceeded: Only 1 online index can be created or deleted simultaneously"
            + " per table");
  }

  /**
   * Applies the actions to a builder that already has the new billing mode.
   *
   * @param before the table before the update
   */
  void apply(TableDefinitionBuilder builder, UpdatedTable before, long nowMillis) {
    for (var action : actions) {
      switch (action) {
        case IndexAction.Create(var name, var index) ->
            new IndexCreation(name, index, Objects.requireNonNull(types)).apply(builder, before);
        case IndexAction.Update(var name, var change) -> {
          var index = existing(name, before, "update");
          var changed =
              new IndexThroughputChange(index, change)
                  .apply(before.definition().billing(), builder.billing, nowMillis);
          builder.globalIndexes =
              builder.globalIndexes.stream()
                  .map(each -> each.name().equals(name) ? each.with(changed) : each)
                  .toList();
        }
        case IndexAction.Delete(var name) -> {
          existing(name, before, "delete");
          builder.removeIndex(name, before.record().schema().keys());
        }
        case IndexAction.CreateVector(_, var index) ->
            VectorIndexCreation.apply(
                index, types == null ? Map.of() : types, before.definition(), builder);
        case IndexAction.DeleteVector(var name) -> {
          if (before.definition().vectorIndex(name) == null) {
            throw missing(name, before, "delete", "VectorIndex");
          }
          builder.removeIndex(name, before.record().schema().keys());
        }
      }
    }
    if (create()) {
      ProjectionRules.checkTotal(builder);
    }
  }

  private static IndexDefinition existing(String name, UpdatedTable table, String verb) {
    var index = table.definition().globalIndex(name);
    if (index == null) {
      throw missing(name, table, verb, "GlobalSecondaryIndex");
    }
    return index;
  }

  private static RequestException missing(
      String name, UpdatedTable table, String verb, String kind) {
    if (table.definition().hasIndex(name)) {
      return RequestException.validation(
          "Cannot " + verb + " an index that is not a " + kind + ": " + name);
    }
    return new RequestException(
        ErrorCode.RESOURCE_NOT_FOUND,
        "Requested resource not found: Index " + name + " for table " + table.name());
  }

  /** A switch to provisioned mode must specify throughput for every remaining index. */
  void checkAllProvisioned(TableDefinition before) {
    var missing = new ArrayList<String>();
    for (var index : before.globalIndexes()) {
      boolean given =
          actions.stream()
              .anyMatch(action ->
                  action.indexName().equals(index.name())
                      && !(action instanceof IndexAction.Update(_, var change)
                          && !change.has("ProvisionedThroughput")));
      if (!given) {
        missing.add(index.name());
      }
    }
    if (!missing.isEmpty()) {
      throw InvalidParameter.because(
          "ProvisionedThroughput must be specified for index: " + ErrorMessage.join(",", missing));
    }
  }
}
