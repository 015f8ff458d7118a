package dev.stator.control.data.clusterrestore;

import dev.stator.archive.store.ObjectStoreException;
import dev.stator.control.data.clusterbackup.ClusterObjects;
import dev.stator.control.data.clusterbackup.SavedMetadata;
import dev.stator.control.data.datajob.DataServices;
import dev.stator.model.clusterbackup.ChosenTable;
import dev.stator.model.clusterbackup.RestoreRequest;
import dev.stator.runtime.text.Figures;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the chosen tables in a cluster backup. */
record TableSelection(DataServices services, RestoreRequest.Source source) {
  private static final Logger LOG = LoggerFactory.getLogger(TableSelection.class);
  private static final int NAMES_SHOWN = 10;
  private static final int BACKUPS_SEARCHED = 30;

  /**
   * Returns metadata that has only the chosen tables, under their new names. It has no customer
   * keys, so a key that an operator has removed stays removed.
   */
  SavedMetadata select(SavedMetadata all, List<ChosenTable> chosen) throws IOException {
    var tableKeys = all.tableKeys();
    var selected = new HashMap<String, SavedMetadata.Table>();
    for (var each : chosen) {
      var matches = tableKeys.stream().filter(each::matches).toList();
      if (matches.isEmpty()) {
        throw SourceChoice.refused(
            "The backup %s has no table %s. %s"
                .formatted(source.backupId(), each.source(), advice(each, tableKeys)));
      }
      if (matches.size() > 1) {
        throw SourceChoice.refused(
            "The backup has several tables named %s. Give --table one of: %s."
                .formatted(each.source(), firstOf(matches)));
      }
      var table = all.table(matches.getFirst()).named(each.newName());
      if (selected.put(table.key(), table) != null) {
        throw SourceChoice.refused(
            "Two tables would be named " + each.newName() + ". Rename one with --table NAME=NEW.");
      }
    }
    return SavedMetadata.of(selected.values());
  }

  /** A schedule may have made more backups since the table was deleted. */
  private String advice(ChosenTable missing, List<String> tableKeys) throws IOException {
    var objects = new ClusterObjects(services.stores().archive());
    for (String id :
        objects.ids(source.clusterId()).reversed().stream().limit(BACKUPS_SEARCHED).toList()) {
      try {
        var manifest = objects.find(id);
        if (manifest != null
            && manifest
                .metadata()
                .read(objects.store(), services.keys(), Long.MAX_VALUE)
                .tableKeys()
                .stream()
                .anyMatch(missing::matches)) {
          return "The newest backup that lists it is %s, of %s."
              .formatted(id, Instant.ofEpochSecond(manifest.backup().createdMillis() / 1_000));
        }
      } catch (ObjectStoreException e) {
        LOG.warn("The cluster backup {} cannot be searched: {}", id, e.getMessage());
      }
    }
    return tableKeys.isEmpty() ? "It is empty." : "It has " + firstOf(tableKeys) + ".";
  }

  private static String firstOf(List<String> tableKeys) {
    return tableKeys.size() <= NAMES_SHOWN
        ? String.join(", ", tableKeys)
        : String.join(", ", tableKeys.subList(0, NAMES_SHOWN))
            + " and "
            + Figures.count(tableKeys.size() - NAMES_SHOWN)
            + " more";
  }
}
