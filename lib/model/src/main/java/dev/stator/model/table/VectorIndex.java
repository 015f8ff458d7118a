package dev.stator.model.table;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The schema of one vector index. Only {@code backfilling} ever changes.
 *
 * @param id random and positive, so a new index with the name of a deleted one has another ID
 * @param attribute the top-level attribute that holds the vector
 * @param hash the attribute that every search must give a value for, or null
 * @param filters the inline filters
 * @param backfilling true from the time that the index is added to an existing table until every
 *     partition has indexed its items. Searches are refused meanwhile. Only the cluster map has
 *     this flag: it is false in a table definition and in a partition's schema.
 */
public record VectorIndex(
    long id,
    String name,
    String attribute,
    int dimensions,
    DistanceFunction distance,
    IndexProjection projection,
    @Nullable KeyAttribute hash,
    List<KeyAttribute> filters,
    boolean backfilling) {
  /** The ID of an index until the control plane allocates one. */
  public static final long UNALLOCATED = 0;

  /** The cluster version that introduced vector indexes. */
  public static final int SINCE_VERSION = 3;

  public static final int PER_TABLE_MAX = 5;
  public static final int DIMENSIONS_MAX = 4096;
  public static final int FILTERS_MAX = 18;

  /** The members of an index's description in the API that CreateTable accepts. */
  public static final List<String> DEFINITION_MEMBERS =
      List.of(
          "IndexName",
          "VectorAttribute",
          "Dimensions",
          "DistanceFunction",
          "Projection",
          "SearchSchema");

  public VectorIndex {
    filters = List.copyOf(filters);
  }

  /** Returns the HASH attribute, if there is one, followed by the inline filters. */
  public List<KeyAttribute> searchAttributes() {
    if (hash == null) {
      return filters;
    }
    var all = new ArrayList<KeyAttribute>(filters.size() + 1);
    all.add(hash);
    all.addAll(filters);
    return all;
  }

  public VectorIndex withId(long id) {
    return new VectorIndex(
        id, name, attribute, dimensions, distance, projection, hash, filters, backfilling);
  }

  public VectorIndex withBackfilling(boolean backfilling) {
    return new VectorIndex(
        id, name, attribute, dimensions, distance, projection, hash, filters, backfilling);
  }
}
