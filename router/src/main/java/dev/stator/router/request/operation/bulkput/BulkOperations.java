package dev.stator.router.request.operation.bulkput;

import dev.stator.model.bulkput.BulkPutCounts;
import dev.stator.model.bulkput.BulkPutSpec;
import dev.stator.model.cluster.ClusterImage;
import dev.stator.model.datajob.DataJob;
import dev.stator.model.error.ErrorCode;
import dev.stator.model.error.RequestException;
import dev.stator.router.request.datajob.DataJobs;
import dev.stator.router.request.json.JsonOutput;
import dev.stator.router.request.operation.Call;
import dev.stator.router.request.operation.Reply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds bulk put jobs and writes their descriptions. */
final class BulkOperations {
  /** Job attributes. The structures of the request are kept as JSON under their own names. */
  static final String TOKEN = "ClientToken";

  static final String INPUT = "InputS3Configuration";
  static final String OUTPUT = "OutputS3Configuration";

  private static final long BYTES_PER_UNIT = 1024;
  private static final Pattern ARN =
      Pattern.compile("arn:([a-z-]+):dynamodb:([^:]+):(\\d{12}):bulk-operation/([^/]+)");

  private BulkOperations() {}

  /** Returns the caller's jobs, newest first. */
  static List<DataJob> list(Call call, ClusterImage image) {
    return DataJobs.list(
            image, DataJob.Kind.BULK_PUT, call.principal().account(), call.principal().region())
        .reversed();
  }

  /** Returns the request's BulkOperationArn, in the form that Stator uses if it is the caller's. */
  static String requestedArn(Call call) {
    var parts = ARN.matcher(call.members().requiredText("BulkOperationArn"));
    if (!parts.matches()) {
      throw RequestException.validation("Invalid BulkOperationArn");
    }
    var caller = call.principal();
    return caller.acceptsArnIn(parts.group(1), parts.group(2))
        ? BulkPutSpec.arn(parts.group(3), caller.region(), parts.group(4))
        : parts.group();
  }

  static DataJob find(Call call, ClusterImage image) {
    String arn = requestedArn(call);
    var caller = call.principal();
    var job =
        DataJobs.find(
            image,
            DataJob.Kind.BULK_PUT,
            caller.account(),
            caller.region(),
            arn.substring(arn.lastIndexOf('/') + 1));
    if (job == null || !BulkPutSpec.arn(job).equals(arn)) {
      throw new RequestException(ErrorCode.RESOURCE_NOT_FOUND, "Bulk operation not found: " + arn);
    }
    return job;
  }

  static String status(DataJob job) {
    return switch (job.state()) {
      case RUNNING -> "IN_PROGRESS";
      case ABORTING -> job.isCancelled() ? "CANCELLING" : "IN_PROGRESS";
      case SUCCEEDED -> BulkPutCounts.of(job).failed() == 0 ? "COMPLETED" : "COMPLETED_WITH_ERRORS";
      case FAILED -> "FAILED";
      case CANCELLED -> "CANCELLED";
    };
  }

  static void writeStatus(DataJob job, JsonOutput out) {
    out.name("BulkOperationArn").text(BulkPutSpec.arn(job));
    out.name("BulkOperationStatus").text(status(job));
  }

  static void writeSummary(DataJob job, JsonOutput out) {
    writeStatus(job, out);
    out.name("StartTime").number(job.startedMillis() / 1000.0);
    if (job.ended()) {
      out.name("EndTime").number(job.endedMillis() / 1000.0);
    }
  }

  static Reply description(DataJob job) {
    var out = new JsonOutput().beginObject().name("BulkOperationDescription").beginObject();
    writeSummary(job, out);
    writeParameters(job, out);
    var counts = BulkPutCounts.of(job);
    out.name("ProcessedItemCount").number(counts.items());
    out.name("FailedItemCount").number(counts.failed());
    out.name("ProcessedInputBytes").number(counts.inputBytes());
    String total = job.attributes().get(BulkPutCounts.TOTAL_INPUT_BYTES);
    if (total != null) {
      out.name("TotalInputBytes").number(Long.parseLong(total));
    }
    writeUsage(job, counts.units(), out);
    var failure = job.failure();
    if (failure != null && job.ended()) {
      boolean cancelled = job.state() == DataJob.State.CANCELLED;
      out.name("FailureCode").text(cancelled ? "RequestCancelled" : failure.code());
      out.message(
          "FailureMessage", cancelled ? "The bulk operation was cancelled." : failure.message());
    }
    return Reply.ok(out.endObject().endObject());
  }

  private static void writeParameters(DataJob job, JsonOutput out) {
    var spec = BulkPutSpec.of(job);
    out.name("TableDetails").beginArray().beginObject();
    out.name("TableName").text(job.tableName()).name("TableId").text(spec.table().tableUuid());
    out.endObject().endArray();
    if (job.attributes().containsKey(TOKEN)) {
      out.name(TOKEN).text(job.attribute(TOKEN));
    }
    out.name(INPUT).json(job.attribute(INPUT));
    out.name(OUTPUT).json(job.attribute(OUTPUT));
    if (spec.unitsPerSecondMax() != 0) {
      out.name("MaxWriteRequestUnits").number(spec.unitsPerSecondMax());
    }
    out.name("PerformanceTier").text(spec.tier().name());
  }

  private static void writeUsage(DataJob job, Map<String, Long> units, JsonOutput out) {
    out.name("BulkOperationUsage").beginArray().beginObject();
    out.name("TableName").text(job.tableName());
    long total = units.values().stream().mapToLong(Long::longValue).sum();
    var vectorBytes = withPrefix(BulkPutCounts.VECTOR_INDEX, units);
    total -= vectorBytes.values().stream().mapToLong(Long::longValue).sum();
    out.name("BulkPutBytes").number(BYTES_PER_UNIT * total);
    writeBytes("Table", units.getOrDefault(BulkPutCounts.TABLE, 0L), out);
    writeIndexes("LocalSecondaryIndexes", BulkPutCounts.LOCAL_INDEX, units, out);
    writeIndexes("GlobalSecondaryIndexes", BulkPutCounts.GLOBAL_INDEX, units, out);
    if (!vectorBytes.isEmpty()) {
      out.name("VectorIndexes").beginObject();
      vectorBytes.forEach((name, bytes) ->
          out.name(name).beginObject().name("BulkPutVectorBytes").number(bytes).endObject());
      out.endObject();
    }
    out.endObject().endArray();
  }

  /** Returns the values of one kind of index, by index name. */
  private static Map<String, Long> withPrefix(String prefix, Map<String, Long> units) {
    var indexes = new TreeMap<String, Long>();
    units.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        indexes.put(key.substring(prefix.length()), value);
      }
    });
    return indexes;
  }

  private static void writeIndexes(
      String member, String prefix, Map<String, Long> units, JsonOutput out) {
    var indexes = withPrefix(prefix, units);
    if (!indexes.isEmpty()) {
      out.name(member).beginObject();
      indexes.forEach((name, value) -> writeBytes(name, value, out));
      out.endObject();
    }
  }

  private static void writeBytes(String name, long units, JsonOutput out) {
    out.name(name).beginObject().name("BulkPutBytes").number(BYTES_PER_UNIT * units).endObject();
  }
}
