package dev.stator.router.request.definition.rules;

import dev.stator.model.cluster.TableDescriptor;
import dev.stator.model.definition.BillingMode;
import dev.stator.model.definition.IndexDefinition;
import dev.stator.model.definition.ReadWriteUnits;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.definition.Throughput;
import dev.stator.model.error.RequestException;
import dev.stator.model.table.VectorIndex;
import dev.stator.router.request.validation.Members;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the definition of a restored table from its source and the request's overrides. */
public final class RestoreOverrides {
  private static final String LOCAL = "LocalSecondaryIndexOverride";
  private static final String GLOBAL = "GlobalSecondaryIndexOverride";
  private static final String VECTOR = "VectorIndexOverride";

  private final Members request;
  private final TableDefinition source;
  private final BillingMode billing;
  private final Set<String> indexNames = new HashSet<>();
  private final Set<String> matchedSourceNames = new HashSet<>();

  private RestoreOverrides(Members request, TableDefinition source) {
    this.request = request;
    this.source = source;
    String mode = request.text("BillingModeOverride");
    this.billing = mode == null ? source.billing() : BillingMode.valueOf(mode);
  }

  /**
   * Keeps the source's keys, indexes, capacity, encryption key and table class. As in DynamoDB, it
   * drops the stream, time to live, tags and deletion protection.
   *
   * @param region of the new table
   */
  public static TableCreation apply(
      Members request, TableDescriptor source, TableDefinition definition, String region) {
    var overrides = new RestoreOverrides(request, definition);
    var builder = new TableDefinitionBuilder();
    builder.billing = overrides.billing;
    builder.payPerRequestMillis =
        builder.billing == BillingMode.PAY_PER_REQUEST
            ? TableDefinition.SINCE_CREATION
            : TableDefinition.NEVER;
    builder.throughput = overrides.tableThroughput();
    builder.localIndexes = overrides.localIndexes();
    builder.globalIndexes = overrides.globalIndexes();
    builder.vectorIndexes = overrides.vectorIndexes();
    builder.keyArn = overrides.keyArn(source, region);
    builder.tableClass = definition.tableClass();
    builder.attributes = definition.attributes();
    builder.removeUnusedAttributes(source.keys());
    return new TableCreation(source.partitionKey(), source.sortKey(), builder.build());
  }

  private Throughput tableThroughput() {
    var provisioned = request.members("ProvisionedThroughputOverride");
    var onDemand = request.members("OnDemandThroughputOverride");
    var before = source.throughput();
    if (billing == BillingMode.PAY_PER_REQUEST) {
      if (provisioned != null) {
        throw InvalidParameter.because(
            "Neither ReadCapacityUnits nor WriteCapacityUnits can be specified when BillingMode is PAY_PER_REQUEST");
      }
      var caps = ThroughputRules.caps(onDemand, before.caps(), "table", true);
      return Throughput.of(billing, ReadWriteUnits.NONE).withCaps(caps).withoutResponseState();
    }
    String cap = ThroughputRules.firstCap(onDemand);
    if (cap != null) {
      throw InvalidParameter.because(
          cap
              + " for OnDemandThroughput cannot be specified when table BillingMode is PROVISIONED.");
    }
    if (provisioned == null && source.billing() != billing) {
      throw InvalidParameter.because(
          "ProvisionedThroughputOverride must be specified when BillingModeOverride is PROVISIONED");
    }
    return Throughput.of(
        billing,
        provisioned == null ? before.provisioned() : ThroughputRules.provisioned(provisioned));
  }

  private List<IndexDefinition> localIndexes() {
    return request.has(LOCAL)
        ? request.list(LOCAL).stream()
            .map(index -> matching(index, LOCAL, source.localIndexes()))
            .toList()
        : source.localIndexes();
  }

