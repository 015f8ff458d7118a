package dev.stator.proto.vector;

import dev.stator.model.Bytes;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.ProjectionEvaluator;
import dev.stator.model.item.ItemEdits;
import dev.stator.model.key.KeyRange;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A search for the nearest items in a vector index.
 *
 * <p>A partition answers if it holds the start of the first range. It searches the keys that are
 * both in the ranges and in its own range, and returns that range ({@link VectorMatches#range}).
 * The router asks other partitions for the remaining keys.
 *
 * @param ranges row keys, sorted, disjoint and not empty: whole slices, parts of slices, or one
 *     item collection
 * @param vector from {@link #encode}
 * @param hashValue the encoded value that the condition requires of the HASH attribute; null if the
 *     index has none
 * @param condition the whole condition, including the HASH equality; null to accept every item
 * @param projection the attributes to return, or null for all
 * @param omitted an attribute that is not returned, or null
 * @param itemBytesMax once the returned items have this total length, further matches have none
 * @param consistent whether only the leader may answer, after it has indexed the applied writes
 */
public record VectorSearch(
    int tableId,
    long indexId,
    List<KeyRange> ranges,
    Bytes vector,
    int topK,
    @Nullable Bytes hashValue,
    @Nullable Condition condition,
    @Nullable Projection projection,
    @Nullable String omitted,
    int itemBytesMax,
    boolean consistent) {
  public VectorSearch {
    ranges = List.copyOf(ranges);
  }

  /** Encodes a vector as 32-bit floats, little endian. */
  public static Bytes encode(float[] vector) {
    var buffer = ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    buffer.asFloatBuffer().put(vector);
    return Bytes.wrap(buffer.array());
  }

  /** Decodes the vector into a new array. */
  public float[] floats() {
    var floats = new float[vector.length() / Float.BYTES];
    ByteBuffer.wrap(vector.array(), vector.arrayOffset(), vector.length())
        .order(ByteOrder.LITTLE_ENDIAN)
        .asFloatBuffer()
        .get(floats);
    return floats;
  }

  /** Returns the attributes of a table's item that the search returns. */
  public Bytes project(Bytes item) {
    var kept = projection == null ? item : ProjectionEvaluator.project(projection, item);
    return omitted == null ? kept : ItemEdits.without(kept, Bytes.utf8(omitted));
  }

  /** Returns the same search of other keys. */
  public VectorSearch with(List<KeyRange> otherRanges, int otherBytesMax, boolean otherConsistent) {
    return new VectorSearch(
        tableId,
        indexId,
        otherRanges,
        vector,
        topK,
        hashValue,
        condition,
        projection,
        omitted,
        otherBytesMax,
        otherConsistent);
  }

  public VectorSearch withTopK(int other) {
    return new VectorSearch(
        tableId,
        indexId,
        ranges,
        vector,
        other,
        hashValue,
        condition,
        projection,
        omitted,
        itemBytesMax,
        consistent);
  }
}
