package dev.stator.control.data.export;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.stator.archive.cut.SnapshotPart;
import dev.stator.archive.export.ExportManifests;
import dev.stator.archive.export.ExportTask;
import dev.stator.archive.export.ExportTask.DataFile;
import dev.stator.archive.store.ObjectStoreException;
import dev.stator.control.data.datajob.DataJobHandler;
import dev.stator.control.data.datajob.JobContext;
import dev.stator.control.data.pitr.PitrResolver;
import dev.stator.model.Bytes;
import dev.stator.model.datajob.JobProgress;
import dev.stator.model.export.ExportLayout;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.KeyAttribute;
import dev.stator.proto.export.StoredExportFilter;
import dev.stator.proto.item.RangeCodec;
import dev.stator.runtime.concurrent.Parallel;
import dev.stator.runtime.text.Shareable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an export: plans its parts once, has storage nodes write the data files of each, and writes
 * the manifests.
 *
 * <p>The plan is stored before any file is written, and file names depend only on the plan. A run
 * after a failure therefore replaces the files of earlier runs and adds none.
 */
public final class ExportJob implements DataJobHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ExportJob.class);

  /** The attribute that tells {@link #abort} how many parts can have files. */
  private static final String FILE_COUNT = "fileCount";

  /** Well below the 52 GB that one upload to S3 can have. */
  private static final long FILE_BYTES = 4L << 30;

  private static final int FURTHER_FILES_SINCE_VERSION = 4;

  /**
   * The parts to export, and the names of the table's key attributes.
   *
   * @param fromCut the cut at the start of an incremental export; 0 in a plan of an earlier release
   * @param fileBytes see {@link ExportTask#fileBytes}
   */
  public record ExportPlan(
      List<SnapshotPart> parts,
      List<String> keyNames,
      long fromCut,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) long fileBytes) {}

  /** The end time in the summary. */
  public record EndTime(long millis) {}

  @Override
  public void run(JobContext context) throws IOException, InterruptedException {
    var bucket = ExportTask.bucket(context.services().stores(), ExportSpec.of(context.job()));
    new ExportManifests(bucket, context.job()).writeStarted();

    context.progress(new JobProgress("planning", 0, 1, 0, 0, ""));
    var stored = StoredExportFilter.of(context.services().image(), context.job());
    var filter = stored == null ? null : stored.read();
    var range = filter == null ? KeyRange.ALL : RangeCodec.fromBytes(filter).range();
    var plan =
        context.remember("plan", ExportPlan.class, () -> plan(context, awaitTime(context), range));
    var job = context.job();
    var spec = ExportSpec.of(job);
    context.record(Map.of(FILE_COUNT, Integer.toString(plan.parts().size())));
    var files =
        context
            .runTasks(
                "exporting", ExportTask.TYPE, tasks(new ExportLayout(job.id(), spec), plan, filter))
            .stream()
            .flatMap(DataFile::all)
            .toList();

    var end =
        context.remember(
            "end",
            EndTime.class,
            () -> new EndTime(Math.max(context.services().clock().millis(), job.startedMillis())));
    new ExportManifests(bucket, job).write(files, end.millis());
    context.record(
        Map.of(
            ExportSpec.ITEM_COUNT, Long.toString(files.stream().mapToLong(DataFile::items).sum()),
            ExportSpec.SIZE_BYTES,
                Long.toString(files.stream().mapToLong(DataFile::itemBytes).sum()),
            ExportSpec.END_MILLIS, Long.toString(end.millis())));
  }

  /**
   * Gives a full export that names no time the first restorable time from its start on. That is
   * later than its start if the archive had no copy of the table yet.
   */
  private static ExportSpec awaitTime(JobContext context) throws IOException, InterruptedException {
    var job = context.job();
    var spec = ExportSpec.of(job);
    if (spec.period() != null || !job.attributes().containsKey(ExportSpec.DEFAULT_TIME)) {
      return spec;
    }
    var resolver = PitrResolver.of(context);
    var timed = spec.withMillis(resolver.awaitTimeFrom(spec.tableUuid(), spec.millis()));
    context.record(timed.attributes());
    return timed;
  }

  private static ExportPlan plan(JobContext context, ExportSpec spec, KeyRange range)
      throws IOException, InterruptedException {
    var services = context.services();
    var resolver = PitrResolver.of(context);
    var snapshot = resolver.resolve(spec.tableUuid(), spec.fromMillis(), spec.millis());
    var parts =
        snapshot.parts(range, services.stores().archive(), services.keys(), context.workPrefix());
    long fromCut = 0;
    if (spec.period() != null) {
      fromCut = resolver.resolve(spec.tableUuid(), spec.fromMillis()).cut();
      var changed = parts.stream().filter(part -> !part.changes().isEmpty()).toList();
      // Like a full export, an export without changes has one empty data file.
      parts = changed.isEmpty() ? List.of(parts.getFirst()) : changed;
    }
    return new ExportPlan(
        parts,
        snapshot.table().keys().stream().map(KeyAttribute::name).toList(),
        fromCut,
        services.image().clusterVersion() >= FURTHER_FILES_SINCE_VERSION ? FILE_BYTES : 0);
  }

  private static List<ExportTask> tasks(
      ExportLayout layout, ExportPlan plan, @Nullable Bytes filter) {
    long fromCut = Math.max(plan.fromCut(), PitrResolver.cut(layout.spec().fromMillis()));
    return IntStream.range(0, plan.parts().size())
        .mapToObj(index ->
            new ExportTask(
                layout.spec(),
                layout.dataFile(index),
                plan.parts().get(index),
                fromCut,
                plan.keyNames(),
                filter,
                plan.fileBytes()))
        .toList();
  }

  /** Deletes by name first, because the servers may not be allowed to list the bucket. */
  @Override
  public void abort(JobContext context) throws IOException, InterruptedException {
    var job = context.job();
    var spec = ExportSpec.of(job);
    var layout = new ExportLayout(job.id(), spec);
    int files = Integer.parseInt(job.attributes().getOrDefault(FILE_COUNT, "0"));
    try {
      var bucket = ExportTask.bucket(context.services().stores(), spec);
      new ExportManifests(bucket, job).delete();
      Parallel.run(
          files,
          context.services().tasks().parallelism(),
          index -> bucket.delete(layout.dataFile(index)));
      Parallel.run(
          files,
          context.services().tasks().parallelism(),
          index -> bucket.deleteAll(ExportLayout.furtherFilesPrefix(layout.dataFile(index))));
    } catch (ObjectStoreException e) {
      LOG.warn(
          "Cannot delete the objects of the failed export {}: {}",
          new Shareable(job.id()),
          e.getMessage());
    }
  }
}
