package dev.stator.archive.capture;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.stator.archive.file.ArchiveKey;
import dev.stator.archive.file.FileRef;
import dev.stator.archive.task.TaskType;
import dev.stator.model.feed.FeedReport;
import dev.stator.model.feed.FeedSubscription;
import dev.stator.model.feed.SkewPeriod;
import java.util.List;

/**
 * Asks a partition's leader to upload a consumer's unacknowledged changes as sorted change files.
 *
 * @param prefix starts the name of each file
 */
public record UploadChanges(
    long partitionId, FeedSubscription subscription, ArchiveKey key, String prefix) {
  public static final TaskType<UploadChanges, Uploaded> TASK =
      new TaskType<>("upload-changes", TaskType.Pool.SHORT, UploadChanges.class, Uploaded.class);

  /**
   * The files, and the state of the partition that they reach.
   *
   * @param skewPeriods the partition's periods, at that state or later
   */
  public record Uploaded(
      List<FileRef> files,
      FeedReport report,
      @JsonInclude(Include.NON_EMPTY) List<SkewPeriod> skewPeriods) {
    public Uploaded {
      skewPeriods = skewPeriods == null ? List.of() : List.copyOf(skewPeriods);
    }
  }
}
