package dev.stator.model.load;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.cluster.ClusterProperties;
import dev.stator.model.cluster.TableRecord;
import dev.stator.model.table.TableSchema;
import org.jspecify.annotations.Nullable;

/**
 * The state of a table that a data job fills. The table is CREATING throughout.
 *
 * <ol>
 *   <li>It is created with the property {@link #JOB}.
 *   <li>When all its partitions have the schema, it gets the property {@link #READY}.
 *   <li>When the job has sent all rows, the schema gets its next version. A partition that has that
 *       version refuses loaded rows.
 *   <li>When all partitions have it, the table becomes ACTIVE.
 * </ol>
 */
public final class TableLoad {
  /** The table property that holds the job's ID. It stays after the load. */
  public static final String JOB = "load-job";

  /** The table property that exists while tasks may send rows. */
  public static final String READY = "load-ready";

  /** The table property that lists the IDs of the vector indexes that the load has filled. */
  public static final String VECTOR_INDEXES = "load-vector-indexes";

  /**
   * The job attribute that is set before the table is activated, after which users can delete it.
   */
  public static final String COMPLETE = "loadComplete";

  private static final long FIRST_SCHEMA_VERSION = 1;
  private static final long BYTES_PER_PARTITION = 128L << 20;

  private TableLoad() {}

  /**
   * Returns how many partitions a table gets for items of this size, so that it need not split
   * while it loads.
   */
  public static int partitionsFor(long expectedBytes) {
    return Math.clamp(Math.ceilDiv(expectedBytes, BYTES_PER_PARTITION), 1, Integer.MAX_VALUE);
  }

  /** Returns the ID of the job that loads or has loaded a table, or null. */
  public static @Nullable String jobId(ClusterImage image, TableRecord table) {
    return image.properties().get(ClusterProperties.tableKey(table, JOB));
  }

  /** Whether a partition with this schema applies loaded rows. */
  public static boolean isOpen(TableSchema schema) {
    return schema.version() == FIRST_SCHEMA_VERSION;
  }

  /** Whether a table has a load that has been neither completed nor aborted. */
  public static boolean isUnfinished(ClusterProperties properties, TableRecord table) {
    return table.status() == TableRecord.Status.CREATING
        && isOpen(table.schema())
        && properties.values().containsKey(ClusterProperties.tableKey(table, JOB));
  }

  /** Whether the load is unfinished and all partitions of the table have its schema. */
  public static boolean acceptsRows(ClusterImage image, TableRecord table) {
    return isUnfinished(image.propertySet(), table)
        && image.properties().containsKey(ClusterProperties.tableKey(table, READY));
  }
}
