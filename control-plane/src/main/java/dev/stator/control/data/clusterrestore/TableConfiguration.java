package dev.stator.control.data.clusterrestore;

import dev.stator.control.core.metadata.MetadataCommand;
import dev.stator.control.core.metadata.MetadataResult;
import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.control.data.clusterbackup.TableTally;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.IndexProperties;
import dev.stator.model.cluster.PropertyChange;
import dev.stator.model.cluster.ResourcePolicyKeys;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.definition.StreamSettings;
import dev.stator.model.definition.TableDefinition;
import dev.stator.model.definition.TableDefinitionBuilder;
import dev.stator.model.pitr.PitrSettings;
import dev.stator.model.trigger.TriggerOptions;
import dev.stator.model.trigger.TriggerRecord;
import dev.stator.model.trigger.TriggerSpec;
import dev.stator.model.trigger.TriggerTarget;
import dev.stator.proto.definition.TableDefinitionCodec;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.security.Security;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives loaded tables the rest of their settings. Every step can be repeated. The order matters:
 * streams come before their triggers, and time to live comes last, so that no deletion is missed.
 */
final class TableConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(TableConfiguration.class);
  private static final int PARALLEL_TABLES = 32;
  private static final String KINESIS = "kinesis";

  private final JobContext context;
  private final DataServices services;
  private final SavedMetadata metadata;
  private final Security security;
  private final RestoreRequest request;
  private final List<String> tableKeys;

  private interface Step {
    void run(SavedMetadata.Table saved) throws IOException, InterruptedException;
  }

  TableConfiguration(
      JobContext context,
      SavedMetadata metadata,
      Security security,
      RestoreRequest request,
      List<String> tableKeys) {
    this.context = context;
    this.services = context.services();
    this.metadata = metadata;
    this.security = security;
    this.request = request;
    this.tableKeys = tableKeys;
  }

  void run() throws IOException, InterruptedException {
    forEachTable(
        "settings",
        saved -> {
          update(saved, definition -> enableStream(saved.definition(), definition));
          putProperties(saved);
        });
    if (!request.drill()) {
      addTriggers();
    }
    forEachTable(
        "time to live",
        saved ->
            update(
                saved,
                definition -> {
                  definition.timeToLive =
                      request.enablesTtl() ? saved.definition().timeToLive() : null;
                  definition.deletionProtected = saved.definition().deletionProtected();
                }));
  }

  private void forEachTable(String stage, Step step) throws IOException, InterruptedException {
    var tally = new TableTally(context, stage, tableKeys.size());
    Parallel.<IOException>run(
        tableKeys.size(),
        PARALLEL_TABLES,
        i -> {
          step.run(metadata.table(tableKeys.get(i)));
          tally.finish(tableKeys.get(i), 0, 0);
        });
  }

  /** The stream gets a new label, so that no consumer applies an old checkpoint to its shards. */
  private void enableStream(TableDefinition saved, TableDefinitionBuilder definition) {
    var stream = saved.stream();
    if (stream != null && stream.enabled() && definition.stream == null) {
      String label = StreamSettings.label(services.clock().millis());
      definition.stream = new StreamSettings(stream.viewType(), label, true);
      if (!saved.tags(stream.label()).isEmpty()) {
        definition.streamTags.put(label, saved.tags(stream.label()));
      }
    }
  }

  /** Changes a table's definition, and waits until that has taken effect. */
  private void update(SavedMetadata.Table saved, Consumer<TableDefinitionBuilder> edit)
      throws IOException, InterruptedException {
    for (var table = awaitSettled(saved); table != null; table = awaitSettled(saved)) {
      var current = TableDefinitionCodec.current(table);
      var builder = new TableDefinitionBuilder(current);
      edit.accept(builder);
      var next = builder.build();
      if (next.equals(current)) {
        return;
      }
      boolean atOnce = next.derived().equals(current.derived());
      String text = TableDefinitionCodec.encode(next);
      requireNotRefused(
          services
              .reconcile()
              .propose(
                  new MetadataCommand.UpdateTable(
                      saved.key(),
                      table.schema().tableId(),
                      table.revision(),
                      next.derived(),
                      atOnce ? text : table.definition(),
                      atOnce ? "" : text,
                      1)));
    }
  }

  /** Returns null if the table has been deleted. */
  private @Nullable TableRecord awaitSettled(SavedMetadata.Table saved)
      throws InterruptedException {
    Predicate<ClusterImage> settled =
        image -> {
          var table = image.tables().get(saved.key());
          return table == null || table.status() == TableRecord.Status.ACTIVE;
        };
    while (!services.map().await(settled, Duration.ofMinutes(1))) {
      LOG.info("The cluster restore waits for the table {}", saved.key());
    }
    return services.image().tables().get(saved.key());
  }

  private void putProperties(SavedMetadata.Table saved) throws IOException, InterruptedException {
    var image = services.image();
    var table = image.tables().get(saved.key());
    if (table != null) {
      var missing = new ArrayList<PropertyChange>();
      properties(metadata, saved, table, request.drill())
          .forEach((key, value) -> {
            if (!image.properties().containsKey(key)) {
              missing.add(PropertyChange.put(key, value.stored(security, key)));
            }
          });
      PropertyBatches.apply(services, missing);
    }
  }

  /** Returns the saved properties of a table, its indexes and its stream under their new keys. */
  static Map<String, SavedMetadata.Value> properties(
      SavedMetadata metadata, SavedMetadata.Table saved, TableRecord table, boolean drill) {
    var result = new TreeMap<String, SavedMetadata.Value>();
    metadata
        .properties(saved.propertyPrefix())
        .forEach((key, value) -> {
          String suffix = key.substring(saved.propertyPrefix().length());
          var restored =
              switch (suffix) {
                case PitrSettings.SUFFIX ->
                    drill
                        ? null
                        : text(
                            new PitrSettings(
                                    UUID.randomUUID().toString(),
                                    PitrSettings.decode(value.text()).recoveryDays())
                                .encode());
                case KINESIS -> drill ? null : enablingDestination(value.text());
                default -> suffix.startsWith("index/") ? null : value;
              };
          if (restored != null) {
            result.put(ClusterProperties.tableKey(table, suffix), restored);
          }
        });
    saved
        .indexPrefixes()
        .forEach((name, prefix) -> {
          var index = IndexProperties.globalIndex(table, name);
          if (index != null) {
            metadata
                .properties(prefix)
                .forEach((key, value) ->
                    result.put(
                        IndexProperties.key(table, index, key.substring(prefix.length())), value));
          }
        });
    var before = saved.definition().stream();
    var after = table.schema().stream();
    var policy =
        before == null ? null : metadata.property(ResourcePolicyKeys.of(table, before.label()));
    if (before != null && after != null && policy != null) {
      result.put(
          ResourcePolicyKeys.of(table, after.label()),
          text(policy.text().replace("/stream/" + before.label(), "/stream/" + after.label())));
    }
    return result;
  }

  /**
   * Returns a Kinesis destination whose feed consumer a router has yet to register, or null if it
   * was off. The fields are ID, stream ARN, status, precision, feed version and description.
   */
  private static SavedMetadata.@Nullable Value enablingDestination(String saved) {
    var fields = saved.split(" ", 6);
    return Set.of("ENABLING", "ACTIVE").contains(fields[2])
        ? text(
            String.join(
                " ", UUID.randomUUID().toString(), fields[1], "ENABLING", fields[3], "0", ""))
        : null;
  }

  private static SavedMetadata.Value text(String text) {
    return new SavedMetadata.Value(text, false);
  }

  /** A trigger of a stream that was disabled has nothing left to deliver. */
  static boolean isOfCurrentStream(SavedMetadata metadata, TriggerSpec spec) {
    var stream = metadata.table(spec.tableKey()).definition().stream();
    return stream != null && stream.enabled() && stream.label().equals(spec.streamLabel());
  }

  private void addTriggers() throws IOException, InterruptedException {
    var unmatched = new ArrayList<>(services.metadata().get().triggers().values());
    for (var saved : metadata.triggers()) {
      var table = services.image().tables().get(saved.spec().tableKey());
      var stream = table == null ? null : table.schema().stream();
      if (stream == null
          || !tableKeys.contains(saved.spec().tableKey())
          || !isOfCurrentStream(metadata, saved.spec())) {
        continue;
      }
      var spec = fromStart(saved.spec(), stream.label());
      var trigger =
          unmatched.stream().filter(each -> each.spec().equals(spec)).findFirst().orElse(null);
      if (trigger == null) {
        trigger = add(spec);
      }
      unmatched.remove(trigger);
      if (saved.paused()) {
        requireNotRefused(
            services
                .reconcile()
                .propose(new MetadataCommand.PauseTrigger(trigger.triggerId(), true)));
      }
    }
  }

  private TriggerRecord add(TriggerSpec spec) throws IOException, InterruptedException {
    String property =
        spec.target() instanceof TriggerTarget.Http http ? http.authorizationProperty() : "";
    var header = metadata.property(property);
    if (header != null) {
      PropertyBatches.apply(
          services, List.of(PropertyChange.put(property, header.stored(security, property))));
    }
    var result = services.reconcile().propose(new MetadataCommand.AddTrigger(spec));
    requireNotRefused(result);
    return ((MetadataResult.Trigger) result).trigger();
  }

  /** The new stream has only changes since the restore, and the trigger must get all of them. */
  private static TriggerSpec fromStart(TriggerSpec spec, String streamLabel) {
    var options = spec.options();
    return new TriggerSpec(
        spec.account(),
        spec.region(),
        spec.table(),
        streamLabel,
        spec.target(),
        new TriggerOptions(
            options.batchSize(),
            options.batchWindow(),
            true,
            options.filters(),
            options.retriesMax(),
            options.recordAgeMaxSeconds(),
            options.bisect(),
            options.reportFailures(),
            options.deadLetters(),
            options.timeout()),
        spec.creator());
  }

  private static void requireNotRefused(MetadataResult result) throws IOException {
    if (result instanceof MetadataResult.Refused(var why)) {
      throw new IOException(why);
    }
  }
}
