package dev.stator.storage.encryption;

import dev.stator.model.encryption.EncryptionState;
import dev.stator.model.encryption.KeyUnavailableException;
import dev.stator.rpc.keys.DataKey;
import dev.stator.rpc.keys.DataKeys;
import dev.stator.storage.row.RowFamily;
import dev.stator.storage.row.RowFormat;
import dev.stator.storage.row.ValueCodec;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Encrypts item data as {@link Envelope}s, and reads older plain data unchanged. Thread-safe.
 *
 * <p>Items, index rows and stream records use their table's key. Data that mixes tables, or that a
 * replica needs in order to open, uses the cluster key: log entries, deduplication outcomes, queued
 * index changes and transaction rows. So does a value whose table or key the node does not know
 * yet, until it is encrypted again. Encoding therefore never fails for lack of a table's key.
 */
public final class EncryptingCodec implements ValueCodec {
  /** An entry can arrive just before the map that has its key. */
  private static final int MAP_POLLS_MAX = 300;

  private static final long MAP_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final DataKeys keys;
  private final Subkeys subkeys = new Subkeys();
  private volatile KeyIndex index = new KeyIndex(EncryptionState.EMPTY);

  public EncryptingCodec(DataKeys keys) {
    this.keys = keys;
    keys.listen(() -> subkeys.retain(keys));
  }

  DataKeys keys() {
    return keys;
  }

  KeyIndex index() {
    var state = keys.state();
    var known = index;
    if (!known.isOf(state)) {
      known = new KeyIndex(state);
      index = known;
    }
    return known;
  }

  @Override
  public boolean encrypts() {
    return true;
  }

  @Override
  public int clusterKeyId() {
    return clusterKey().id();
  }

  @Override
  public boolean hasKeyOf(int tableId) {
    // The key may arrive between the first two lookups.
    return keys.tableKey(tableId) != null
        || !index().hasKeys(tableId)
        || keys.tableKey(tableId) != null;
  }

  @Override
  public byte[] encode(RowFamily family, int tableId, byte[] key, byte[] value) {
    var tableKey = tableId == NO_TABLE ? null : keys.tableKey(tableId);
    boolean keyspace = family.layout() == RowFamily.Layout.KEYSPACE;
    return Envelope.seal(
        subkeys,
        tableKey != null ? tableKey : clusterKey(),
        key,
        value,
        keyspace ? Math.min(value.length, RowFormat.HEADER_BYTES) : 0,
        /* compress= */ keyspace || tableId != NO_TABLE); // other rows are deleted soon
  }

  @Override
  public byte[] decode(byte[] key, byte[] stored) {
    var buffer = ByteBuffer.wrap(stored);
    return Envelope.is(buffer)
        ? Envelope.open(subkeys, require(Envelope.keyId(buffer)), key, buffer)
        : stored;
  }

  /**
   * A plain row loses its item too, so that the result does not depend on how a replica stores it.
   */
  @Override
  public byte[] decodeHeader(byte[] stored) {
    if (Envelope.is(ByteBuffer.wrap(stored))) {
      return Envelope.clearPart(stored);
    }
    var value = new byte[stored.length];
    System.arraycopy(stored, 0, value, 0, Math.min(stored.length, RowFormat.HEADER_BYTES));
    return value;
  }

  @Override
  public int plainLength(byte[] prefix, int storedLength) {
    return Envelope.is(prefix[0], storedLength) ? Envelope.plainLength(prefix) : storedLength;
  }

  @Override
  public int keyId(ByteBuffer stored) {
    return Envelope.is(stored) ? Envelope.keyId(stored) : NO_KEY;
  }

  @Override
  public byte[] encodeEntry(long partitionId, byte[] entry) {
    return Envelope.seal(
        subkeys, clusterKey(), logContext(partitionId), entry, 0, /* compress= */ false);
  }

  @Override
  public ByteBuffer decodeEntry(long partitionId, ByteBuffer stored) {
    if (!Envelope.is(stored)) {
      return stored;
    }
    int keyId = Envelope.keyId(stored);
    // The master key unwraps the cluster key, so this never waits for a key service.
    for (int poll = 0; poll < MAP_POLLS_MAX && keyId > keys.state().lastKeyId(); poll++) {
      LockSupport.parkNanos(MAP_POLL_NANOS);
    }
    return ByteBuffer.wrap(Envelope.open(subkeys, require(keyId), logContext(partitionId), stored));
  }

  /** No row key starts with two zero bytes. */
  private static byte[] logContext(long partitionId) {
    return ByteBuffer.allocate(2 + Long.BYTES).putLong(2, partitionId).array();
  }

  private DataKey clusterKey() {
    var key = keys.clusterKey();
    if (key == null) {
      throw new KeyUnavailableException(KeyUnavailableException.CLUSTER_KEY);
    }
    return key;
  }

  private DataKey require(int keyId) {
    var key = keys.key(keyId);
    if (key == null) {
      throw new KeyUnavailableException(keyId);
    }
    return key;
  }
}
