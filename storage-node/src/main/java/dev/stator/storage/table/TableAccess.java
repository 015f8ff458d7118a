package dev.stator.storage.table;

import dev.stator.model.version.Format;
import dev.stator.storage.row.CoreFamilies;
import dev.stator.storage.row.StoreException;
import dev.stator.storage.store.PartitionStore;
import dev.stator.storage.store.StoreBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The revocation barriers of a partition, as rows {@code format(1) flags(1) mapVersion(8)} by table
 * ID. Apply reads no item of an inaccessible table, so nodes can drop its data keys. Only the apply
 * thread changes this; any thread may read it.
 */
public final class TableAccess {
  private static final Format FORMAT = Format.only(1);
  private static final int BYTES = 10;

  private static final int ACCESSIBLE = 1;
  private static final int DISCARDED = 2;

  /**
   * The last barrier command of a table.
   *
   * @param discarded whether the table's key is lost, which overrides {@code accessible}
   */
  record State(boolean accessible, long mapVersion, boolean discarded) {
    State(boolean accessible, long mapVersion) {
      this(accessible, mapVersion, false);
    }

    boolean allowsAccess() {
      return accessible && !discarded;
    }

    byte[] encode() {
      return ByteBuffer.allocate(BYTES)
          .put(FORMAT.number())
          .put((byte) ((accessible ? ACCESSIBLE : 0) | (discarded ? DISCARDED : 0)))
          .putLong(mapVersion)
          .array();
    }

    static State decode(byte[] value) {
      if (value.length != BYTES || !FORMAT.accepts(value[0])) {
        throw new StoreException("a table's access has a format that this version does not read");
      }
      return new State(
          (value[1] & ACCESSIBLE) != 0,
          ByteBuffer.wrap(value).getLong(2),
          (value[1] & DISCARDED) != 0);
    }
  }

  private final Map<Integer, State> states;

  TableAccess(PartitionStore store) {
    this.states =
        new ConcurrentHashMap<>(
            store.load(
                CoreFamilies.TABLE_ACCESS, TableRows::id, (_, value) -> State.decode(value)));
  }

  public boolean isAccessible(int tableId) {
    var state = states.isEmpty() ? null : states.get(tableId);
    return state == null || state.allowsAccess();
  }

  /** Like {@link #isAccessible(int)}, without the effects of the entry that is being applied. */
  public static boolean isAccessible(PartitionStore store, int tableId) {
    var state = store.get(CoreFamilies.TABLE_ACCESS.key(tableId), State::decode);
    return state == null || state.allowsAccess();
  }

  /** Returns the IDs of the inaccessible tables, in order. */
  public List<Integer> inaccessible() {
    return states.keySet().stream().filter(id -> !isAccessible(id)).sorted().toList();
  }

  /** Has no effect unless the map is newer than that of the table's last change. */
  public void set(int tableId, boolean accessible, long mapVersion, StoreBatch batch) {
    var known = states.get(tableId);
    if (known == null || known.mapVersion < mapVersion) {
      save(tableId, new State(accessible, mapVersion, known != null && known.discarded), batch);
    }
  }

  /** Makes a table whose key is lost inaccessible until it is dropped. */
  public void discard(int tableId, StoreBatch batch) {
    var known = states.getOrDefault(tableId, new State(true, Long.MIN_VALUE));
    if (!known.discarded) {
      save(tableId, new State(known.accessible, known.mapVersion, true), batch);
    }
  }

  /** Whether a command has set a table's barrier, regardless of {@link #discard}. */
  boolean isRevoked(int tableId) {
    var state = states.get(tableId);
    return state != null && !state.accessible;
  }

  private void save(int tableId, State state, StoreBatch batch) {
    states.put(tableId, state);
    batch.put(CoreFamilies.TABLE_ACCESS, CoreFamilies.TABLE_ACCESS.key(tableId), state.encode());
  }

  public void remove(int tableId, StoreBatch batch) {
    if (states.remove(tableId) != null) {
      batch.delete(CoreFamilies.TABLE_ACCESS, CoreFamilies.TABLE_ACCESS.key(tableId));
    }
  }
}