  private List<IndexDefinition> globalIndexes() {
    if (!request.has(GLOBAL)) {
      return source.globalIndexes().stream().map(this::withSourceThroughput).toList();
    }
    var indexes = new ArrayList<IndexDefinition>();
    for (var requested : request.list(GLOBAL)) {
      var index = matching(requested, GLOBAL, source.globalIndexes());
      boolean specified =
          Stream.of("ProvisionedThroughput", "OnDemandThroughput", "WarmThroughput")
              .anyMatch(requested::has);
      indexes.add(
          specified
              ? index.with(InitialThroughput.ofIndex(requested, index.name(), billing))
              : withSourceThroughput(index));
    }
    return List.copyOf(indexes);
  }

  /** A restore can leave vector indexes out, but cannot add, rename or change any. */
  private List<VectorIndex> vectorIndexes() {
    var indexes =
        request.has(VECTOR)
            ? request.list(VECTOR).stream().map(this::matchingVectorIndex).toList()
            : source.vectorIndexes();
    for (var index : indexes) {
      if (!indexNames.add(index.name())) {
        throw InvalidParameter.because("Duplicate index name: " + index.name());
      }
    }
    VectorIndexRules.checkTogether(indexes, billing, source.types().keySet());
    return indexes;
  }

  private VectorIndex matchingVectorIndex(Members requested) {
    var wanted = VectorIndexRules.read(requested, source.types());
    var index = source.vectorIndex(wanted.name());
    if (index == null
        || !index.attribute().equals(wanted.attribute())
        || index.dimensions() != wanted.dimensions()
        || index.distance() != wanted.distance()
        || !index.projection().equals(wanted.projection())
        || !Objects.equals(index.hash(), wanted.hash())
        || !Set.copyOf(index.filters()).equals(Set.copyOf(wanted.filters()))) {
      throw InvalidParameter.because(
          "Index "
              + wanted.name()
              + " does not match a vector index that existed in the source table and cannot be created during the restore operation");
    }
    return index;
  }

  private IndexDefinition withSourceThroughput(IndexDefinition index) {
    var before = index.ownThroughput();
    if (billing == BillingMode.PAY_PER_REQUEST) {
      return index.with(Throughput.of(billing, ReadWriteUnits.NONE).withCaps(before.caps()));
    }
    if (source.billing() != billing) {
      throw InvalidParameter.because(
          "Must specify provisioned throughput for index " + index.name() + " in " + GLOBAL);
    }
    return index.with(Throughput.of(billing, before.provisioned()));
  }

  /**
   * Returns the source's index that has an override's keys and projection, under the override's
   * name. A restore can rename indexes or leave them out, but cannot add or change any.
   */
  private IndexDefinition matching(
      Members requested, String member, List<IndexDefinition> sourceIndexes) {
    String name = requested.requiredText("IndexName");
    if (!indexNames.add(name)) {
      throw InvalidParameter.because("Duplicate index name: " + name);
    }
    var wanted =
        new IndexDefinition(name, IndexRules.keys(requested), ProjectionRules.of(requested), null);
    var requestedNames =
        request.list(member).stream().map(each -> each.requiredText("IndexName")).toList();
    // Among equal indexes, prefer the one with this name, and then one that no override names.
    var index =
        sourceIndexes.stream()
            .filter(each -> !matchedSourceNames.contains(each.name()))
            .filter(each -> each.keys().equals(wanted.keys()))
            .filter(each -> each.projection().equals(wanted.projection()))
            .min(
                Comparator.comparing((IndexDefinition each) -> !each.name().equals(name))
                    .thenComparing(each -> requestedNames.contains(each.name())))
            .orElse(null);
    if (index == null) {
      throw InvalidParameter.because(
          "Index "
              + name
              + " does not match a secondary index that existed in the source table and cannot be created during the restore operation");
    }
    matchedSourceNames.add(index.name());
    return new IndexDefinition(name, index.keys(), index.projection(), index.throughput());
  }

  private @Nullable String keyArn(TableDescriptor table, String region) {
    var encryption = request.members("SSESpecificationOverride");
    if (encryption != null) {
      EncryptionRules.check(encryption);
      return new EncryptionRules(table.account(), region).keyArn(encryption);
    }
    if (!region.equals(table.region())) {
      throw RequestException.validation(
          "Invalid Request: sseSpecificationOverride must be provided for cross-region restores");
    }
    return source.keyArn();
  }
}
