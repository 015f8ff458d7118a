package dev.stator.storage.ingest;

import dev.stator.model.Bytes;
import dev.stator.model.write.IndexEffects;
import dev.stator.model.write.Outcome;
import dev.stator.model.write.SdkAttempt;
import dev.stator.proto.log.LogCommand;
import dev.stator.proto.log.PutItems;
import dev.stator.storage.partition.ApplyContext;
import dev.stator.storage.partition.CommandSpec;
import dev.stator.storage.partition.CommandTable;
import dev.stator.storage.partition.PartitionCore;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies {@link PutItems}. Each row takes the steps of a single item write, so the key range, the
 * deadline, locks and the entry's size limit apply to it. Used by the apply thread only.
 */
final class PutItemsApplier {
  /** Only the accelerated tier sends this many rows together. */
  private static final int LARGE_BATCH_ROWS = 256;

  private final PartitionCore core;
  private final CommandTable commands;

  PutItemsApplier(PartitionCore core, CommandTable commands) {
    this.core = core;
    this.commands = commands;
  }

  void register() {
    commands.add(CommandSpec.of(PutItems.class, this::apply).readingRows(PutItemsApplier::keys));
  }

  private static List<Bytes> keys(PutItems puts) {
    var keys = new ArrayList<Bytes>(puts.rows().size());
    for (var row : puts.rows()) {
      keys.add(row.key());
    }
    return keys;
  }

  private Outcome apply(LogCommand command, PutItems puts, ApplyContext entry) {
    var table = core.tables().get(puts.tableId());
    long copies = table == null ? 0 : 1L + table.indexes().size();
    int items = 0;
    int units = 0;
    IndexEffects indexes = null;
    for (var row : puts.rows()) {
      var outcome = commands.apply(singleWrite(command, puts, items), entry);
      if (!(outcome instanceof Outcome.Applied applied)) {
        if (items == 0) {
          return outcome;
        }
        break;
      }
      // Admission cannot weigh the replaced items, so their copies count against the entry's limit.
      entry.budget().charge(row.key(), copies * applied.sizeBefore());
      items++;
      units += applied.units();
      var effects = applied.indexes();
      if (effects != null) {
        indexes = indexes == null ? effects : indexes.plus(effects);
      }
    }
    if (items >= LARGE_BATCH_ROWS) {
      core.store().noteBulkLoad();
    }
    return new Outcome.ItemsPut(items, units, indexes);
  }

  private static LogCommand singleWrite(LogCommand command, PutItems puts, int position) {
    var ids = command.recordIds();
    return new LogCommand(
        Bytes.EMPTY,
        command.notAfterMillis(),
        0,
        SdkAttempt.UNKNOWN,
        command.entryItemBytesMax(),
        new LogCommand.WriteItem(puts.write(puts.rows().get(position))),
        ids == null ? null : ids.at(position));
  }
}
