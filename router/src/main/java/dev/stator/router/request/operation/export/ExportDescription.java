package dev.stator.router.request.operation.export;

import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.export.ExportLayout;
import dev.stator.model.export.ExportSpec;
import dev.stator.proto.export.StoredExportFilter;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Reply;
import org.jspecify.annotations.Nullable;

/** Writes an export's job as the API's ExportDescription or ExportSummary. */
final class ExportDescription {
  private ExportDescription() {}

  /** Returns the job's FilterSpecification as JSON, or null. */
  static @Nullable String filterJson(ClusterImage image, DataJob job) {
    var filter = StoredExportFilter.of(image, job);
    return filter == null ? null : filter.specification();
  }

  static Reply reply(DataJob job, @Nullable String filterJson) {
    var spec = ExportSpec.of(job);
    var out = new JsonOutput().beginObject().name("ExportDescription").beginObject();
    writeSummary(out, job);
    out.name("TableArn").text(ExportSpec.tableArn(job)).name("TableId").text(spec.tableUuid());
    out.name("ExportFormat").text(spec.format().name());
    time(out, "StartTime", job.startedMillis());
    optional(out, "ClientToken", job.attributes().getOrDefault(ExportTableToPointInTime.TOKEN, ""));
    writeTimes(out, spec);
    writeDestination(out, spec.destination());
    if (filterJson != null) {
      out.name("FilterSpecification").json(filterJson);
    }
    writeOutcome(out, job, spec);
    return Reply.ok(out.endObject().endObject());
  }

  static void writeSummary(JsonOutput out, DataJob job) {
    String status =
        switch (job.state()) {
          case RUNNING, ABORTING -> "IN_PROGRESS";
          case SUCCEEDED -> "COMPLETED";
          case FAILED, CANCELLED -> "FAILED";
        };
    out.name("ExportArn").text(ExportSpec.exportArn(job)).name("ExportStatus").text(status);
    out.name("ExportType").text(ExportSpec.of(job).type());
  }

  private static void writeTimes(JsonOutput out, ExportSpec spec) {
    var period = spec.period();
    if (period == null) {
      time(out, "ExportTime", spec.millis());
      return;
    }
    out.name("IncrementalExportSpecification").beginObject();
    time(out, "ExportFromTime", period.fromMillis());
    time(out, "ExportToTime", spec.millis());
    out.name("ExportViewType").text(period.view().name()).endObject();
  }

  private static void writeDestination(JsonOutput out, ExportSpec.Destination destination) {
    out.name("S3Bucket").text(destination.bucket());
    optional(out, "S3BucketOwner", destination.owner());
    optional(out, "S3Prefix", destination.prefix());
    out.name("S3SseAlgorithm").text(destination.reportedSseAlgorithm());
    optional(out, "S3SseKmsKeyId", destination.sseKmsKeyId());
  }

  private static void writeOutcome(JsonOutput out, DataJob job, ExportSpec spec) {
    if (!job.ended()) {
      return;
    }
    var failure = job.failure();
    if (failure != null) {
      time(out, "EndTime", job.endedMillis());
      out.name("FailureCode").text(failure.code()).message("FailureMessage", failure.message());
      return;
    }
    time(out, "EndTime", Long.parseLong(job.attribute(ExportSpec.END_MILLIS)));
    out.name("ExportManifest").text(new ExportLayout(job.id(), spec).summary());
    out.name("ItemCount").number(Long.parseLong(job.attribute(ExportSpec.ITEM_COUNT)));
    out.name("BilledSizeBytes").number(Long.parseLong(job.attribute(ExportSpec.SIZE_BYTES)));
  }

  private static void time(JsonOutput out, String name, long millis) {
    out.name(name).number(millis / 1_000.0);
  }

  private static void optional(JsonOutput out, String name, String text) {
    if (!text.isEmpty()) {
      out.name(name).text(text);
    }
  }
}
