package dev.stator.storage.partition.prefetch;

import dev.stator.model.Bytes;
import dev.stator.model.key.Keyspace;
import dev.stator.model.table.TableSchema;
import dev.stator.proto.log.LogCommand;
import dev.stator.runtime.health.UnexpectedExceptions;
import dev.stator.storage.table.PartitionTables;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the store keys that commands are likely to read. Features register the rows that they read
 * besides a command's declared ones. A missing or unnecessary key costs time, but changes no
 * result. Sources must have no side effects, because replicas call them for different entries. Used
 * by the apply thread only.
 */
public final class PrefetchKeys {
  /** Adds the keys that a feature reads for a command, which has not been validated yet. */
  public interface CommandSource {
    void addKeys(LogCommand command, Set<Bytes> keys);
  }

  /** Adds the keys that a feature reads when any command changes an item. */
  public interface ItemSource {
    void addKeys(TableSchema table, Bytes itemKey, Set<Bytes> keys);
  }

  private static final Logger LOG = LoggerFactory.getLogger(PrefetchKeys.class);

  private final PartitionTables tables;
  private final List<CommandSource> commandSources = new ArrayList<>();
  private final List<ItemSource> itemSources = new ArrayList<>();

  public PrefetchKeys(PartitionTables tables) {
    this.tables = tables;
  }

  public void registerForCommands(CommandSource source) {
    commandSources.add(source);
  }

  public void registerForItems(ItemSource source) {
    itemSources.add(source);
  }

  /** Returns the distinct keys of an entry, in the order of its commands. */
  public Set<Bytes> of(List<LogCommand> commands, Function<LogCommand, List<Bytes>> declaredRows) {
    var keys = new LinkedHashSet<Bytes>();
    try {
      for (var command : commands) {
        commandSources.forEach(source -> source.addKeys(command, keys));
        for (var key : declaredRows.apply(command)) {
          keys.add(key);
          addRelated(key, keys);
        }
      }
    } catch (RuntimeException e) {
      // Replicas that do not prefetch continue, so this one must too.
      UnexpectedExceptions.check("prefetch", e);
      LOG.warn("The rows of a log entry could not be listed for prefetching", e);
    }
    return keys;
  }

  /** Adds the other rows that a change of this row reads. */
  public void addRelated(Bytes rowKey, Set<Bytes> keys) {
    var table = rowKey.length() < Integer.BYTES ? null : tables.owner(Keyspace.sliceId(rowKey));
    if (table != null && Keyspace.isOf(table, rowKey)) {
      for (var source : itemSources) {
        source.addKeys(table, rowKey, keys);
      }
    }
  }
}
