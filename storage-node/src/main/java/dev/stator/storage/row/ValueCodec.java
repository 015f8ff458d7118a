package dev.stator.storage.row;

import java.nio.ByteBuffer;

/**
 * Converts item data on its way to and from a node's files: the values of families that {@linkplain
 * RowFamily#holdsItems hold items}, and Raft log entries. Digests, merges and all code above the
 * store see plain values, so replicas may encode differently. Implementations are thread-safe and
 * never produce an empty value. The default methods leave everything unchanged.
 *
 * <p>Decoding throws {@link dev.stator.model.encryption.KeyUnavailableException} if the node lacks
 * the key, and {@link StoreException} if the bytes are damaged.
 */
public interface ValueCodec {
  ValueCodec PLAIN = new ValueCodec() {};

  /** The key ID of data that is not encrypted. */
  int NO_KEY = 0;

  /** The table ID of a value that belongs to several tables, or to an unknown one. */
  int NO_TABLE = 0;

  /** How much of a stored value {@link #plainLength} needs. */
  int PREFIX_BYTES = 10;

  default boolean encrypts() {
    return false;
  }

  /** Returns the ID of the key for new log entries. Throws if the node has none yet. */
  default int clusterKeyId() {
    return NO_KEY;
  }

  /** Returns false if a table has data keys that the node has not loaded. */
  default boolean hasKeyOf(int tableId) {
    return true;
  }

  /** Encodes a value with the table's key or, if the node does not have that, the cluster key. */
  default byte[] encode(RowFamily family, int tableId, byte[] key, byte[] value) {
    return value;
  }

  /** Decodes the value of a row of any family. */
  default byte[] decode(byte[] key, byte[] stored) {
    return stored;
  }

  /**
   * Decodes a row of the keyspace without a key. The result has the value's length and its {@link
   * RowFormat} header. The item may be replaced by zeros.
   */
  default byte[] decodeHeader(byte[] stored) {
    return stored;
  }

  /** Returns the length of a value from the first {@link #PREFIX_BYTES} of its stored form. */
  default int plainLength(byte[] prefix, int storedLength) {
    return storedLength;
  }

  /** Returns the ID of the key that a stored value or log entry needs. */
  default int keyId(ByteBuffer stored) {
    return NO_KEY;
  }

  default byte[] encodeEntry(long partitionId, byte[] entry) {
    return entry;
  }

  default ByteBuffer decodeEntry(long partitionId, ByteBuffer stored) {
    return stored;
  }
}
