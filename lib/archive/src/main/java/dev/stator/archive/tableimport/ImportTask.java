package dev.stator.archive.tableimport;

import dev.stator.archive.task.TaskType;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.tableimport.ImportCounts;
import dev.stator.model.tableimport.ImportSource;
import java.util.List;

/** Loads some objects of an import into its table. */
public record ImportTask(
    ImportSource source,
    List<String> objects,
    LoadTarget target,
    List<KeyAttribute> keyAttributes) {
  public static final TaskType<ImportTask, Result> TYPE =
      new TaskType<>("import", TaskType.Pool.BULK, ImportTask.class, Result.class);

  /** The FailureCode of an import with rows that are not valid. */
  public static final String ITEM_VALIDATION_ERROR = "ItemValidationError";

  public static final int ERRORS_RETURNED = 3;

  /**
   * @param firstErrors the object, line and reason of the first rows that were not valid
   */
  public record Result(ImportCounts counts, List<String> firstErrors) {}
}
