package dev.stator.archive.bulkput;

import dev.stator.archive.store.ListedObject;
import dev.stator.archive.store.ObjectStore;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.archive.tableimport.ExportCheck;
import dev.stator.archive.tableimport.ImportObjects;
import dev.stator.archive.task.DataJobException;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.bulkput.RecordRanges;
import dev.stator.model.tableimport.ImportSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The input objects of a bulk put, in groups. One task at a time reads a group, in order. */
public record BulkPutPlan(List<List<ListedObject>> groups) {
  /**
   * Lists the input. It skips the manifests of exports and the output of bulk puts.
   *
   * @throws DataJobException if the prefix has no object, too many, several exports or an
   *     incomplete export
   */
  public static BulkPutPlan list(ObjectStore bucket, ImportSource source) throws IOException {
    var objects = new ArrayList<ListedObject>();
    var nameChars = new AtomicLong();
    var export = new ExportCheck(source, "ValidationException");
    String url = source.url(source.prefix());
    bucket.forEach(
        source.prefix(),
        object -> {
          if (object.name().contains(BulkPutSpec.OUTPUT_DIRECTORY)) {
            return;
          }
          export.add(object.name());
          if (!ImportObjects.isExportMetadata(ImportObjects.fileName(object.name()))) {
            objects.add(object);
            nameChars.addAndGet(object.name().length());
          }
          if (objects.size() > ImportObjects.OBJECTS_MAX
              || nameChars.get() > ImportObjects.NAME_CHARS_MAX) {
            throw new DataJobException(
                "S3ObjectsCountLimitExceeded",
                "A bulk put reads at most 50,000 objects, whose names total at most 12 MB. Combine the objects under %s, or use a longer prefix."
                    .formatted(url));
          }
        });
    export.requireComplete(bucket, objects);
    if (objects.isEmpty()) {
      throw new DataJobException(
          ObjectStoreException.NO_SUCH_KEY,
          "There is no object under %s. Check S3KeyPrefix.".formatted(url));
    }
    return new BulkPutPlan(ImportObjects.group(objects, object -> object));
  }

  /** Returns the position of a group's first object among all objects. */
  public int firstObject(int group) {
    return groups.subList(0, group).stream().mapToInt(List::size).sum();
  }

  /**
   * Returns the records that checkpoints cover. Groups start in order, so there is about one range
   * for each group in progress.
   *
   * @param checkpoints the last checkpoint of each group
   */
  public RecordRanges coveredBy(List<Checkpoint> checkpoints) {
    var ranges = new ArrayList<RecordRanges.Range>();
    int first = 0;
    for (int group = 0; group < groups.size(); group++) {
      int ended = checkpoints.get(group).endedObjects();
      long records = checkpoints.get(group).position(ended).records();
      ranges.add(
          new RecordRanges.Range(
              RecordRanges.number(first, 0), RecordRanges.number(first + ended, records)));
      first += groups.get(group).size();
    }
    return new RecordRanges(ranges);
  }

  public long bytes() {
    return groups.stream().flatMap(List::stream).mapToLong(ListedObject::bytes).sum();
  }
}
