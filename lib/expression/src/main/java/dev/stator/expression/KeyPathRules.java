package dev.stator.expression;

import dev.stator.model.error.RequestException;
import dev.stator.model.expression.AttributePath;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ConditionPaths;
import dev.stator.model.expression.Projection;
import dev.stator.model.key.ItemOrder;
import dev.stator.model.table.IndexSchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.TableSchema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Restricts how projections, conditions and filters may use key attributes. */
public final class KeyPathRules {
  private KeyPathRules() {}

  /** Rejects a projection with a nested path into a key attribute. */
  public static void rejectNested(TableSchema schema, @Nullable Projection projection) {
    if (projection != null) {
      rejectNested(schema, projection.paths());
    }
  }

  /** Rejects a write's condition with a nested path into a key attribute. */
  public static void rejectNested(TableSchema schema, @Nullable Condition condition) {
    if (condition != null) {
      rejectNested(schema, ConditionPaths.of(condition));
    }
  }

  /**
   * Rejects a filter with a nested path into a key attribute. The keys of other indexes than the
   * one being read count as ordinary attributes.
   */
  public static void rejectNested(ItemOrder order, @Nullable Condition filter) {
    if (filter != null) {
      var indexes = order.index() == null ? List.<IndexSchema>of() : List.of(order.index());
      rejectNested(order.table(), indexes, ConditionPaths.of(filter));
    }
  }

  /** Rejects nested paths into a key attribute. */
  public static void rejectNested(TableSchema schema, List<AttributePath> paths) {
    rejectNested(schema, schema.indexes(), paths);
  }

  private static void rejectNested(
      TableSchema schema, List<IndexSchema> indexes, List<AttributePath> paths) {
    if (paths.stream().allMatch(path -> path.steps().size() == 1)) {
      return;
    }
    for (var key : schema.keys()) {
      rejectNested(key, "Key", paths);
    }
    for (var index : indexes) {
      for (var key : index.keys()) {
        rejectNested(key, "IndexKey", paths);
      }
    }
  }

  private static void rejectNested(KeyAttribute key, String what, List<AttributePath> paths) {
    for (var path : paths) {
      if (path.steps().size() > 1 && path.root().equals(key.name())) {
        throw RequestException.validation(
            "Key attributes must be scalars; list random access '[]' and map lookup '.' are not allowed: "
                + what
                + ": "
                + key.name());
      }
    }
  }

  /**
   * Rejects a query filter that names a key attribute, which belongs in the key conditions.
   *
   * @param order the table or index whose keys are checked
   * @param parameter DynamoDB's name for the filter
   */
  public static void rejectKeys(ItemOrder order, @Nullable Condition filter, String parameter) {
    if (filter == null) {
      return;
    }
    var paths = ConditionPaths.of(filter);
    for (var key : order.keys()) {
      if (paths.stream().anyMatch(path -> path.root().equals(key.name()))) {
        throw RequestException.validation(
            parameter
                + " can only contain non-primary key attributes: Primary key attribute: "
                + key.name());
      }
    }
  }
}
