package dev.stator.router.request.operation.tableimport;

import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.model.load.TableLoad;
import dev.stator.model.tableimport.ImportCounts;
import dev.stator.model.tableimport.ImportSource;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import dev.stator.router.request.table.TableArn;
import java.util.List;
import java.util.regex.Pattern;

/** Finds import jobs and writes their descriptions. */
final class Imports {
  /** Job attributes. The members of the request are kept as JSON under their own names. */
  static final String TOKEN = "ClientToken";

  static final String TABLE_ID = "tableUuid";
  static final List<String> STRUCTURES =
      List.of("S3BucketSource", "InputFormatOptions", "TableCreationParameters");

  private static final Pattern ARN =
      Pattern.compile("arn:[a-z-]+:dynamodb:([^:]+):(\\d{12}):table/[^/]+/import/([^/]+)");

  private Imports() {}

  static String arn(DataJob job) {
    return tableArn(job) + "/import/" + job.id();
  }

  static TableArn tableArn(DataJob job) {
    return new TableArn(job.account(), job.region(), job.tableName());
  }

  static List<DataJob> of(Call call) {
    return DataJobs.list(
        call.services().properties().image(),
        DataJob.Kind.IMPORT,
        call.principal().account(),
        call.principal().region());
  }

  static DataJob find(Call call, String arn) {
    var parts = ARN.matcher(arn);
    if (!parts.matches()) {
      throw RequestException.validation("Invalid Import ARN");
    }
    var job =
        DataJobs.find(
            call.services().properties().image(),
            DataJob.Kind.IMPORT,
            call.principal().account(),
            call.principal().region(),
            parts.group(3));
    if (job == null || !arn(job).equals(arn)) {
      throw new RequestException(ErrorCode.IMPORT_NOT_FOUND, "The specified import was not found.");
    }
    return job;
  }

  static void writeSummary(DataJob job, JsonOutput out) {
    out.name("ImportArn").text(arn(job));
    out.name("ImportStatus").text(status(job));
    out.name("TableArn").text(tableArn(job).toString());
    out.name("S3BucketSource").json(job.attribute("S3BucketSource"));
    out.name("InputFormat").text(ImportSource.of(job).format());
    out.name("StartTime").number(job.startedMillis() / 1000.0);
    if (job.ended()) {
      out.name("EndTime").number(job.endedMillis() / 1000.0);
    }
  }

  static Reply description(DataJob job) {
    var out = new JsonOutput().beginObject().name("ImportTableDescription").beginObject();
    writeSummary(job, out);
    var attributes = job.attributes();
    if (attributes.containsKey(TABLE_ID)) {
      out.name("TableId").text(job.attribute(TABLE_ID));
    }
    if (attributes.containsKey(TOKEN)) {
      out.name(TOKEN).text(job.attribute(TOKEN));
    }
    if (attributes.containsKey("InputFormatOptions")) {
      out.name("InputFormatOptions").json(job.attribute("InputFormatOptions"));
    }
    out.name("InputCompressionType").text(ImportSource.of(job).compression());
    out.name("TableCreationParameters").json(job.attribute("TableCreationParameters"));
    var counts = ImportCounts.of(job);
    out.name("ErrorCount").number(counts.errors());
    out.name("ProcessedSizeBytes").number(counts.bytes());
    out.name("ProcessedItemCount").number(counts.rows());
    boolean deleted = job.failure() != null && !attributes.containsKey(TableLoad.COMPLETE);
    out.name("ImportedItemCount").number(deleted ? 0 : counts.rows() - counts.errors());
    var failure = job.failure();
    if (failure != null && job.state() == DataJob.State.FAILED) {
      out.name("FailureCode").text(failure.code());
      out.message("FailureMessage", failure.message());
    }
    return Reply.ok(out.endObject().endObject());
  }

  private static String status(DataJob job) {
    return switch (job.state()) {
      case RUNNING -> "IN_PROGRESS";
      case ABORTING -> job.isCancelled() ? "CANCELLING" : "IN_PROGRESS";
      case SUCCEEDED -> "COMPLETED";
      case FAILED -> "FAILED";
      case CANCELLED -> "CANCELLED";
    };
  }
}
