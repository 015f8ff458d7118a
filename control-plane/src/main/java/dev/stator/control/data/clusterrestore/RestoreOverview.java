package dev.stator.control.data.clusterrestore;

import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.model.clusterbackup.RestoreReport;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.model.definition.TimeToLive;
import dev.stator.model.tablebackup.BackupSchedule;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes saved metadata for the operator.
 *
 * @param tableKeys the tables that are restored
 */
record RestoreOverview(SavedMetadata metadata, Set<String> tableKeys, RestoreRequest request) {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreOverview.class);
  private static final int TTL_TABLES_SHOWN = 10;

  List<String> locations() {
    return tables()
        .map(table -> table.descriptor().account() + "/" + table.descriptor().region())
        .distinct()
        .toList();
  }

  RestoreReport.Counts counts() {
    return new RestoreReport.Counts(
        tableKeys.size(),
        identities("user"),
        identities("role"),
        identities("secret"),
        request.drill() ? 0 : triggers(),
        request.drill() ? 0 : metadata.properties(BackupSchedule.PREFIX).size(),
        metadata.properties(SavedMetadata.SETTINGS).size());
  }

  List<String> notes() {
    var notes = new ArrayList<>(timeToLiveNotes());
    if (!request.wholeCluster()) {
      notes.add(
          "Streams, triggers, Kinesis destinations, replicas, resource policies, auto scaling, deletion protection and point-in-time recovery are not restored.");
      return notes;
    }
    if (request.drill()) {
      notes.add(
          "A drill leaves out %s, %s, Kinesis destinations and point-in-time recovery."
              .formatted(
                  Figures.count(triggers(), "trigger"),
                  Figures.count(
                      metadata.properties(BackupSchedule.PREFIX).size(), "backup schedule")));
    }
    long global = tables().filter(table -> table.definition().replica() != null).count();
    if (global > 0) {
      notes.add(
          "Regions are not paired, so the replicas of "
              + Figures.count(global, "global table")
              + " become ordinary tables.");
    }
    if (tables()
        .map(table -> table.definition().stream())
        .anyMatch(stream -> stream != null && stream.enabled())) {
      notes.add("Streams start empty, with new ARNs.");
    }
    return notes;
  }

  /** The notes name only the first tables, so the log gets all. */
  private List<String> timeToLiveNotes() {
    var settings =
        tables()
            .<String>mapMulti((table, lines) -> {
              String attribute = TimeToLive.activeAttribute(table.definition().timeToLive());
              if (attribute != null) {
                lines.accept(table.key() + " had the TTL attribute '" + attribute + "'.");
              }
            })
            .toList();
    if (settings.isEmpty()) {
      return List.of();
    }
    if (request.enablesTtl()) {
      return List.of(
          "Time to live resumes on "
              + Figures.count(settings.size(), "table")
              + ", and deletes expired items at once. --no-ttl leaves it off.");
    }
    var notes = new ArrayList<String>();
    notes.add(
        "Time to live stays off. To turn it on: aws dynamodb update-time-to-live --table-name TABLE --time-to-live-specification Enabled=true,AttributeName=ATTRIBUTE");
    settings.stream().limit(TTL_TABLES_SHOWN).forEach(notes::add);
    if (settings.size() > TTL_TABLES_SHOWN) {
      settings.forEach(line -> LOG.info("The restore leaves time to live off. {}", line));
      notes.add(
          "The log of the control plane's leader names all "
              + Figures.count(settings.size())
              + " tables.");
    }
    return List.copyOf(notes);
  }

  private Stream<SavedMetadata.Table> tables() {
    return metadata.tables().filter(table -> tableKeys.contains(table.key()));
  }

  private int triggers() {
    return (int)
        metadata.triggers().stream()
            .filter(trigger ->
                tableKeys.contains(trigger.spec().tableKey())
                    && TableConfiguration.isOfCurrentStream(metadata, trigger.spec()))
            .count();
  }

  private int identities(String kind) {
    return (int)
        metadata.properties(SavedMetadata.IDENTITIES).keySet().stream()
            .filter(key -> IdentityChanges.kind(key).equals(kind))
            .count();
  }
}
