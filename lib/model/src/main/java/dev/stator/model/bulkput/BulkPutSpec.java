package dev.stator.model.bulkput;

import dev.stator.model.datajob.DataJob;
import dev.stator.model.export.ExportSpec;
import dev.stator.model.load.LoadTarget;
import dev.stator.model.tableimport.ImportSource;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a bulk put reads, and where it writes. It is kept in the attributes of the job.
 *
 * @param unitsPerSecondMax the limit of write units in the table and its indexes, or 0 for none
 */
public record BulkPutSpec(
    LoadTarget table,
    ImportSource source,
    ExportSpec.Destination output,
    Set<OutputType> reports,
    long unitsPerSecondMax,
    Tier tier) {
  public static final int SINCE_VERSION = 3;

  /**
   * The property that every new bulk put changes, so that tokens and limits are checked in order.
   */
  public static final String LAST_JOB_PROPERTY = "last-bulk-put";

  /** The job attribute with the generation of the metadata when the job started. */
  public static final String GENERATION = "generation";

  /** The directory below the output prefix that holds all reports and manifests. */
  public static final String OUTPUT_DIRECTORY = "AWSDynamoDB/BulkOperation/";

  /** OutputType in the API. */
  public enum OutputType {
    ERROR,
    CONDITION_CHECK_FAILURE
  }

  /** PerformanceTier in the API. */
  public enum Tier {
    STANDARD,
    ACCELERATED
  }

  public BulkPutSpec {
    reports = Set.copyOf(reports);
  }

  public static BulkPutSpec of(DataJob job) {
    return new BulkPutSpec(
        new LoadTarget(job.account(), job.region(), job.tableName(), job.attribute("tableUuid")),
        ImportSource.of(job),
        new ExportSpec.Destination(
            job.attribute("outputBucket"),
            job.attribute("outputOwner"),
            job.attribute("outputPrefix"),
            job.attribute("sse"),
            job.attribute("sseKey")),
        Stream.of(job.attribute("reports").split(",", -1))
            .map(OutputType::valueOf)
            .collect(Collectors.toSet()),
        Long.parseLong(job.attribute("unitsPerSecondMax")),
        Tier.valueOf(job.attribute("tier")));
  }

  public Map<String, String> attributes() {
    var attributes = new HashMap<>(source.attributes());
    attributes.put("tableUuid", table.tableUuid());
    attributes.put("outputBucket", output.bucket());
    attributes.put("outputOwner", output.owner());
    attributes.put("outputPrefix", output.prefix());
    attributes.put("sse", output.sseAlgorithm());
    attributes.put("sseKey", output.sseKmsKeyId());
    attributes.put(
        "reports",
        reports.stream().map(OutputType::name).sorted().collect(Collectors.joining(",")));
    attributes.put("unitsPerSecondMax", Long.toString(unitsPerSecondMax));
    attributes.put("tier", tier.name());
    return attributes;
  }

  /** Returns the ARN of a bulk operation, or of all if the ID is {@code *}. */
  public static String arn(String account, String region, String jobId) {
    return "arn:aws:dynamodb:" + region + ":" + account + ":bulk-operation/" + jobId;
  }

  public static String arn(DataJob job) {
    return arn(job.account(), job.region(), job.id());
  }

  /** Returns the ARN of an input object. */
  public String inputArn(String objectName) {
    return "arn:aws:s3:::" + source.bucket() + "/" + objectName;
  }

  public String manifestName(String jobId) {
    return outputStart(jobId) + "/manifest-files.json";
  }

  /** Returns the name of one of the report files that one attempt of a task writes. */
  public String reportName(String jobId, long attempt, OutputType type, int file) {
    return String.format(
        Locale.ROOT,
        "%s%d/output/%s/output-%05d.json.gz",
        reportPrefix(jobId),
        attempt,
        type == OutputType.ERROR ? "errors" : "condition-check-failures",
        file);
  }

  /** Returns the start of the names of all reports, which the attempt follows. */
  public String reportPrefix(String jobId) {
    return outputStart(jobId) + "-";
  }

  private String outputStart(String jobId) {
    String prefix = output.prefix();
    String separator = prefix.isEmpty() || prefix.endsWith("/") ? "" : "/";
    return prefix + separator + OUTPUT_DIRECTORY + table.account() + ":" + jobId;
  }
}
